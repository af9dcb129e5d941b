package io.kvasir.node.scrub;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.StoreScrub;
import io.kvasir.proto.internal.v1.ScrubOrder;
import io.kvasir.proto.internal.v1.ScrubRecord;
import io.kvasir.proto.internal.v1.ScrubReport;
import io.kvasir.proto.internal.v1.ScrubReport.State;
import io.kvasir.proto.v1.Scrub.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's part in scrubs. A leader starts a slice with a log entry, and each replica reads its
/// store as of that entry. Heartbeats carry the digests to the leader, which logs the verdict.
public final class Scrubber {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    public static final long SLICE_BYTES = 256L << 20;

    /// Each slice that waits to be read retains write buffers and files.
    private static final int SLICES_MAX = 16;

    private static final ScrubReport SKIPPED = ScrubReport.getDefaultInstance();
    private static final ScrubOrder NO_ORDER = ScrubOrder.getDefaultInstance();

    private final ReplicaId self;
    private final Replicas replicas;
    private final Executor reader;
    private final LongSupplier clockMs;
    private volatile Duration period;
    private final long sliceBytes;
    private final Semaphore slices = new Semaphore(SLICES_MAX);
    private final Map<Replica, ScrubReport> findings = new ConcurrentHashMap<>();
    private final Map<Replica, Long> firstSeenMs = new HashMap<>();

    /// @param reader one thread, which blocks on disk I/O
    /// @param period zero for scrubs on request only
    public Scrubber(
            ReplicaId self,
            Replicas replicas,
            Executor reader,
            LongSupplier clockMs,
            Duration period,
            long sliceBytes) {
        this.self = self;
        this.replicas = replicas;
        this.reader = reader;
        this.clockMs = clockMs;
        this.period = period;
        this.sliceBytes = sliceBytes;
        replicas.onScrub(this::applied);
    }

    public void setPeriod(Duration period) {
        this.period = period;
    }

    private void applied(Replica replica, Bytes stored) {
        ScrubRecord record = LedScrub.decode(stored);
        ScrubReport own = finding(replica, record);
        if (record.getRunning() && slices.tryAcquire()) {
            Slice slice = new Slice(record, replica.state().range());
            StoreScrub store = replica.store().scrub();
            own = ScrubReport.newBuilder().setRecord(record).setState(State.READING).build();
            findings.put(replica, own);
            try {
                reader.execute(() -> read(replica, record, slice, store));
            } catch (RejectedExecutionException e) {
                store.close();
            }
        } else if (record.getLast().getResult() == Result.REBUILDING
                // Decide by this replica's own result, and not by the suspects that the record
                // names. A rebuilt replica on the same node may replay this entry.
                && (own.getState() == State.CORRUPT
                        || (own.getState() == State.INTACT
                                && own.getDigest() != record.getDigest()))) {
            replica.quarantineForGood();
        }
    }

    private void read(Replica replica, ScrubRecord record, Slice slice, StoreScrub store) {
        ScrubReport.Builder found = ScrubReport.newBuilder().setRecord(record);
        try (store) {
            found.mergeFrom(slice.read(store, replicas.pacer().begin(Priority.LOW)));
        } catch (CorruptionException e) {
            LOG.error("partition {}: a scrub found damaged data", replica.partition(), e);
            found.setState(State.CORRUPT);
        } catch (RuntimeException e) {
            LOG.warn("partition {}: a scrub cannot read the replica", replica.partition(), e);
        }
        slices.release();
        findings.computeIfPresent(
                replica, (_, own) -> own.getRecord().equals(record) ? found.build() : own);
    }

    private ScrubReport finding(Replica replica, ScrubRecord record) {
        ScrubReport own = findings.getOrDefault(replica, SKIPPED);
        return own.getRecord().getSlice() == record.getSlice() ? own : SKIPPED;
    }

    private static ScrubRecord record(Replica replica) {
        Lookup stored = replica.look(PartitionState.SCRUB, Tier.DISK);
        return LedScrub.decode(stored instanceof Lookup.Found(Bytes value) ? value : null);
    }

    /// The reports for a heartbeat, by partition.
    public Map<Long, ScrubReport> reports() {
        Map<Long, ScrubReport> reports = new HashMap<>();
        replicas.sweeps()
                .sweep(
                        _ -> true,
                        replica -> {
                            ScrubRecord record = record(replica);
                            var own =
                                    finding(replica, record).toBuilder()
                                            .setReplica(self.toString());
                            reports.put(replica.partition().value(), own.setRecord(record).build());
                        });
        return reports;
    }

    /// Advances the scrubs of the partitions that this node leads. If none runs, it starts the one
    /// that has waited longest.
    ///
    /// @param orders from a heartbeat response, by partition
    public synchronized void lead(Map<Long, ScrubOrder> orders) {
        long nowMs = clockMs.getAsLong();
        findings.keySet().retainAll(Set.copyOf(replicas.all()));
        firstSeenMs.keySet().retainAll(Set.copyOf(replicas.all()));
        replicas.all().forEach(replica -> firstSeenMs.putIfAbsent(replica, nowMs));
        List<LedScrub> led = new ArrayList<>();
        replicas.sweeps()
                .sweep(
                        each -> each.leadership().ready() && !each.state().isSealed(),
                        each -> {
                            var order = orders.getOrDefault(each.partition().value(), NO_ORDER);
                            led.add(new LedScrub(each, record(each), order, nowMs));
                        });
        List<LedScrub> running = led.stream().filter(each -> each.record().getRunning()).toList();
        running.forEach(each -> each.advance(self));
        led.stream()
                .filter(each -> running.isEmpty())
                .filter(each ->
                        each.isDue(
                                self,
                                firstSeenMs.getOrDefault(each.leader(), nowMs),
                                period.toMillis()))
                .min(Comparator.comparingLong(each -> each.record().getStartedMs()))
                .ifPresent(each -> each.start(sliceBytes));
    }
}
