package io.kvasir.routing.execute.call;

import io.kvasir.model.cluster.Level;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.routing.execute.call.RequestBatcher.Merger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// A merger of writes to one partition. Each operation keeps its own outcome and deadline.
///
/// A node of 0.6.0 would apply every operation until the deadline of the whole request. Writes with
/// different deadlines are therefore merged only once a response has reported a cluster level that
/// excludes such nodes.
final class WriteMerger implements Merger<WriteRequest, WriteResponse> {
    /// The wire size that roughly fills one log entry.
    private static final long BYTES_MAX = 512 * 1024;

    /// The extra weight of an operation that can return an item. A response holds 100 maximum-size
    /// items, and an oversized response would leave all its writes in doubt.
    private static final long RETURNING_BYTES = BYTES_MAX / 100;

    /// The least weight of an operation. A node rejects a request with more than 1,000.
    private static final long OPERATION_BYTES_MIN = BYTES_MAX / 1000;

    private static final Object KIND = WriteMerger.class;

    private volatile boolean nodesKeepDeadlines;

    /// Learns the cluster level, which never decreases.
    void onResponse(WriteResponse response) {
        if (!nodesKeepDeadlines && Level.ofWire(response.getLevel()).has(Level.WRITE_DEADLINES)) {
            nodesKeepDeadlines = true;
        }
    }

    @Override
    public boolean mergesAnyDeadlines() {
        return nodesKeepDeadlines;
    }

    @Override
    public Object kind(WriteRequest request) {
        return KIND;
    }

    @Override
    public Predicate<WriteRequest> newBatchLimit() {
        long[] total = new long[1];
        return request -> {
            total[0] += weight(request);
            return total[0] <= weightMax();
        };
    }

    long weightMax() {
        return BYTES_MAX;
    }

    long weight(WriteRequest request) {
        long bytes = request.getSerializedSize();
        for (int i = 0; i < request.getOperationsCount(); i++) {
            bytes += ResponseSizes.returnsItem(request.getOperations(i)) ? RETURNING_BYTES : 0;
        }
        return Math.max(bytes, request.getOperationsCount() * OPERATION_BYTES_MIN);
    }

    @Override
    public WriteRequest merged(List<WriteRequest> requests, long[] earlierNanos) {
        WriteRequest.Builder merged =
                WriteRequest.newBuilder().setPartition(requests.getFirst().getPartition());
        for (int i = 0; i < requests.size(); i++) {
            WriteRequest request = requests.get(i);
            long micros = nodesKeepDeadlines ? earlierNanos[i] / 1000 : 0;
            for (int at = 0; at < request.getOperationsCount(); at++) {
                WriteOperation operation = request.getOperations(at);
                merged.addOperations(
                        micros <= 0
                                ? operation
                                : operation.toBuilder().setDeadlineEarlierMicros(micros).build());
                ResponseSizes.limitLast(merged, ResponseSizes.returnedBytesMax(request, at));
            }
        }
        return merged.build();
    }

    @Override
    public List<WriteResponse> splitReply(List<WriteRequest> requests, WriteResponse reply) {
        List<WriteResponse> parts = new ArrayList<>(requests.size());
        int next = 0;
        for (WriteRequest request : requests) {
            WriteResponse.Builder part =
                    WriteResponse.newBuilder().setAppliedIndex(reply.getAppliedIndex());
            for (int i = 0; i < request.getOperationsCount(); i++) {
                part.addResults(reply.getResults(next++));
            }
            parts.add(part.build());
        }
        return parts;
    }
}
