package io.kvasir.chaos.judge;

import io.kvasir.chaos.fault.FaultDriver;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder.Probe;
import io.kvasir.testkit.checker.Verdict;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A checker that service resumes while a timed fault still lasts. [Service] cannot show that,
/// because faults are healed within its bound.
public final class Failover {
    /// An election takes 2 s, and a probe may first spend its timeout of 4 s on the lost node.
    private static final Duration GAP_MAX = Duration.ofSeconds(10);

    private Failover() {}

    static Verdict check(List<Probe> probes, List<FaultRecord> timed) {
        List<String> slow =
                timed.stream()
                        .filter(fault -> longestGap(probes, fault).compareTo(GAP_MAX) > 0)
                        .map(fault -> describe(probes, fault))
                        .toList();
        return slow.isEmpty()
                ? new Verdict.Holds(timed.size())
                : new Verdict.Violated(slow.getFirst(), slow);
    }

    public static String describe(List<Probe> probes, FaultRecord fault) {
        return "%s of %s: up to %d ms between served probes of a table"
                .formatted(fault.kind(), fault.target(), longestGap(probes, fault).toMillis());
    }

    private static Duration longestGap(List<Probe> probes, FaultRecord fault) {
        long from = fault.injectedNanos();
        long until = Math.min(fault.healedNanos(), from + FaultDriver.TIMED.toNanos());
        Map<String, Long> served = new LinkedHashMap<>();
        long longest = 0;
        for (Probe probe : probes) {
            long last = served.computeIfAbsent(probe.table(), _ -> from);
            if (probe.served() && probe.completedNanos() > last && probe.completedNanos() < until) {
                longest = Math.max(longest, probe.completedNanos() - last);
                served.put(probe.table(), probe.completedNanos());
            }
        }
        for (long last : served.values()) {
            longest = Math.max(longest, until - last);
        }
        return Duration.ofNanos(longest);
    }
}
