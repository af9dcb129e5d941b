package io.kvasir.router.grpc;

import io.grpc.stub.StreamObserver;
import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.v1.AddReplicaRequest;
import io.kvasir.proto.v1.CheckReplicasRequest;
import io.kvasir.proto.v1.CheckReplicasResponse;
import io.kvasir.proto.v1.ListReplicasRequest;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.RemoveReplicaRequest;
import io.kvasir.proto.v1.ReplicasResponse;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The `kvasir.v1.Regions` service.
public final class RegionsService extends RegionsGrpc.RegionsImplBase {
    private final GlobalTables global;
    private final TableAdmin tables;
    private final CallDispatcher dispatcher;

    public RegionsService(GlobalTables global, TableAdmin tables, CallDispatcher dispatcher) {
        this.global = global;
        this.tables = tables;
        this.dispatcher = dispatcher;
    }

    @Override
    public void addReplica(AddReplicaRequest request, StreamObserver<ReplicasResponse> observer) {
        run(
                "AddReplica",
                observer,
                _ ->
                        response(
                                GlobalTables.replicas(
                                        global.addReplica(
                                                new TableName(request.getTable()),
                                                only(request.getRegionsList())))));
    }

    @Override
    public void removeReplica(
            RemoveReplicaRequest request, StreamObserver<ReplicasResponse> observer) {
        run(
                "RemoveReplica",
                observer,
                _ ->
                        response(
                                GlobalTables.replicas(
                                        global.removeReplica(
                                                new TableName(request.getTable()),
                                                only(request.getRegionsList()),
                                                request.getForce()))));
    }

    @Override
    public void listReplicas(
            ListReplicasRequest request, StreamObserver<ReplicasResponse> observer) {
        run(
                "ListReplicas",
                observer,
                caller ->
                        response(
                                global.status(
                                        DataPlane.await(
                                                tables.describe(
                                                        new TableName(request.getTable()),
                                                        caller)))));
    }

    @Override
    public void checkReplicas(
            CheckReplicasRequest request, StreamObserver<CheckReplicasResponse> observer) {
        run("CheckReplicas", observer, _ -> global.check(request));
    }

    private static String only(List<String> regions) {
        if (regions.size() != 1) {
            throw new InvalidArgumentException(
                    "regions has "
                            + regions.size()
                            + " names; multi-active replicas are added and removed one at a time");
        }
        return regions.getFirst();
    }

    private static ReplicasResponse response(List<TableReplica> replicas) {
        return ReplicasResponse.newBuilder().addAllReplicas(replicas).build();
    }

    private <R> void run(String operation, StreamObserver<R> observer, Function<Caller, R> call) {
        dispatcher.dispatch(
                operation,
                observer,
                caller ->
                        CompletableFuture.supplyAsync(
                                () -> call.apply(caller), Thread::startVirtualThread));
    }
}
