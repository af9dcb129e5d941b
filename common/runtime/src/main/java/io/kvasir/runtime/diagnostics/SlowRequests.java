package io.kvasir.runtime.diagnostics;

import io.kvasir.proto.internal.v1.SlowRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A server's rate-limited log of slow requests, with the latest entries for the console.
/// Thread-safe.
public final class SlowRequests {
    public static final Duration THRESHOLD_DEFAULT = Duration.ofMillis(100);
    public static final SlowRequests OFF = new SlowRequests("", Duration.ZERO);

    private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);
    private static final int PER_SECOND_MAX = 5;
    private static final int KEPT_MAX = 10;
    private static final Duration KEPT = Duration.ofMinutes(15);

    private final String server;
    private volatile long thresholdNanos;
    private final LongSupplier wallMillis;
    private final Deque<SlowRequest> latest = new ArrayDeque<>();
    private long second;
    private int logged;
    private long skipped;

    /// @param threshold zero disables the log
    public SlowRequests(String server, Duration threshold) {
        this(server, threshold, System::currentTimeMillis);
    }

    SlowRequests(String server, Duration threshold, LongSupplier wallMillis) {
        this.server = server;
        this.wallMillis = wallMillis;
        setThreshold(threshold);
    }

    public void setThreshold(Duration threshold) {
        thresholdNanos = threshold.isZero() ? Long.MAX_VALUE : threshold.toNanos();
    }

    public boolean isSlow(long nanos) {
        return nanos >= thresholdNanos;
    }

    /// Logs a request for which [#isSlow] holds, unless this second has had its share.
    ///
    /// @param details adds what the caller knows, but no keys or values
    public void record(long nanos, Consumer<SlowRequest.Builder> details) {
        long nowMs = wallMillis.getAsLong();
        long skippedBefore = admit(nowMs);
        if (skippedBefore < 0) {
            return;
        }
        var entry =
                SlowRequest.newBuilder().setAtMs(nowMs).setServer(server).setTotalMs(millis(nanos));
        details.accept(entry);
        keep(entry.build());
        LOG.info(
                "slow request: table={} operation={} partition={} node={} total_ms={} {} skipped={}{}",
                entry.getTable(),
                entry.getOperation(),
                entry.getPartition(),
                entry.getNode(),
                entry.getTotalMs(),
                entry.getStagesMap().entrySet().stream()
                        .map(stage -> stage.getKey() + "_ms=" + stage.getValue())
                        .collect(Collectors.joining(" ")),
                skippedBefore,
                entry.getUser().isEmpty() ? "" : " user=" + word(entry.getUser()));
    }

    /// Without users, a client chooses its name, which must not forge fields or control a terminal.
    static String word(String name) {
        return name.replaceAll("[\\p{C}\\p{Z}]", "?");
    }

    public static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(0, nanos));
    }

    /// @return the requests skipped since the last entry; -1 if this one is skipped too
    private synchronized long admit(long nowMs) {
        logged = nowMs / 1000 == second ? logged + 1 : 1;
        second = nowMs / 1000;
        long before = skipped;
        skipped = logged > PER_SECOND_MAX ? skipped + 1 : 0;
        return skipped > 0 ? -1 : before;
    }

    private synchronized void keep(SlowRequest entry) {
        latest.addFirst(entry);
        if (latest.size() > KEPT_MAX) {
            latest.removeLast();
        }
    }

    /// The latest entries, newest first.
    public synchronized List<SlowRequest> recent() {
        latest.removeIf(each -> wallMillis.getAsLong() - each.getAtMs() > KEPT.toMillis());
        return List.copyOf(latest);
    }
}
