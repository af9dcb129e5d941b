package io.kvasir.control.reconcile;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.RulesReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.MergeEntry;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.SplitEntry;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.Safeguard;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.proto.internal.v1.ManagedChange;
import io.kvasir.replication.ReplicaStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The commands that record work which the reports show as finished, such as formed groups, splits,
/// merges and dropped keyspaces. Pure.
final class Confirmations {
    private static final int DATED_PER_ROUND_MAX = 256;
    private static final int DROPPED_PER_ROUND_MAX = 256;

    private Confirmations() {}

    static List<Command> of(ClusterSnapshot snapshot, Instant now) {
        List<Command> commands = new ArrayList<>(formedGroups(snapshot));
        commands.addAll(finishedSplits(snapshot, now));
        commands.addAll(endedMerges(snapshot, now));
        commands.addAll(laterEpochs(snapshot));
        commands.addAll(undatedRanges(snapshot, now));
        snapshot.state().droppingTables().stream()
                .flatMap(entry -> dropped(snapshot, entry))
                .limit(DROPPED_PER_ROUND_MAX)
                .forEach(commands::add);
        for (TableEntry entry : snapshot.state().changingTables()) {
            Table table = entry.table();
            if (allReport(
                    snapshot,
                    table.keyspace(),
                    leader ->
                            currentRules(leader, entry).filter(RulesReport::settled).isPresent())) {
                commands.add(
                        new Command.SettleRules(table.name(), table.id(), entry.rulesVersion()));
            } else if (awaitsRules(table)
                    && allReport(
                            snapshot,
                            table.keyspace(),
                            leader -> currentRules(leader, entry).isPresent())) {
                commands.add(
                        new Command.SettleStreams(table.name(), table.id(), entry.rulesVersion()));
            }
        }
        for (TableEntry entry : snapshot.state().catalog().expiredAt(now)) {
            Table table = entry.table();
            commands.add(
                    entry.isDeleted()
                            ? release(table, now)
                            : new Command.ForgetStreams(table.name(), table.id(), now));
        }
        return commands;
    }

    /// Whether the table has a pending change of its stream or managed state. Such a change is
    /// complete as soon as all partitions have the new rules, even if a backfill is still running.
    private static boolean awaitsRules(Table table) {
        return table.managed().rulesPending()
                || table.stream().filter(each -> each.state().isUnderWay()).isPresent();
    }

    private static Command release(Table table, Instant now) {
        return new Command.ChangeManaged(
                new Command.UpdateTable(table.name(), TableChange.NONE, now),
                ManagedChange.newBuilder().setTableId(table.id()).setRelease(true).build());
    }

    /// A deleted table is removed together with all its indexes.
    private static Stream<Command> dropped(ClusterSnapshot snapshot, TableEntry entry) {
        Table table = entry.table();
        List<KeyspaceId> gone =
                entry.dropped().stream().filter(each -> isDropped(snapshot, each)).toList();
        if (!entry.isDeleted()) {
            return gone.stream()
                    .map(index -> new Command.ForgetIndex(table.name(), table.id(), index));
        }
        return gone.size() < entry.dropped().size()
                ? Stream.empty()
                : Stream.of(new Command.FinishDrop(table.name(), table.id()));
    }

    private static Optional<RulesReport> currentRules(ReplicaReport leader, TableEntry entry) {
        return leader.tables()
                .rules(entry.table().keyspace())
                .filter(rules -> rules.version() >= entry.rulesVersion());
    }

    private static List<Command> formedGroups(ClusterSnapshot snapshot) {
        List<Command> commands = new ArrayList<>();
        for (Map.Entry<PartitionId, GroupReport> group : snapshot.observed().groups().entrySet()) {
            Optional<PartitionEntry> entry = snapshot.state().partition(group.getKey());
            if (entry.isPresent()
                    && entry.get().isForming()
                    && !group.getValue().members().isEmpty()) {
                commands.add(new Command.ConfirmFormed(group.getKey()));
            }
        }
        return commands;
    }

