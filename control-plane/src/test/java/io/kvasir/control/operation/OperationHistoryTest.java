package io.kvasir.control.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.operation.ClusterOperation.Kind;
import io.kvasir.model.partition.PartitionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class OperationHistoryTest {
    private static final Instant BEGUN = Instant.ofEpochSecond(10);
    private static final Instant LATER = Instant.ofEpochSecond(20);
    private static final PartitionId OTHER = new PartitionId(2);
    private static final Predicate<PartitionId> EXISTS = OTHER::equals;

    @Test
    void operationEndsWhenNoLongerObserved() {
        OperationHistory history =
                OperationHistory.EMPTY
                        .observed(List.of(operation(Kind.MOVE)), BEGUN, EXISTS)
                        .observed(List.of(), LATER, EXISTS);

        assertThat(history.running()).isEmpty();
        assertThat(history.ended())
                .singleElement()
                .satisfies(ended -> {
                    assertThat(ended.begunAt()).isEqualTo(BEGUN);
                    assertThat(ended.endedAt()).contains(LATER);
                });
    }

    @Test
    void aSplitWhoseChildLosesItsFirstLeaderIsStillOneOperation() {
        OperationHistory history =
                OperationHistory.EMPTY
                        .observed(List.of(operation(Kind.SPLIT)), BEGUN, EXISTS)
                        .observed(List.of(), BEGUN, EXISTS)
                        .observed(List.of(operation(Kind.SPLIT)), BEGUN, EXISTS);

        assertThat(history.running()).hasSize(1);
        assertThat(history.ended()).isEmpty();
        assertThat(history.observed(List.of(), LATER, EXISTS).ended()).hasSize(1);
    }

    @Test
    void repeatedMoveIsTwoOperations() {
        OperationHistory history =
                OperationHistory.EMPTY
                        .observed(List.of(operation(Kind.MOVE)), BEGUN, EXISTS)
                        .observed(List.of(), BEGUN, EXISTS)
                        .observed(List.of(operation(Kind.MOVE)), LATER, EXISTS)
                        .observed(List.of(), LATER, EXISTS);

        assertThat(history.ended()).hasSize(2);
    }

    @Test
    void splitOrMergeWithoutEffectIsReportedAsAbandoned() {
        assertThat(end(Kind.SPLIT, EXISTS)).isEqualTo("done");
        assertThat(end(Kind.SPLIT, _ -> false)).isEqualTo("given up");
        assertThat(end(Kind.MERGE, _ -> false)).isEqualTo("done");
        assertThat(end(Kind.MERGE, EXISTS)).isEqualTo("given up");
    }

    private static String end(Kind kind, Predicate<PartitionId> exists) {
        return OperationHistory.EMPTY
                .observed(List.of(operation(kind)), BEGUN, EXISTS)
                .observed(List.of(), LATER, exists)
                .ended()
                .getFirst()
                .step();
    }

    private static ClusterOperation operation(Kind kind) {
        return new ClusterOperation(
                kind, "p1", "goal", "step", BEGUN, Optional.empty(), 0, 0, Optional.of(OTHER));
    }
}
