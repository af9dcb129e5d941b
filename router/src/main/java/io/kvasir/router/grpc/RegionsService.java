package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.v1.AddReplicaRequest;
import io.kvasir.proto.v1.CheckReplicasRequest;
import io.kvasir.proto.v1.CheckReplicasResponse;
import io.kvasir.proto.v1.ListReplicasRequest;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.RemoveReplicaRequest;
import io.kvasir.proto.v1.ReplicasResponse;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.router.strong.StrongTables;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import java.util.List;
import java.util.function.Function;

/// The `kvasir.v1.Regions` service.
public final class RegionsService implements BindableService {
    private final GlobalTables global;
    private final StrongTables strong;
    private final TableAdmin tables;
    private final String local;
    private final CallDispatcher dispatcher;

    /// @param local the router's region
    public RegionsService(
            GlobalTables global,
            StrongTables strong,
            TableAdmin tables,
            String local,
            CallDispatcher dispatcher) {
        this.global = global;
        this.strong = strong;
        this.tables = tables;
        this.local = local;
        this.dispatcher = dispatcher;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(RegionsGrpc.getServiceDescriptor(), dispatcher)
                .blocking(RegionsGrpc.getAddReplicaMethod(), this::addReplica)
                .blocking(RegionsGrpc.getRemoveReplicaMethod(), this::removeReplica)
                .blocking(RegionsGrpc.getListReplicasMethod(), this::listReplicas)
                .blocking(
                        RegionsGrpc.getCheckReplicasMethod(),
                        (request, _) -> checkReplicas(request))
                .build();
    }

    private ReplicasResponse addReplica(AddReplicaRequest request, Caller caller) {
        TableName name = new TableName(request.getTable());
        List<String> regions = request.getRegionsList();
        return response(
                request.getStrong()
                        ? strong.add(name, regions, List.of(), caller)
                        : global.addReplica(name, only(regions)),
                GlobalTables::replicas);
    }

    private ReplicasResponse removeReplica(RemoveReplicaRequest request, Caller caller) {
        Table table = described(request.getTable(), caller);
        List<String> regions = request.getRegionsList();
        return response(
                isStrong(table)
                        ? strong.remove(table.name(), regions, caller)
                        : global.removeReplica(table.name(), only(regions), request.getForce()),
                GlobalTables::replicas);
    }

    private ReplicasResponse listReplicas(ListReplicasRequest request, Caller caller) {
        return response(described(request.getTable(), caller), global::status);
    }

    private CheckReplicasResponse checkReplicas(CheckReplicasRequest request) {
        if (tables.cached(new TableName(request.getTable()))
                .filter(RegionsService::isStrong)
                .isPresent()) {
            throw new InvalidArgumentException(
                    "table "
                            + request.getTable()
                            + " is strongly consistent, so its regions share their items and there is nothing to compare");
        }
        return global.check(request);
    }

    private Table described(String name, Caller caller) {
        return DataPlane.await(tables.describe(new TableName(name), caller));
    }

    private static boolean isStrong(Table table) {
        return !table.managed().strongReplicas().isEmpty();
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

    private ReplicasResponse response(
            Table table, Function<Table, List<TableReplica>> multiActive) {
        return ReplicasResponse.newBuilder()
                .setStrong(isStrong(table))
                .addAllReplicas(
                        isStrong(table)
                                ? StrongTables.replicas(table, local)
                                : multiActive.apply(table))
                .build();
    }
}
