package io.kvasir.jobs.region;

import io.kvasir.jobs.Job;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.PeerRoute;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The control loop of one replica. Each round gossips with the peers, keeps the links running,
/// applies shared settings, advances the settled version, and completes the replica's own joining
/// or leaving. It keeps no state that a restart would need.
public final class Coordinator {
    /// The pause between rounds, and between cuts, while a member is joining or leaving.
    static final Duration BUSY_PERIOD = Duration.ofMillis(250);

    private final Region region;
    private final TableName table;
    private final String member;
    private final SettingsReconciler settings;
    private List<Job.Key> idleLinks = List.of();

    /// @param replica as [#replica] returns it
    public Coordinator(Region region, PeerRoute replica) {
        this.region = region;
        this.table = new TableName(replica.getTable());
        this.member = replica.getFrom();
        this.settings = new SettingsReconciler(region);
    }

    /// The table name and member id of a table that needs a coordinator.
    public static Optional<PeerRoute> replica(Table table) {
        return table.managed()
                .replication()
                .map(_ -> LocalReplica.of(table))
                .filter(replica ->
                        table.state() != Table.State.DELETING
                                && (replica.isGlobal() || replica.isDisposable()))
                .map(replica ->
                        PeerRoute.newBuilder()
                                .setTable(table.name().value())
                                .setFrom(replica.id())
                                .build());
    }

    /// Runs one round.
    ///
    /// @return false once the table is deleted or no longer a replica
    public boolean step() {
        LinkJobs links = LinkJobs.of(region, member);
        Optional<LocalReplica> found =
                region.find(table).filter(replica -> replica.id().equals(member));
        if (found.filter(LocalReplica::isGlobal).isEmpty()) {
            found.filter(LocalReplica::isDisposable)
                    .ifPresent(alone -> region.tables().delete(alone.table()));
            links.delete(region);
            return false;
        }
        LocalReplica replica = change(found.get(), same -> same);
        links.reconcile(region, replica);
        GossipRound round = GossipRound.run(region, replica, links.report(replica));
        act(change(replica, stored -> settled(round.advanced(stored), round)), round);
        links.recordPeerErrors(region, replica, round.reports());
        boolean isIdle =
                round.failures().isEmpty()
                        && !replica.isChanging()
                        && links.jobs().stream().allMatch(Job::isIdle)
                        && SettingsReconciler.isDone(replica);
        idleLinks = isIdle ? links.jobs().stream().map(Job::key).toList() : List.of();
        return true;
    }

    /// The replica's links, if all were idle in the last round and it left nothing to do; otherwise
    /// none. Peers gossip their own changes, so no round is urgent until the table or one of these
    /// changes.
    List<Job.Key> idleLinks() {
        return idleLinks;
    }

    /// Calls the control plane only if the change has an effect on the known state.
    private LocalReplica change(LocalReplica known, UnaryOperator<LocalReplica> change) {
        if (change.apply(GlobalTableSettings.observed(known, region.nowMs())).equals(known)) {
            return known;
        }
        return region.change(
                table,
                stored -> {
                    if (!stored.id().equals(member)) {
                        throw new RequestFailedException(
                                ErrorCode.TABLE_NOT_FOUND, "table " + table + " was replaced");
                    }
                    return change.apply(stored);
                });
    }

    private LocalReplica settled(LocalReplica replica, GossipRound round) {
        long complete = round.complete(replica);
        boolean isDue =
                complete != Long.MAX_VALUE
                        && Versions.millis(complete) - Versions.millis(replica.state().getSettled())
                                >= region.settlePeriod().toMillis();
        return isDue ? replica.with(replica.state().toBuilder().setSettled(complete)) : replica;
    }

    private void act(LocalReplica replica, GossipRound round) {
        if (replica.phase() == Phase.ACTIVE) {
            settings.step(replica);
        } else if (round.mayOpen(replica)) {
            region.tables().open(replica.table());
        } else if (round.mayDelete(replica)) {
            region.tables().delete(replica.table());
        }
    }
}
