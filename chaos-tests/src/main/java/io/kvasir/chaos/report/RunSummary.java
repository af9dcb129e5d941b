package io.kvasir.chaos.report;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.chaos.workload.Recorder.Event;
import io.kvasir.testkit.Seed;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.SequencedMap;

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

    /// The start of the workload by the wall clock, which the servers' logs use.
    Instant startedAt() {
        return Instant.now()
                .minusNanos(System.nanoTime() - startNanos)
                .truncatedTo(ChronoUnit.MILLIS);
    }
}
