package io.kvasir.node.capacity;

import io.kvasir.model.table.SystemTableNames;
import io.kvasir.proto.internal.v1.KeyspaceHotKeys;
import io.kvasir.proto.internal.v1.KeyspaceShares;
import io.kvasir.proto.internal.v1.KeyspaceUse;
import io.kvasir.runtime.time.DueQueue;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The meters of all keyspaces that this node has served. Heartbeats report their use, and the
/// responses carry their names and this node's shares of their limits. A share holds until the next
/// one arrives.
public final class CapacityMeters {
    /// Idle keyspaces are reported in rotation, to learn of new limits and of deletions.
    static final int IDLE_REPORTED_MAX = 32;

    /// A new keyspace triggers a heartbeat unless one was sent this recently.
    private static final long EARLY_REPORT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    /// A heartbeat takes no further hot keys once it has this many bytes of them.
    static final int HOT_KEY_BYTES_MAX = 256 * 1024;

    private static final double NANOS_PER_SECOND = 1e9;

    private final Map<Integer, KeyspaceMeter> meters = new ConcurrentHashMap<>();
    private final TableMetrics metrics;
    private final LongSupplier nanos;
    private final Runnable reportSoon;
    private volatile long reportedNanos;

    /// The keyspaces that were used since their last sample, or whose rates have yet to fall to 0.
    private final DueQueue<Integer> active = new DueQueue<>();

    /// The keyspaces with sampled keys to report. They are normally queued at time 0. Those that
    /// did not fit into the last heartbeat are queued at an earlier time, so that they come first.
    private final DueQueue<Integer> withHotKeys = new DueQueue<>();

    /// All meters, in the order of their next report while idle.
    private final Deque<KeyspaceMeter> rotation = new ConcurrentLinkedDeque<>();

    /// @param nanos the monotonic clock
    /// @param reportSoon requests an early heartbeat; must not block
    public CapacityMeters(MeterRegistry registry, LongSupplier nanos, Runnable reportSoon) {
        this.metrics = new TableMetrics(registry);
        this.nanos = nanos;
        this.reportSoon = reportSoon;
        this.reportedNanos = nanos.getAsLong();
    }

    /// The meter of a keyspace. A new one has no limit until the control plane has responded.
    public KeyspaceMeter of(int keyspace) {
        KeyspaceMeter meter = meters.get(keyspace);
        if (meter == null) {
            meter = create(keyspace);
            if (nanos.getAsLong() - reportedNanos >= EARLY_REPORT_NANOS_MIN) {
                reportSoon.run();
            }
        }
        return meter;
    }

    /// Whether the keyspace is known to be that of the table of the routers' jobs.
    public boolean isOfJobs(int keyspace) {
        KeyspaceMeter meter = meters.get(keyspace);
        return meter != null && meter.table().equals(SystemTableNames.JOBS.value());
    }

    private KeyspaceMeter create(int keyspace) {
        return meters.computeIfAbsent(
                keyspace,
                _ -> {
                    KeyspaceMeter meter =
                            new KeyspaceMeter(
                                    keyspace,
                                    nanos,
                                    () -> active.schedule(keyspace, DueQueue.NOW),
                                    () -> withHotKeys.schedule(keyspace, 0));
                    rotation.addFirst(meter);
                    return meter;
                });
    }

    /// Samples the active meters and a few idle ones for a heartbeat.
    public synchronized List<KeyspaceUse> report() {
        long now = nanos.getAsLong();
        double seconds = Math.max(1, now - reportedNanos) / NANOS_PER_SECOND;
        reportedNanos = now;
        Map<Integer, KeyspaceUse> reported = new LinkedHashMap<>();
        for (int keyspace : active.takeDue(DueQueue.NOW)) {
            KeyspaceMeter meter = meters.get(keyspace);
            if (meter != null) {
                reported.put(keyspace, sample(meter, seconds));
            }
        }
        int wanted = reported.size() + IDLE_REPORTED_MAX;
        for (int left = meters.size(); left > 0 && reported.size() < wanted; left--) {
            KeyspaceMeter meter = rotation.removeFirst();
            rotation.addLast(meter);
            reported.computeIfAbsent(meter.keyspace, _ -> sample(meter, seconds));
        }
        return List.copyOf(reported.values());
    }

    private static KeyspaceUse sample(KeyspaceMeter meter, double seconds) {
        KeyspaceUse use = meter.sample(seconds);
        if (use.getRead().getSerializedSize() + use.getWrite().getSerializedSize() > 0) {
            meter.dirty.set();
        }
        return use;
    }

    /// Collects the hot keys for a heartbeat. Keyspaces that do not fit keep their samples, and
    /// come first in the next one.
    public synchronized List<KeyspaceHotKeys> reportHotKeys() {
        List<KeyspaceHotKeys> reported = new ArrayList<>();
        int bytes = 0;
        for (int keyspace : withHotKeys.takeDue(0)) {
            if (bytes >= HOT_KEY_BYTES_MAX) {
                withHotKeys.schedule(keyspace, DueQueue.NOW);
                continue;
            }
            Optional<KeyspaceHotKeys> keys =
                    Optional.ofNullable(meters.get(keyspace))
                            .flatMap(meter -> meter.hotKeys.drain());
            if (keys.isPresent()) {
                reported.add(keys.get());
                bytes += keys.get().getSerializedSize();
            }
        }
        return reported;
    }

    /// Applies the shares of a heartbeat response.
    public synchronized void accept(List<KeyspaceShares> response) {
        for (KeyspaceShares shares : response) {
            if (shares.getTable().isEmpty()) {
                Optional.ofNullable(meters.remove(shares.getKeyspace()))
                        .ifPresent(rotation::removeLastOccurrence);
                metrics.remove(shares.getKeyspace());
            } else {
                KeyspaceMeter meter = create(shares.getKeyspace());
                meter.update(
                        shares, shares.getLimitedIndexesList().stream().map(this::create).toList());
                metrics.add(meter, shares.getTable(), shares.getIndex());
            }
        }
    }
}
