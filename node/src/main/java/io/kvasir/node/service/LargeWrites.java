package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.runtime.trace.Trace;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// A dispatcher that takes requests with large items or expression values off the network threads.
/// Decoding and hashing them can take milliseconds, for which all of a thread's calls would wait.
final class LargeWrites {
    static final long QUEUED_BYTES_MAX = 32 << 20;

    private final Executor threads;
    private final MemoryLimit queued;

    /// @param queued the limit for waiting requests. Beyond it, the network thread does the work,
    ///   and so stops reading more.
    LargeWrites(Executor threads, MemoryLimit queued) {
        this.threads = threads;
        this.queued = queued;
    }

    /// Starts a request's handler, on the calling thread unless its operations are large.
    <T> CompletableFuture<T> start(
            List<WriteOperation> operations, Supplier<CompletableFuture<T>> handler) {
        long bytes = bytesIfLarge(operations);
        if (bytes == 0 || !queued.take(bytes)) {
            return handler.get();
        }
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<T> response = turn.thenCompose(_ -> handler.get());
        try {
            threads.execute(
                    Trace.continued(() -> {
                        turn.complete(true);
                        queued.giveBack(bytes);
                    }));
        } catch (RejectedExecutionException closed) {
            queued.giveBack(bytes);
            throw new RejectedException(ErrorCode.UNAVAILABLE, "the node is stopping");
        }
        return response;
    }

    /// Returns the size of all operations, or 0 if they are small.
    private static long bytesIfLarge(List<WriteOperation> operations) {
        long total = 0;
        long largest = 0;
        for (int i = 0; i < operations.size(); i++) {
            WriteOperation operation = operations.get(i);
            long bytes =
                    (long) operation.getPut().getItem().size()
                            + operation.getUpdate().getExpression().getSerializedSize()
                            + operation.getCondition().getSerializedSize();
            total += bytes;
            largest = Math.max(largest, bytes);
        }
        return MemoryLimit.isLargeBatch(largest, total) ? total : 0;
    }
}
