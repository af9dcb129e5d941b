package io.kvasir.jobs.region;

import io.kvasir.model.Safeguard;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.GroupMember;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.PeerReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The result of gossiping with all other replicas of a global table, and the membership decisions
/// that follow from it (decision 44).
///
/// Regions join and leave while the others accept writes, and no region is in charge, because any
/// of them may be lost. Each replica therefore decides its own next step, from the reports of all
/// members. A member's phase only moves forward, so reports can be merged in any order:
///
/// - `JOINING`: it waits until all members list it, copies their items, and then opens for clients.
/// - `ACTIVE`: it accepts writes.
/// - `LEAVING`: it is read-only, and waits until the others have all its writes. It then deletes
///   its table, or keeps it if all the others are leaving too and no client has asked to delete it.
/// - `REMOVED`: it is no longer a member. An operator can force this on a region that is lost.
///
/// The decisions keep three invariants, which `Regions.tla` models:
///
/// 1. An active replica has everything that its source had: [#mayOpen].
/// 2. A replica leaves without force only after every replica that may survive has its writes:
///    [#advanced], [#mayDelete].
/// 3. A tombstone is kept until every member has received the deletion: [#isAdmitted], [#complete].
///    A removed replica may have missed one, so it can return only as a new member, which copies
///    everything again.
///
/// The decisions use the local view of the members with all reports merged into it. That view lists
/// every replica that joined before the reports were made, and a member without a report blocks the
/// decision.
///
/// Example: regions A and B have a table, and C joins through A while B is unreachable. C copies
/// nothing yet. If it did, B could delete an item that C has copied, and remove the tombstone once
/// A has the deletion, so C would keep the item for ever. When B responds and lists C, C scans both
/// regions. It opens once it has caught up with both, and both have caught up with its log.
///
/// @param reports by member id, including the local replica's
/// @param failures of the peers that did not report
record GossipRound(
        Map<String, PeerReport> reports, Map<GroupMember, RequestFailedException> failures) {

    static GossipRound run(Region region, LocalReplica replica, PeerReport own) {
        GossipRound round = new GossipRound(new LinkedHashMap<>(), new LinkedHashMap<>());
        round.reports.put(replica.id(), own);
        for (GroupMember peer : replica.peers()) {
            try {
                round.reports.put(
                        peer.getId(),
                        region.peers().apply(peer.getRegion()).gossip(replica.gossipTo(peer)));
            } catch (RequestFailedException e) {
                round.failures.put(peer, e);
            }
        }
        return round;
    }

    /// @throws RequestFailedException if a peer did not report
    GossipRound requireAll() {
        if (!failures.isEmpty()) {
            throw failures.values().iterator().next();
        }
        return this;
    }

    LocalReplica merged(LocalReplica stored) {
        LocalReplica replica = stored;
        for (PeerReport report : reports.values()) {
            replica = replica.informed(report);
        }
        return replica;
    }

    /// Merges the reports, and advances the replica's own joining or leaving.
    LocalReplica advanced(LocalReplica stored) {
        LocalReplica replica = merged(stored);
        // A joining or leaving peer whose table is gone is removed. An active one is not, because
        // it may have writes that no other region has, and only an operator may give those up.
        for (GroupMember peer : replica.peers()) {
            if (isGone(peer)
                    && peer.getPhase() != Phase.ACTIVE
                    && replica.phase() != Phase.LEAVING) {
                replica = replica.advanced(peer.getId(), Phase.REMOVED);
            }
        }
        if (replica.isUnopened()) {
            return isOrphan(replica) ? replica.advanced(replica.id(), Phase.REMOVED) : replica;
        }
        return replica.phase() == Phase.LEAVING && !replica.isDisposable()
                ? departing(replica)
                : replica.advanced(replica.id(), Phase.ACTIVE);
    }

    /// Decides whether a leaving replica deletes its table, or keeps it because all the others are
    /// leaving too. The decision is stored before the table is deleted, so that a forced removal in
    /// between cannot change it.
    private LocalReplica departing(LocalReplica replica) {
        if (!isDrained(replica)) {
            return replica;
        }
        List<GroupMember> peers = heirs(replica);
        if (peers.stream().anyMatch(peer -> peer.getPhase() == Phase.ACTIVE)) {
            return hasLostPeer(replica)
                    ? replica
                    : replica.with(replica.state().toBuilder().setDeleted(true));
        }
        return peers.stream().allMatch(peer -> hasAllWrites(replica, replica.self(), peer))
                ? replica.advanced(replica.id(), Phase.REMOVED)
                : replica;
    }

    boolean mayDelete(LocalReplica replica) {
        return replica.phase() == Phase.LEAVING
                && replica.isDisposable()
                && replica.areRulesApplied()
                && (replica.isUnopened() || (isDrained(replica) && !hasLostPeer(replica)));
    }

    /// Whether a peer's table is gone although it never left, as when an empty cluster has replaced
    /// its region. This replica may have the last copy of its items, so it deletes nothing until an
    /// operator has removed that peer. `Regions.tla` does not model the loss of a table.
    private boolean hasLostPeer(LocalReplica replica) {
        return replica.peers().stream()
                .anyMatch(peer -> peer.getPhase() == Phase.ACTIVE && isGone(peer));
    }

    /// Whether all peers have this replica's last write, and know that it leaves.
    private boolean isDrained(LocalReplica replica) {
        GroupMember self = replica.self();
        return heirs(replica).stream()
                .allMatch(peer ->
                        peer.getPhase() != Phase.JOINING
                                && hasAllWrites(replica, peer, self)
                                && report(replica, peer)
                                        .filter(its ->
                                                its.getGroup().getMembersList().contains(self))
                                        .isPresent());
    }

    /// The peers that may outlast this replica. One that is leaving keeps its table if it is last.
    private List<GroupMember> heirs(LocalReplica replica) {
        return replica.peers().stream()
                .filter(peer -> !isGone(peer))
                .filter(peer -> peer.getPhase() != Phase.LEAVING || !Safeguard.LEAVE_DRAIN.isOff())
                .toList();
    }

    /// Whether every member lists this replica, and so keeps its tombstones for it.
    boolean isAdmitted(LocalReplica stored) {
        LocalReplica replica = merged(stored);
        return replica.isGlobal()
                && replica.peers().stream().allMatch(peer -> reports.containsKey(peer.getId()));
    }

    /// Whether a joining replica has all items, and its first write will be above every settled
    /// version, below which peers would drop it.
    boolean mayOpen(LocalReplica replica) {
        long settled = reports.values().stream().mapToLong(PeerReport::getSettled).max().orElse(0);
        return replica.phase() == Phase.JOINING
                && replica.peers().stream().anyMatch(peer -> isSource(replica, peer))
                && replica.peers().stream()
                        .allMatch(peer ->
                                received(replica, replica.self(), peer) > 0
                                        && received(replica, peer, replica.self())
                                                >= Math.max(1, settled));
    }

    /// Whether a peer has finished its own copy, so that a joining replica can get all items from
    /// it. If it finished only recently, the region that it copied from is among the peers too, and
    /// is scanned as well.
    private boolean isSource(LocalReplica replica, GroupMember peer) {
        return Safeguard.JOIN_SOURCE.isOff()
                || (peer.getPhase() != Phase.JOINING
                        && report(replica, peer).filter(its -> !its.getUnopened()).isPresent());
    }

    /// Whether no replica is left that a joining one could copy.
    private boolean isOrphan(LocalReplica replica) {
        return !Safeguard.JOIN_SOURCE.isOff()
                && replica.peers().stream()
                        .allMatch(peer ->
                                isGone(peer)
                                        || report(replica, peer)
                                                .filter(PeerReport::getUnopened)
                                                .isPresent());
    }

    /// The version up to which every member has the writes of every other; 0 unless all have
    /// reported in this generation.
    long complete(LocalReplica replica) {
        return replica.members().stream()
                .flatMapToLong(receiver ->
                        replica.members().stream()
                                .filter(source -> !source.equals(receiver))
                                .mapToLong(source -> received(replica, receiver, source)))
                .min()
                .orElse(0);
    }

    private boolean hasAllWrites(LocalReplica replica, GroupMember receiver, GroupMember source) {
        return received(replica, receiver, source) == Long.MAX_VALUE;
    }

    private long received(LocalReplica replica, GroupMember receiver, GroupMember source) {
        return report(replica, receiver)
                .map(report -> report.getReceivedOrDefault(source.getId(), 0))
                .orElse(0L);
    }

    /// A member's report, if it is of the replica's generation.
    private Optional<PeerReport> report(LocalReplica replica, GroupMember member) {
        return Optional.ofNullable(reports.get(member.getId()))
                .filter(report ->
                        LocalReplica.generation(report.getGroup()) == replica.generation());
    }

    /// Whether the peer's region responded that it no longer has the table.
    private boolean isGone(GroupMember peer) {
        return failures.entrySet().stream()
                .anyMatch(failure ->
                        failure.getKey().getId().equals(peer.getId())
                                && failure.getValue().code() == ErrorCode.TABLE_NOT_FOUND);
    }
}
