package io.kvasir.routing.execute;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.RetrySchedule;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.limit.PartAllowance;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.retry.RetryRules.Idempotency;
import io.kvasir.routing.session.SessionToken;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A run of writes. A write with an unknown outcome is resent only if it has a client request
/// token. Its outcome stays unknown until a partition has evaluated it.
final class WriteRun extends KeyedRun<WriteRun.Write, WriteResponse> {
    static final class Write implements KeyedRun.Pending {
        private final int index;
        private final KeyWrite write;
        private final PartAllowance memory;
        private boolean mayHaveHadEffect;

        /// The last response omitted the result, and the next attempt has not been sent.
        private boolean wasOmitted;

        Write(int index, KeyWrite write, Allowance allowance) {
            this.memory =
                    new PartAllowance(
                            ResponseSizes.returnsItem(write.operation())
                                    ? allowance
                                    : Allowance.UNLIMITED);
            this.index = index;
            this.write = write;
        }

        @Override
        public Bytes key() {
            return write.key();
        }

        @Override
        public long wireBytes() {
            return write.operation().getSerializedSize();
        }

        Idempotency repeat() {
            return write.operation().getClientRequestToken().isEmpty()
                            && !write.operation().getUpdate().hasBulkBatch()
                    ? Idempotency.UNSAFE
                    : Idempotency.SAFE;
        }
    }

    private final Execution execution;
    private final List<KeyWrite> writes;
    private final KeyWriteOutcome[] outcomes;
    private final CompletableFuture<List<KeyWriteOutcome>> result = new CompletableFuture<>();

    WriteRun(Execution execution, List<KeyWrite> writes, Deadline deadline) {
        super(execution, deadline);
        this.execution = execution;
        this.writes = writes;
        this.outcomes = new KeyWriteOutcome[writes.size()];
    }

    CompletableFuture<List<KeyWriteOutcome>> run(Allowance allowance) {
        List<Write> pending = new ArrayList<>(writes.size());
        for (int i = 0; i < writes.size(); i++) {
            Write write = new Write(i, writes.get(i), allowance);
            Optional<RequestFailure> noMemory = write.memory.take();
            if (noMemory.isPresent()) {
                outcomes[i] = new KeyWriteOutcome.Failed(noMemory.get());
            } else {
                pending.add(write);
            }
        }
        start(pending);
        return result;
    }

    @Override
    protected CompletableFuture<Attempt<WriteResponse>> attempt(
            Partition partition, List<Write> writes, Deadline deadline, int failures) {
        WriteRequest.Builder request =
                WriteRequest.newBuilder().setPartition(execution.calls().ref(partition));
        // A first attempt can share its request with other callers' writes, and would delay them by
        // waiting for a lock. A retry is sent alone, so it may wait.
        request.setWaits(failures > 0);
        boolean safe = true;
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            request.addOperations(write.write.operation());
            ResponseSizes.limitLast(request, write.memory.bytesMax());
            safe &= write.repeat() == Idempotency.SAFE;
            write.wasOmitted = false;
        }
        Deadline until =
                safe
                        ? execution
                                .calls()
                                .writeDeadline(
                                        partition, execution.timeouts().write(), failures, deadline)
                        : deadline;
        return execution.calls().write(partition, request.build(), until, failures);
    }

    @Override
    protected Optional<Retry<Write>> settle(
            Partition partition, WriteResponse reply, List<Write> writes) {
        if (reply.getResultsCount() != writes.size()) {
            throw new IllegalStateException(
                    writes.size()
                            + " writes got a response with a result count of "
                            + reply.getResultsCount());
        }
        List<Write> again = new ArrayList<>();
        RequestFailure reason = null;
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            WriteResult result = reply.getResults(i);
            if (result.hasAttributes()) {
                write.memory.received(result.getAttributes().size());
            }
            if (!result.hasError()) {
                SessionToken session =
                        SessionToken.of(partition.id(), partition.epoch(), reply.getAppliedIndex());
                end(write, new KeyWriteOutcome.Done(result, session));
                continue;
            }
            RequestFailure failure = failure(result);
            if (result.getOmittedBytes() > 0) {
                write.memory.omitted(result.getOmittedBytes());
                failure = write.memory.take().orElse(failure);
                write.wasOmitted = true;
            }
            if (mayRetry(write, failure)) {
                again.add(write);
                reason = failure;
            } else {
                fail(write, failure);
            }
        }
        return reason == null
                ? Optional.empty()
                : Optional.of(
                        new Retry<>(
                                again, reason, again.stream().allMatch(write -> write.wasOmitted)));
    }

    /// Throttled writes are not retried here: the caller backs off, holding no resources.
    @Override
    protected boolean mayRetry(Write write, RequestFailure failure) {
        if (!write.wasOmitted) {
            write.memory.failed();
        }
        write.mayHaveHadEffect |= failure.code().effect() == ErrorCode.Effect.UNKNOWN;
        return failure.code() != ErrorCode.THROTTLED
                && RetryRules.mayRetry(failure, write.repeat());
    }

    @Override
    protected void fail(Write write, RequestFailure failure) {
        end(
                write,
                new KeyWriteOutcome.Failed(
                        RetrySchedule.exhausted(RetryRules.last(failure, write.mayHaveHadEffect))));
    }

    @Override
    protected void finish() {
        result.complete(Arrays.asList(outcomes));
    }

    private void end(Write write, KeyWriteOutcome outcome) {
        if (outcomes[write.index] == null) {
            outcomes[write.index] = outcome;
            ended();
        }
    }

    private RequestFailure failure(WriteResult result) {
        RequestFailure failure = execution.calls().failure(result.getError());
        return result.hasAttributes()
                ? new RequestFailure(
                                failure.code(),
                                failure.message(),
                                Optional.of(ItemCodec.fromBytes(result.getAttributes())),
                                failure.retryAfter())
                        .withCause(failure.cause())
                : failure;
    }
}
