package io.kvasir.routing.execute.bulk;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.PartitionRange;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.RetryLoop;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.routing.retry.RetryRules;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A run of one request for the part of a key range that lies in the partition of its first key.
public final class LeadingPartRun<Q, R> extends RetryLoop {
    /// @param error returns the response's failure, or the default instance
    /// @param waitMax how long the node itself may wait
    public record Call<Q, R>(
            MethodDescriptor<Q, R> method,
            Function<PartitionRange, Q> request,
            Function<R, StorageError> error,
            Duration waitMax) {}

    /// A response and the keys that it covers.
    public record Part<R>(KeyRange range, R response) {}

    private final Call<Q, R> call;
    private final KeyRange range;
    private final CompletableFuture<Part<R>> result = new CompletableFuture<>();

    public LeadingPartRun(Execution execution, Call<Q, R> call, KeyRange range, Deadline deadline) {
        super(execution, deadline);
        this.call = call;
        this.range = range;
    }

    public CompletableFuture<Part<R>> run() {
        attempt();
        return result;
    }

    @Override
    protected void send(ClusterMap map) {
        Partition partition = map.at(range.start()).orElseThrow();
        KeyRange part = Objects.requireNonNull(range.intersection(partition.range()));
        var keys = ClusterCodec.toWire(part);
        Q request =
                call.request.apply(
                        PartitionRange.newBuilder()
                                .setPartition(execution.calls().ref(partition))
                                .setStart(keys.getStart())
                                .setEnd(keys.getEnd())
                                .build());
        Deadline until = rangeDeadline(call.waitMax.toMillis());
        onResponse(
                execution
                        .calls()
                        .bulk(
                                partition,
                                call.method,
                                request,
                                false,
                                call.error,
                                until,
                                failures()),
                response -> result.complete(new Part<>(part, response)));
    }

    /// Unlike other reads, a bulk read is retried when it is throttled.
    @Override
    protected boolean mayRetry(RequestFailure failure) {
        return RetryRules.mayRetry(failure, RetryRules.Idempotency.SAFE);
    }

    @Override
    protected void fail(RequestFailure failure) {
        result.completeExceptionally(failure.toException());
    }
}
