package io.kvasir.chaos.report;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.chaos.workload.Recorder.Ending;
import io.kvasir.chaos.workload.Recorder.Event;
import io.kvasir.chaos.workload.VisibilityClient;
import io.kvasir.testkit.Seed;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.Set;

/// The data in a run's report, other than the history itself.
///
/// @param replay the command that repeats the schedule
/// @param features the optional features that were in use
/// @param startNanos,endNanos the start and end of the workload
/// @param mapLooks the number of times a map was polled
/// @param logEnds the tail of each server's log, by server name
public record RunSummary(
        String version,
        Seed seed,
        String replay,
        String backend,
        List<String> features,
        long startNanos,
        long endNanos,
        Verdicts judgement,
        List<Event> events,
        List<FaultRecord> faults,
        SequencedMap<FaultKind, String> notRun,
        long mapLooks,
        SequencedMap<String, String> logEnds) {
    private static final Set<String> ROUTER_PATHS = Set.of("router", "dynamodb");
    private static final double NANOS_PER_MS = 1e6;

    /// The start of the workload by the wall clock, which the servers' logs use.
    Instant startedAt() {
        return Instant.now()
                .minusNanos(System.nanoTime() - startNanos)
                .truncatedTo(ChronoUnit.MILLIS);
    }

    /// The latencies of successful single-item requests through routers, one line for each kind.
    /// The first half of the workload is left out as warm-up.
    public List<String> latencies() {
        return List.of(
                latency("writes", Set.of("put", "conditional put", "delete", "conditional delete")),
                latency("strong reads", Set.of("strong read")));
    }

    /// How often an eventual read missed a write that another router had just acknowledged.
    public String visibility() {
        long missed = count(VisibilityClient.MISSED);
        long reads = missed + count(VisibilityClient.SEEN);
        return reads == 0
                ? "no eventual read followed a write through another router"
                : String.format(
                        Locale.ROOT,
                        "%d of %d eventual reads (%.1f%%) missed a write that another router had"
                                + " just acknowledged",
                        missed,
                        reads,
                        100.0 * missed / reads);
    }

    private long count(String kind) {
        return events.stream().filter(each -> each.kind().equals(kind)).count();
    }

    private String latency(String name, Set<String> kinds) {
        double[] millis =
                events.stream()
                        .filter(each -> each.atNanos() - startNanos > (endNanos - startNanos) / 2)
                        .filter(each -> ROUTER_PATHS.contains(each.path()))
                        .filter(each -> kinds.contains(each.kind()) && each.ending() == Ending.DONE)
                        .mapToDouble(each -> each.nanos() / NANOS_PER_MS)
                        .sorted()
                        .toArray();
        String count = millis.length + " " + name + " through routers in the second half";
        return millis.length == 0
                ? count
                : count
                        + String.format(
                                Locale.ROOT,
                                ": median %.1f ms, p99 %.1f ms",
                                millis[millis.length / 2],
                                millis[millis.length * 99 / 100]);
    }
}
