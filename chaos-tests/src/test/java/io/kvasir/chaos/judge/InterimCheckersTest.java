package io.kvasir.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.workload.Recorder;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.history.Result;
import io.kvasir.testkit.history.Stamp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InterimCheckersTest {
    private static final long MINUTE = 60_000_000_000L;
    private static final List<Operation> READ_OF_UNRECORDED_WRITE =
            List.of(
                    new Operation(
                            1,
                            1,
                            "k",
                            new Action.Read(Action.Consistency.STRONG),
                            1,
                            2,
                            new Result.Seen("v", Stamp.NONE, 0)));

    private final InterimCheckers judge = new InterimCheckers();

    @Test
    void reportsAViolationOnceAfterItsKeyFellOutOfUse() {
        assertThat(at(MINUTE / 2).verdicts()).isEmpty();
        assertThat(at(2 * MINUTE).verdicts()).containsOnlyKeys("linearizability", "log-order");
        assertThat(at(3 * MINUTE).verdicts()).isEmpty();
        assertThat(judge.unfinished("running").verdicts()).containsKey("linearizability");
    }

    @Test
    void unfinishedRunDoesNotPass() {
        assertThat(judge.unfinished("running").passes()).isFalse();
    }

    private Verdicts at(long nanos) {
        return judge.judge(
                new Checkers.Evidence(
                        judge.settled(READ_OF_UNRECORDED_WRITE, nanos),
                        new Recorder(),
                        List.of(),
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        0,
                        Map.of()));
    }
}