    /// A split is done when the parent's leader reports a later epoch. The child has the keys that
    /// the parent no longer holds.
    private static List<Command> finishedSplits(ClusterSnapshot snapshot, Instant now) {
        List<Command> commands = new ArrayList<>();
        for (SplitEntry split : snapshot.state().splits().values()) {
            Optional<GroupReport> parent = snapshot.group(split.parent());
            if (parent.isPresent() && parent.get().epoch().compareTo(split.epoch()) > 0) {
                commands.add(
                        new Command.FinishSplit(
                                split.parent(), parent.get().epoch(), parent.get().range(), now));
            }
        }
        return commands;
    }

    /// A merge has ended when the left leader reports a later epoch: it holds the right partition's
    /// keys now, or never will.
    private static List<Command> endedMerges(ClusterSnapshot snapshot, Instant now) {
        List<Command> commands = new ArrayList<>();
        for (MergeEntry merge : snapshot.state().merges().values()) {
            Optional<GroupReport> left = snapshot.group(merge.left());
            if (left.isPresent() && left.get().epoch().compareTo(merge.leftEpoch()) > 0) {
                commands.add(
                        new Command.FinishMerge(
                                merge.left(), left.get().epoch(), left.get().range(), now));
            }
        }
        return commands;
    }

    private static List<Command> laterEpochs(ClusterSnapshot snapshot) {
        List<Command> commands = new ArrayList<>();
        for (Map.Entry<PartitionId, GroupReport> each : snapshot.observed().groups().entrySet()) {
            GroupReport group = each.getValue();
            Optional<PartitionEntry> entry = snapshot.state().partition(each.getKey());
            if (entry.isPresent()
                    && group.epoch().compareTo(entry.get().epoch()) > 0
                    && group.range().equals(entry.get().range())
                    && snapshot.state().rangeChange(each.getKey()).isEmpty()) {
                commands.add(new Command.ConfirmEpoch(each.getKey(), group.epoch(), group.range()));
            }
        }
        return commands;
    }

    private static List<Command> undatedRanges(ClusterSnapshot snapshot, Instant now) {
        List<Command> commands = new ArrayList<>();
        for (PartitionEntry entry : snapshot.state().partitions().values()) {
            if (!entry.isDated() && commands.size() < DATED_PER_ROUND_MAX) {
                commands.add(new Command.DateRange(entry.id(), now));
            }
        }
        return commands;
    }

    /// Whether the leaders of all partitions that overlap a keyspace report the condition. A
    /// partition that has just split or merged does not count, because its report covers a
    /// different range than the map shows. False before the first partitions exist.
    static boolean allReport(
            ClusterSnapshot snapshot, KeyspaceId keyspace, Predicate<ReplicaReport> wanted) {
        for (PartitionEntry entry :
                snapshot.state().overlapping(GlobalKey.keyspaceRange(keyspace))) {
            if (snapshot.leaderReport(entry.id())
                    .filter(leader -> leader.range().equals(entry.range()))
                    .filter(wanted)
                    .isEmpty()) {
                return false;
            }
        }
        return !snapshot.state().partitions().isEmpty() || Safeguard.RULES_DELIVERY.isOff();
    }

    private static boolean isDropped(ClusterSnapshot snapshot, KeyspaceId keyspace) {
        return allReport(
                snapshot,
                keyspace,
                leader ->
                        leader.tables().isDropped(keyspace)
                                && leader.members().stream()
                                        .noneMatch(member ->
                                                mayStillRead(
                                                        snapshot,
                                                        leader.partition(),
                                                        member,
                                                        keyspace)));
    }

    /// Whether an eventually consistent read on a lagging follower could still find the table's
    /// items. A follower on a dead node is ignored: it has been without a leader for so long that
    /// it serves no reads.
    private static boolean mayStillRead(
            ClusterSnapshot snapshot,
            PartitionId partition,
            ReplicaId member,
            KeyspaceId keyspace) {
        return snapshot.health(member.node()) != NodeHealth.DEAD
                && snapshot.observed()
                        .report(member.node())
                        .map(report -> report.byPartition().get(partition))
                        .map(replica ->
                                replica.role() != ReplicaStatus.Role.STOPPED
                                        && !replica.tables().isDropped(keyspace))
                        .orElse(snapshot.health(member.node()) == NodeHealth.UNKNOWN);
    }
}
