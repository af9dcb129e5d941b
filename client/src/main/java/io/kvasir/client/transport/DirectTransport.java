package io.kvasir.client.transport;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.cache.ChangeLists;
import io.kvasir.partiql.StatementService;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.BatchExecuteStatementRequest;
import io.kvasir.proto.v1.BatchGetItemRequest;
import io.kvasir.proto.v1.BatchWriteItemRequest;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.DeleteItemRequest;
import io.kvasir.proto.v1.ExecuteStatementRequest;
import io.kvasir.proto.v1.ExecuteTransactionRequest;
import io.kvasir.proto.v1.GetItemRequest;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListGroupsRequest;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.PutItemRequest;
import io.kvasir.proto.v1.QueryRequest;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.ScanRequest;
import io.kvasir.proto.v1.SettleChangesRequest;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.proto.v1.TakeChangesRequest;
import io.kvasir.proto.v1.TransactGetRequest;
import io.kvasir.proto.v1.TransactWriteRequest;
import io.kvasir.proto.v1.UpdateItemRequest;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.wire.DataReplies;
import io.kvasir.routing.wire.DataRequests;
import io.kvasir.routing.wire.TransactionReplies;
import io.kvasir.routing.wire.TransactionRequests;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.group.GroupService;
import io.kvasir.streams.watch.TableWatches;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A transport that holds the partition map and calls storage nodes directly. Table and cluster
/// requests go to the source of the map.
public final class DirectTransport implements Transport {
    private static final String DATA = DataGrpc.SERVICE_NAME;
    private static final Set<MethodDescriptor<?, ?>> WRITES =
            Set.of(
                    TablesGrpc.getCreateTableMethod(),
                    TablesGrpc.getDeleteTableMethod(),
                    TablesGrpc.getUpdateTableMethod(),
                    ClusterGrpc.getSplitPartitionMethod(),
                    ClusterGrpc.getMergePartitionsMethod(),
                    ClusterGrpc.getMovePartitionMethod(),
                    ClusterGrpc.getTransferLeaderMethod(),
                    ClusterGrpc.getChangeNodeMethod(),
                    MaintenanceGrpc.getRecoverClusterMethod(),
                    MaintenanceGrpc.getRecoverPartitionsMethod(),
                    MaintenanceGrpc.getSetLeaderZoneMethod(),
                    BackupsGrpc.getCreateBackupMethod(),
                    BackupsGrpc.getDeleteBackupMethod(),
                    BackupsGrpc.getUpdateRecoveryMethod(),
                    BackupsGrpc.getRestoreTableMethod(),
                    BackupsGrpc.getRestoreItemsMethod(),
                    RegionsGrpc.getAddReplicaMethod(),
                    RegionsGrpc.getRemoveReplicaMethod());

    private final RoutingCore core;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final StatementService statements;
    private final ChangeLists changeLists;
    private final TableWatches watches;
    private final GroupService groups;

    /// @param core closed when this transport is closed
    public DirectTransport(RoutingCore core) {
        this.core = core;
        this.statements = new StatementService(core.data(), core.tables()::serving, threads);
        this.changeLists = new ChangeLists(core);
        ChangeStreams streams = ChangeStreams.of(core);
        this.watches = new TableWatches(streams, core.tables());
        this.groups = new GroupService(core, streams, threads);
    }

    @Override
    public <Q, R> CompletableFuture<CallResult<R>> send(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        CompletableFuture<?> reply;
        try {
            reply =
                    switch (request) {
                        case ListChangedRequest poll -> changeLists.list(poll, deadline);
                        case TakeChangesRequest take -> groups.take(take, caller(method, deadline));
                        case SettleChangesRequest settle ->
                                groups.settle(settle, caller(method, deadline));
                        case ListGroupsRequest list -> groups.list(list, caller(method, deadline));
                        default ->
                                DATA.equals(method.getServiceName())
                                        ? data(request, caller(method, deadline))
                                        : core.catalog()
                                                .call(
                                                        method,
                                                        request,
                                                        WRITES.contains(method),
                                                        deadline);
                    };
        } catch (RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        return reply.handle((value, thrown) -> thrown == null ? answered(value) : failed(thrown));
    }

    @Override
    public ChangeFeed watch(WatchRequest request) {
        return new DirectFeed(watches, request);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        core.close();
    }

    private static Caller caller(MethodDescriptor<?, ?> method, Deadline deadline) {
        return Caller.anonymous(String.valueOf(method.getBareMethodName()), deadline);
    }

    private CompletableFuture<?> data(Object request, Caller caller) {
        DataPlane data = core.data();
        return switch (request) {
            case GetItemRequest get ->
                    data.get(DataRequests.of(get), caller).thenApply(DataReplies::parsed);
            case PutItemRequest put ->
                    data.put(DataRequests.of(put), caller).thenApply(DataReplies::parsed);
            case UpdateItemRequest update ->
                    data.update(DataRequests.of(update), caller).thenApply(DataReplies::parsed);
            case DeleteItemRequest delete ->
                    data.delete(DataRequests.of(delete), caller).thenApply(DataReplies::parsed);
            case QueryRequest query ->
                    data.query(DataRequests.of(query), caller).thenApply(DataReplies::parsed);
            case ScanRequest scan ->
                    data.scan(DataRequests.of(scan), caller).thenApply(DataReplies::parsed);
            case BatchGetItemRequest batch ->
                    data.batchGet(DataRequests.of(batch), caller).thenApply(DataReplies::parsed);
            case BatchWriteItemRequest batch ->
                    data.batchWrite(DataRequests.of(batch), caller)
                            .thenApply(written -> DataReplies.of(written, batch));
            case TransactWriteRequest wire -> {
                TransactWrite write = TransactionRequests.of(wire);
                yield data.transactWrite(write, caller)
                        .thenApply(outcome -> TransactionReplies.of(outcome, write));
            }
            case TransactGetRequest wire -> {
                TransactGet get = TransactionRequests.of(wire);
                yield data.transactGet(get, caller)
                        .thenApply(found -> TransactionReplies.of(found, get));
            }
            case ExecuteStatementRequest statement -> statements.execute(statement, caller);
            case BatchExecuteStatementRequest batch -> statements.executeBatch(batch, caller);
            case ExecuteTransactionRequest transaction ->
                    statements.executeTransaction(transaction, caller);
            default ->
                    throw new IllegalArgumentException(
                            request.getClass().getSimpleName() + " is not known in direct mode");
        };
    }

    @SuppressWarnings("unchecked") // `data` returns the response type of the method.
    private static <R> CallResult<R> answered(Object value) {
        return new CallResult.Answered<>((R) value);
    }

    private static <R> CallResult<R> failed(Throwable thrown) {
        Throwable cause = Errors.cause(thrown);
        return new CallResult.Failed<>(Errors.toStatus(Errors.of(cause)), true);
    }
}
