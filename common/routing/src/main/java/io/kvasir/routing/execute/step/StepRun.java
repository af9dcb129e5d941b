package io.kvasir.routing.execute.step;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.KeyedRun;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.retry.RetryRules.Idempotency;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A run of one transaction step on all partitions that hold its parts.
final class StepRun extends KeyedRun<StepRun.Part, TransactResponse> {
    /// A log entry holds 1 MiB, including overhead.
    static final long ENTRY_BYTES_MAX = 900 * 1024;

    static final class Part implements KeyedRun.Pending {
        private final int index;
        private final StepPart part;
        private final boolean whole;
        private boolean inDoubt;

        /// The step needs all its parts in one partition, and the map has them in several.
        private boolean scattered;

        Part(int index, StepPart part, boolean whole) {
            this.index = index;
            this.part = part;
            this.whole = whole;
        }

        @Override
        public Bytes key() {
            return part.key();
        }

        @Override
        public long wireBytes() {
            return whole ? 0 : part.bytes();
        }
    }

    private final Execution execution;
    private final Step step;
    private final List<StepPart> parts;
    private final StepOutcome[] outcomes;
    private final CompletableFuture<List<StepOutcome>> result = new CompletableFuture<>();

    StepRun(Execution execution, Step step, Deadline deadline) {
        super(execution, deadline);
        this.execution = execution;
        this.step = step;
        this.parts = step.parts();
        this.outcomes = new StepOutcome[parts.size()];
    }

    CompletableFuture<List<StepOutcome>> run() {
        List<Part> pending = new ArrayList<>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            pending.add(new Part(i, parts.get(i), step.whole()));
        }
        start(pending);
        return result;
    }

    @Override
    protected long groupBytesMax() {
        return ENTRY_BYTES_MAX;
    }

    @Override
    protected CompletableFuture<Attempt<TransactResponse>> attempt(
            Partition partition, List<Part> group, Deadline deadline, int failures) {
        if (step.whole() && group.size() != parts.size()) {
            group.forEach(part -> part.scattered = true);
            return CompletableFuture.completedFuture(
                    new Attempt.Failed<>(
                            RequestFailure.of(
                                    ErrorCode.WRONG_PARTITION,
                                    "the items are no longer in one partition"),
                            false));
        }
        TransactRequest request =
                step.request(
                                group.size() == parts.size()
                                        ? parts
                                        : group.stream().map(part -> part.part).toList())
                        .setPartition(execution.calls().ref(partition))
                        .build();
        Deadline until =
                execution
                        .calls()
                        .writeDeadline(partition, execution.timeouts().write(), failures, deadline);
        return execution.calls().transact(partition, request, until, failures);
    }

    @Override
    protected Optional<Retry<Part>> settle(
            Partition partition, TransactResponse reply, List<Part> group) {
        note(reply, group);
        for (int i = 0; i < group.size(); i++) {
            end(
                    group.get(i),
                    new StepOutcome.Responded(
                            reply,
                            i < reply.getActionsCount()
                                    ? Optional.of(reply.getActions(i))
                                    : Optional.empty()));
        }
        return Optional.empty();
    }

    /// Updates `CommittedItems` before the outcome is reported, so that later reads cannot miss an
    /// acknowledged transaction.
    private void note(TransactResponse reply, List<Part> group) {
        if (reply.hasRecord()) {
            execution.committed().learn(reply.getRecord());
        }
        if (step instanceof Step.Resolve resolve && resolve.commit()) {
            ByteString attempt = resolve.transaction().getAttempt();
            group.forEach(part -> execution.committed().resolved(part.key(), attempt));
        }
    }

    /// A step over a table's throughput setting is not retried here, because the transaction's
    /// other items would stay locked meanwhile.
    @Override
    protected boolean mayRetry(Part part, RequestFailure failure) {
        part.inDoubt |= failure.code().effect() == ErrorCode.Effect.UNKNOWN;
        boolean overCapacity =
                failure.throttling().filter(each -> each.cause().isCapacity()).isPresent();
        return !part.scattered && !overCapacity && RetryRules.mayRetry(failure, Idempotency.SAFE);
    }

    @Override
    protected void fail(Part part, RequestFailure failure) {
        boolean inDoubt = part.inDoubt || failure.code().effect() == ErrorCode.Effect.UNKNOWN;
        end(part, new StepOutcome.Failed(failure, inDoubt));
    }

    @Override
    protected void finish() {
        result.complete(Arrays.asList(outcomes));
    }

    private void end(Part part, StepOutcome outcome) {
        if (outcomes[part.index] == null) {
            outcomes[part.index] = outcome;
            ended();
        }
    }
}
