package io.kvasir.control.recovery;

import static io.kvasir.control.recovery.Heartbeats.CLUSTER;
import static io.kvasir.control.recovery.Heartbeats.NOW;
import static io.kvasir.control.recovery.Heartbeats.VERSION;
import static io.kvasir.control.recovery.Heartbeats.assignment;
import static io.kvasir.control.recovery.Heartbeats.empty;
import static io.kvasir.control.recovery.Heartbeats.heartbeat;
import static io.kvasir.control.recovery.Heartbeats.leading;
import static io.kvasir.control.recovery.Heartbeats.planner;
import static io.kvasir.control.recovery.Heartbeats.range;
import static io.kvasir.control.recovery.Heartbeats.replica;
import static io.kvasir.control.recovery.Heartbeats.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.MergeEntry;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.Reply;
import io.kvasir.control.state.TableEntry;
import io.kvasir.control.state.TableRulesCodec;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.internal.v1.Assignment;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.MergeOrder;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.Seal;
import io.kvasir.proto.internal.v1.SplitOrder;
import io.kvasir.proto.internal.v1.StoredKeys;
import io.kvasir.proto.internal.v1.TableRulesOrder;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.UpdateTableRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterRecoveryTest {
    private static final TableName NAME = new TableName("Orders");
    private static final KeySchema KEY = KeySchema.of("id", KeyType.S);
    private static final KeyspaceId KEYSPACE = KeyspaceId.ofCounter(1);
    private static final RecoverClusterRequest NO_TABLES =
            RecoverClusterRequest.newBuilder()
                    .setMap(
                            MapUpdate.newBuilder()
                                    .setCluster(CLUSTER)
                                    .setVersion(3)
                                    .addPartitions(assignment(1).getPartition()))
                    .build();

    @Test
    void recoversAtEveryStepOfASplit() {
        ReplicaReport.Builder splitting = replica(1, 2, 0, 9);
        splitting.getDetailBuilder().setSplitting(true);
        requireEveryStep(
                assignment(1).setSplit(SplitOrder.newBuilder().setChild(2).setEpoch(1)),
                List.of(
                        List.of(replica(1, 1, 0, 0)),
                        List.of(splitting),
                        List.of(splitting, replica(2, 1, 9, 0)),
                        List.of(replica(1, 2, 0, 9), replica(2, 1, 9, 0))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recoversAtEveryStepOfAMerge(boolean commits) {
        ReplicaReport.Builder right = replica(2, 1, 9, 0);
        ReplicaReport.Builder ended = replica(1, 2, 0, commits ? 0 : 9);
        requireEveryStep(
                assignment(1).setMerge(MergeOrder.newBuilder().setEpoch(1)),
                List.of(
                        List.of(replica(1, 1, 0, 9), right),
                        List.of(merging(), right),
                        List.of(merging(), sealed()),
                        List.of(ended, sealed()),
                        commits ? List.of(ended) : List.of(ended, replica(2, 2, 9, 0))));
    }

    /// Tries every combination of the steps at which the nodes last reported. Only the leader has
    /// the order.
    private static void requireEveryStep(
            Assignment.Builder order, List<List<ReplicaReport.Builder>> steps) {
        int count = steps.size();
        int recovered = 0;
        for (int i = 0; i < count * count * count; i++) {
            List<HeartbeatRequest> heartbeats =
                    List.of(
                            heartbeat(
                                    0,
                                    steps.get(i % count).stream().map(Heartbeats::leading).toList(),
                                    order),
                            heartbeat(1, steps.get(i / count % count)),
                            heartbeat(2, steps.get(i / count / count)));
            try {
                requireOutcome(recover(NO_TABLES, heartbeats), steps.getLast());
                recovered++;
            } catch (RequestFailedException e) {
                assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE);
            }
        }
        assertThat(recovered).isGreaterThan(count * count * count * 2 / 3);
    }

    private static void requireOutcome(ClusterState recovered, List<ReplicaReport.Builder> truth) {
        ClusterState state =
                run(recovered, planner(recovered, heartbeat(0, truth)).committedChanges());
        assertThat(state.splits()).isEmpty();
        assertThat(state.merges()).isEmpty();
        assertThat(state.partitions()).hasSameSizeAs(truth);
        for (ReplicaReport.Builder replica : truth) {
            PartitionId id = new PartitionId(replica.getPartition());
            assertThat(recovered.isGone(id)).isFalse();
            assertThat(state.partitions().get(id).range())
                    .isEqualTo(ClusterCodec.fromWire(replica.getRange()));
        }
    }

    @Test
    void abandonsAMergeThatOnlyAReplicaRemembers() {
        for (var replicas :
                List.of(
                        List.of(merging(), replica(2, 1, 9, 0)),
                        List.of(replica(1, 1, 0, 9), sealed()))) {
            assertThat(recover(NO_TABLES, List.of(heartbeat(0, replicas))).merges().values())
                    .singleElement()
                    .matches(MergeEntry::abandoned);
        }
    }

    @Test
    void ignoresAReplicaThatMissedItsMerge() {
        List<HeartbeatRequest> heartbeats =
                List.of(
                        heartbeat(0, List.of(leading(merging()), leading(sealed()))),
                        heartbeat(1, List.of(replica(3, 1, 20, 0))));
        assertThat(recover(NO_TABLES, heartbeats).inKeyOrder())
                .extracting(PartitionEntry::range)
                .containsExactly(range(0, 9), range(9, 0));
    }

    @Test
    void reportsMissingNodesLeadersAndKeys() {
        ClusterRecovery plan =
                ClusterRecovery.plan(
                        NO_TABLES, List.of(heartbeat(0, List.of(replica(1, 2, 0, 9)))), NOW);
        assertThat(plan.findings().getRisksList().toString())
                .contains(
                        "p1 has no leader",
                        "no running node holds the keys [09",
                        "[n1, n2] have not reported");
        assertThat(plan.findings().getQuorumRisksList()).isEqualTo(plan.findings().getRisksList());
        assertThat(run(empty(), plan.commands()).inKeyOrder())
                .extracting(PartitionEntry::range)
                .containsExactly(range(0, 9), range(9, 0));
    }

    @Test
    void keepsADamagedPartitionThatTheMapLacksForSalvage() {
        HeartbeatRequest node = besideP1(damaged(2, 9));
        ClusterState state = recover(NO_TABLES, List.of(node));
        assertThat(state.partitions()).containsOnlyKeys(new PartitionId(1), new PartitionId(2));
        PartitionEntry entry = state.partitions().lastEntry().getValue();
        assertThat(entry.range()).isEqualTo(range(9, 0));
        assertThat(planner(state, node).propose(entry).description().hasSalvage()).isTrue();
    }

    @Test
    void givesADamagedReplicaNoKeysOfASoundOne() {
        assertThat(recover(NO_TABLES, List.of(besideP1(damaged(2, 5)))).partitions())
                .doesNotContainKey(new PartitionId(2));
    }

    @Test
    void namesADamagedReplicaWhoseKeysAreUnknown() {
        List<HeartbeatRequest> nodes = List.of(besideP1(damaged(2, 9).clearRange()));
        assertThat(ClusterRecovery.plan(NO_TABLES, nodes, NOW).findings().getRisksList().toString())
                .contains("damaged replica of p2 on n0");
    }

    private static ReplicaReport.Builder damaged(int id, int start) {
        ReplicaReport.Builder report = replica(id, 1, start, 0).clearAppliedIndex();
        report.getDetailBuilder().clearMembers();
        report.getDamageBuilder().setSurveyed(true).setRecords(1);
        return report;
    }

    private static HeartbeatRequest besideP1(ReplicaReport.Builder damaged) {
        return heartbeat(0, List.of(leading(replica(1, 2, 0, 9)))).toBuilder()
                .addDamaged(damaged)
                .build();
    }

    @Test
    void keepsTheRulesOfTheNodesWhateverTheAgeOfTheMap() {
        List<ClusterState> history = new ArrayList<>(List.of(withTable()));
        List<String> changes =
                List.of(
                        "time_to_live_attribute: 'until'",
                        "stream_change {enable {view: STREAM_KEYS_ONLY}}",
                        "index_changes {create {name: 'ByA' scope: GLOBAL partition_key {name: 'a' type: S} projection {all {}}}}",
                        "time_to_live_attribute: ''",
                        "stream_change {disable {}}",
                        "index_changes {delete: 'ByA'}");
        for (String text : changes) {
            ClusterState now =
                    run(
                            history.getLast(),
                            List.of(new Command.UpdateTable(NAME, change(text), NOW)));
            history.add(now);
            TableRulesOrder rules = TableRulesCodec.toWire(now.tables().get(NAME));
            for (ClusterState old : history) {
                TableEntry table = recover(mapOf(old), holding(whole(), rules)).tables().get(NAME);
                assertThat(table.rulesVersion()).isGreaterThan(rules.getRules().getVersion());
                assertThat(
                                TableRulesCodec.toWire(table).getRules().toBuilder()
                                        .setVersion(rules.getRules().getVersion())
                                        .build())
                        .isEqualTo(rules.getRules());
            }
        }
    }

    @Test
    void neitherDropsNorReusesTheKeyspaceOfANewerTable() {
        ReplicaReport.Builder replica = whole();
        replica.getCountsBuilder().addTablesBuilder().setKeyspace(KEYSPACE.value()).setItems(7);
        ClusterRecovery plan = ClusterRecovery.plan(NO_TABLES, holding(replica), NOW);
        assertThat(plan.findings().getRisksList())
                .singleElement()
                .asString()
                .contains(KEYSPACE + " (7 items)");
        ClusterState state = run(empty(), plan.commands());
        assertThat(state.droppingTables()).isEmpty();
        assertThat(state.counters().keyspaces()).isGreaterThan(1);

        CreateTableRequest wanted =
                CreateTableRequest.newBuilder()
                        .setTable(NAME.value())
                        .setKeySchema(ClusterCodec.toWire(KEY))
                        .build();
        assertThat(
                        recover(
                                        NO_TABLES.toBuilder()
                                                .putAdopted(KEYSPACE.value(), wanted)
                                                .build(),
                                        holding(replica))
                                .tables()
                                .get(NAME)
                                .table()
                                .keyspace())
                .isEqualTo(KEYSPACE);
        assertThatThrownBy(() ->
                        recover(
                                NO_TABLES.toBuilder().putAdopted(5, wanted).build(),
                                holding(replica)))
                .hasMessageContaining("keyspace 5 cannot be adopted");
    }

    @Test
    void checksKeysAgainstTheItemsThatAFollowerHolds() {
        HeartbeatRequest.Builder follower = heartbeat(0, List.of(whole())).toBuilder();
        follower.getInventoryBuilder()
                .putKeyspaces(
                        KEYSPACE.value(),
                        StoredKeys.newBuilder()
                                .setItems(2)
                                .addPartitionKeys("id:S")
                                .addSortKeys("at:N")
                                .build());
        List<HeartbeatRequest> nodes = List.of(follower.build());

        for (KeySchema wrong :
                List.of(
                        KEY,
                        KeySchema.of("id", KeyType.B, "at", KeyType.N),
                        KeySchema.of("id", KeyType.S, "on", KeyType.N),
                        KeySchema.of("at", KeyType.N, "id", KeyType.S))) {
            assertThatThrownBy(() -> recover(adopting(wrong), nodes))
                    .hasMessageContaining("its items have the key id:S,at:N, not ");
        }
        assertThat(
                        recover(adopting(KeySchema.of("id", KeyType.S, "at", KeyType.N)), nodes)
                                .tables())
                .containsOnlyKeys(NAME);
        assertThat(
                        ClusterRecovery.plan(mapOf(withTable()), nodes, NOW)
                                .findings()
                                .getRisksList()
                                .toString())
                .contains(
                        "Orders of the map is left out", KEYSPACE + " (some items, key id:S,at:N)");
    }

    private static RecoverClusterRequest adopting(KeySchema key) {
        return NO_TABLES.toBuilder()
                .putAdopted(
                        KEYSPACE.value(),
                        CreateTableRequest.newBuilder()
                                .setTable(NAME.value())
                                .setKeySchema(ClusterCodec.toWire(key))
                                .build())
                .build();
    }

    @Test
    void dropsOrphanedItemsOnceTheyAreAdoptedAndDeleted() {
        ClusterState state =
                run(
                        recover(adopting(KEY), holding(whole())),
                        List.of(new Command.DeleteTable(NAME, NOW)));
        assertThat(state.droppingTables()).hasSize(1);
        assertThat(state.tables().get(NAME).table().keyspace()).isEqualTo(KEYSPACE);
    }

    @Test
    void doesNotReviveADeletedTable() {
        assertThat(
                        recover(
                                        mapOf(withTable()),
                                        holding(whole().addDroppedKeyspaces(KEYSPACE.value())))
                                .presentTable(NAME))
                .isEmpty();
    }

    @Test
    void rejectsTheMapOfAnotherCluster() {
        RecoverClusterRequest other =
                RecoverClusterRequest.newBuilder()
                        .setMap(MapUpdate.newBuilder().setCluster(5))
                        .build();
        assertThatThrownBy(() -> recover(other, holding(whole())))
                .hasMessageContaining("the map is of cluster 0000000000000005");
    }

    @Test
    void startsAgainAfterAnInterruptionButNotAfterSuccess() {
        List<Command> first =
                ClusterRecovery.plan(mapOf(withTable()), holding(whole()), NOW).commands();
        ClusterState interrupted = run(empty(), first.subList(0, first.size() - 1));
        assertThat(interrupted.isRecovering()).isTrue();
        ClusterState state =
                run(interrupted, ClusterRecovery.plan(NO_TABLES, holding(whole()), NOW).commands());
        assertThat(state.tables()).isEmpty();
        assertThat(state.id()).contains(new ClusterId(CLUSTER));
        assertThat(state.version()).isGreaterThan(VERSION);
        assertThat(first)
                .allMatch(each -> Evaluator.evaluate(state, each).reply() instanceof Reply.Refused);
    }

    private static TableChange change(String text) {
        return TableSettingsCodec.fromWire(
                Assertions.assertDoesNotThrow(
                        () -> TextFormat.parse(text, UpdateTableRequest.class)));
    }

    private static ClusterState withTable() {
        return run(empty(), List.of(new Command.CreateTable(NAME, KEY, "id", "", NOW)));
    }

    private static RecoverClusterRequest mapOf(ClusterState state) {
        return NO_TABLES.toBuilder()
                .setMap(
                        NO_TABLES.getMap().toBuilder()
                                .addTables(ClusterCodec.toWire(state.tables().get(NAME).table())))
                .build();
    }

    private static List<HeartbeatRequest> holding(
            ReplicaReport.Builder replica, TableRulesOrder... rules) {
        HeartbeatRequest.Builder leader = heartbeat(0, List.of(leading(replica))).toBuilder();
        leader.getInventoryBuilder().addAllRules(List.of(rules));
        return List.of(
                leader.build(), heartbeat(1, List.of(whole())), heartbeat(2, List.of(whole())));
    }

    private static ReplicaReport.Builder whole() {
        return replica(1, 1, 0, 0);
    }

    private static ReplicaReport.Builder merging() {
        ReplicaReport.Builder left = replica(1, 1, 0, 9).setAppliedIndex(11);
        left.getDetailBuilder().setMerging(true);
        return left;
    }

    private static ReplicaReport.Builder sealed() {
        return replica(2, 1, 9, 0)
                .setAppliedIndex(11)
                .setSeal(Seal.newBuilder().setInto(1).setIntoEpoch(1));
    }

    private static ClusterState recover(
            RecoverClusterRequest request, List<HeartbeatRequest> heartbeats) {
        return run(empty(), ClusterRecovery.plan(request, heartbeats, NOW).commands());
    }
}
