package io.kvasir.chaos.judge;

import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder.Probe;
import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/// An availability checker: no partition is unavailable for long while a majority of its replicas
/// remains, or after the others have returned.
public final class ServiceAvailability {
    /// Typical outages are far shorter; this bound also holds on a machine with busy CPUs.
    private static final long OUTAGE_NANOS_MAX = 45_000_000_000L;

    /// The undisturbed time after which a node must have recovered its lost replicas.
    private static final long COPIED_NANOS_MAX = 60_000_000_000L;

    private static final int NO_MAJORITY = 2;
    private static final double NANOS_PER_SECOND = 1e9;

    private ServiceAvailability() {}

    static Verdict check(List<Probe> probes, List<FaultRecord> faults) {
        List<FaultRecord> stopping =
                faults.stream()
                        .filter(fault -> replicasLost(fault, faults) >= NO_MAJORITY)
                        .sorted(Comparator.comparingLong(FaultRecord::injectedNanos))
                        .toList();
        Map<String, Long> served = new LinkedHashMap<>();
        List<String> tooLong = new ArrayList<>();
        for (Probe probe : probes) {
            long from = served.computeIfAbsent(probe.table(), _ -> probe.invokedNanos());
            long until = mayLastUntil(from, stopping);
            if (probe.completedNanos() > until) {
                tooLong.add(
                        String.format(
                                Locale.ROOT,
                                "table %s: unavailable from %.1f s until %.1f s after the first probe; it had to recover by %.1f s",
                                probe.table(),
                                seconds(from, probes),
                                seconds(probe.completedNanos(), probes),
                                seconds(until, probes)));
            }
            if (probe.served()) {
                served.put(probe.table(), probe.completedNanos());
            }
        }
        return tooLong.isEmpty()
                ? new Verdict.Holds(probes.stream().filter(Probe::served).count())
                : new Verdict.Violated(tooLong.getFirst(), tooLong);
    }

    /// The number of faults that began while some table had served no probe since the last healing.
    public static long duringRecovery(List<Probe> probes, List<FaultRecord> faults) {
        return faults.stream()
                .filter(fault -> isRecovering(probes, faults, fault.injectedNanos()))
                .count();
    }

    private static boolean isRecovering(List<Probe> probes, List<FaultRecord> faults, long nanos) {
        OptionalLong healed =
                faults.stream()
                        .mapToLong(FaultRecord::healedNanos)
                        .filter(each -> each < nanos)
                        .max();
        if (healed.isEmpty()) {
            return false;
        }
        Map<String, Boolean> recovered = new LinkedHashMap<>();
        for (Probe probe : probes) {
            boolean between =
                    healed.getAsLong() < probe.completedNanos() && probe.completedNanos() <= nanos;
            recovered.merge(probe.table(), probe.served() && between, Boolean::logicalOr);
        }
        return recovered.containsValue(false);
    }

    /// @return the seconds since the first probe
    private static double seconds(long nanos, List<Probe> probes) {
        return (nanos - probes.getFirst().invokedNanos()) / NANOS_PER_SECOND;
    }

    /// @param stopping the faults that leave no majority, ordered by start; one that starts after
    ///   the outage was already too long does not excuse it
    private static long mayLastUntil(long fromNanos, List<FaultRecord> stopping) {
        long until = fromNanos + OUTAGE_NANOS_MAX;
        for (FaultRecord fault : stopping) {
            if (fault.injectedNanos() <= until) {
                until = Math.max(until, fault.healedNanos() + OUTAGE_NANOS_MAX);
            }
        }
        return until;
    }

    /// The number of replicas lost to this fault and to any overlapping ones. A node counts once.
    private static int replicasLost(FaultRecord fault, List<FaultRecord> faults) {
        return faults.stream()
                .filter(other ->
                        other.injectedNanos() <= fault.healedNanos()
                                && fault.injectedNanos() <= end(other, faults))
                .collect(
                        Collectors.toMap(
                                FaultRecord::target,
                                other -> other.kind().replicasLost(),
                                Math::max))
                .values()
                .stream()
                .mapToInt(Integer::intValue)
                .sum();
    }

    /// A node receives no snapshots while further faults keep it unavailable.
    private static long end(FaultRecord fault, List<FaultRecord> faults) {
        if (!fault.kind().destroys()) {
            return fault.healedNanos();
        }
        List<FaultRecord> ofThatNode =
                faults.stream()
                        .filter(other -> other.kind().replicasLost() > 0)
                        .filter(other -> other.names(fault.target()))
                        .sorted(Comparator.comparingLong(FaultRecord::injectedNanos))
                        .toList();
        long back = fault.healedNanos();
        long whole = back + COPIED_NANOS_MAX;
        for (FaultRecord other : ofThatNode) {
            if (other.injectedNanos() < whole && other.healedNanos() > back) {
                whole += other.healedNanos() - Math.max(back, other.injectedNanos());
                back = other.healedNanos();
            }
        }
        return whole;
    }
}
