package io.kvasir.routing.execute.bulk;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.PartitionRange;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.KeyedRun;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.retry.RetryRules;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// A run of one request for the part of a key range that lies in the partition of its first key.
public final class LeadingPartRun<Q, R> extends KeyedRun<LeadingPartRun.Keys, R> {
    record Keys(KeyRange range) implements KeyedRun.Pending {
        @Override
        public Bytes key() {
            return range.start();
        }

        @Override
        public long wireBytes() {
            return 0;
        }

        KeyRange within(Partition partition) {
            return Objects.requireNonNull(range.intersection(partition.range()));
        }
    }

    /// @param error returns the response's failure, or the default instance
    /// @param waitMax how long the node itself may wait
    public record Call<Q, R>(
            MethodDescriptor<Q, R> method,
            Function<PartitionRange, Q> request,
            Function<R, StorageError> error,
            Duration waitMax) {}

    /// A response and the keys that it covers.
    public record Part<R>(KeyRange range, R response) {}

    private final Execution execution;
    private final Call<Q, R> call;
    private final CompletableFuture<Part<R>> result = new CompletableFuture<>();

    public LeadingPartRun(Execution execution, Call<Q, R> call, Deadline deadline) {
        super(execution, deadline);
        this.execution = execution;
        this.call = call;
    }

    public CompletableFuture<Part<R>> run(KeyRange range) {
        start(List.of(new Keys(range)));
        return result;
    }

    @Override
    protected CompletableFuture<Attempt<R>> attempt(
            Partition partition, List<Keys> keys, Deadline deadline, int failures) {
        var part = ClusterCodec.toWire(keys.getFirst().within(partition));
        PartitionRange range =
                PartitionRange.newBuilder()
                        .setPartition(execution.calls().ref(partition))
                        .setStart(part.getStart())
                        .setEnd(part.getEnd())
                        .build();
        Deadline until =
                AttemptTimeouts.of(execution.timeouts().range(), failures, deadline)
                        .offset(call.waitMax.toMillis(), TimeUnit.MILLISECONDS)
                        .minimum(deadline);
        return execution
                .calls()
                .bulk(
                        partition,
                        call.method,
                        call.request.apply(range),
                        false,
                        call.error,
                        until,
                        failures);
    }

    @Override
    protected Retry<Keys, R> settle(Partition partition, R reply, List<Keys> keys) {
        result.complete(new Part<>(keys.getFirst().within(partition), reply));
        return new Retry<>(
                List.of(), new Attempt.Failed<>(RequestFailure.of(ErrorCode.REJECTED, ""), false));
    }

    @Override
    protected boolean mayRetry(Keys keys, RequestFailure failure) {
        return RetryRules.mayRetry(failure, RetryRules.Repeat.SAFE);
    }

    @Override
    protected void fail(Keys keys, RequestFailure failure) {
        result.completeExceptionally(failure.toException());
    }

    @Override
    protected void finish() {}
}
