package io.kvasir.routing.execute.page;

import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.ReadRun;
import io.kvasir.routing.execute.RetryLoop;
import io.kvasir.routing.limit.PartAllowance;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.routing.request.ReadOptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A read of the first part of a range that one partition holds.
final class PartRead extends RetryLoop {
    /// @param part the part of the requested range that the partition held
    record Response(KeyRange part, Partition partition, ReadResponse reply) {}

    private final ReadOptions options;
    private final KeyRange range;
    private final boolean backward;
    private final Function<KeyRange, RangeRead.Builder> read;
    private final CompletableFuture<Response> result = new CompletableFuture<>();
    private final PartAllowance memory;
    private ReadAdmission admission = ReadAdmission.WHOLE_REQUEST;

    /// @param backward start with the part that has the last keys
    /// @param read builds the request for a part
    PartRead(
            Execution execution,
            ReadOptions options,
            KeyRange range,
            boolean backward,
            Function<KeyRange, RangeRead.Builder> read,
            Deadline deadline) {
        super(execution, deadline);
        this.options = options;
        this.range = range;
        this.backward = backward;
        this.read = read;
        this.memory = new PartAllowance(options.allowance());
    }

    /// @param continues an earlier part of the page was admitted, so no throughput limit applies
    /// @return completes with a response or a `RequestFailedException`
    CompletableFuture<Response> run(boolean continues) {
        admission = continues ? ReadAdmission.CONTINUATION : ReadAdmission.WHOLE_REQUEST;
        attempt();
        return result;
    }

    /// The partition that holds the first part of a range; empty if no map is known.
    static Optional<Partition> first(ClusterMap map, KeyRange range, boolean backward) {
        return backward ? map.below(range.end()) : map.at(range.start());
    }

    @Override
    protected void send(ClusterMap map) {
        Optional<RequestFailure> noMemory = memory.take();
        if (noMemory.isPresent()) {
            fail(noMemory.get());
            return;
        }
        Partition partition = first(map, range, backward).orElseThrow();
        KeyRange part = partition.range().intersection(range);
        if (part == null) {
            throw new IllegalStateException(partition.id() + " does not overlap " + range);
        }
        var request =
                ReadRun.of(execution, partition, options)
                        .setRange(read.apply(part).setResponseBytesMax(memory.bytesMax()))
                        .setAdmission(admission)
                        .build();
        onResponse(
                execution.calls().read(partition, request, rangeDeadline(0), failures()),
                response -> {
                    if (response.getOmittedBytes() > 0) {
                        memory.omitted(response.getOmittedBytes());
                        attempt();
                    } else {
                        memory.received(ResponseSizes.of(response));
                        result.complete(new Response(part, partition, response));
                    }
                });
    }

    @Override
    protected boolean mayRetry(RequestFailure failure) {
        memory.failed();
        return super.mayRetry(failure);
    }

    @Override
    protected void fail(RequestFailure failure) {
        result.completeExceptionally(failure.toException());
    }
}
