package io.kvasir.machine.takeover;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.Salvage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The decision of a take-over: the machines that it gives up, and what that costs. The operator
/// confirms it, and [TakeOverSteps] carries it out.
///
/// A quorum is counted among the machines that can vote. A machine that responds cannot, if its
/// disk was reverted or its copy is unfinished. So a take-over can be needed although no machine is
/// lost. Without a leader, the partitions' voters are taken from the stored map, and the nodes'
/// reports may still correct the plan.
///
/// @param lost the members whose keys are to be revoked
/// @param successor the survivor that gets the new control plane; empty if the present one stays
/// @param earlier the request of the unfinished command that this one continues
public record TakeOverPlan(
        Findings findings,
        List<String> lost,
        Optional<Machine> successor,
        Optional<TakeOverRequest> earlier) {
    static final String ALLOW_EMPTY =
            "No survivor has some of the keys. To continue without their items, add --allow-empty";

    /// The observations from which a plan is made.
    public record Findings(RollCall peers, Quorums quorums, MapUpdate map, Evidence evidence) {}

    /// The outcome for a partition.
    enum Fate {
        /// The survivors have a quorum.
        KEPT,
        /// It continues from a minority of its replicas.
        REPLACED,
        /// No survivor has a replica.
        EMPTIED
    }

    /// A repeated command keeps to the lost machines of the first, because a survivor may be silent
    /// only while it restarts for the new control plane. After an outdated command, a new disaster
    /// is judged afresh. Without one, that command is still continued, because its control plane
    /// may be empty.
    ///
    /// @param isOutdated whether the unfinished command ran long ago
    /// @param alsoLost members that have been lost since the first command
    /// @throws InvalidArgumentException if one of those responds
    public static TakeOverPlan of(
            Findings findings,
            Optional<TakeOverRequest> unfinished,
            boolean isOutdated,
            List<String> alsoLost) {
        for (String id : alsoLost) {
            if (!findings.peers().silent().contains(id)) {
                throw new InvalidArgumentException(
                        "--lost is '%s'; it must be one of the members that do not respond: %s"
                                .formatted(id, findings.peers().silent()));
            }
        }
        if (isOutdated) {
            TakeOverPlan fresh = of(findings, Optional.empty(), alsoLost);
            if (fresh.isNeeded()) {
                return fresh;
            }
        }
        return of(findings, unfinished, alsoLost);
    }

    private static TakeOverPlan of(
            Findings findings, Optional<TakeOverRequest> unfinished, List<String> alsoLost) {
        RollCall peers = findings.peers();
        // If a lost machine is back, the earlier command's assumptions no longer hold.
        Optional<TakeOverRequest> earlier =
                unfinished.filter(each ->
                        each.lost().stream()
                                .filter(peers.ids()::contains)
                                .allMatch(peers.silent()::contains));
        if (peers.recovered().isPresent()) {
            Optional<Machine> followed =
                    peers.members().stream()
                            .filter(each -> each.getId().equals(peers.recovered().get()))
                            .findAny();
            return new TakeOverPlan(findings, peers.revoked(), followed, earlier);
        }
        List<String> lost =
                peers.silent().stream()
                        .filter(id ->
                                earlier.map(each -> each.lost().contains(id)).orElse(true)
                                        || alsoLost.contains(id))
                        .toList();
        boolean rebuilds =
                findings.quorums().isControlPlaneLost(peers.appointed(), able(findings, lost));
        return new TakeOverPlan(
                findings,
                lost,
                rebuilds ? Optional.of(successor(findings, lost)) : Optional.empty(),
                earlier);
    }

    private static List<String> able(Findings findings, List<String> lost) {
        return findings.peers().ids().stream()
                .filter(id -> !lost.contains(id) && !findings.quorums().reverted().contains(id))
                .toList();
    }

    /// All survivors choose the same. One that ran a control plane has the authority's key, and one
    /// that is not reverted has the newest tables.
    private static Machine successor(Findings findings, List<String> lost) {
        return findings.peers().members().stream()
                .filter(each -> !lost.contains(each.getId()))
                .min(
                        Comparator.comparing((Machine each) -> each.getAppointment() == 0)
                                .thenComparing(each ->
                                        findings.quorums().reverted().contains(each.getId())))
                .orElseThrow();
    }

    public RollCall peers() {
        return findings.peers();
    }

    boolean isResumed() {
        return earlier.isPresent();
    }

    /// The version that the new control plane's users must reach. A repeated command keeps that of
    /// the first, because the recovered cluster may have overwritten the archive's copy.
    public long requiredUsers() {
        return succeeds()
                ? Math.max(earlierUsers(), findings.evidence().requiredUsers())
                : earlierUsers();
    }

    private long earlierUsers() {
        return earlier.map(TakeOverRequest::usersVersion).orElse(0L);
    }

    /// False if only disks were reverted, or copies are unfinished. An interrupted command may have
    /// removed its lost machines already.
    public boolean losesMachines() {
        return !lost.isEmpty() || (isResumed() && peers().known().size() > peers().ids().size());
    }

    /// A new control plane revokes the join tokens and the join secret, and so does a removal.
    public boolean revokesJoins() {
        return losesMachines() || successor.isPresent() || isResumed();
    }

    public List<String> survivors() {
        return peers().ids().stream().filter(id -> !lost.contains(id)).toList();
    }

    /// The silent members that an unfinished take-over counts as survivors.
    List<String> awaited() {
        return peers().silent().stream().filter(id -> !lost.contains(id)).toList();
    }

    boolean follows() {
        return successor.filter(each -> !each.getId().equals(peers().self())).isPresent();
    }

    /// Whether this machine gets the new control plane.
    boolean succeeds() {
        return successor.isPresent() && !follows();
    }

    boolean losesAuthority() {
        return peers().recovered().isEmpty()
                && successor
                        .filter(each ->
                                each.getAppointment() == 0
                                        || findings.quorums().lacksVote(each.getId()))
                        .isPresent();
    }

    /// Whether machines that this one cannot see may still serve the cluster. That is settled once
    /// a survivor has a new control plane.
    boolean needsWatch() {
        return peers().recovered().isEmpty() && (successor.isPresent() || !lost.isEmpty());
    }

    /// Whether a partition that lacks a quorum has lost voters for good. A replacement that is
    /// still being copied lacks one too, but has only survivors, and must be left alone.
    boolean givesUp(PartitionRecovery partition) {
        return !survivors().containsAll(partition.getLostNodesList())
                || (partition.getUnusableReplicas() && !isDamaged(partition));
    }

    /// A replica on a reverted disk is salvaged too, but all of it is readable.
    static boolean isDamaged(PartitionRecovery partition) {
        Salvage salvage = partition.getSalvage();
        return salvage.getStoreLost()
                || salvage.getRangesCount() > 0
                || salvage.getUnreadableRecords() > 0
                || salvage.getUnreadableLogEntries() > 0
                || partition.getSurveyFailuresCount() > 0;
    }

    static boolean empties(PartitionRecovery partition) {
        return partition.getSurvivor().isEmpty() || partition.getPartial();
    }

    /// By partition id.
    SortedMap<Long, Fate> fates() {
        List<String> survivors = survivors();
        List<String> able = able(findings, lost);
        SortedMap<Long, Fate> fates = new TreeMap<>();
        for (var wire : findings.map().getPartitionsList()) {
            Partition partition = ClusterCodec.fromWire(wire);
            List<String> nodes =
                    partition.replicas().stream().map(each -> each.node().value()).toList();
            Fate otherwise =
                    nodes.stream().anyMatch(survivors::contains) ? Fate.REPLACED : Fate.EMPTIED;
            fates.put(wire.getId(), Quorums.hasQuorum(nodes, able) ? Fate.KEPT : otherwise);
        }
        for (PartitionRecovery each : findings.quorums().lostPartitions()) {
            if (givesUp(each)) {
                fates.put(each.getPartition(), empties(each) ? Fate.EMPTIED : Fate.REPLACED);
            }
        }
        return fates;
    }

    public boolean isNeeded() {
        return isResumed()
                || successor.isPresent()
                || fates().values().stream().anyMatch(fate -> fate != Fate.KEPT);
    }

    /// The flags without which the take-over does not begin, each with its reason.
    public Map<Consent, String> objections() {
        Map<Consent, String> objections = new EnumMap<>(Consent.class);
        if (fates().containsValue(Fate.EMPTIED)) {
            objections.put(Consent.EMPTY_PARTITIONS, ALLOW_EMPTY);
        }
        if (hasDoubtfulUsers()) {
            objections.put(
                    Consent.OLD_USERS,
                    "This machine's users were last changed at %s, and no archive shows that they are the newest. A key that was removed since would be valid again. To accept that, add --accept-old-users"
                            .formatted(findings.evidence().users().changedAt()));
        }
        archiveDoubt().ifPresent(reason -> objections.put(Consent.ARCHIVE_DOUBTS, reason));
        return objections;
    }

    boolean hasDoubtfulUsers() {
        return succeeds()
                && !findings.evidence().vouchesForUsers()
                && findings.evidence().users().version() > 0;
    }

    private Optional<String> archiveDoubt() {
        ArchiveState archive = findings.evidence().archive();
        // An interrupted command may not have restored the archive's users yet.
        if (archive instanceof ArchiveState.Unreadable(String reason)
                && (needsWatch() || (isResumed() && !follows()))) {
            return Optional.of(
                    "The archive would show newer users, or a cluster that still runs, but it cannot be read: %s. Repair that, or add --ignore-archive"
                            .formatted(reason));
        }
        if (!needsWatch() || !(archive instanceof ArchiveState.Read read)) {
            return Optional.empty();
        }
        // One flag overrides all of them, so the operator must see each.
        List<String> doubts = new ArrayList<>();
        if (!read.successors().isEmpty()) {
            doubts.add(
                    "`kvasir backup rebuild` has replaced this cluster with %s, so a take-over would create a second one, with old items and users. Erase this machine, and join it to that cluster. If that rebuild was given up, add --ignore-archive"
                            .formatted(String.join(", ", read.successors())));
        }
        if (!read.hasAllWriters()) {
            doubts.add(
                    "The archive does not show that the upgrade from 0.6.0 was finalized, and machines of that release write no heartbeats. If you are sure that no other machine runs, add --ignore-archive");
        }
        unknownWriter(read).ifPresent(doubts::add);
        return Optional.of(String.join(". ", doubts)).filter(_ -> !doubts.isEmpty());
    }

    private Optional<String> unknownWriter(ArchiveState archive) {
        return archive.heartbeats().stream()
                .filter(each -> !peers().known().contains(each.writer()))
                .max(Comparator.comparing(ArchiveState.Heartbeat::at))
                .map(each ->
                        "%s wrote to the archive at %s, and this machine has missed its join. Take over on a machine that knows it. If all of those are off and gone for good, add --ignore-archive"
                                .formatted(each.writer(), each.at()));
    }
}
