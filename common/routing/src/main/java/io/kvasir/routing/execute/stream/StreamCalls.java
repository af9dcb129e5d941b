package io.kvasir.routing.execute.stream;

import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.ChangedKeysRequest;
import io.kvasir.proto.internal.v1.ChangedKeysResponse;
import io.kvasir.proto.internal.v1.ListShardsRequest;
import io.kvasir.proto.internal.v1.ListShardsResponse;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.RangeFanOut;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.PartitionCalls;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.limit.PartAllowance;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A client for requests about changes to all partitions of a key range. Futures fail with a
/// `RequestFailedException` if a partition does not respond in time.
public final class StreamCalls {
    private final Execution execution;
    private final PartitionCalls calls;

    public StreamCalls(Execution execution) {
        this.execution = execution;
        this.calls = execution.calls();
    }

    /// The number of partitions that overlap a range, according to the cached map.
    public int partitions(KeyRange keys) {
        return Math.max(1, execution.cache().map().overlapping(keys).size());
    }

    /// Lists shards from the partitions' leaders.
    ///
    /// @param request without the partition
    public CompletableFuture<List<ListShardsResponse>> shards(
            KeyRange keys, ListShardsRequest request, Deadline deadline) {
        return new FanOut<>(
                        calls::shards,
                        ref -> request.toBuilder().setPartition(ref).build(),
                        0,
                        deadline)
                .run(keys);
    }

    /// Lists the keys that changed, for a cache, from the partitions' leaders.
    public CompletableFuture<List<ChangedKeysResponse>> changedKeys(
            KeyRange keys, Function<PartitionRef, ChangedKeysRequest> request, Deadline deadline) {
        return new FanOut<>(calls::changedKeys, request, 0, deadline).run(keys);
    }

    /// Reads changes from any replica of each partition.
    ///
    /// @param request without the partition
    public CompletableFuture<List<ReadChangesResponse>> changes(
            KeyRange keys, ReadChangesRequest request, Allowance allowance, Deadline deadline) {
        return new FanOut<ReadChangesRequest, ReadChangesResponse>(
                        (partition, sent, until, failures) ->
                                changes(
                                        partition,
                                        sent,
                                        new PartAllowance(allowance),
                                        until,
                                        failures),
                        ref -> request.toBuilder().setPartition(ref).build(),
                        request.getWaitMs(),
                        deadline)
                .run(keys);
    }

    /// Sends one attempt, and repeats it if the page is too large for the memory that it has taken.
    private CompletableFuture<Attempt<ReadChangesResponse>> changes(
            Partition partition,
            ReadChangesRequest request,
            PartAllowance memory,
            Deadline deadline,
            int failures) {
        Optional<RequestFailure> noMemory = memory.take();
        if (noMemory.isPresent()) {
            return CompletableFuture.completedFuture(new Attempt.Failed<>(noMemory.get(), false));
        }
        ReadChangesRequest limited =
                request.toBuilder().setResponseBytesMax(memory.bytesMax()).build();
        return calls.changes(partition, limited, deadline, failures)
                .thenCompose(attempt -> {
                    ReadChangesResponse page =
                            attempt instanceof Attempt.Responded<ReadChangesResponse> responded
                                    ? responded.reply()
                                    : ReadChangesResponse.getDefaultInstance();
                    if (attempt instanceof Attempt.Failed) {
                        memory.failed();
                    }
                    if (page.getOmittedBytes() == 0) {
                        memory.received(ResponseSizes.of(page));
                        return CompletableFuture.completedFuture(attempt);
                    }
                    memory.omitted(page.getOmittedBytes());
                    // A lagging replica must not wait for the changes while their memory is
                    // reserved.
                    return changes(
                            partition,
                            request.toBuilder().clearWaitMs().build(),
                            memory,
                            deadline,
                            failures);
                });
    }

    /// A method of `PartitionCalls`.
    private interface Call<Q, R> {
        CompletableFuture<Attempt<R>> send(
                Partition partition, Q request, Deadline deadline, int failures);
    }

    private final class FanOut<Q, R> extends RangeFanOut<R> {
        private final Call<Q, R> call;
        private final Function<PartitionRef, Q> request;
        private final int waitMillis;

        /// @param waitMillis how long the node itself may wait
        FanOut(
                Call<Q, R> call,
                Function<PartitionRef, Q> request,
                int waitMillis,
                Deadline deadline) {
            super(execution, deadline);
            this.call = call;
            this.request = request;
            this.waitMillis = waitMillis;
        }

        CompletableFuture<List<R>> run(KeyRange keys) {
            return run(List.of(part(keys)));
        }

        private Part part(KeyRange keys) {
            return new Part(keys) {
                @Override
                protected void sendTo(Partition partition) {
                    Q sent = request.apply(calls.ref(partition));
                    onResponse(
                            call.send(partition, sent, rangeDeadline(waitMillis), failures()),
                            this::complete);
                }

                @Override
                protected Part remainder(KeyRange rest) {
                    return part(rest);
                }
            };
        }
    }
}
