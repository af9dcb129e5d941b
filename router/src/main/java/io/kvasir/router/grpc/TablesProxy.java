package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.kvasir.access.policy.Policy;
import io.kvasir.jobs.region.GlobalTables;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.JobTable;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DeleteTableRequest;
import io.kvasir.proto.v1.DescribeTableRequest;
import io.kvasir.proto.v1.ListHotKeysRequest;
import io.kvasir.proto.v1.ListHotKeysResponse;
import io.kvasir.proto.v1.ListTablesRequest;
import io.kvasir.proto.v1.ListTablesResponse;
import io.kvasir.proto.v1.RepairIndexRequest;
import io.kvasir.proto.v1.RepairIndexResponse;
import io.kvasir.proto.v1.ResourcePolicy;
import io.kvasir.proto.v1.ResourcePolicyChange;
import io.kvasir.proto.v1.TableResponse;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.proto.v1.UpdateTableRequest;
import io.kvasir.router.access.DenyReview;
import io.kvasir.router.access.Resource;
import io.kvasir.router.access.ResourcePolicyCheck;
import io.kvasir.router.access.TableWarnings;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.execute.index.ReindexRun;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The `kvasir.v1.Tables` service. It forwards requests to the control plane's leader and updates
/// the cached map from each response immediately. Index repairs go to the table's partitions.
public final class TablesProxy implements BindableService {
    private final RoutingCore core;
    private final GlobalTables global;
    private final CallDispatcher dispatcher;
    private final TableWarnings warnings;
    private final TableArn arns;
    private final Optional<DenyReview> review;
    private final boolean storesPolicies;
    private final Consumer<Boolean> encryption;

    /// @param review empty if the router has no users
    /// @param storesPolicies whether it then still accepts resource policies
    /// @param encryption takes whether a request enables encryption, and may reject that
    public TablesProxy(
            RoutingCore core,
            GlobalTables global,
            CallDispatcher dispatcher,
            TableWarnings warnings,
            TableArn arns,
            Optional<DenyReview> review,
            boolean storesPolicies,
            Consumer<Boolean> encryption) {
        this.encryption = encryption;
        this.core = core;
        this.global = global;
        this.dispatcher = dispatcher;
        this.warnings = warnings;
        this.arns = arns;
        this.review = review;
        this.storesPolicies = storesPolicies;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(TablesGrpc.getServiceDescriptor(), dispatcher)
                .async(TablesGrpc.getCreateTableMethod(), this::createTable)
                .async(TablesGrpc.getUpdateTableMethod(), this::updateTable)
                .async(TablesGrpc.getDescribeTableMethod(), this::describeTable)
                .async(TablesGrpc.getListTablesMethod(), this::listTables)
                .blocking(TablesGrpc.getDeleteTableMethod(), this::deleteTable)
                .async(TablesGrpc.getListHotKeysMethod(), this::listHotKeys)
                .blocking(TablesGrpc.getRepairIndexMethod(), this::repairIndex)
                .build();
    }

    private CompletableFuture<TableResponse> createTable(
            CreateTableRequest request, Caller caller) {
        JobTable.requireOther(new TableName(request.getTable()));
        encryption.accept(request.getSettings().getServerSideEncryption());
        if (request.getSettings().hasResourcePolicy()) {
            validate(request.getSettings().getResourcePolicy(), false);
            ResourcePolicyCheck.requireEnforced(
                    review,
                    storesPolicies,
                    MethodRules.table(request.getTable()),
                    Optional.empty(),
                    request.getSettings().getResourcePolicy().getDocument());
        }
        return forward(TablesGrpc.getCreateTableMethod(), request, caller)
                .thenApply(this::withWarnings);
    }

