package io.kvasir.jobs.region;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.GroupMember;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.v1.CheckReplicasRequest;
import io.kvasir.proto.v1.CheckReplicasResponse;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// The facade of multi-active global tables for both APIs. Methods block, authorize nothing, and
/// throw `RequestFailedException` or `InvalidArgumentException`.
public final class GlobalTables {
    private static final int STREAM_STEPS_MAX = 3;

    private final Region region;
    private final TableAdmin tables;
    private final Membership membership;

    public GlobalTables(Region region, TableAdmin tables) {
        this.region = region;
        this.tables = tables;
        this.membership = new Membership(region, () -> UUID.randomUUID().toString());
    }

    /// Returns once the replica exists; it is CREATING until it has all items.
    public Table addReplica(TableName table, String target) {
        return membership.add(table, target);
    }

    /// Like [#addReplica], and enables a stream of both images in all regions if the table has
    /// none.
    public Table addStreamingReplica(TableName table, String target) {
        Table added =
                membership.add(
                        table,
                        target,
                        (replica, join) ->
                                GlobalTableSettings.withStream(replica, join, region.nowMs()));
        try {
            // The caller should see the stream at once. A step can lose against the coordinator's.
            for (int i = 0; i < STREAM_STEPS_MAX && !hasStream(added); i++) {
                new SettingsReconciler(region).step(LocalReplica.of(added));
                added = region.describe(table).table();
            }
            return added;
        } catch (RequestFailedException e) {
            // The replica exists, and the coordinator enables the stream.
            return added;
        }
    }

    private static boolean hasStream(Table table) {
        return table.stream().filter(stream -> stream.state().isOn()).isPresent();
    }

    /// Returns once the replica is DELETING, or with `force`, once it is no longer a member.
    public Table removeReplica(TableName table, String target, boolean force) {
        return membership.remove(table, target, force);
    }

    /// Deletes any table. A replica is deleted only in this region, and only after the others have
    /// its writes.
    public Table deleteTable(TableName table, Caller caller) {
        try {
            return DataPlane.await(tables.delete(table, caller));
        } catch (RequestFailedException e) {
            // The control plane rejects the deletion of a replica, so other tables need no extra
            // call.
            if (e.code() != ErrorCode.TABLE_IN_USE) {
                throw e;
            }
            return membership
                    .leave(table)
                    .map(leaving -> leaving.in(Table.State.DELETING))
                    .orElseGet(() -> DataPlane.await(tables.delete(table, caller)));
        }
    }

    /// The regions and states of a table's replicas, including the local one; empty if it is not
    /// multi-active.
    public static List<TableReplica> replicas(Table table) {
        LocalReplica replica = LocalReplica.of(table);
        return replica.isGlobal()
                ? replica.members().stream().map(member -> describe(replica, member)).toList()
                : List.of();
    }

    /// Like [#replicas], with the lag, conflicts and errors of the links into this region.
    public List<TableReplica> status(Table table) {
        LocalReplica replica = LocalReplica.of(table);
        if (!replica.isGlobal()) {
            return List.of();
        }
        LinkJobs links = LinkJobs.of(region, replica.id());
        return replica.members().stream()
                .map(member ->
                        links.withStatus(
                                describe(replica, member), replica.routeTo(member), region))
                .toList();
    }

    private static TableReplica describe(LocalReplica replica, GroupMember member) {
        return TableReplica.newBuilder()
                .setRegion(member.getRegion())
                .setLocal(member.equals(replica.self()))
                .addAllRejectedSettings(RejectedSettings.of(replica, member))
                .setState(
                        switch (member.getPhase()) {
                            case JOINING -> TableReplica.State.CREATING;
                            case ACTIVE -> TableReplica.State.ACTIVE;
                            case LEAVING, REMOVED, UNRECOGNIZED -> TableReplica.State.DELETING;
                        })
                .build();
    }

    public CheckReplicasResponse check(CheckReplicasRequest request) {
        return new ReplicaCheck(region, new TableName(request.getTable()))
                .page(request.getPosition());
    }

    /// The route to a table's replica in another region, if it has one there.
    public static Optional<PeerRoute> route(Table table, String target) {
        LocalReplica replica = LocalReplica.of(table);
        return replica.memberIn(target)
                .filter(member -> !member.equals(replica.self()))
                .map(replica::routeTo);
    }
}
