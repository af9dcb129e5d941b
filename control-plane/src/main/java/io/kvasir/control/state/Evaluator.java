package io.kvasir.control.state;

import io.kvasir.control.state.StateRecord.CountersPut;
import io.kvasir.control.state.StateRecord.NodePut;
import io.kvasir.control.state.StateRecord.PartitionPut;
import io.kvasir.control.state.StateRecord.TablePut;
import io.kvasir.control.state.StateRecord.TableRemoved;
import io.kvasir.model.Limits;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.PartitionMap;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.TtlStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The command evaluator, which runs only on the leader. Its decisions become records that replicas
/// merely replay, so members of different versions cannot diverge.
public final class Evaluator {
    static final int TABLES_MAX = 10_000;
    static final int NODES_MAX = 10_000;

    private Evaluator() {}

    public static Evaluation evaluate(ClusterState state, Command command) {
        return switch (command) {
            case Command.RegisterNode register -> registerNode(state, register.node());
            case Command.CreateTable create -> createTable(state, create);
            case Command.UpdateTable update -> updateTable(state, update);
            case Command.ChangeManaged change -> changeManaged(state, change);
            case Command.DeleteTable delete -> deleteTable(state, delete);
            case Command.SettleRules settle -> settleRules(state, settle);
            case Command.SettleStreams settle -> settleStreams(state, settle);
            case Command.RepairRules repair -> repairRules(state, repair);
            case Command.ForgetStreams forget -> forgetStreams(state, forget);
            case Command.FinishDrop finish -> finishDrop(state, finish);
            case Command.ForgetIndex forget -> forgetIndex(state, forget);
            case Command.CreatePartitions create -> createPartitions(state, create);
            case Command.ConfirmFormed confirm -> confirmFormed(state, confirm);
            case Command.DateRange date -> dateRange(state, date);
            case Command.ChangeReplicas change -> changeReplicas(state, change);
            case Command.PreferLeader prefer -> preferLeader(state, prefer);
            case Command.SplitPartition split -> SplitChanges.order(state, split);
            case Command.FinishSplit finish -> SplitChanges.finish(state, finish);
            case Command.MergePartitions merge -> MergeChanges.order(state, merge);
            case Command.FinishMerge finish -> MergeChanges.finish(state, finish);
            case Command.AbandonMerge abandon -> MergeChanges.abandon(state, abandon);
            case Command.ConfirmEpoch confirm -> MergeChanges.confirmEpoch(state, confirm);
            case Command.MarkNode mark -> NodeChanges.mark(state, mark);
            case Command.RemoveNode remove -> NodeChanges.remove(state, remove);
            case Command.RaiseLevel raise -> raiseLevel(state, raise);
            case Command.BeginRecovery _ -> RecoveryChanges.begin(state);
            case Command.AddRecovered add -> RecoveryChanges.add(state, add.records());
            case Command.FinishRecovery finish -> RecoveryChanges.finish(state, finish);
            case Command.ReplacePartition replace -> RecoveryChanges.replace(state, replace);
            case Command.SetLeaderZone set ->
                    Evaluation.done(new StateRecord.LeaderZonePut(set.zone()));
            case Command.ChangeConfig change -> ConfigChanges.change(state, change);
            case Command.RestoreConfig restore -> ConfigChanges.restore(state, restore);
            case Command.MarkState mark -> History.mark(state, mark);
            case Command.ReplaceRegistry(long version, Registry next) ->
                    version == state.registry().version()
                            ? Evaluation.done(new StateRecord.RegistryPut(next))
                            : rejected(ErrorCode.REJECTED, "the machines have changed meanwhile");
            case Command.SetMaintenance set -> NodeChanges.maintain(state, set);
            case Command.RaiseReplicationFactor(int factor) ->
                    Evaluation.done(
                            new StateRecord.ReplicationFactorPut(
                                    Math.max(factor, state.replicationFactor())));
        };
    }

