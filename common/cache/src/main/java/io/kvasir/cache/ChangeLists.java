package io.kvasir.cache;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.control.TableCatalog;
import io.kvasir.routing.execute.stream.StreamCalls;
import java.util.concurrent.CompletableFuture;

/// The service behind `kvasir.v1.Cache`, which polls the leaders of a table or index for caches.
public final class ChangeLists {
    private final TableCatalog catalog;
    private final StreamCalls calls;
    private final boolean strongIndexReads;

    public ChangeLists(RoutingCore core) {
        this.catalog = core.catalog();
        this.calls = core.streamCalls();
        this.strongIndexReads = core.strongIndexReads();
    }

    /// Never throws.
    public CompletableFuture<ListChangedResponse> list(
            ListChangedRequest request, Deadline deadline) {
        return CompletableFuture.completedFuture(request.getTable())
                .thenCompose(name -> catalog.serving(new TableName(name), deadline))
                .thenCompose(table -> list(table, request, deadline))
                .exceptionallyCompose(thrown ->
                        CompletableFuture.failedFuture(
                                Errors.of(Errors.cause(thrown)).toException()));
    }

    private CompletableFuture<ListChangedResponse> list(
            Table table, ListChangedRequest request, Deadline deadline) {
        if (strongIndexReads && !request.getIndex().isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.UNSUPPORTED,
                    "indexes cannot be cached, because this router has strong-index-reads");
        }
        ChangeList list = new ChangeList(table, request);
        return calls.changedKeys(list.keys(), list::request, deadline)
                .thenApply(list::response)
                .whenComplete((response, thrown) -> {
                    if (thrown != null
                            && Errors.of(Errors.cause(thrown)).code()
                                    == ErrorCode.TABLE_NOT_FOUND) {
                        catalog.forget(table.name());
                    }
                });
    }
}
