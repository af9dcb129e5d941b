package io.kvasir.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import com.google.protobuf.TextFormat;
import io.kvasir.control.console.PartitionsDocument.Order;
import io.kvasir.control.console.PartitionsDocument.Query;
import io.kvasir.control.health.CheckedServer;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.observed.RulesReport;
import io.kvasir.control.operation.ClusterOperation;
import io.kvasir.control.operation.OperationHistory;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.Rejection;
import io.kvasir.control.reconcile.ConsumedUnits;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Formation;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.StateRecord;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableBuilder;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSize;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.replication.ReplicaStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests of the console's documents, byte for byte. `documents.jsonl` has one per line. None shows
/// the key at which the partitions are split.
class ConsoleJsonTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
    private static final Node ALIVE = node("a");
    private static final Node SILENT = node("b");
    private static final List<ReplicaId> MEMBERS =
            Stream.of(ALIVE, SILENT)
                    .map(node -> new ReplicaId(node.id(), node.storageId()))
                    .toList();
    private static final KeyspaceId MUSIC = new KeyspaceId(0x50000000);
    private static final int INDEX = 0x60000000;
    private static final KeyRange LEFT =
            new KeyRange(Bytes.EMPTY, Bytes.ofHex("580000001122334455667788616e6e0001"));
    private static final KeyRange RIGHT = new KeyRange(LEFT.end(), null);
    private static final Plan PLAN =
            new Plan(List.of(), List.of(new Rejection("p1", "b", "silent 😀")), 1, 0, 1 << 20);

    @Test
    void documentsKeepTheirForm() throws IOException {
        Table music = music();
        ClusterSnapshot snapshot = snapshot(music);
        TablesDocument tables =
                new TablesDocument(
                        snapshot,
                        Map.of(MUSIC.value(), new ConsumedUnits.Rates(3, 0.5)),
                        TableFilter.ALL);
        PlacementLimits limits = new PlacementLimits(2, 2, 0, 1, ElasticLimits.DEFAULT);

        String actual =
                Stream.of(
                                cluster(snapshot, tables).json().bytes(),
                                tables.of(new TableEntry(music, "")).bytes(),
                                new PartitionsDocument(
                                                snapshot,
                                                limits,
                                                PLAN,
                                                names(snapshot),
                                                new Query(Order.HEAT, 9, 0, ""),
                                                TableFilter.ALL)
                                        .json()
                                        .bytes(),
                                new PartitionsDocument(
                                                snapshot,
                                                limits,
                                                PLAN,
                                                names(snapshot),
                                                new Query(Order.KEY, 9, 7, ""),
                                                TableFilter.ALL)
                                        .json()
                                        .bytes(),
                                new HeatDocument(
                                                names(snapshot),
                                                List.of(HeatColumn.of(snapshot)),
                                                TableFilter.ALL::ranges)
                                        .json()
                                        .bytes(),
                                new HeatDocument(
                                                names(snapshot), List.of(), TableFilter.ALL::ranges)
                                        .json()
                                        .bytes(),
                                ApiResponse.failed(404, "no \"such\" table").json())
                        .map(json -> new String(json.array(), UTF_8) + "\n")
                        .collect(Collectors.joining());

        assertThat(actual)
                .isEqualTo(Resources.toString(getClass().getResource("documents.jsonl"), UTF_8));
    }

    @Test
    void showsAPartitionOnlyWithAllItsTables() throws IOException {
        ClusterSnapshot snapshot = snapshot(music());
        PlacementLimits limits = new PlacementLimits(2, 2, 0, 1, ElasticLimits.DEFAULT);
        UnaryOperator<String> documents =
                table -> {
                    TableFilter filter = TableFilter.only(List.of(table));
                    return cluster(snapshot, new TablesDocument(snapshot, Map.of(), filter))
                                    .json()
                                    .text()
                            + new PartitionsDocument(
                                            snapshot,
                                            limits,
                                            PLAN,
                                            names(snapshot),
                                            new Query(Order.HEAT, 9, 0, ""),
                                            filter)
                                    .json()
                                    .text()
                            + new HeatDocument(
                                            names(snapshot),
                                            List.of(HeatColumn.of(snapshot)),
                                            filter::ranges)
                                    .json()
                                    .text();
                };

        assertThat(documents.apply("Music"))
                .contains("\"id\":\"p1\"", "\"first\":\"p2\"", "to c", "\"writes\":[[7,0]]")
                .doesNotContain("silent 😀");
        assertThat(documents.apply("Other"))
                .contains("\"operationsRunning\":0", "{\"count\":0,", "\"writes\":[[]]")
                .doesNotContain("Music", "p1", "p2", "4096", "readUnits");
    }

    @Test
    void heatOmitsThePastLoadOfAPartitionThatHeldAHiddenTable() throws IOException {
        ClusterSnapshot snapshot = snapshot(music());
        HeatColumn beforeSplit =
                new HeatColumn(
                        NOW,
                        List.of(new HeatColumn.Row(Bytes.EMPTY, new PartitionId(1), 1, 90, 90)),
                        snapshot.state().catalog());

        assertThat(
                        new HeatDocument(
                                        names(snapshot),
                                        List.of(beforeSplit, HeatColumn.of(snapshot)),
                                        _ -> LEFT::equals)
                                .json()
                                .text())
                .contains("\"writes\":[[0],[7]]");
    }

    @Test
    void heatOmitsThePastLoadOfADeletedHiddenTable() throws IOException {
        Table hidden = TableBuilder.builder(music()).name(new TableName("Salaries")).build();
        ClusterSnapshot snapshot = snapshot(music());
        List<HeatColumn> columns =
                List.of(HeatColumn.of(snapshot(hidden)), HeatColumn.of(snapshot));

        var heat =
                new HeatDocument(
                        names(snapshot), columns, TableFilter.only(List.of("Music"))::ranges);

        assertThat(heat.json().text()).contains("\"writes\":[[0,0],[7,0]]");
    }

    @Test
    void heatNamesNoHiddenTableThatIsNewerThanItsLastColumn() throws IOException {
        Table hidden = TableBuilder.builder(music()).name(new TableName("Salaries")).build();
        List<HeatColumn> columns = List.of(HeatColumn.of(snapshot(music())));

        var heat =
                new HeatDocument(
                        names(snapshot(hidden)),
                        columns,
                        TableFilter.only(List.of("Music"))::ranges);

        assertThat(heat.json().text()).doesNotContain("Salaries");
    }

    @Test
    void selectsTablesByNameAndPartitionsByNode() throws IOException {
        ClusterSnapshot snapshot = snapshot(music());
        TablesDocument tables = new TablesDocument(snapshot, Map.of(), TableFilter.ALL);
        PlacementLimits limits = new PlacementLimits(2, 2, 0, 1, ElasticLimits.DEFAULT);
        UnaryOperator<String> on =
                node ->
                        new PartitionsDocument(
                                        snapshot,
                                        limits,
                                        PLAN,
                                        names(snapshot),
                                        new Query(Order.KEY, 1, 0, node),
                                        TableFilter.ALL)
                                .json()
                                .text();

        assertThat(tables.containing("mUS").text()).isEqualTo(tables.json().text());
        assertThat(tables.containing("x").text()).isEqualTo("{\"tableCount\":0,\"tables\":[]}");
        assertThat(on.apply("b")).startsWith("{\"count\":2,").isEqualTo(on.apply(""));
        assertThat(on.apply("c")).isEqualTo("{\"count\":0,\"partitions\":[]}");
    }

    @Test
    void aNodesGraphsHaveAGapWhileItIsDown() throws IOException {
        ClusterSnapshot up = snapshot(music());
        Duration later = Duration.ofSeconds(10);
        NodeHistory history = new NodeHistory();

        history.observe(up);
        history.observe(
                new ClusterSnapshot(
                        up.state(),
                        up.observed(),
                        up.nowNanos() + later.toNanos(),
                        up.silenceMax(),
                        NOW.plus(later)));

        assertThat(history.json(ALIVE.id()).text())
                .contains("\"cpu\":[25.0,null]", "\"leaders\":[1.0,null]");
    }

    @Test
    void listsCertificatesAndCrashedRouters() throws IOException {
        SelfCheck check =
                TextFormat.parse(
                        """
                        settings { key: "tls" value: "require" } expiring { key: "tls-certificate" value: 5 }
                        certificates { setting: "tls-certificate" expires_at_ms: 5 issuer: "CN=ca" names: "h" }
                        routers { id: "running" address: "h:1" expected: true }
                        routers { id: "crashed" address: "h:2" age_ms: 60000 expected: true }
                        routers { id: "stopped" address: "h:3" age_ms: 60000 }
                        """,
                        SelfCheck.class);
        ServerInfo.Builder server = ServerInfo.newBuilder().setGrpcAddress("h:1").setAlive(true);
        List<CheckedServer> known =
                List.of(
                        new CheckedServer(
                                server.setRole("router").setId("running").build(),
                                SelfCheck.getDefaultInstance()),
                        new CheckedServer(
                                server.setRole("control-plane").setId("c1").build(), check));

        assertThat(new ServersDocument(snapshot(music()), List.of("c1"), known).json().text())
                .isEqualToIgnoringWhitespace(
                        """
                        {"machines":[],"serverCount":3,"servers":[
                        {"role":"control-plane","id":"c1","version":"","grpcAddress":"h:1","alive":true,"tls":"require","certificates":[
                          {"setting":"tls-certificate","expiresAt":5,"issuer":"CN=ca","names":["h"],"expiring":true,"rejected":false}]},
                        {"role":"router","id":"crashed","version":"","grpcAddress":"h:2","alive":false,"certificates":[]},
                        {"role":"router","id":"running","version":"","grpcAddress":"h:1","alive":true,"certificates":[]}]}
                        """);
    }

    private static RangeTables names(ClusterSnapshot snapshot) {
        return new RangeTables(snapshot.state().catalog(), List.of());
    }

    private static ClusterDocument cluster(ClusterSnapshot snapshot, TablesDocument tables) {
        ClusterOperation running =
                new ClusterOperation(
                        ClusterOperation.Kind.MOVE,
                        "p1",
                        "to c",
                        "copying",
                        NOW.minusSeconds(4),
                        Optional.empty(),
                        1,
                        3);
        ClusterOperation ended =
                new ClusterOperation(
                        ClusterOperation.Kind.SPLIT,
                        "p2",
                        "in two",
                        "done",
                        NOW.minusSeconds(9),
                        Optional.of(NOW),
                        0,
                        0);
        return new ClusterDocument(
                snapshot,
                tables,
                HealthReport.newBuilder().setVerdict(HealthReport.Verdict.DEGRADED).build(),
                new OperationHistory(
                        new LinkedHashMap<>(Map.of(running.key(), running)), List.of(ended)),
                PLAN,
                Duration.ofNanos(1_500_000),
                new ClusterDocument.Members("c1", Optional.empty(), List.of("c1", "c2")));
    }

    private static Table music() throws IOException {
        return ClusterCodec.fromWire(
                TextFormat.parse(
                        """
                        name: "Music" id: "t1" keyspace: 0x50000000 state: ACTIVE created_at_ms: 1
                        key_schema { partition_key { name: "Artist" type: S } }
                        expiry_status: EXPIRY_ENABLED settings { time_to_live_attribute: "Until" }
                        indexes { name: "by-title" scope: GLOBAL number: 1 keyspace: 0x60000000
                          state: INDEX_CREATING partition_key { name: "Title" type: S }
                          projection { all {} } }
                        streams { number: 1 created_at_ms: 2 view: STREAM_KEYS_ONLY
                          state: STREAM_ENABLED retention_hours: 24 }
                        """,
                        io.kvasir.proto.v1.Table.class));
    }

    /// Only the table's partition has a leader, so the size of the index is unknown.
    private static ClusterSnapshot snapshot(Table table) {
        ClusterState state =
                ClusterState.EMPTY.apply(
                        new EntryStamp(1, 1),
                        List.of(
                                new StateRecord.NodePut(ALIVE),
                                new StateRecord.NodePut(SILENT),
                                new StateRecord.TablePut(new TableEntry(table, "")),
                                partition(1, LEFT),
                                partition(2, RIGHT)));
        ReplicaReport leader =
                ReplicaReports.of(
                        new PartitionId(1),
                        Epoch.FIRST,
                        ReplicaStatus.Role.LEADER,
                        1,
                        1,
                        1,
                        4096,
                        MEMBERS,
                        MEMBERS,
                        List.of(),
                        LEFT,
                        new ReplicaLoad(2.5, 7, "", 0, 0, true),
                        Optional.empty(),
                        List.of(
                                new RulesReport(
                                        MUSIC, 1, true, Map.of(INDEX, 250L), Map.of(), Map.of())),
                        Optional.of(Map.of(MUSIC.value(), new TableSize(10, 100))));
        NodeCapacity capacity =
                new NodeCapacity(90, 80, OptionalInt.empty(), OptionalDouble.of(0.25), 0);
        Duration uptime = Duration.ofMinutes(1);
        return new ClusterSnapshot(
                state,
                Observed.since(0)
                        .with(NodeReport.of(ALIVE, uptime.toNanos(), List.of(leader), capacity)),
                uptime.plusMillis(20).toNanos(),
                Duration.ofSeconds(5),
                NOW);
    }

    private static StateRecord partition(long id, KeyRange range) {
        return new StateRecord.PartitionPut(
                new PartitionEntry(
                        new PartitionId(id),
                        Epoch.FIRST,
                        range,
                        MEMBERS,
                        Formation.FOUNDERS,
                        Optional.empty(),
                        Optional.empty(),
                        Instant.EPOCH));
    }

    private static Node node(String id) {
        return new Node(
                new NodeId(id), new StorageId("00000000000" + id), id + ":1", id + ":2", "z");
    }
}
