package io.kvasir.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.workload.Recorder.Ending;
import io.kvasir.chaos.workload.Recorder.Event;
import io.kvasir.chaos.workload.VisibilityClient;
import java.util.ArrayList;
import java.util.Collections;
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

        assertThat(summary(events).latencies())
                .containsExactly(
                        "200 writes through routers in the second half: median 100.0 ms, p99 198.0 ms",
                        "0 strong reads through routers in the second half");
    }

    @Test
    void reportsTheShareOfReadsThatMissedAWriteThroughAnotherRouter() {
        List<Event> events = new ArrayList<>(Collections.nCopies(199, done(VisibilityClient.SEEN)));
        events.add(done(VisibilityClient.MISSED));
        events.add(done("eventual read"));

        assertThat(summary(events).visibility())
                .startsWith("1 of 200 eventual reads (0.5%) missed");
        assertThat(summary(List.of()).visibility()).startsWith("no eventual read");
    }

    private static Event done(String kind) {
        return new Event("router", kind, "t", 1_060, 1, Ending.DONE);
    }

    private static RunSummary summary(List<Event> events) {
        return new RunSummary(
                "", null, "", "", List.of(), 1_000, 1_100, null, events, List.of(), null, 0, null);
    }
}
