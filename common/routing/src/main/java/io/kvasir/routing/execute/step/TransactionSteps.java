package io.kvasir.routing.execute.step;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.routing.execute.Execution;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A client that sends transaction steps to their partitions, with retries.
public final class TransactionSteps {
    private final Execution execution;

    public TransactionSteps(Execution execution) {
        this.execution = execution;
    }

    /// One outcome for each part of the step, in order.
    public CompletableFuture<List<StepOutcome>> send(Step step, Deadline deadline) {
        return new StepRun(execution, step, deadline).run();
    }

    /// Whether one partition holds all keys, according to the cached map.
    public boolean areTogether(List<Bytes> keys) {
        var map = execution.cache().map();
        if (!map.isComplete() || keys.isEmpty()) {
            return false;
        }
        PartitionId first = map.at(keys.getFirst()).orElseThrow().id();
        for (int i = 1; i < keys.size(); i++) {
            if (!map.at(keys.get(i)).orElseThrow().id().equals(first)) {
                return false;
            }
        }
        return true;
    }
}
