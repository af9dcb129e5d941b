package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.Inventory;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.TableCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeartbeatDeltasTest {
    private static final int TABLES = 1_000;
    private static final Optional<HeartbeatResponse> UNKNOWN =
            Optional.of(HeartbeatResponse.newBuilder().setBaselineUnknown(true).build());

    private final HeartbeatDeltas deltas = new HeartbeatDeltas();
    private final HeartbeatRequest.Builder request = HeartbeatRequest.newBuilder();
    private ReplicaSample sample = ReplicaSample.NONE;

    @BeforeEach
    void reportAllTables() {
        IntStream.range(0, TABLES).forEach(table -> set(table, 1));
        assertThat(tablesSent(_ -> acknowledged(1))).containsExactly(TABLES);
    }

    private static Optional<HeartbeatResponse> acknowledged(long baseline) {
        return Optional.of(HeartbeatResponse.newBuilder().setBaseline(baseline).build());
    }

    /// Sets the table's items and open shards.
    private void set(int table, int number) {
        TableCount count = TableCount.newBuilder().setKeyspace(table).setItems(number).build();
        TableReport report =
                number == 0
                        ? TableReport.NONE
                        : new TableReport(false, Optional.empty(), Optional.of(count), number);
        sample = sample.next(ReplicaReport.newBuilder(), Set.of(table), _ -> report);
    }

    /// Returns the number of tables in each request of one exchange.
    private List<Integer> tablesSent(LongFunction<Optional<HeartbeatResponse>> byBaseline) {
        List<Integer> sent = new ArrayList<>();
        var response =
                deltas.exchange(
                        request,
                        new TreeMap<>(Map.of(new PartitionId(1), sample)),
                        each -> {
                            sent.add(each.getReplicas(0).getCounts().getTablesCount());
                            return byBaseline.apply(each.getBaseline());
                        });
        assertThat(response).isNotEqualTo(UNKNOWN);
        return sent;
    }

    @Test
    void repeatsAChangeUntilItIsAcknowledged() {
        set(1, 2);
        assertThat(tablesSent(_ -> Optional.empty())).containsExactly(1);
        set(2, 0);
        assertThat(tablesSent(_ -> acknowledged(2))).containsExactly(1);
        assertThat(request.getReplicas(0).getOutdatedKeyspacesList())
                .containsExactlyInAnyOrder(1, 2);
        assertThat(tablesSent(_ -> acknowledged(3))).containsExactly(0);
        assertThat(request.getBaseline()).isEqualTo(2);
    }

    @Test
    void sendsAllTablesAtOnceIfTheBaselineIsUnknown() {
        assertThat(tablesSent(baseline -> baseline == 0 ? acknowledged(2) : UNKNOWN))
                .containsExactly(0, TABLES);
        assertThat(tablesSent(_ -> acknowledged(3))).containsExactly(0);
    }

    @Test
    void sendsAllTablesToAControlPlaneThatOffersNoBaseline() {
        tablesSent(_ -> acknowledged(0));
        assertThat(tablesSent(_ -> acknowledged(0))).containsExactly(TABLES);
    }

    @Test
    void sendsAllTablesForARecovery() {
        request.setInventory(Inventory.getDefaultInstance());
        assertThat(tablesSent(_ -> Optional.empty())).containsExactly(TABLES);
    }

    @Test
    void reportsTheMostOpenShardsOfAnyTable() {
        set(1, 5);
        set(2, 3);
        assertThat(sample.summary().getOpenShards()).isEqualTo(5);
        set(1, 0);
        assertThat(sample.summary().getOpenShards()).isEqualTo(3);
    }
}
