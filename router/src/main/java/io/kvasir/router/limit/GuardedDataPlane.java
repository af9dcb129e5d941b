package io.kvasir.router.limit;

import io.kvasir.model.table.JobTable;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.runtime.diagnostics.SlowRequests;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// A data plane that checks each request's tables against the request limit, reserves memory for
/// its response, rejects writes to the job table, and logs slow requests.
record GuardedDataPlane(
        DataPlane data, RequestLimit limit, ReservedRequests memory, SlowRequests slow)
        implements DataPlane {
    @Override
    public <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
        if (request.isWrite() && request.tables().contains(JobTable.NAME)) {
            return CompletableFuture.failedFuture(JobTable.readOnly());
        }
        long arrived = System.nanoTime();
        AtomicLong queued = new AtomicLong(Long.MAX_VALUE);
        CompletableFuture<R> reply =
                limit.admit(
                        request,
                        caller,
                        () ->
                                memory.run(
                                        request,
                                        caller,
                                        reserved -> {
                                            queued.set(System.nanoTime() - arrived);
                                            return data.execute(request, reserved);
                                        }));
        var _ =
                reply.whenComplete((_, _) ->
                        ended(request, caller, System.nanoTime() - arrived, queued.get()));
        return reply;
    }

    /// @param queuedNanos above `nanos` if the request never left the queue
    private void ended(DataRequest<?> request, Caller caller, long nanos, long queuedNanos) {
        if (slow.isSlow(nanos)) {
            slow.record(
                    nanos,
                    entry ->
                            entry.setTable(
                                            request.tables().stream()
                                                    .map(TableName::value)
                                                    .distinct()
                                                    .limit(3)
                                                    .collect(Collectors.joining(",")))
                                    .setOperation(caller.operation())
                                    .setUser(caller.user())
                                    .putStages(
                                            "router_queue",
                                            SlowRequests.millis(Math.min(nanos, queuedNanos)))
                                    .putStages(
                                            "storage", SlowRequests.millis(nanos - queuedNanos)));
        }
    }
}
