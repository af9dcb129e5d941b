package io.kvasir.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.chaos.workload.Recorder.Ending;
import io.kvasir.chaos.workload.Recorder.Event;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.History;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CheckersTest {
    private static final long MS = 1_000_000;

    @Test
    void emptyRunDoesNotPass() {
        Verdicts judgement = judged(new Recorder(), Optional.empty(), Map.of());
        assertThat(judgement.passes()).isFalse();
        assertThat(judgement.verdicts())
                .allSatisfy((name, verdict) -> {
                    if (!name.equals("liveness")) {
                        assertThat(verdict).as(name).isInstanceOf(Verdict.Undecided.class);
                    }
                });
    }

    @Test
    void unhealedClusterViolatesLiveness() {
        Verdicts judgement =
                judged(new Recorder(), Optional.of("partition 1 has no leader"), Map.of());
        assertThat(judgement.verdicts().get("liveness")).isInstanceOf(Verdict.Violated.class);
    }

    /// Found by reading: accounts that nobody could read any more passed.
    @Test
    void failedFinalReadIsUndecided() {
        Recorder recorder = new Recorder();
        recorder.balances(new Recorder.Balances(1, 2, List.of(800L)));
        Verdicts judgement =
                judged(
                        recorder,
                        Optional.empty(),
                        Map.of("bank-sum", "the accounts could not be read"));
        assertThat(judgement.verdicts().get("bank-sum"))
                .isEqualTo(new Verdict.Undecided("the accounts could not be read"));
    }

    @Test
    void internalErrorIsViolationButRejectionIsNot() {
        Recorder recorder = new Recorder();
        recorder.event("router", "put", "a", 0, Ending.REJECTED);
        recorder.failed("router", ErrorCode.UNAVAILABLE, "nobody leads");
        assertThat(judged(recorder, Optional.empty(), Map.of()).verdicts().get("server-errors"))
                .isEqualTo(new Verdict.Holds(1));
        recorder.failed("router", ErrorCode.INTERNAL, "a bug");
        assertThat(judged(recorder, Optional.empty(), Map.of()).verdicts().get("server-errors"))
                .isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void mismatchedReadIsViolationAndNoReadIsUndecided() {
        Recorder recorder = new Recorder();
        recorder.compared("data-set", 0, List.of());
        assertThat(judged(recorder, Optional.empty(), Map.of()).verdicts().get("data-set"))
                .isInstanceOf(Verdict.Undecided.class);
        recorder.compared("data-set", 7, List.of());
        assertThat(judged(recorder, Optional.empty(), Map.of()).verdicts().get("data-set"))
                .isEqualTo(new Verdict.Holds(7));
        recorder.compared("data-set", 1, List.of("missing: item 3"));
        assertThat(judged(recorder, Optional.empty(), Map.of()).verdicts().get("data-set"))
                .isInstanceOf(Verdict.Violated.class);
        assertThat(Verdicts.parts(new Verdict.Violated("2 wrong", List.of("a\nb", "c"))))
                .containsExactly("a", "c");
    }

    private static Verdicts judged(
            Recorder recorder, Optional<String> lacks, Map<String, String> unread) {
        return Checkers.judge(
                new Checkers.Evidence(
                        History.of(List.of()),
                        recorder,
                        List.of(),
                        Optional.empty(),
                        List.of(),
                        lacks,
                        800,
                        unread));
    }

    @Test
    void unavailabilityIsTheLongestGapOfAnyTableFromTheFaultOn() {
        FaultRecord fault =
                new FaultRecord(
                        FaultKind.KILL_LEADER, "node-1", 100 * MS, 300 * MS, "", Optional.empty());
        List<Event> events =
                List.of(
                        put("a", 50, Ending.DONE),
                        put("a", 150, Ending.UNKNOWN),
                        put("a", 120, Ending.DONE),
                        put("a", 900, Ending.DONE),
                        put("a", 5_000, Ending.DONE),
                        put("b", 110, Ending.DONE),
                        put("b", 310, Ending.DONE));
        assertThat(new Availability(events, List.of(fault)).longestGapMs(fault)).isEqualTo(780);
    }

    private static Event put(String table, long atMs, Ending ending) {
        return new Event("router", "put", table, atMs * MS, MS, ending);
    }
}
