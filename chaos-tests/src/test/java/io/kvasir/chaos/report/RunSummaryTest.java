package io.kvasir.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.workload.Recorder.Ending;
import io.kvasir.chaos.workload.Recorder.Event;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunSummaryTest {
    @Test
    void latenciesAreOfSuccessfulRequestsThroughRoutersAfterTheWarmUp() {
        List<Event> events = new ArrayList<>();
        for (long millis = 199; millis >= 0; millis--) {
            events.add(new Event("router", "put", "t", 1_060, millis * 1_000_000, Ending.DONE));
        }
        events.add(new Event("router", "put", "t", 1_040, 1, Ending.DONE));
        events.add(new Event("router", "put", "t", 1_060, 1, Ending.REJECTED));
        events.add(new Event("direct", "strong read", "t", 1_060, 1, Ending.DONE));
        events.add(new Event("router", "eventual read", "t", 1_060, 1, Ending.DONE));
        RunSummary run =
                new RunSummary(
                        "", null, "", "", List.of(), 1_000, 1_100, null, events, List.of(), null, 0,
                        null);

        assertThat(run.latencies())
                .containsExactly(
                        "200 writes through routers in the second half: median 100.0 ms, p99 198.0 ms",
                        "0 strong reads through routers in the second half");
    }
}
