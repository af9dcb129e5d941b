package io.kvasir.routing;

import io.kvasir.model.error.RequestFailedException;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteReply;
import io.kvasir.routing.rpc.BlockingWait;
import java.util.concurrent.CompletableFuture;

/// The API for item operations. A future completes with its result or a `RequestFailedException`,
/// at the latest shortly after the caller's deadline. The methods themselves never throw.
///
/// Futures complete on I/O threads, so callbacks must not block: wait on a virtual thread, or
/// switch to your own executor.
public interface DataPlane {
    /// Runs any request. The other methods are shorthands for this one.
    <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller);

    default CompletableFuture<GetReply> get(GetItem request, Caller caller) {
        return execute(request, caller);
    }

    default CompletableFuture<WriteReply> put(PutItem request, Caller caller) {
        return execute(request, caller);
    }

    default CompletableFuture<WriteReply> update(UpdateItem request, Caller caller) {
        return execute(request, caller);
    }

    default CompletableFuture<WriteReply> delete(DeleteItem request, Caller caller) {
        return execute(request, caller);
    }

    default CompletableFuture<Page> query(Query request, Caller caller) {
        return execute(request, caller);
    }

    default CompletableFuture<Page> scan(Scan request, Caller caller) {
        return execute(request, caller);
    }

    default CompletableFuture<BatchGetReply> batchGet(BatchGet request, Caller caller) {
        return execute(request, caller);
    }

    default CompletableFuture<BatchWriteReply> batchWrite(BatchWrite request, Caller caller) {
        return execute(request, caller);
    }

    /// Applies all actions or none, serializably.
    default CompletableFuture<TransactionOutcome> transactWrite(
            TransactWrite request, Caller caller) {
        return execute(request, caller);
    }

    /// Reads a consistent snapshot of the items. Fails with TRANSACTION_CONFLICT under contention.
    default CompletableFuture<TransactGetReply> transactGet(TransactGet request, Caller caller) {
        return execute(request, caller);
    }

    /// Waits for a future of this interface, for callers on virtual threads.
    ///
    /// @throws RequestFailedException if the future fails
    static <T> T await(CompletableFuture<T> future) {
        return BlockingWait.await(future);
    }
}