    private CompletableFuture<TableResponse> updateTable(
            UpdateTableRequest request, Caller caller) {
        if (request.getServerSideEncryption()) {
            // A table that has requested it before may repeat that.
            encryption.accept(
                    core.tables()
                            .cached(new TableName(request.getTable()))
                            .filter(table -> table.settings().serverSideEncryption())
                            .isEmpty());
        }
        if (request.getResourcePolicyChange().hasPolicy()) {
            validate(
                    request.getResourcePolicyChange().getPolicy(),
                    request.getResourcePolicyChange().hasStream());
            requireEnforced(new TableName(request.getTable()), request.getResourcePolicyChange());
        }
        return forward(TablesGrpc.getUpdateTableMethod(), request, caller)
                .thenApply(this::withWarnings);
    }

    private CompletableFuture<TableResponse> describeTable(
            DescribeTableRequest request, Caller caller) {
        return forward(TablesGrpc.getDescribeTableMethod(), request, caller)
                .thenApply(this::withWarnings);
    }

    private CompletableFuture<ListTablesResponse> listTables(
            ListTablesRequest request, Caller caller) {
        return forward(TablesGrpc.getListTablesMethod(), request, caller);
    }

    private TableResponse deleteTable(DeleteTableRequest request, Caller caller) {
        Table deleted = global.deleteTable(new TableName(request.getTable()), caller);
        return TableResponse.newBuilder().setTable(ClusterCodec.toWire(deleted)).build();
    }

    private CompletableFuture<ListHotKeysResponse> listHotKeys(
            ListHotKeysRequest request, Caller caller) {
        return forward(TablesGrpc.getListHotKeysMethod(), request, caller);
    }

    private RepairIndexResponse repairIndex(RepairIndexRequest request, Caller caller) {
        if (request.getKeysCount() == 0 || request.getKeysCount() > Limits.INDEX_REPAIRS_MAX) {
            throw new InvalidArgumentException(
                    "keys has %d items; it must have 1 to %d"
                            .formatted(request.getKeysCount(), Limits.INDEX_REPAIRS_MAX));
        }
        List<Item> keys = request.getKeysList().stream().map(ItemCodec::fromWire).toList();
        Table table =
                DataPlane.await(core.tables().serving(new TableName(request.getTable()), caller));
        Index index =
                table.index(request.getIndex())
                        .filter(Index::isGlobal)
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "table %s has no global index '%s'"
                                                .formatted(
                                                        request.getTable(),
                                                        ErrorText.value(request.getIndex()))));
        DataPlane.await(ReindexRun.run(core.execution(), table, index, keys, caller.deadline()));
        return RepairIndexResponse.getDefaultInstance();
    }

    private <Q, R> CompletableFuture<R> forward(
            MethodDescriptor<Q, R> method, Q request, Caller caller) {
        return core.catalog().call(method, request, caller.deadline());
    }

    /// The control plane stores policies without parsing them.
    private static void validate(ResourcePolicy policy, boolean isOfStream) {
        var _ = Policy.parseResource(policy.getDocument());
        ResourcePolicyCheck.requireValidActions(policy.getDocument(), isOfStream);
    }

    private void requireEnforced(TableName name, ResourcePolicyChange change) {
        if (change.getRestores() && review.isPresent()) {
            return;
        }
        Optional<Table> table = core.tables().cached(name);
        Resource resource = Resource.of(name);
        if (change.hasStream()) {
            resource =
                    resource.stream(
                            table.stream()
                                    .flatMap(each -> each.streams().stream())
                                    .filter(stream -> stream.number() == change.getStream())
                                    .map(Resource::label)
                                    .findFirst()
                                    .orElse("*"));
        }
        ResourcePolicyCheck.requireEnforced(
                review, storesPolicies, resource, table, change.getPolicy().getDocument());
    }

    private TableResponse withWarnings(TableResponse response) {
        return response.toBuilder()
                .addAllWarnings(warnings.of(ClusterCodec.fromWire(response.getTable())))
                .setRegion(arns.region())
                .setAccount(arns.account())
                .build();
    }
}
