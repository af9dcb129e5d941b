package io.kvasir.chaos.judge;

import io.kvasir.chaos.cluster.CpuUse;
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
///
/// Errors always count. Times count only if CPU was to spare *before* the fault, so that CPU which
/// the servers burn in response to it excuses nothing.
public final class Latency {
    /// The time to find a slow node and to move its leaderships, or to recover from the last
    /// restart.
    private static final Duration RECOVERY = Duration.ofSeconds(20);

    private static final int RATIO_MAX = 2;
    private static final long FLOOR_MS = 25;

    /// Per table. A leadership transfer away from a slow node may outlast one request.
    private static final int SLOW_FAILURES_MAX = 1;

    private static final long STALL_MS_MAX = 3_000;
    private static final int SAMPLES_MIN = 5;
    private static final long NANOS_PER_MS = 1_000_000;

    private Latency() {}

    /// The probes of one table around one fault.
    ///
    /// @param before the sorted latencies before the fault, in milliseconds
    /// @param late the same from the end of [#RECOVERY] until the fault is healed
    public record Sample(
            String table, List<Long> before, List<Long> late, long longestMs, long failures) {
        boolean isSufficient() {
            return before.size() >= SAMPLES_MIN && late.size() >= SAMPLES_MIN;
        }

        public long medianBeforeMs() {
            return median(before);
        }

        public long medianLateMs() {
            return median(late);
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

    /// The figures of one fault, with one sample per table.
    public record Measurement(FaultRecord fault, List<Sample> samples) {
        public boolean isJudged() {
            return fault.cpuBefore().filter(CpuUse::hasSpare).isPresent();
        }

        /// The time bound that a sample exceeds, whether or not it is judged.
        public Optional<String> missedBound(Sample sample) {
            if (fault.kind() == FaultKind.TIMED_RESTART && sample.longestMs() > STALL_MS_MAX) {
                return Optional.of("none may take over " + STALL_MS_MAX + " ms");
            }
            long limitMs = RATIO_MAX * sample.medianBeforeMs() + FLOOR_MS;
            return sample.isSufficient() && sample.medianLateMs() > limitMs
                    ? Optional.of("the late median may be " + limitMs + " ms")
                    : Optional.empty();
        }

        private Optional<String> violation(Sample sample) {
            int failuresMax = fault.kind() == FaultKind.TIMED_RESTART ? 0 : SLOW_FAILURES_MAX;
            return sample.failures() > failuresMax
                    ? Optional.of("at most " + failuresMax + " may fail")
                    : missedBound(sample).filter(_ -> isJudged());
        }

        /// A heading, and an indented line for each table.
        public List<String> lines() {
            List<String> lines = new ArrayList<>();
            lines.add(
                    "%s: times %s; CPU before it: %s"
                            .formatted(
                                    fault.kind(),
                                    isJudged()
                                            ? "judged"
                                            : "NOT JUDGED without "
                                                    + CpuUse.SPARE_PERCENT
                                                    + "% idle CPU",
                                    fault.cpuBefore()
                                            .map(CpuUse::toString)
                                            .orElse("not measured")));
            for (Sample sample : samples) {
                lines.add("  " + sample + missedBound(sample).map("; MISSED: "::concat).orElse(""));
            }
            return lines;
        }
    }

    static Verdict check(List<Measurement> measurements) {
        List<String> wrong = new ArrayList<>();
        Optional<String> undecided = Optional.empty();
        long checked = 0;
        for (Measurement measurement : measurements) {
            FaultRecord fault = measurement.fault();
            for (Sample sample : measurement.samples()) {
                String text = fault.kind() + " of " + fault.target() + ": " + sample;
                measurement.violation(sample).ifPresent(limit -> wrong.add(text + "; " + limit));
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

    /// Measures those of the faults that bound latency.
    static List<Measurement> measureAll(List<Probe> probes, List<FaultRecord> faults) {
        return faults.stream()
                .filter(fault -> fault.kind().boundsLatency())
                .map(fault -> measure(probes, fault))
                .toList();
    }

    public static Measurement measure(List<Probe> probes, FaultRecord fault) {
        return new Measurement(fault, samples(probes, fault));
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
