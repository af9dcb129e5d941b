package io.kvasir.control.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.observed.RulesReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.Formation;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.StateRecord;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TtlStatus;
import io.kvasir.replication.ReplicaStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConfirmationsTest {
    private static final Node NODE =
            new Node(new NodeId("a"), new StorageId("000000000001"), "h:1", "h:2", "");
    private static final List<ReplicaId> MEMBERS =
            List.of(new ReplicaId(NODE.id(), NODE.storageId()));
    private static final KeyspaceId KEYSPACE = new KeyspaceId(5);
    private static final Table TABLE =
            new Table(
                    new TableName("things"),
                    "id",
                    KEYSPACE,
                    KeySchema.of("id", KeyType.S),
                    Table.State.DELETING,
                    Instant.EPOCH);
    private static final Command FORGOTTEN = new Command.FinishDrop(TABLE.name(), TABLE.id());

    @Test
    void removesTableAfterAllPartitionsDropIt() {
        assertThat(confirmed(KeyRange.ALL, List.of())).doesNotContain(FORGOTTEN);
        assertThat(confirmed(KeyRange.ALL, List.of(KEYSPACE))).contains(FORGOTTEN);
    }

    /// Otherwise the items of the other half would never be removed.
    @Test
    void justSplitPartitionConfirmsOnlyItsRemainingRange() {
        Bytes cut = GlobalKey.of(KEYSPACE, Bytes.utf8("m"), Bytes.EMPTY);
        assertThat(confirmed(new KeyRange(Bytes.EMPTY, cut), List.of(KEYSPACE)))
                .doesNotContain(FORGOTTEN);
    }

    @Test
    void settlesRulesAfterAllPartitionsApplyThem() {
        TableEntry entry =
                new TableEntry(TABLE.in(Table.State.ACTIVE).with(TtlStatus.ENABLING), "", 4, 4);
        Command settled = new Command.SettleRules(TABLE.name(), TABLE.id(), 4);
        assertThat(ruled(entry, List.of())).doesNotContain(settled);
        assertThat(ruled(entry, List.of(new RulesReport(KEYSPACE, 3, true))))
                .doesNotContain(settled);
        assertThat(ruled(entry, List.of(new RulesReport(KEYSPACE, 4, false))))
                .doesNotContain(settled);
        assertThat(ruled(entry, List.of(new RulesReport(KEYSPACE, 4, true)))).contains(settled);
    }

    @Test
    void confirmsNothingBeforeTheFirstPartitionsExist() {
        ClusterSnapshot empty =
                new ClusterSnapshot(
                        ClusterState.EMPTY,
                        Observed.since(0),
                        0,
                        Duration.ofSeconds(5),
                        Instant.EPOCH);
        TableEntry created = new TableEntry(TABLE.in(Table.State.CREATING), "", 1, 0);
        assertThat(Confirmations.of(with(empty, created), Instant.EPOCH)).isEmpty();
    }

    @Test
    void repairsSettledRulesThatNoPartitionHas() {
        TableEntry settled =
                new TableEntry(TABLE.in(Table.State.ACTIVE), "", 4, 0).withRulesSettled(4);
        List<RulesReport> applied = List.of(new RulesReport(KEYSPACE, 4, true));
        ClusterSnapshot lacking = snapshot(KeyRange.ALL, List.of());
        assertThat(repairs(lacking, settled, Level.MINIMUM))
                .containsExactly(
                        new Command.RepairRules(TABLE.name(), TABLE.id(), 4, Instant.EPOCH));
        assertThat(repairs(lacking, settled, new Level(10))).isEmpty();
        assertThat(repairs(lacking, settled.withRulesSettled(0), Level.MINIMUM)).isEmpty();
        assertThat(repairs(snapshot(KeyRange.ALL, List.of(), applied), settled, Level.MINIMUM))
                .isEmpty();
    }

    /// It may have been deposed before the rules were set.
    @Test
    void repairsNothingOnTheWordOfALeaderWithoutAMajority() {
        TableEntry settled =
                new TableEntry(TABLE.in(Table.State.ACTIVE), "", 4, 0).withRulesSettled(4);
        ReplicaId silent = new ReplicaId(new NodeId("b"), new StorageId("000000000002"));
        ReplicaReport leader =
                replica(ReplicaStatus.Role.LEADER, List.of(MEMBERS.getFirst(), silent), List.of());
        ClusterSnapshot alone =
                new ClusterSnapshot(
                        snapshot(KeyRange.ALL, List.of()).state(),
                        Observed.since(0).with(report(NODE, leader)),
                        0,
                        Duration.ofSeconds(5),
                        Instant.EPOCH);
        assertThat(repairs(alone, settled, Level.MINIMUM)).isEmpty();
    }

    private static List<Command.RepairRules> repairs(
            ClusterSnapshot snapshot, TableEntry entry, Level level) {
        ClusterState state = with(snapshot, entry).state();
        Command raise = new Command.RaiseLevel(level, new ClusterId(7));
        return new LostRules()
                .repairs(
                        new ClusterSnapshot(
                                state.apply(
                                        state.lastEntry().next(1),
                                        Evaluator.evaluate(state, raise).records()),
                                snapshot.observed(),
                                0,
                                Duration.ofSeconds(5),
                                Instant.EPOCH),
                        Instant.EPOCH);
    }

    @Test
    void enablesStreamOnceConfirmedAndRemovesItAfterRetention() {
        ChangeStream stream =
                new ChangeStream(
                        1,
                        Instant.EPOCH,
                        StreamView.KEYS_ONLY,
                        ChangeStream.State.ENABLING,
                        1,
                        Optional.empty());
        Table table = TABLE.in(Table.State.ACTIVE);
        TableEntry enabling = new TableEntry(table.withStreams(List.of(stream)), "", 4, 0);
        Command enabled = new Command.SettleStreams(TABLE.name(), TABLE.id(), 4);
        assertThat(ruled(enabling, List.of(new RulesReport(KEYSPACE, 3, false))))
                .doesNotContain(enabled);
        assertThat(ruled(enabling, List.of(new RulesReport(KEYSPACE, 4, false)))).contains(enabled);

        ChangeStream over = stream.ended(Instant.EPOCH).in(ChangeStream.State.DISABLED);
        ClusterSnapshot snapshot =
                with(
                        snapshot(KeyRange.ALL, List.of()),
                        new TableEntry(table.withStreams(List.of(over)), ""));
        Instant end = Instant.EPOCH.plus(Duration.ofHours(1));
        assertThat(Confirmations.of(snapshot, end))
                .noneMatch(Command.ForgetStreams.class::isInstance);
        Instant later = end.plusMillis(1);
        assertThat(Confirmations.of(snapshot, later))
                .contains(new Command.ForgetStreams(TABLE.name(), TABLE.id(), later));
    }

    @Test
    void theIndexesOfADeletedTableAreDroppedWithItAndADeletedIndexAlone() {
        KeyspaceId keyspace = new KeyspaceId(6);
        Index index =
                new Index(
                        "by-name",
                        Index.Scope.GLOBAL,
                        1,
                        keyspace,
                        List.of(new KeyAttribute("name", KeyType.S)),
                        List.of(),
                        IndexProjection.ALL,
                        Capacity.OnDemand.UNLIMITED,
                        Index.State.ACTIVE);
        TableEntry deleted = new TableEntry(TABLE.with(List.of(index)), "");
        assertThat(reported(deleted, List.of(KEYSPACE), List.of())).doesNotContain(FORGOTTEN);
        assertThat(reported(deleted, List.of(KEYSPACE, keyspace), List.of())).contains(FORGOTTEN);

        Table kept = TABLE.in(Table.State.ACTIVE).with(List.of(index.in(Index.State.DELETING)));
        Command forgotten = new Command.ForgetIndex(TABLE.name(), TABLE.id(), keyspace);
        assertThat(reported(new TableEntry(kept, ""), List.of(), List.of()))
                .doesNotContain(forgotten);
        assertThat(reported(new TableEntry(kept, ""), List.of(keyspace), List.of()))
                .contains(forgotten);
    }

    private static List<Command> ruled(TableEntry entry, List<RulesReport> rules) {
        return reported(entry, List.of(), rules);
    }

    /// The commands that follow when the leader of all keys reports this.
    private static List<Command> reported(
            TableEntry entry, List<KeyspaceId> dropped, List<RulesReport> rules) {
        return Confirmations.of(with(snapshot(KeyRange.ALL, dropped, rules), entry), Instant.EPOCH);
    }

    private static ClusterSnapshot with(ClusterSnapshot snapshot, TableEntry entry) {
        ClusterState state =
                snapshot.state()
                        .apply(
                                snapshot.state().lastEntry().next(1),
                                List.of(new StateRecord.TablePut(entry)));
        return new ClusterSnapshot(
                state, snapshot.observed(), 0, Duration.ofSeconds(5), Instant.EPOCH);
    }

    /// Older versions created partitions without a timestamp, which would read as 1970.
    @Test
    void setsMissingRangeTimestampOnce() {
        Instant now = Instant.ofEpochSecond(1_000_000);
        ClusterSnapshot undated = snapshot(KeyRange.ALL, List.of());
        Command date = new Command.DateRange(new PartitionId(1), now);
        assertThat(Confirmations.of(undated, now)).contains(date);

        ClusterState dated = undated.state();
        dated = dated.apply(dated.lastEntry().next(1), Evaluator.evaluate(dated, date).records());
        PartitionEntry entry = dated.partition(new PartitionId(1)).orElseThrow();
        assertThat(entry.rangeSince()).isEqualTo(now);
        assertThat(entry.formation()).isEqualTo(Formation.FOUNDERS);
        ClusterSnapshot next =
                new ClusterSnapshot(dated, undated.observed(), 0, Duration.ofSeconds(5), now);
        assertThat(Confirmations.of(next, now.plusSeconds(1)))
                .noneMatch(Command.DateRange.class::isInstance);
    }

    /// An eventually consistent read there would find old items after the name is reused.
    @Test
    void keepsDeletedTableWhileFollowerMayServeIt() {
        ClusterSnapshot settled = snapshot(KeyRange.ALL, List.of(KEYSPACE));
        Node other = new Node(new NodeId("b"), new StorageId("000000000002"), "h:3", "h:4", "");
        List<ReplicaId> both =
                List.of(MEMBERS.getFirst(), new ReplicaId(other.id(), other.storageId()));
        ReplicaReport leader = replica(ReplicaStatus.Role.LEADER, both, List.of(KEYSPACE));
        for (boolean dropped : List.of(false, true)) {
            ReplicaReport follower =
                    replica(
                            ReplicaStatus.Role.FOLLOWER,
                            List.of(),
                            dropped ? List.of(KEYSPACE) : List.of());
            Observed observed =
                    Observed.since(0).with(report(NODE, leader)).with(report(other, follower));
            ClusterSnapshot snapshot =
                    new ClusterSnapshot(
                            settled.state(), observed, 0, Duration.ofSeconds(5), Instant.EPOCH);
            assertThat(Confirmations.of(snapshot, Instant.EPOCH).contains(FORGOTTEN))
                    .isEqualTo(dropped);
        }
    }

    private static NodeReport report(Node node, ReplicaReport replica) {
        return NodeReport.of(node, 0, List.of(replica), NodeCapacity.UNKNOWN);
    }

    private static ReplicaReport replica(
            ReplicaStatus.Role role, List<ReplicaId> members, List<KeyspaceId> dropped) {
        return ReplicaReports.of(
                new PartitionId(1),
                Epoch.FIRST,
                role,
                1,
                1,
                1,
                0,
                members,
                members,
                dropped,
                KeyRange.ALL,
                ReplicaLoad.NONE);
    }

    /// The commands that follow from the report of a leader whose partition holds all keys.
    private static List<Command> confirmed(KeyRange range, List<KeyspaceId> dropped) {
        return Confirmations.of(snapshot(range, dropped), Instant.EPOCH);
    }

    private static ClusterSnapshot snapshot(KeyRange range, List<KeyspaceId> dropped) {
        return snapshot(range, dropped, List.of());
    }

    private static ClusterSnapshot snapshot(
            KeyRange range, List<KeyspaceId> dropped, List<RulesReport> rules) {
        PartitionId partition = new PartitionId(1);
        PartitionEntry entry =
                new PartitionEntry(
                        partition,
                        Epoch.FIRST,
                        KeyRange.ALL,
                        MEMBERS,
                        Formation.FOUNDERS,
                        Optional.empty(),
                        Optional.empty(),
                        Instant.EPOCH);
        ReplicaReport leader =
                ReplicaReports.of(
                        partition,
                        range.equals(KeyRange.ALL) ? Epoch.FIRST : Epoch.FIRST.next(),
                        ReplicaStatus.Role.LEADER,
                        1,
                        1,
                        1,
                        0,
                        MEMBERS,
                        MEMBERS,
                        dropped,
                        range,
                        ReplicaLoad.NONE,
                        Optional.empty(),
                        rules,
                        Optional.empty());
        ClusterState state =
                ClusterState.EMPTY.apply(
                        new EntryStamp(1, 1),
                        List.of(
                                new StateRecord.NodePut(NODE),
                                new StateRecord.PartitionPut(entry),
                                new StateRecord.TablePut(new TableEntry(TABLE, "token"))));
        return new ClusterSnapshot(
                state,
                Observed.since(0)
                        .with(NodeReport.of(NODE, 0, List.of(leader), NodeCapacity.UNKNOWN)),
                0,
                Duration.ofSeconds(5),
                Instant.EPOCH);
    }
}
