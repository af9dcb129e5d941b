package io.kvasir.jobs.region;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.GroupMember;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The operations that add and remove replicas. Each returns once the change is recorded, and the
/// [Coordinator]s complete it.
public final class Membership {
    private static final int MEMBERS_MAX = 16;

    private final Region region;
    private final Supplier<String> ids;

    /// @param ids generates globally unique member ids
    public Membership(Region region, Supplier<String> ids) {
        this.region = region;
        this.ids = ids;
    }

    public Table add(TableName table, String target) {
        return add(table, target, (_, join) -> join);
    }

    /// Creates the replica in the target region, and then records it as a member here. If this call
    /// fails in between, the new replica makes itself known by gossip.
    ///
    /// @param amend changes settings in the request, so that they change only if it succeeds
    Table add(
            TableName table,
            String target,
            BiFunction<LocalReplica, PeerJoinRequest, PeerJoinRequest> amend) {
        requireAddable(region.describe(table), target);
        Peer peer = region.peers().apply(target);
        LocalReplica replica =
                region.change(
                        table,
                        stored -> {
                            requireAddable(stored, target);
                            return stored.phase() == Phase.REMOVED
                                    ? GlobalTableSettings.observed(
                                            stored.initial(ids.get(), region.name()),
                                            region.nowMs())
                                    : stored;
                        });
        GroupMember member = GroupMember.newBuilder().setId(ids.get()).setRegion(target).build();
        return informed(
                table,
                peer.join(
                        amend.apply(
                                replica,
                                PeerJoinRequest.newBuilder()
                                        .setRoute(replica.routeTo(member))
                                        .setGroup(replica.group())
                                        .setDefinition(GlobalTableSettings.definition(replica))
                                        .build())));
    }

    private void requireAddable(LocalReplica replica, String target) {
        TableName table = replica.table().name();
        if (replica.table().state() == Table.State.CREATING || replica.isReadOnly()) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_IN_USE,
                    "table "
                            + table
                            + " is being created or deleted; replicas can be added only to an active table");
        }
        if (!replica.table().managed().strongReplicas().isEmpty()) {
            throw new InvalidArgumentException(
                    "table "
                            + table
                            + " is strongly consistent, so it cannot have multi-active replicas");
        }
        if (target.equals(region.name()) || replica.memberIn(target).isPresent()) {
            throw new InvalidArgumentException(
                    "table " + table + " already exists in region " + target);
        }
        if (Stream.concat(
                        Stream.of(region.name()),
                        replica.members().stream().map(GroupMember::getRegion))
                .anyMatch(other -> LocalReplica.origin(other) == LocalReplica.origin(target))) {
            throw new InvalidArgumentException(
                    "the name of region "
                            + ErrorText.value(target)
                            + " has the same hash as that of another replica; rename the region");
        }
        if (replica.members().size() >= MEMBERS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "table " + table + " has " + MEMBERS_MAX + " replicas, which is the limit");
        }
    }

    /// @param force whether to remove the replica without waiting for its writes; it keeps its
    ///   table
    public Table remove(TableName table, String target, boolean force) {
        if (force) {
            return region.change(table, stored -> without(stored, target)).table();
        }
        LocalReplica replica = region.describe(table);
        GroupMember member = member(replica, target);
        if (member.equals(replica.self())) {
            return region.change(table, Membership::leavingOthers).table();
        }
        try {
            return informed(
                    table,
                    region.peers()
                            .apply(target)
                            .gossip(replica.gossipTo(member).toBuilder().setLeave(true).build()));
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.TABLE_NOT_FOUND) {
                throw e;
            }
            return region.change(table, stored -> stored.advanced(member.getId(), Phase.REMOVED))
                    .table();
        }
    }

    private static LocalReplica without(LocalReplica replica, String target) {
        LocalReplica rest = replica.advanced(member(replica, target).getId(), Phase.REMOVED);
        if (replica.isUnopened() && !rest.hasActivePeer()) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "this region has not copied all items of table "
                            + replica.table().name()
                            + " yet, so it cannot continue alone; delete the table instead");
        }
        return rest;
    }

    /// Starts the deletion of the local replica; empty if the table is not global.
    public Optional<Table> leave(TableName table) {
        return Optional.of(
                        region.change(
                                table,
                                stored ->
                                        stored.isGlobal()
                                                ? leaving(
                                                        stored.with(
                                                                stored.state().toBuilder()
                                                                        .setDeleted(true)))
                                                : stored))
                .filter(LocalReplica::isGlobal)
                .map(LocalReplica::table);
    }

    /// Unlike deleting a table, removing a replica must leave a complete one.
    static LocalReplica leavingOthers(LocalReplica replica) {
        if (replica.phase() == Phase.ACTIVE && !replica.hasActivePeer()) {
            throw new InvalidArgumentException(
                    "the last active replica of table "
                            + replica.table().name()
                            + " cannot be removed; delete the table instead");
        }
        return leaving(replica);
    }

    private static LocalReplica leaving(LocalReplica replica) {
        if (!replica.isGlobal()) {
            return replica;
        }
        if (replica.table().settings().deletionProtection()) {
            throw new InvalidArgumentException(
                    "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.");
        }
        return replica.advanced(replica.id(), Phase.LEAVING);
    }

    private static GroupMember member(LocalReplica replica, String target) {
        return replica.memberIn(target)
                .filter(_ -> replica.isGlobal())
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "table "
                                        + replica.table().name()
                                        + " has no replica in region '"
                                        + ErrorText.value(target)
                                        + "'"));
    }

    private Table informed(TableName table, PeerReport report) {
        try {
            return region.change(table, stored -> stored.informed(report)).table();
        } catch (RequestFailedException e) {
            throw new RequestFailedException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "the other region accepted the change, but this one has not recorded it yet: "
                            + e.failure().message());
        }
    }
}
