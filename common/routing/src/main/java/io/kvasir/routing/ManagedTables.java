package io.kvasir.routing;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.model.table.managed.StrongReplica;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ManagedCodec;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.internal.v1.CreateManagedRequest;
import io.kvasir.proto.internal.v1.GetTimeRequest;
import io.kvasir.proto.internal.v1.ManagedChange;
import io.kvasir.proto.internal.v1.ManagedTablesGrpc;
import io.kvasir.proto.internal.v1.MarkStateRequest;
import io.kvasir.proto.internal.v1.MarkStateResponse;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DescribeTableRequest;
import io.kvasir.proto.v1.TableResponse;
import io.kvasir.proto.v1.UpdateTableRequest;
import java.util.List;
import java.util.Optional;

/// A blocking client that changes the [ManagedState] of tables. A `Table` argument stands for its
/// name and id, so a change never reaches a later table of that name. Methods return the changed
/// table, and throw `RequestFailedException`.
public final class ManagedTables {
    private final RoutingCore core;

    public ManagedTables(RoutingCore core) {
        this.core = core;
    }

    /// Reads a table from the control plane, also if it is being deleted.
    public Optional<Table> find(TableName name, Caller caller) {
        var request = DescribeTableRequest.newBuilder().setTable(name.value()).build();
        try {
            return Optional.of(
                    call(ManagedTablesGrpc.getDescribeManagedMethod(), request, false, caller));
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.TABLE_NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /// Returns the cluster time in milliseconds since 1970, or 0 if the control plane lacks it.
    public long clusterTimeMs(Deadline deadline) {
        var request = GetTimeRequest.getDefaultInstance();
        return DataPlane.await(
                        core.controlPlane()
                                .call(
                                        ManagedTablesGrpc.getGetTimeMethod(),
                                        request,
                                        false,
                                        deadline))
                .getNowMs();
    }

    /// Has the control plane check the archive's markers, and commit one for its present state. One
    /// of an earlier release does neither, so it has gone back if the archive has markers.
    public MarkStateResponse markState(MarkStateRequest archived, Deadline deadline) {
        try {
            return DataPlane.await(
                    core.controlPlane()
                            .call(
                                    ManagedTablesGrpc.getMarkStateMethod(),
                                    archived,
                                    false,
                                    deadline));
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.UNSUPPORTED) {
                throw e;
            }
            return MarkStateResponse.newBuilder()
                    .setHistory(archived.getHistory() + (archived.getMarkersCount() > 0 ? 1 : 0))
                    .build();
        }
    }

    /// Creates a table for the job that `managed` names, or returns the one that this job created.
    public Table create(CreateTableRequest table, ManagedState managed, Caller caller) {
        var request =
                CreateManagedRequest.newBuilder()
                        .setTable(table)
                        .setManaged(ManagedCodec.toWire(managed));
        return call(ManagedTablesGrpc.getCreateManagedMethod(), request.build(), true, caller);
    }

    /// Ends the fill. The table becomes ACTIVE once all partitions reject the job's writes.
    public Table finishFill(Table table, Caller caller) {
        return send(change(table).setFinishFill(true), caller);
    }

    public Table enableRecovery(Table table, int days, String archive, Caller caller) {
        ManagedChange.Builder change = change(table);
        change.getEnableRecoveryBuilder().setDays(days).setArchive(archive);
        return send(change, caller);
    }

    /// Does nothing if the table has recovery, or has opted out of it.
    public Table enableDefaultRecovery(Table table, int days, String archive, Caller caller) {
        ManagedChange.Builder change = change(table);
        change.getDefaultRecoveryBuilder().setDays(days).setArchive(archive);
        return send(change, caller);
    }

    /// Also releases a deleted table.
    public Table disableRecovery(Table table, Caller caller) {
        return send(change(table).setDisableRecovery(true), caller);
    }

    /// Makes the change log record old images, and prevents the table's deletion.
    public Table hold(Table table, String backupId, Caller caller) {
        return send(change(table).setHold(backupId), caller);
    }

    public Table releaseHold(Table table, String backupId, Caller caller) {
        return send(change(table).setReleaseHold(backupId), caller);
    }

    /// Lets a bulk update write. Fails with PRECONDITION_FAILED if the table's rules have changed
    /// since `table` was read.
    public Table openBulkUpdate(Table table, String id, Caller caller) {
        ManagedChange.Builder change = change(table);
        change.getOpenBulkUpdateBuilder().setId(id).setRulesVersion(table.managed().rulesVersion());
        return send(change, caller);
    }

    /// Makes the partitions reject a bulk update's writes, and delete its marks.
    public Table closeBulkUpdate(Table table, String id, Caller caller) {
        return send(change(table).setCloseBulkUpdate(id), caller);
    }

    /// Deletes a table, even if it is replicated.
    public Table delete(Table table, Caller caller) {
        return send(change(table).setDelete(true), caller);
    }

    /// Lets nodes remove a deleted table, whose last writes are archived.
    public Table release(Table table, Caller caller) {
        return send(change(table).setRelease(true), caller);
    }

    /// Fails with PRECONDITION_FAILED unless the revision follows the stored one.
    public Table replicate(
            Table table, Replication replication, TableChange settings, Caller caller) {
        return send(
                change(table)
                        .setUpdate(TableSettingsCodec.toWire(table.name(), settings))
                        .setReplication(ManagedCodec.toWire(replication)),
                caller);
    }

    /// Fails with PRECONDITION_FAILED unless the stored replicas are those of `table`.
    public Table setStrongReplicas(Table table, List<StrongReplica> wanted, Caller caller) {
        ManagedChange.Builder change = change(table);
        change.getStrongReplicasBuilder()
                .addAllExpected(
                        ManagedCodec.toWire(
                                StrongReplica.withoutStatus(table.managed().strongReplicas())))
                .addAllWanted(ManagedCodec.toWire(StrongReplica.withoutStatus(wanted)));
        return send(change, caller);
    }

    private static ManagedChange.Builder change(Table table) {
        return ManagedChange.newBuilder()
                .setUpdate(UpdateTableRequest.newBuilder().setTable(table.name().value()))
                .setTableId(table.id());
    }

    private Table send(ManagedChange.Builder change, Caller caller) {
        return call(ManagedTablesGrpc.getChangeManagedMethod(), change.build(), true, caller);
    }

    private <Q> Table call(
            MethodDescriptor<Q, TableResponse> method, Q request, boolean write, Caller caller) {
        // Reads bypass the catalog: a late response would replace a newer table in its cache.
        var reply =
                write
                        ? core.catalog().call(method, request, caller.deadline())
                        : core.controlPlane().call(method, request, false, caller.deadline());
        return ClusterCodec.fromWire(DataPlane.await(reply).getTable());
    }
}
