package io.kvasir.node.proposer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.proposer.Submission.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefetchQueueTest {
    private static final Bytes KEY = Bytes.utf8("key");
    private static final TransactionId ID = new TransactionId(KEY, KEY, 1, KEY);

    private final PrefetchQueue queue = new PrefetchQueue(_ -> {}, _ -> {}, () -> {});

    @Test
    void finishStepDelaysNoOtherOperation() {
        var decide = new TransactionStep.Decide(ID, false, List.of());
        queue.add(operation(new TransactionStep.Finish(List.of(ID))), List.of(KEY));
        assertThat(queue.isBehindAnother(operation(decide))).isFalse();
        queue.add(operation(decide), List.of(KEY));
        assertThat(queue.isBehindAnother(operation(decide))).isTrue();
    }

    private static Operation operation(TransactionStep step) {
        return new Submission(List.of(step), 0, null).operations().getFirst();
    }
}
