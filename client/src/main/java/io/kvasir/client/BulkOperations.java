package io.kvasir.client;

import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.BulkOperationsGrpc;
import io.kvasir.proto.v1.CancelBulkOperationRequest;
import io.kvasir.proto.v1.DescribeBulkOperationRequest;
import io.kvasir.proto.v1.ListBulkOperationsRequest;
import io.kvasir.proto.v1.ListBulkOperationsResponse;
import io.kvasir.proto.v1.UndoRewindRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// The API for jobs that change many items of a live table. It needs routers. All methods throw
/// [KvasirException] on failure.
///
/// ```java
/// BulkOperations bulk = client.bulk();
/// Query orders = Query.of("Orders", "Customer", AttributeValue.of("ada"));
/// long deleted = bulk.await(bulk.delete(BulkDelete.of(orders)).getId()).getChangedItems();
/// ```
public final class BulkOperations {
    private final BlockingCalls calls;

    BulkOperations(BlockingCalls calls) {
        this.calls = calls;
    }

    /// Starts a delete, which continues without this client.
    public BulkOperation delete(BulkDelete request) {
        return calls.call(
                BulkOperationsGrpc.getStartBulkDeleteMethod(),
                request.toWire(),
                Kind.REPEATABLE_WRITE);
    }

    /// Starts an update, which continues without this client. Items that the update does not fit
    /// are counted as failed, and make it end as `COMPLETED_WITH_ERRORS`.
    ///
    /// @throws IllegalArgumentException if its expressions define a placeholder differently
    public BulkOperation update(BulkUpdate request) {
        return calls.call(
                BulkOperationsGrpc.getStartBulkUpdateMethod(),
                request.toWire(),
                Kind.REPEATABLE_WRITE);
    }

    /// Starts a rewind, which continues without this client. It is not atomic, and leaves alone
    /// every item that is written or deleted after this call.
    public BulkOperation rewind(Rewind request) {
        return calls.call(
                BulkOperationsGrpc.getStartRewindMethod(), request.toWire(), Kind.REPEATABLE_WRITE);
    }

    /// Starts to revert the writes of a rewind that has ended, except in items that have changed
    /// since.
    public BulkOperation undoRewind(String table, String id) {
        return undoRewind(UndoRewindRequest.newBuilder().setTable(table).setId(id).build());
    }

    /// Like [#undoRewind(String, String)], with a rate or a token.
    public BulkOperation undoRewind(UndoRewindRequest request) {
        return calls.call(
                BulkOperationsGrpc.getUndoRewindMethod(),
                request.getClientRequestToken().isEmpty()
                        ? request.toBuilder()
                                .setClientRequestToken(UUID.randomUUID().toString())
                                .build()
                        : request,
                Kind.REPEATABLE_WRITE);
    }

    /// Returns the state and progress of an operation.
    public BulkOperation describe(String id) {
        return calls.call(
                BulkOperationsGrpc.getDescribeBulkOperationMethod(),
                DescribeBulkOperationRequest.newBuilder().setId(id).build(),
                Kind.READ);
    }

    /// Waits until an operation has ended. An interrupt ends the wait, but not the operation.
    ///
    /// @throws KvasirException with the code `PRECONDITION_FAILED` if it failed or was cancelled
    public BulkOperation await(String id) {
        BulkOperation ended =
                Backups.poll(() -> describe(id), each -> each.getEndTimeMs() == 0, each -> {});
        if (!ended.getError().isEmpty()) {
            throw Backups.failed(
                    "bulk operation " + id + " is " + ended.getState() + ": " + ended.getError());
        }
        return ended;
    }

    /// Lists bulk updates, deletes and puts, newest first. It reads all pages.
    public List<BulkOperation> list() {
        List<BulkOperation> operations = new ArrayList<>();
        ListBulkOperationsRequest.Builder next = ListBulkOperationsRequest.newBuilder();
        do {
            ListBulkOperationsResponse page =
                    calls.call(
                            BulkOperationsGrpc.getListBulkOperationsMethod(),
                            next.build(),
                            Kind.READ);
            operations.addAll(page.getOperationsList());
            next.setExclusiveStartId(page.getLastEvaluatedId());
        } while (!next.getExclusiveStartId().isEmpty());
        return operations;
    }

    /// Makes an operation stop after its current batch. Nothing is undone.
    public BulkOperation cancel(String id) {
        return calls.call(
                BulkOperationsGrpc.getCancelBulkOperationMethod(),
                CancelBulkOperationRequest.newBuilder().setId(id).build(),
                Kind.REPEATABLE_WRITE);
    }
}
