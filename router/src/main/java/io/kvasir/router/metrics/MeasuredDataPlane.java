package io.kvasir.router.metrics;

import io.kvasir.router.metrics.TableRequests.Kind;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.DataRequest;
import java.util.concurrent.CompletableFuture;

/// A data plane that measures each request for its tables.
record MeasuredDataPlane(DataPlane data, TableRequests metrics) implements DataPlane {
    @Override
    public <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
        Kind kind = request.isWrite() ? Kind.WRITE : Kind.READ;
        return metrics.measure(kind, request.tables(), () -> data.execute(request, caller));
    }
}
