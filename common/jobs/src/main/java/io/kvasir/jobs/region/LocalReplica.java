package io.kvasir.jobs.region;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.proto.internal.v1.GroupMember;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.MemberState;
import io.kvasir.proto.internal.v1.PeerGossipRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.internal.v1.ReplicaGroup;
import io.kvasir.proto.internal.v1.SharedSetting;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A snapshot of a table with its view of the replica group, and the rules by which that view
/// changes. Views merge in any order, so no region coordinates the others.
record LocalReplica(Table table, MemberState state) {
    private static final int ORIGIN_MAX = 0xFFFF;
    private static final int FORMER_MAX = 16;

    static LocalReplica of(Table table) {
        try {
            return new LocalReplica(
                    table,
                    MemberState.parseFrom(
                            table.managed()
                                    .replication()
                                    .map(Replication::state)
                                    .orElse(Bytes.EMPTY)
                                    .array()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(
                    "the replication state of " + table.name() + " is corrupt", e);
        }
    }

    /// The number that orders the regions' writes of equal version. It is stored with items, so it
    /// must never change.
    static int origin(String region) {
        return 1 + Math.floorMod(region.hashCode(), ORIGIN_MAX);
    }

    /// A fingerprint that changes with each removal. Links and their progress belong to one
    /// generation: a removed member's writes may have reached only some regions, so all scan each
    /// other again.
    static long generation(ReplicaGroup group) {
        long hash = group.getId().hashCode();
        for (GroupMember member : group.getMembersList()) {
            if (member.getPhase() == Phase.REMOVED) {
                hash = hash * Integer.MAX_VALUE + member.getId().hashCode();
            }
        }
        return hash;
    }

    long generation() {
        return generation(group());
    }

    static Optional<GroupMember> member(ReplicaGroup group, String id) {
        return group.getMembersList().stream()
                .filter(member -> member.getId().equals(id))
                .findFirst();
    }

    static boolean isRemoved(ReplicaGroup group, String id) {
        return member(group, id).filter(member -> member.getPhase() == Phase.REMOVED).isPresent();
    }

    String id() {
        return state.getSelf();
    }

    ReplicaGroup group() {
        return state.getGroup();
    }

    GroupMember self() {
        return member(group(), id()).orElseThrow();
    }

    /// REMOVED also for a table that never was in a group.
    Phase phase() {
        return member(group(), id()).map(GroupMember::getPhase).orElse(Phase.REMOVED);
    }

    /// The members that are not removed, ordered by region.
    List<GroupMember> members() {
        return phase() == Phase.REMOVED
                ? List.of()
                : group().getMembersList().stream()
                        .filter(member -> member.getPhase() != Phase.REMOVED)
                        .sorted(Comparator.comparing(GroupMember::getRegion))
                        .toList();
    }

    List<GroupMember> peers() {
        return members().stream().filter(member -> !member.getId().equals(id())).toList();
    }

    Optional<GroupMember> memberIn(String region) {
        return members().stream().filter(member -> member.getRegion().equals(region)).findFirst();
    }

    boolean isGlobal() {
        return members().size() > 1;
    }

    boolean hasActivePeer() {
        return peers().stream().anyMatch(peer -> peer.getPhase() == Phase.ACTIVE);
    }

    /// Whether a member is joining or leaving.
    boolean isChanging() {
        return members().stream().anyMatch(member -> member.getPhase() != Phase.ACTIVE);
    }

    /// Whether the table was created as a replica and has not served a request yet.
    boolean isUnopened() {
        return !id().isEmpty() && table.state() == Table.State.CREATING;
    }

    /// Whether the table is deleted when it is left alone, instead of becoming an ordinary one.
    boolean isDisposable() {
        return isUnopened() || state.getDeleted();
    }

    boolean isReadOnly() {
        return phase() == Phase.LEAVING || state.getDeleted();
    }

    /// Whether all partitions record writes, reject earlier generations, and are read-only if this
    /// replica is leaving.
    boolean areRulesApplied() {
        return table.managed()
                .replication()
                .filter(stored -> stored.appliedRevision() >= state.getRulesRevision())
                .isPresent();
    }

    PeerRoute routeTo(GroupMember member) {
        return PeerRoute.newBuilder()
                .setTable(table.name().value())
                .setRegion(member.getRegion())
                .setFrom(id())
                .setTo(member.getId())
                .setGeneration(generation())
                .build();
    }

    PeerGossipRequest gossipTo(GroupMember member) {
        return PeerGossipRequest.newBuilder().setRoute(routeTo(member)).setGroup(group()).build();
    }

    LocalReplica with(MemberState.Builder changed) {
        return new LocalReplica(table, changed.build());
    }

    /// Starts a group with this table as its only member.
    LocalReplica initial(String newId, String region) {
        MemberState.Builder initial = MemberState.newBuilder().setSelf(newId);
        initial.getGroupBuilder()
                .setId(newId)
                .addMembersBuilder()
                .setId(newId)
                .setRegion(region)
                .setPhase(Phase.ACTIVE);
        Stream.concat(Stream.of(id()), state.getFormerList().stream())
                .filter(former -> !former.isEmpty())
                .limit(FORMER_MAX)
                .forEach(initial::addFormer);
        return with(initial);
    }

    /// Moves a member to a phase, unless it is unknown or further already.
    LocalReplica advanced(String member, Phase phase) {
        return merged(
                ReplicaGroup.newBuilder()
                        .addAllMembers(
                                member(group(), member)
                                        .map(known -> known.toBuilder().setPhase(phase).build())
                                        .stream()
                                        .toList())
                        .build());
    }

    /// Merges another member's view. A removed member has no say, or two regions that removed each
    /// other would both be lost to a third.
    LocalReplica informed(String sender, ReplicaGroup view) {
        return view.getId().equals(group().getId()) && !isRemoved(group(), sender)
                ? merged(view)
                : this;
    }

    LocalReplica informed(PeerReport report) {
        return report.hasGroup()
                ? informed(report.getMember(), report.getGroup())
                : advanced(report.getMember(), Phase.REMOVED);
    }

    private LocalReplica merged(ReplicaGroup view) {
        if (phase() == Phase.REMOVED) {
            return this;
        }
        LocalReplica merged = with(state.toBuilder().setGroup(union(group(), view)));
        // The last member stops keeping tombstones, so it must not meet one that it did not know
        // of.
        boolean isLast = merged.members().size() == 1 && merged.group().getMembersCount() > 1;
        return isLast ? merged.advanced(id(), Phase.REMOVED) : merged;
    }

    static ReplicaGroup union(ReplicaGroup own, ReplicaGroup other) {
        ReplicaGroup both = own.toBuilder().mergeFrom(other).build();
        return ReplicaGroup.newBuilder()
                .setId(own.getId())
                .addAllMembers(
                        highest(
                                both.getMembersList().stream()
                                        .map(each -> inKnownRegion(both, each))
                                        .toList(),
                                GroupMember::getId,
                                Comparator.comparing(GroupMember::getPhase)))
                .addAllSettings(
                        highest(
                                both.getSettingsList(),
                                SharedSetting::getName,
                                Comparator.comparingLong(SharedSetting::getChangedMs)
                                        .thenComparing(SharedSetting::getMember)))
                .build();
    }

    /// Only a member's phase changes. A linked region that could rename its member would leave no
    /// record of its removal, and could return by itself.
    private static GroupMember inKnownRegion(ReplicaGroup group, GroupMember listed) {
        return member(group, listed.getId()).orElseThrow().toBuilder()
                .setPhaseValue(listed.getPhaseValue())
                .build();
    }

    private static <T> Collection<T> highest(
            List<T> all, Function<T, String> key, Comparator<T> order) {
        return all.stream()
                .collect(
                        Collectors.toMap(
                                key, each -> each, BinaryOperator.maxBy(order), TreeMap::new))
                .values();
    }

    /// The control plane's record of this state, to replace that of `table`.
    Replication nextRevision() {
        long revision = table.managed().replication().map(Replication::revision).orElse(0L) + 1;
        int origin = isGlobal() ? origin(self().getRegion()) : 0;
        boolean readOnly = isReadOnly();
        boolean keepsRules =
                table.managed()
                        .replication()
                        .filter(stored ->
                                stored.origin() == origin
                                        && stored.generation() == generation()
                                        && stored.readOnly() == readOnly)
                        .isPresent();
        return stored(
                revision,
                origin,
                readOnly,
                keepsRules ? state : state.toBuilder().setRulesRevision(revision).build());
    }

    static Replication stored(long revision, int origin, boolean readOnly, MemberState state) {
        return new Replication(
                revision,
                0,
                origin,
                generation(state.getGroup()),
                state.getSettled(),
                readOnly,
                Bytes.ofOwned(state.toByteArray()));
    }
}
