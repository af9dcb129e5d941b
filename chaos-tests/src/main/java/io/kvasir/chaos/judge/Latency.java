package io.kvasir.chaos.judge;

import io.kvasir.chaos.fault.FaultDriver;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder.Probe;
import io.kvasir.testkit.checker.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A checker of latency and errors while a node is slow or servers restart. It compares each
/// table's probes with those just before the fault. It uses medians, because on a busy machine the
/// tail measures the scheduler, and each table by itself, because a slow node leads only some.
public final class Latency {
    /// The time to find a slow node and to move its leaderships, or to recover from the last
    /// restart.
    private static final Duration RECOVERY = Duration.ofSeconds(20);

    private static final int RATIO_MAX = 2;
    private static final long FLOOR_MS = 25;

    /// The limit on the slowdown that is blamed on the machine, if all tables have it.
    private static final double NOISE_MAX = 2;

    /// Per table. A leadership transfer away from a slow node may outlast one request.
    private static final int SLOW_FAILURES_MAX = 1;

    private static final long STALL_MS_MAX = 3_000;
    private static final long SLOW_STALL_MS_MAX = 10_000;

    /// A server's first requests are slow for the same reason as its start: it loads code on a
    /// shared machine. Where that is slow, a stall may last this part of the whole rolling restart.
    private static final int STALL_PART = 25;

    private static final int SAMPLES_MIN = 5;
    private static final long NANOS_PER_MS = 1_000_000;

    private Latency() {}

    /// The probes of one table around one fault.
    ///
    /// @param before the sorted latencies before the fault, in milliseconds
    /// @param late the same from the end of [#RECOVERY] until the fault is healed
    private record Sample(
            String table, List<Long> before, List<Long> late, long longestMs, long failures) {
        boolean isSufficient() {
            return before.size() >= SAMPLES_MIN && late.size() >= SAMPLES_MIN;
        }

        double slowdown() {
            return (double) median(late) / Math.max(1, median(before));
        }

        @Override
        public String toString() {
            return "%s: median %d ms of %d probes before, %d ms of %d late; longest %d ms, %d failed"
                    .formatted(
                            table,
                            median(before),
                            before.size(),
                            median(late),
                            late.size(),
                            longestMs,
                            failures);
        }
    }

    static Verdict check(List<Probe> probes, List<FaultRecord> faults) {
        List<String> wrong = new ArrayList<>();
        Optional<String> undecided = Optional.empty();
        long checked = 0;
        for (FaultRecord fault : faults) {
            List<Sample> samples = samples(probes, fault);
            for (Sample sample : samples) {
                String text = fault.kind() + " of " + fault.target() + ": " + sample;
                violation(fault, sample, noise(samples))
                        .ifPresent(limit -> wrong.add(text + "; " + limit));
                if (!sample.isSufficient()) {
                    undecided = Optional.of(text + "; a median needs " + SAMPLES_MIN + " probes");
                }
                checked += sample.late().size();
            }
        }
        if (!wrong.isEmpty()) {
            return new Verdict.Violated(wrong.getFirst(), wrong);
        }
        return undecided
                .<Verdict>map(Verdict.Undecided::new)
                .orElse(Checkers.nothingChecked(new Verdict.Holds(checked)));
    }

    /// One line for each table.
    public static List<String> describe(List<Probe> probes, FaultRecord fault) {
        return samples(probes, fault).stream().map(sample -> "  " + sample).toList();
    }

    /// @return the limit that the sample exceeds
    private static Optional<String> violation(FaultRecord fault, Sample sample, double noise) {
        if (fault.kind() == FaultKind.TIMED_RESTART) {
            long lastedMs =
                    (fault.healedNanos() - fault.injectedNanos()) / NANOS_PER_MS
                            - FaultDriver.MEASURED.toMillis();
            long stallMs = Math.clamp(lastedMs / STALL_PART, STALL_MS_MAX, SLOW_STALL_MS_MAX);
            if (sample.failures() > 0 || sample.longestMs() > stallMs) {
                return Optional.of("none may fail or take over " + stallMs + " ms");
            }
        }
        if (sample.failures() > SLOW_FAILURES_MAX) {
            return Optional.of("at most " + SLOW_FAILURES_MAX + " may fail");
        }
        long limitMs = Math.round(RATIO_MAX * noise * median(sample.before())) + FLOOR_MS;
        return sample.isSufficient() && median(sample.late()) > limitMs
                ? Optional.of("the late median may be " + limitMs + " ms")
                : Optional.empty();
    }

    /// The slowdown of the least affected table.
    private static double noise(List<Sample> samples) {
        return Math.clamp(
                samples.stream().mapToDouble(Sample::slowdown).min().orElse(1), 1, NOISE_MAX);
    }

    private static List<Sample> samples(List<Probe> probes, FaultRecord fault) {
        return probes.stream()
                .map(Probe::table)
                .distinct()
                .sorted()
                .map(table -> sample(table, probes, fault))
                .toList();
    }

    private static Sample sample(String table, List<Probe> all, FaultRecord fault) {
        List<Probe> probes = all.stream().filter(probe -> probe.table().equals(table)).toList();
        long from = fault.injectedNanos();
        long until = fault.healedNanos();
        List<Probe> during = begun(probes, from, until);
        return new Sample(
                table,
                latencies(begun(probes, from - FaultDriver.BASELINE.toNanos(), from)),
                latencies(
                        begun(
                                probes,
                                until - FaultDriver.MEASURED.minus(RECOVERY).toNanos(),
                                until)),
                during.isEmpty() ? 0 : latencies(during).getLast(),
                during.stream().filter(probe -> !probe.served()).count());
    }

    private static List<Probe> begun(List<Probe> probes, long fromNanos, long untilNanos) {
        return probes.stream()
                .filter(each ->
                        fromNanos <= each.invokedNanos() && each.invokedNanos() < untilNanos)
                .toList();
    }

    private static List<Long> latencies(List<Probe> probes) {
        return probes.stream()
                .map(probe -> (probe.completedNanos() - probe.invokedNanos()) / NANOS_PER_MS)
                .sorted()
                .toList();
    }

    private static long median(List<Long> sorted) {
        return sorted.isEmpty() ? 0 : sorted.get(sorted.size() / 2);
    }
}
