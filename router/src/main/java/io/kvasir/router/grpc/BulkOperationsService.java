package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.jobs.bulk.BulkJob;
import io.kvasir.jobs.bulk.BulkJobs;
import io.kvasir.jobs.bulk.RewindJobs;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.BulkOperationsGrpc;
import io.kvasir.proto.v1.ListBulkOperationsRequest;
import io.kvasir.proto.v1.ListBulkOperationsResponse;
import io.kvasir.proto.v1.StartRewindRequest;
import io.kvasir.proto.v1.UndoRewindRequest;
import io.kvasir.router.access.BulkAccess;
import io.kvasir.router.access.RewindAccess;
import io.kvasir.routing.Caller;
import java.util.List;
import java.util.Optional;

/// The `kvasir.v1.BulkOperations` service. It authorizes the calls whose permissions depend on a
/// job's owner.
public record BulkOperationsService(BulkJobs jobs, RewindJobs rewinds, CallDispatcher dispatcher)
        implements BindableService {
    private static final int PAGE_MAX = 100;

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(BulkOperationsGrpc.getServiceDescriptor(), dispatcher)
                .blocking(
                        BulkOperationsGrpc.getStartBulkDeleteMethod(),
                        (request, caller) ->
                                jobs.startDelete(request, BulkAccess.owner(caller), caller)
                                        .description())
                .blocking(
                        BulkOperationsGrpc.getStartBulkUpdateMethod(),
                        (request, caller) ->
                                jobs.startUpdate(request, BulkAccess.owner(caller), caller)
                                        .description())
                .blocking(BulkOperationsGrpc.getStartRewindMethod(), this::rewind)
                .blocking(BulkOperationsGrpc.getUndoRewindMethod(), this::undo)
                .blocking(
                        BulkOperationsGrpc.getDescribeBulkOperationMethod(),
                        (request, caller) -> shown(authorized(request.getId(), caller), caller))
                .blocking(
                        BulkOperationsGrpc.getCancelBulkOperationMethod(),
                        (request, caller) ->
                                jobs.cancel(authorized(request.getId(), caller)).description())
                .blocking(BulkOperationsGrpc.getListBulkOperationsMethod(), this::list)
                .build();
    }

    private BulkOperation rewind(StartRewindRequest request, Caller caller) {
        Runnable beforeBackup =
                () ->
                        RewindAccess.of(caller)
                                .ifPresent(access -> access.requireBackup(request.getTable()));
        return rewinds.start(request, BulkAccess.owner(caller), beforeBackup, caller)
                .descriptionWithKeys();
    }

    private BulkOperation undo(UndoRewindRequest request, Caller caller) {
        BulkAccess.of(caller)
                .ifPresent(access ->
                        access.requireOn(
                                "CancelBulkOperation",
                                request.getId(),
                                jobs.find(request.getId())));
        return rewinds.undo(request, BulkAccess.owner(caller), caller).descriptionWithKeys();
    }

    private static BulkOperation shown(BulkJob job, Caller caller) {
        return job.state().hasRewind()
                        && RewindAccess.of(caller)
                                .map(access -> access.maySeeKeys(job.state()))
                                .orElse(true)
                ? job.descriptionWithKeys()
                : job.description();
    }

    private BulkJob authorized(String id, Caller caller) {
        Optional<BulkJob> job = jobs.find(id);
        BulkAccess.of(caller).ifPresent(access -> access.requireOn(caller.operation(), id, job));
        return job.orElseThrow(() -> BulkJobs.notFound(id));
    }

    private ListBulkOperationsResponse list(ListBulkOperationsRequest request, Caller caller) {
        List<BulkOperation> page =
                jobs.list(request.getExclusiveStartId())
                        .filter(job ->
                                BulkAccess.of(caller)
                                        .map(access -> access.mayDescribe(job))
                                        .orElse(true))
                        .limit(PAGE_MAX)
                        .map(BulkJob::description)
                        .toList();
        return ListBulkOperationsResponse.newBuilder()
                .addAllOperations(page)
                .setLastEvaluatedId(page.size() == PAGE_MAX ? page.getLast().getId() : "")
                .build();
    }
}
