package io.kvasir.control.placement.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.observed.RulesReport;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Formation;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.TableSize;
import io.kvasir.replication.ReplicaStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests of the size of a table that spans two partitions, one shared with another table.
class TableSizeTest {
    private static final Node NODE =
            new Node(new NodeId("a"), new StorageId("000000000001"), "h:1", "h:2", "");
    private static final List<ReplicaId> MEMBERS =
            List.of(new ReplicaId(NODE.id(), NODE.storageId()));
    private static final KeyspaceId TABLE = new KeyspaceId(0x50000000);
    private static final KeyspaceId OTHER = new KeyspaceId(0x60000000);
    private static final Bytes CUT = Bytes.ofHex("5000000080");
    private static final KeyRange LEFT = new KeyRange(Bytes.EMPTY, CUT);
    private static final KeyRange RIGHT = new KeyRange(CUT, null);

    private static StateRecord entry(long partition, KeyRange range) {
        return new StateRecord.PartitionPut(
                new PartitionEntry(
                        new PartitionId(partition),
                        Epoch.FIRST,
                        range,
                        MEMBERS,
                        Formation.FOUNDERS,
                        Optional.empty(),
                        Optional.empty(),
                        Instant.EPOCH));
    }

    private static ReplicaReport leader(
            long partition, KeyRange range, Optional<Map<Integer, TableSize>> sizes) {
        return leader(partition, range, List.of(), sizes);
    }

    private static ReplicaReport leader(
            long partition,
            KeyRange range,
            List<RulesReport> rules,
            Optional<Map<Integer, TableSize>> sizes) {
        return ReplicaReports.of(
                new PartitionId(partition),
                Epoch.FIRST,
                ReplicaStatus.Role.LEADER,
                1,
                1,
                1,
                0,
                MEMBERS,
                MEMBERS,
                List.of(),
                range,
                ReplicaLoad.NONE,
                Optional.empty(),
                rules,
                sizes);
    }

    private static ClusterSnapshot snapshot(ReplicaReport... leaders) {
        ClusterState state =
                ClusterState.EMPTY.apply(
                        new EntryStamp(1, 1),
                        List.of(new StateRecord.NodePut(NODE), entry(1, LEFT), entry(2, RIGHT)));
        return new ClusterSnapshot(
                state,
                Observed.since(0)
                        .with(NodeReport.of(NODE, 0, List.of(leaders), NodeCapacity.UNKNOWN)),
                0,
                Duration.ofSeconds(5),
                Instant.EPOCH);
    }

    @Test
    void isTheSumOfWhatAllItsPartitionsHold() {
        ClusterSnapshot snapshot =
                snapshot(
                        leader(1, LEFT, Optional.of(Map.of(TABLE.value(), new TableSize(-2, 30)))),
                        leader(
                                2,
                                RIGHT,
                                Optional.of(
                                        Map.of(
                                                TABLE.value(),
                                                new TableSize(10, 100),
                                                OTHER.value(),
                                                new TableSize(7, 70)))));
        assertThat(snapshot.size(TABLE)).contains(new TableSize(8, 130));
        assertThat(snapshot.size(OTHER)).contains(new TableSize(7, 70));
    }

    @Test
    void isUnknownUntilEveryPartitionReports() {
        ReplicaReport reported = leader(2, RIGHT, Optional.of(Map.of()));
        assertThat(snapshot(reported).size(TABLE)).isEmpty();
        assertThat(snapshot(leader(1, LEFT, Optional.empty()), reported).size(TABLE)).isEmpty();
        assertThat(snapshot(reported).size(OTHER)).contains(TableSize.NONE);
    }

    @Test
    void backfillProgressSumsPartitionsThatReportIt() {
        List<RulesReport> going =
                List.of(
                        new RulesReport(
                                TABLE, 2, false, Map.of(), Map.of(), Map.of(OTHER.value(), 40L)));
        List<RulesReport> unaware = List.of(new RulesReport(TABLE, 1, true));
        ReplicaReport left = leader(1, LEFT, going, Optional.empty());
        assertThat(
                        snapshot(left, leader(2, RIGHT, going, Optional.empty()))
                                .backfilledBytes(TABLE, OTHER))
                .isEqualTo(80);
        assertThat(
                        snapshot(left, leader(2, RIGHT, unaware, Optional.empty()))
                                .backfilledBytes(TABLE, OTHER))
                .isEqualTo(40);
    }

    @Test
    void indexLagIsMaximumOverTablePartitions() {
        ReplicaReport left =
                leader(
                        1,
                        LEFT,
                        List.of(
                                new RulesReport(
                                        TABLE,
                                        1,
                                        true,
                                        Map.of(OTHER.value(), 250L),
                                        Map.of(),
                                        Map.of())),
                        Optional.empty());
        ReplicaReport right =
                leader(2, RIGHT, List.of(new RulesReport(TABLE, 1, true)), Optional.empty());
        assertThat(snapshot(left, right).indexLagMs(TABLE, OTHER)).hasValue(250);
        assertThat(snapshot(left).indexLagMs(TABLE, OTHER)).isEmpty();
        assertThat(snapshot(left, leader(2, RIGHT, Optional.empty())).indexLagMs(TABLE, OTHER))
                .isEmpty();
    }
}
