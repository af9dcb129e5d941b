package io.kvasir.routing.execute.step;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.routing.execute.Execution;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A client that sends transaction steps to their partitions, with retries.
public final class TransactionSteps {
    private final Execution execution;
    private volatile Level level = Level.FIRST;

    public TransactionSteps(Execution execution) {
        this.execution = execution;
    }

    /// One outcome for each part of the step, in order.
    public CompletableFuture<List<StepOutcome>> send(Step step, Deadline deadline) {
        return new StepRun(execution, step, deadline).run().thenApply(this::noteLevel);
    }

    private List<StepOutcome> noteLevel(List<StepOutcome> outcomes) {
        if (!outcomes.isEmpty() && outcomes.getFirst() instanceof StepOutcome.Responded responded) {
            level = Level.ofWire(responded.reply().getLevel());
        }
        return outcomes;
    }

    /// The cluster level according to the latest response.
    public Level level() {
        return level;
    }

    /// Whether one partition holds all keys, according to the cached map.
    public boolean areTogether(List<Bytes> keys) {
        var map = execution.cache().map();
        return map.isComplete()
                && keys.stream().map(key -> map.at(key).orElseThrow().id()).distinct().count() == 1;
    }
}