    private static Evaluation registerNode(ClusterState state, Node node) {
        if (node.storageAddress().isEmpty() || node.raftAddress().isEmpty()) {
            return rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "node " + node.id() + " must have a storage_address and a raft_address");
        }
        Optional<Node> known = state.node(node.id());
        if (known.isPresent() && known.get().equals(node)) {
            return Evaluation.unchanged(new Reply.Done());
        }
        if (known.isEmpty() && state.nodes().size() >= NODES_MAX) {
            return rejected(
                    ErrorCode.LIMIT_EXCEEDED,
                    "node " + node.id() + " would exceed the node limit of " + NODES_MAX);
        }
        return Evaluation.done(new NodePut(node));
    }

    private static Evaluation createTable(ClusterState state, Command.CreateTable create) {
        Optional<TableEntry> present = state.table(create.name());
        if (present.isPresent()) {
            return createExisting(present.get(), create);
        }
        if (state.tables().size() >= TABLES_MAX) {
            return rejected(
                    ErrorCode.LIMIT_EXCEEDED,
                    "there are " + state.tables().size() + " tables; the limit is " + TABLES_MAX);
        }
        TableChange settings =
                TableChange.ofTimeToLive(create.settings().timeToLiveAttribute().orElse(""));
        try {
            Counters counters = state.counters().withKeyspace();
            Table table =
                    new Table(
                            create.name(),
                            create.id(),
                            KeyspaceId.ofCounter(counters.keyspaces()),
                            create.keySchema(),
                            Table.State.ACTIVE,
                            create.at().truncatedTo(ChronoUnit.MILLIS));
            TableEntry entry =
                    TtlChanges.applied(
                            new TableEntry(table, create.token()), settings, create.settings());
            IndexChanges.Changed made = IndexChanges.made(counters, entry, create.indexes());
            TableEntry streaming = StreamChanges.made(made.entry(), create.stream(), create.at());
            ThroughputChanges.check(streaming.table());
            PolicyChanges.check(state, streaming.table());
            TableEntry managed = ManagedChanges.made(streaming, create.managed());
            return new Evaluation(
                    List.of(new CountersPut(made.counters()), new TablePut(managed)),
                    new Reply.OfTable(managed.table()));
        } catch (InvalidArgumentException e) {
            return rejected(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        } catch (RequestFailedException e) {
            return Evaluation.unchanged(new Reply.Refused(e.failure()));
        }
    }

    private static Evaluation createExisting(TableEntry present, Command.CreateTable create) {
        Table table = present.table();
        if (table.state() == Table.State.DELETING) {
            return rejected(
                    ErrorCode.TABLE_IN_USE,
                    "Table is being deleted: "
                            + create.name()
                            + (present.isRetained()
                                    ? "; its name is free once its last writes are archived, or its recovery is switched off"
                                    : "; its name is free afterwards"));
        }
        boolean sameRequest = !create.token().isEmpty() && create.token().equals(present.token());
        if (!sameRequest) {
            return rejected(
                    ErrorCode.TABLE_ALREADY_EXISTS, "Table already exists: " + create.name());
        }
        if (!table.keySchema().equals(create.keySchema())) {
            return rejected(
                    ErrorCode.TOKEN_MISMATCH,
                    "client_request_token '"
                            + create.token()
                            + "' created table "
                            + create.name()
                            + " with another key schema");
        }
        return Evaluation.unchanged(new Reply.OfTable(table));
    }

    private static Evaluation deleteTable(ClusterState state, Command.DeleteTable delete) {
        Optional<TableEntry> present = state.table(delete.name());
        if (present.isEmpty()) {
            return notFound(delete.name());
        }
        TableEntry entry = present.get();
        if (!entry.isDeleted() && entry.table().managed().isReplicated()) {
            return rejected(
                    ErrorCode.TABLE_IN_USE,
                    "Table "
                            + delete.name()
                            + " is a replica of a global table; remove the replica instead");
        }
        return changeTable(
                state,
                entry,
                TableChange.NONE,
                delete.at(),
                each -> ManagedChanges.deleted(each, delete.at()));
    }

    private static Evaluation updateTable(ClusterState state, Command.UpdateTable update) {
        return state.presentTable(update.name())
                .map(entry ->
                        changeTable(
                                state,
                                entry,
                                ThroughputChanges.keepingScaledUnits(entry.table(), update),
                                update.at(),
                                each -> ManagedChanges.updated(each, update)))
                .orElseGet(() -> notFound(update.name()));
    }

    private static Evaluation changeManaged(ClusterState state, Command.ChangeManaged command) {
        Command.UpdateTable update = command.update();
        UnaryOperator<TableEntry> managed =
                entry -> ManagedChanges.applied(state, entry, command.change(), update.at());
        return state.table(update.name())
                .filter(entry -> entry.table().id().equals(command.change().getTableId()))
                .map(entry -> changeTable(state, entry, update.change(), update.at(), managed))
                .orElseGet(() -> notFound(update.name()));
    }

    private static Evaluation notFound(TableName name) {
        return rejected(ErrorCode.TABLE_NOT_FOUND, "Table not found: " + name);
    }

    /// Applies a change of the managed state and one of the settings, both or neither.
    private static Evaluation changeTable(
            ClusterState state,
            TableEntry entry,
            TableChange change,
            Instant at,
            UnaryOperator<TableEntry> managed) {
        try {
            IndexChanges.Changed changed = withSettings(state, managed.apply(entry), change, at);
            TableEntry updated = changed.entry();
            if (updated.equals(entry)) {
                return Evaluation.unchanged(new Reply.OfTable(entry.table()));
            }
            List<StateRecord> records = new ArrayList<>();
            if (!changed.counters().equals(state.counters())) {
                records.add(new CountersPut(changed.counters()));
            }
            records.add(new TablePut(updated));
            return new Evaluation(records, new Reply.OfTable(updated.table()));
        } catch (InvalidArgumentException e) {
            return rejected(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        } catch (RequestFailedException e) {
            return Evaluation.unchanged(new Reply.Refused(e.failure()));
        }
    }

    private static IndexChanges.Changed withSettings(
            ClusterState state, TableEntry entry, TableChange change, Instant at) {
        if (change.equals(TableChange.NONE)) {
            return new IndexChanges.Changed(entry, state.counters());
        }
        TableSettings settings = change.appliedTo(entry.table().settings());
        TableEntry expiring = TtlChanges.applied(entry, change, settings);
        IndexChanges.Changed changed = IndexChanges.applied(state, expiring, change.indexes());
        TableEntry streaming = StreamChanges.applied(changed.entry(), change.stream(), at);
        TableEntry tagged = StreamChanges.tagged(streaming, change.streamTags());
        TableEntry guarded = PolicyChanges.applied(state, tagged, change.resourcePolicy());
        return new IndexChanges.Changed(
                ThroughputChanges.applied(entry.table(), guarded, change, at), changed.counters());
    }

    private static Optional<TableEntry> beingChanged(
            ClusterState state, TableName name, String id, long version) {
        return state.table(name)
                .filter(entry -> entry.table().id().equals(id))
                .filter(entry -> entry.rulesVersion() == version)
                .filter(TableEntry::isBeingChanged);
    }

    private static Evaluation settleStreams(ClusterState state, Command.SettleStreams settle) {
        return beingChanged(state, settle.name(), settle.id(), settle.version())
                .map(ManagedChanges::settled)
                .map(entry -> Evaluation.done(new TablePut(StreamChanges.settled(entry))))
                .orElseGet(() -> Evaluation.unchanged(new Reply.Done()));
    }

    private static Evaluation repairRules(ClusterState state, Command.RepairRules repair) {
        return state.presentTable(repair.name())
                .filter(entry -> entry.table().id().equals(repair.id()))
                .filter(entry -> entry.rulesVersion() == repair.version())
                .map(entry -> StreamGap.marked(IndexChanges.rebuilding(entry), repair.now()))
                .map(entry -> Evaluation.done(new TablePut(entry.withNewRules())))
                .orElseGet(() -> Evaluation.unchanged(new Reply.Done()));
    }

    private static Evaluation forgetStreams(ClusterState state, Command.ForgetStreams forget) {
        return state.presentTable(forget.name())
                .filter(entry -> entry.table().id().equals(forget.id()))
                .map(entry -> StreamChanges.without(entry, forget.now()))
                .map(entry -> Evaluation.done(new TablePut(entry)))
                .orElseGet(() -> Evaluation.unchanged(new Reply.Done()));
    }

    private static Evaluation settleRules(ClusterState state, Command.SettleRules settle) {
        Optional<TableEntry> present =
                beingChanged(state, settle.name(), settle.id(), settle.version());
        if (present.isEmpty()) {
            return Evaluation.unchanged(new Reply.Done());
        }
        TableEntry entry = ManagedChanges.settled(present.get().settled());
        Table table = entry.table();
        TtlStatus ttl = table.expiry().isOn() ? TtlStatus.ENABLED : TtlStatus.DISABLED;
        TableEntry settled =
                IndexChanges.settled(StreamChanges.settled(entry.with(table.with(ttl))));
        return new Evaluation(List.of(new TablePut(settled)), new Reply.OfTable(settled.table()));
    }

    private static Evaluation finishDrop(ClusterState state, Command.FinishDrop finish) {
        Optional<TableEntry> present = state.table(finish.name());
        boolean due =
                present.isPresent()
                        && present.get().table().id().equals(finish.id())
                        && present.get().table().state() == Table.State.DELETING;
        return due
                ? Evaluation.done(new TableRemoved(finish.name()))
                : Evaluation.unchanged(new Reply.Done());
    }

    private static Evaluation forgetIndex(ClusterState state, Command.ForgetIndex forget) {
        Optional<TableEntry> present =
                state.presentTable(forget.name())
                        .filter(entry -> entry.table().id().equals(forget.id()))
                        .filter(entry -> entry.dropped().contains(forget.index()));
        return present.isEmpty()
                ? Evaluation.unchanged(new Reply.Done())
                : Evaluation.done(
                        new TablePut(IndexChanges.without(present.get(), forget.index())));
    }

    private static Evaluation createPartitions(
            ClusterState state, Command.CreatePartitions create) {
        if (!state.partitions().isEmpty()) {
            return rejected(ErrorCode.REJECTED, "the first partitions exist already");
        }
        List<StateRecord> records = new ArrayList<>();
        List<Partition> map = new ArrayList<>();
        long number = state.counters().partitions();
        for (Command.NewPartition wanted : create.partitions()) {
            number++;
            PartitionEntry entry =
                    new PartitionEntry(
                            new PartitionId(number),
                            Epoch.FIRST,
                            wanted.range(),
                            wanted.replicas(),
                            Formation.PENDING,
                            Optional.of(wanted.preferredLeader()),
                            Optional.empty(),
                            create.now().truncatedTo(ChronoUnit.MILLIS));
            records.add(new PartitionPut(entry));
            map.add(entry.toPartition(Optional.empty()));
        }
        try {
            PartitionMap.of(map);
        } catch (InvalidArgumentException gap) {
            return rejected(ErrorCode.INVALID_ARGUMENT, String.valueOf(gap.getMessage()));
        }
        records.add(new CountersPut(new Counters(state.counters().keyspaces(), number)));
        return new Evaluation(records, new Reply.Done());
    }

    private static Evaluation confirmFormed(ClusterState state, Command.ConfirmFormed confirm) {
        Optional<PartitionEntry> entry = state.partition(confirm.partition());
        return entry.isPresent() && entry.get().isForming()
                ? Evaluation.done(new PartitionPut(entry.get().formed()))
                : Evaluation.unchanged(new Reply.Done());
    }

    private static Evaluation dateRange(ClusterState state, Command.DateRange date) {
        Optional<PartitionEntry> entry = state.partition(date.partition());
        return entry.isPresent() && !entry.get().isDated()
                ? Evaluation.done(
                        new PartitionPut(
                                entry.get()
                                        .withRangeSince(date.now().truncatedTo(ChronoUnit.MILLIS))))
                : Evaluation.unchanged(new Reply.Done());
    }

    private static Evaluation changeReplicas(ClusterState state, Command.ChangeReplicas change) {
        Optional<PartitionEntry> entry = state.partition(change.partition());
        if (entry.isEmpty() || !entry.get().replicas().equals(change.from())) {
            return rejected(
                    ErrorCode.REJECTED,
                    "the replicas of " + change.partition() + " are no longer " + change.from());
        }
        if (entry.get().isForming()) {
            return rejected(
                    ErrorCode.REJECTED,
                    "the group of " + change.partition() + " has not formed yet");
        }
        if (state.mergeOf(change.partition()).isPresent()) {
            return rejected(
                    ErrorCode.REJECTED, change.partition() + " is being merged with a neighbour");
        }
        long nodes = change.to().stream().map(ReplicaId::node).distinct().count();
        if (nodes == 0 || nodes != change.to().size() || nodes > Limits.REPLICAS_MAX) {
            return rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "replicas "
                            + change.to()
                            + " must be 1 to "
                            + Limits.REPLICAS_MAX
                            + ", each on a different node");
        }
        return Evaluation.done(new PartitionPut(entry.get().with(change)));
    }

    private static Evaluation preferLeader(ClusterState state, Command.PreferLeader prefer) {
        Optional<PartitionEntry> entry = state.partition(prefer.partition());
        if (entry.isEmpty() || !entry.get().isOn(prefer.node())) {
            return rejected(
                    ErrorCode.PRECONDITION_FAILED,
                    "node " + prefer.node() + " holds no replica of " + prefer.partition());
        }
        Optional<NodeId> preferred = Optional.of(prefer.node());
        return entry.get().preferredLeader().equals(preferred)
                ? Evaluation.unchanged(new Reply.Done())
                : Evaluation.done(new PartitionPut(entry.get().with(preferred)));
    }

    private static Evaluation raiseLevel(ClusterState state, Command.RaiseLevel raise) {
        return state.level().has(raise.to())
                ? Evaluation.unchanged(new Reply.Done())
                : Evaluation.done(
                        new StateRecord.ClusterPut(
                                new ClusterMark(raise.to(), state.id().orElse(raise.drawn()))));
    }

    static Evaluation rejected(ErrorCode code, String message) {
        return Evaluation.unchanged(Reply.Refused.because(code, message));
    }
}
