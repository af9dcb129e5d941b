package io.kvasir.control.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.Observed;
import io.kvasir.control.operation.ClusterOperation.Kind;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OperationHistoryTest {
    private static final Instant BEGUN = Instant.ofEpochSecond(10);
    private static final Instant LATER = Instant.ofEpochSecond(20);
    private static final ClusterSnapshot CLUSTER =
            new ClusterSnapshot(ClusterState.EMPTY, Observed.since(0), 0, Duration.ZERO, LATER);

    @Test
    void operationEndsWhenNoLongerObserved() {
        OperationHistory history =
                OperationHistory.EMPTY
                        .observed(List.of(operation(Kind.MOVE)), BEGUN, CLUSTER)
                        .observed(List.of(), LATER, CLUSTER);

        assertThat(history.running()).isEmpty();
        assertThat(history.ended())
                .singleElement()
                .satisfies(ended -> {
                    assertThat(ended.begunAt()).isEqualTo(BEGUN);
                    assertThat(ended.endedAt()).contains(LATER);
                });
    }

    @Test
    void aFormerLeaderEndsNothingWhenItLeadsAgain() {
        OperationHistory history =
                OperationHistory.EMPTY
                        .observed(List.of(operation(Kind.SPLIT)), BEGUN, CLUSTER)
                        .withoutRunning()
                        .observed(List.of(), LATER, CLUSTER);

        assertThat(history.ended()).isEmpty();
    }

    @Test
    void repeatedMoveIsTwoOperations() {
        OperationHistory history =
                OperationHistory.EMPTY
                        .observed(List.of(operation(Kind.MOVE)), BEGUN, CLUSTER)
                        .observed(List.of(), BEGUN, CLUSTER)
                        .observed(List.of(operation(Kind.MOVE)), LATER, CLUSTER)
                        .observed(List.of(), LATER, CLUSTER);

        assertThat(history.ended()).hasSize(2);
    }

    private static ClusterOperation operation(Kind kind) {
        return new ClusterOperation(
                kind,
                "p1",
                "goal",
                "step",
                BEGUN,
                Optional.empty(),
                0,
                0,
                _ -> Ending.Outcome.DONE);
    }
}
