package io.kvasir.chaos.judge;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder.TtlRead;
import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// A TTL checker: no item expires early, none is returned after its expiry time, and each is
/// deleted within a minute of it.
final class ExpiryCheck {
    /// TTLs have a resolution of one second, and the cluster's clocks agree within one second.
    private static final long SLACK_NANOS = 2_000_000_000L;

    /// A node whose clock is behind keeps items longer, because a deletion cannot be undone.
    private static final Set<FaultKind> OF_CLOCKS =
            Set.of(FaultKind.CLOCK_JUMP, FaultKind.CLOCK_DRIFT);

    /// A restarted node resumes from the last time it received, so it lags by its downtime until a
    /// control plane sends it the time. A newly elected control plane first waits to hear from all
    /// nodes.
    private static final long REPORTED_NANOS_MAX = 30_000_000_000L;

    private static final double NANOS_PER_SECOND = 1e9;

    private ExpiryCheck() {}

    static Verdict check(List<TtlRead> reads, List<FaultRecord> faults) {
        List<String> wrong = new ArrayList<>();
        for (TtlRead read : reads) {
            if (!read.found() && read.completedNanos() < read.dueNanos() - SLACK_NANOS) {
                wrong.add(
                        text(
                                read,
                                "was missing %.1f s before its expiration time",
                                read.completedNanos()));
            } else if (read.found()
                    && read.invokedNanos() > read.dueNanos() + longest(read, faults)
                    && !isExcused(read, faults)) {
                wrong.add(
                        text(
                                read,
                                "still existed %.1f s after its expiration time",
                                read.invokedNanos()));
            }
        }
        return wrong.isEmpty()
                ? new Verdict.Holds(reads.size())
                : new Verdict.Violated(wrong.getFirst(), wrong);
    }

    private static long longest(TtlRead read, List<FaultRecord> faults) {
        long late =
                faults.stream()
                        .filter(fault ->
                                fault.injectedNanos() <= read.completedNanos()
                                        && read.invokedNanos()
                                                <= fault.healedNanos() + REPORTED_NANOS_MAX)
                        .mapToLong(fault ->
                                fault.healedNanos() - fault.injectedNanos() + REPORTED_NANOS_MAX)
                        .max()
                        .orElse(0);
        return SLACK_NANOS + late + (read.withExpired() ? TtlRead.DELETED_NANOS_MAX : 0);
    }

    private static boolean isExcused(TtlRead read, List<FaultRecord> faults) {
        return faults.stream()
                .anyMatch(fault ->
                        OF_CLOCKS.contains(fault.kind())
                                && fault.injectedNanos() <= read.completedNanos()
                                && read.invokedNanos() <= fault.healedNanos() + SLACK_NANOS);
    }

    private static String text(TtlRead read, String what, long nanos) {
        double seconds = Math.abs(nanos - read.dueNanos()) / NANOS_PER_SECOND;
        return read.item() + " " + String.format(Locale.ROOT, what, seconds);
    }
}
