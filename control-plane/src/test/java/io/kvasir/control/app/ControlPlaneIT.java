package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.PartitionMap;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.BuildHeader;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.internal.v1.Assignment;
import io.kvasir.proto.internal.v1.ControlPlaneGrpc;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.ChangeNodeRequest;
import io.kvasir.proto.v1.ChangeNodeRequest.Change;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DeleteTableRequest;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.DescribeTableRequest;
import io.kvasir.proto.v1.KeyAttribute;
import io.kvasir.proto.v1.KeySchema;
import io.kvasir.proto.v1.KeyType;
import io.kvasir.proto.v1.ListOperationsRequest;
import io.kvasir.proto.v1.ListTablesRequest;
import io.kvasir.proto.v1.ListTablesResponse;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.Operation;
import io.kvasir.proto.v1.StreamState;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.proto.v1.UpdateTableRequest;
import io.kvasir.proto.v1.WatchMapRequest;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.RoutingCore;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class ControlPlaneIT {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final KeySchema SCHEMA =
            KeySchema.newBuilder()
                    .setPartitionKey(KeyAttribute.newBuilder().setName("id").setType(KeyType.S))
                    .build();

    @TempDir Path directory;

    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void tablesAreVisibleImmediatelyAndSurviveRestart() throws Exception {
        ControlPlane first = start(ControlPlaneConfigs.single(directory, 1, 1));
        Tables tables = new Tables(first.grpcAddress());
        Table created = tables.create("orders", "token");
        assertThat(created.getState()).isEqualTo(TableState.ACTIVE);
        assertThat(tables.create("orders", "token")).isEqualTo(created);
        assertThat(failure(() -> tables.create("orders", "other")).code())
                .isEqualTo(ErrorCode.TABLE_ALREADY_EXISTS);
        tables.create("customers", "");
        assertThat(tables.list("", 1).getTablesList()).containsExactly("customers");
        assertThat(tables.list("customers", 1).getTablesList()).containsExactly("orders");
        first.close();

        ControlPlane second = start(ControlPlaneConfigs.single(directory, 1, 1));
        assertThat(new Tables(second.grpcAddress()).describe("orders")).isEqualTo(created);
    }

    @Test
    void badRequestsNameTheFieldAndTheLimit() throws Exception {
        ControlPlane control = start(ControlPlaneConfigs.single(directory, 1, 1));
        Tables tables = new Tables(control.grpcAddress());

        assertThat(failure(() -> tables.create("a", "")).message()).contains("at least 3");
        assertThat(failure(() -> tables.create("orders", "t".repeat(37))).message())
                .contains("client_request_token has 37 bytes; the limit is 36");
        assertThat(failure(() -> tables.describe("orders")).code())
                .isEqualTo(ErrorCode.TABLE_NOT_FOUND);
        assertThat(failure(() -> tables.delete("orders")).code())
                .isEqualTo(ErrorCode.TABLE_NOT_FOUND);
        assertThat(failure(() -> tables.list("", 101)).message()).contains("from 1 to 100");
    }

    @Test
    void assignsPartitionsAndPublishesMapWithLeaders() throws Exception {
        ControlPlane control = start(ControlPlaneConfigs.single(directory, 3, 3));
        List<String> address = List.of(control.grpcAddress());
        List<MapUpdate> updates = watch(address);
        for (int i = 1; i <= 3; i++) {
            node(address, "n" + i, "s1");
        }

        await().atMost(WAIT).until(() -> leaders(map(updates)) == 3);
        PartitionMap map = map(updates);
        assertThat(map.partitions()).hasSize(3).allMatch(each -> each.replicas().size() == 3);
        await().atMost(WAIT)
                .untilAsserted(() -> {
                    DescribeClusterResponse cluster = describe(address);
                    assertThat(cluster.getNodesList()).allMatch(node -> node.getAlive());
                    assertThat(cluster.getNodesList()).allMatch(node -> node.getLeaders() == 1);
                });
        assertThat(get(control.adminAddress(), "/metrics"))
                .contains("kvasir_control_nodes{")
                .contains("health=\"ALIVE\"")
                .contains("kvasir_map_version");
        assertThat(get(control.adminAddress(), "/readyz")).isEqualTo("ok\n");
    }

    @Test
    void listsAnOperationAsSoonAsItsCommandHasReturned() throws Exception {
        ControlPlane control = start(ControlPlaneConfigs.single(directory, 3, 3));
        List<String> address = List.of(control.grpcAddress());
        Stream.of("n1", "n2", "n3").forEach(id -> node(address, id, "s1"));
        await().atMost(WAIT).until(() -> describe(address).getPartitionsCount() == 3);

        try (ControlPlaneCalls calls = new ControlPlaneCalls(address)) {
            // Several times, because a reconciliation round may fall between the two calls.
            for (int i = 0; i < 3; i++) {
                assertThat(runningAfter(calls, Change.DRAIN)).contains(Operation.Kind.DRAIN);
                assertThat(runningAfter(calls, Change.UNDRAIN))
                        .doesNotContain(Operation.Kind.DRAIN);
            }
        }
    }

    private static List<Operation.Kind> runningAfter(ControlPlaneCalls calls, Change change) {
        calls.repeat(
                ClusterGrpc.getChangeNodeMethod(),
                ChangeNodeRequest.newBuilder().setNode("n1").setChange(change).build(),
                WAIT);
        return calls
                .repeat(
                        ClusterGrpc.getListOperationsMethod(),
                        ListOperationsRequest.getDefaultInstance(),
                        WAIT)
                .getOperationsList()
                .stream()
                .filter(operation -> !operation.getEnded())
                .map(Operation::getKind)
                .toList();
    }

    @Test
    void leaderReportDecidesWhetherFollowerIsLagging() throws Exception {
        ControlPlane control = start(ControlPlaneConfigs.single(directory, 3, 3));
        List<String> address = List.of(control.grpcAddress());
        List<FakeNode> nodes =
                Stream.of("n1", "n2", "n3").map(id -> node(address, id, "s1")).toList();
        await().atMost(WAIT)
                .untilAsserted(() ->
                        assertThat(describe(address).getPartitionsList())
                                .isNotEmpty()
                                .allSatisfy(partition -> {
                                    assertThat(partition.getReplicasList()).hasSize(3);
                                    assertThat(partition.getLaggingList()).isEmpty();
                                }));
        int follower =
                describe(address).getPartitions(0).getPartition().getLeader().equals("n1") ? 2 : 1;

        nodes.get(follower - 1).close();

        await().atMost(WAIT)
                .untilAsserted(() ->
                        assertThat(describe(address).getPartitions(0).getLaggingList())
                                .containsExactly("n" + follower + ".s1"));
    }

    @Test
    void deletedTableDisappearsAndFreesNameAfterAllNodesDropIt() throws Exception {
        ControlPlane control = start(ControlPlaneConfigs.single(directory, 1, 1));
        List<String> address = List.of(control.grpcAddress());
        Tables tables = new Tables(control.grpcAddress());
        node(address, "n1", "s1");
        List<MapUpdate> updates = watch(address);
        await().atMost(WAIT).until(() -> leaders(map(updates)) == 1);
        Table created = tables.create("orders", "");

        assertThat(tables.delete("orders").getState()).isEqualTo(TableState.DELETING);

        assertThat(failure(() -> tables.describe("orders")).code())
                .isEqualTo(ErrorCode.TABLE_NOT_FOUND);
        assertThat(tables.list("", 1).getTablesList()).isEmpty();
        assertThat(tables.create("orders", "").getKeyspace()).isNotEqualTo(created.getKeyspace());
        await().atMost(WAIT)
                .until(() ->
                        updates.stream()
                                .flatMap(each -> each.getTablesList().stream())
                                .anyMatch(each ->
                                        each.getName().equals("orders")
                                                && each.getState() == TableState.ACTIVE
                                                && each.getKeyspace() != created.getKeyspace()));
    }

    /// Partition ids repeat across clusters, so a foreign node would misapply assignments.
    @Test
    void streamChangeReturnsOnlyOnceThePartitionsHaveAppliedIt() throws Exception {
        ControlPlane control = start(ControlPlaneConfigs.single(directory, 1, 1));
        FakeNode node = node(List.of(control.grpcAddress()), "n1", "s1");
        new Tables(control.grpcAddress()).create("orders", "");
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(control.grpcAddress()).usePlaintext().build();
        open.add(channel::shutdownNow);
        var tables = TablesGrpc.newFutureStub(channel);
        StreamChange enable = new StreamChange.Enable(new StreamSettings(StreamView.KEYS_ONLY));

        var enabled = tables.updateTable(streamChange(enable));
        await().atMost(WAIT)
                .until(() ->
                        node.orders().getAssignmentsList().stream()
                                .anyMatch(assignment -> assignment.getRulesCount() > 0));
        assertThat(enabled).isNotDone();
        node.applyRules();

        assertThat(enabled.get().getTable().getStreams(0).getState())
                .isEqualTo(StreamState.STREAM_ENABLED);
        var disabled = tables.updateTable(streamChange(new StreamChange.Disable()));
        assertThat(disabled.get().getTable().getStreams(0).getState())
                .isEqualTo(StreamState.STREAM_DISABLED);
    }

    private static UpdateTableRequest streamChange(StreamChange change) {
        return TableSettingsCodec.toWire(new TableName("orders"), TableChange.NONE.with(change));
    }

    @Test
    void rejectsNodeOfAnotherClusterOrOlderBuild() throws Exception {
        ControlPlane control = start(ControlPlaneConfigs.single(directory, 1, 1));
        List<String> address = List.of(control.grpcAddress());
        await().atMost(WAIT).until(() -> describe(address).getLevel() == Level.OF_BUILD.value());
        HeartbeatRequest own =
                HeartbeatRequest.newBuilder()
                        .setNode(
                                io.kvasir.proto.v1.Node.newBuilder()
                                        .setId("n1")
                                        .setStorageId("s1")
                                        .setStorageAddress("n1:1")
                                        .setRaftAddress("n1:2"))
                        .setLevel(Level.OF_BUILD.value())
                        .build();
        HeartbeatRequest holding =
                own.toBuilder()
                        .addReplicas(ReplicaReport.newBuilder().setPartition(1).setEpoch(1))
                        .build();

        assertThat(rejection(address, own.toBuilder().setCluster(7).build()))
                .contains("n1", "cluster 0000000000000007", describe(address).getClusterId());
        assertThat(rejection(address, own.toBuilder().clearLevel().build()))
                .contains("n1", "level 1", "newer version");
        assertThat(rejection(address, holding)).contains("n1", "never a member of cluster");
        HeartbeatResponse first =
                await().atMost(WAIT)
                        .until(
                                () -> beat(address, own),
                                each -> each.getCluster() != 0 || each.getAssignmentsCount() > 0);
        assertThat(first.getCluster()).isNotZero();
        assertThat(first.getAssignmentsList())
                .as("the id comes with the first partition")
                .hasSize(1);
        assertThat(beat(address, holding).getLevel()).isEqualTo(Level.OF_BUILD.value());
    }

    @Test
    void rejectsRoutersAndDirectClientsThatAreTooOld() throws Exception {
        ControlPlane control = start(ControlPlaneConfigs.single(directory, 1, 1));
        ManagedChannel channel =
                RoutingCore.channel(control.grpcAddress(), TlsMaterial.PLAIN_TEXT).build();
        Metadata old = new Metadata();
        old.put(BuildHeader.KEY, Integer.toString(Level.MINIMUM.value() - 1));
        try {
            var cluster = ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(WAIT);
            assertThatThrownBy(() ->
                            cluster.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(old))
                                    .describeCluster(DescribeClusterRequest.getDefaultInstance()))
                    .hasMessageContaining("too old; upgrade it to " + Level.MINIMUM_RELEASE);
            assertThatThrownBy(() -> cluster.watchMap(WatchMapRequest.getDefaultInstance()).next())
                    .hasMessageContaining("too old");
        } finally {
            channel.shutdownNow();
        }
    }

    private static String rejection(List<String> address, HeartbeatRequest report) {
        return failure(() -> beat(address, report)).message();
    }

    private static HeartbeatResponse beat(List<String> address, HeartbeatRequest report) {
        try (ControlPlaneCalls calls = new ControlPlaneCalls(address)) {
            return calls.repeat(ControlPlaneGrpc.getHeartbeatMethod(), report, WAIT);
        }
    }

    @Test
    void wipedNodeIsRemovedFromGroupsBeforeRejoining() throws Exception {
        ControlPlaneConfig config = ControlPlaneConfigs.single(directory, 3, 3);
        ControlPlane control =
                start(ControlPlaneConfigs.withDeadAfter(config, Duration.ofMillis(500)));
        List<String> address = List.of(control.grpcAddress());
        List<MapUpdate> updates = watch(address);
        FakeNode first = node(address, "n1", "s1");
        node(address, "n2", "s1");
        node(address, "n3", "s1");
        await().atMost(WAIT).until(() -> leaders(map(updates)) == 3);
        first.close();

        FakeNode wiped = node(address, "n1", "s2");

        await().atMost(WAIT)
                .until(() ->
                        wiped.orders().getAssignmentsCount() == 3
                                && wiped.orders().getAssignmentsList().stream()
                                        .allMatch(each -> each.getMembersCount() == 3));
        for (Assignment assignment : wiped.orders().getAssignmentsList()) {
            assertThat(assignment.getBootstrap()).isFalse();
            assertThat(assignment.getMembersList()).contains("n1.s2").doesNotContain("n1.s1");
        }
    }

    @Test
    void failoverKeepsAllTables() throws Exception {
        List<ControlPlane> members = startThree();
        List<String> addresses = members.stream().map(ControlPlane::grpcAddress).toList();
        List<MapUpdate> updates = watch(addresses);
        for (int i = 1; i <= 3; i++) {
            node(addresses, "n" + i, "s1");
        }
        Tables tables = new Tables(addresses.toArray(String[]::new));
        Table created = tables.create("orders", "");
        await().atMost(WAIT).until(() -> leaders(map(updates)) == 3);
        ControlPlane leader =
                await().atMost(WAIT)
                        .until(
                                () -> members.stream().filter(ControlPlane::isLeading).findFirst(),
                                Optional::isPresent)
                        .orElseThrow();

        leader.close();

        assertThat(tables.describe("orders")).isEqualTo(created);
        tables.create("customers", "");
        await().atMost(WAIT)
                .until(() ->
                        updates.stream()
                                .flatMap(each -> each.getTablesList().stream())
                                .anyMatch(each -> each.getName().equals("customers")));
        assertThat(describe(addresses).getPartitionsCount()).isEqualTo(3);
    }

    @Test
    void wipedMemberIsReplacedAndReceivesSnapshot() throws Exception {
        List<ControlPlaneConfig> configs = ControlPlaneConfigs.three(directory);
        List<ControlPlane> members = new ArrayList<>();
        for (ControlPlaneConfig config : configs) {
            members.add(start(config));
        }
        List<String> addresses = members.stream().map(ControlPlane::grpcAddress).toList();
        Tables tables = new Tables(addresses.toArray(String[]::new));
        Table created = tables.create("orders", "");
        int lost =
                members.indexOf(
                        members.stream()
                                .filter(each -> !each.isLeading())
                                .findFirst()
                                .orElseThrow());
        members.get(lost).close();
        wipe(configs.get(lost).data());

        members.set(lost, start(configs.get(lost)));
        await().atMost(WAIT).until(() -> members.get(lost).leader().isPresent());
        int other = (lost + 1) % 3;
        String before = members.get(lost).leader().orElseThrow();
        await().atMost(WAIT).until(() -> members.get(lost).votingMembers() == 3);
        members.get(other).close();

        assertThat(tables.describe("orders")).isEqualTo(created);
        assertThat(before).isNotEqualTo(members.get(lost).id());
    }

    private static void wipe(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private ControlPlane start(ControlPlaneConfig config) throws Exception {
        ControlPlane control = ControlPlane.start(config);
        open.add(control);
        if (config.peers().isEmpty()) {
            assertThat(control.awaitLeader(WAIT)).isTrue();
        }
        return control;
    }

    private List<ControlPlane> startThree() throws Exception {
        List<ControlPlane> members = new ArrayList<>();
        for (ControlPlaneConfig config : ControlPlaneConfigs.three(directory)) {
            members.add(start(config));
        }
        for (ControlPlane member : members) {
            assertThat(member.awaitLeader(WAIT)).isTrue();
        }
        return members;
    }

    private FakeNode node(List<String> control, String id, String storage) {
        FakeNode node = new FakeNode(control, id, storage, running);
        open.add(node);
        return node;
    }

    private List<MapUpdate> watch(List<String> addresses) {
        List<MapUpdate> updates = new CopyOnWriteArrayList<>();
        open.add(new UpdateWatch(addresses, updates::add));
        return updates;
    }

    /// Each update replaces what overlaps it: here, by the same range.
    private static PartitionMap map(List<MapUpdate> updates) {
        TreeMap<Long, Partition> partitions = new TreeMap<>();
        for (MapUpdate update : updates) {
            for (var partition : update.getPartitionsList()) {
                partitions.put(partition.getId(), ClusterCodec.fromWire(partition));
            }
        }
        return PartitionMap.of(
                partitions.isEmpty()
                        ? List.of(
                                new Partition(
                                        new PartitionId(0),
                                        Epoch.FIRST,
                                        KeyRange.ALL,
                                        List.of(),
                                        Optional.empty()))
                        : partitions.values());
    }

    private static long leaders(PartitionMap map) {
        return map.partitions().stream().flatMap(each -> each.leader().stream()).distinct().count();
    }

    private DescribeClusterResponse describe(List<String> addresses) {
        try (ControlPlaneCalls calls = new ControlPlaneCalls(addresses)) {
            return calls.repeat(
                    ClusterGrpc.getDescribeClusterMethod(),
                    DescribeClusterRequest.getDefaultInstance(),
                    WAIT);
        }
    }

    private static String get(String address, String path) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                            HttpRequest.newBuilder(URI.create("http://" + address + path)).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private static RequestFailure failure(Runnable call) {
        try {
            call.run();
        } catch (RequestFailedException failed) {
            return failed.failure();
        }
        return RequestFailure.of(ErrorCode.INTERNAL, "the call succeeded");
    }

    private final class Tables {
        private final ControlPlaneCalls calls;

        Tables(String... addresses) {
            calls = new ControlPlaneCalls(List.of(addresses));
            open.add(calls);
        }

        Table create(String name, String token) {
            CreateTableRequest request =
                    CreateTableRequest.newBuilder()
                            .setTable(name)
                            .setKeySchema(SCHEMA)
                            .setClientRequestToken(token)
                            .build();
            return sizeless(
                    calls.repeat(TablesGrpc.getCreateTableMethod(), request, WAIT).getTable());
        }

        Table describe(String name) {
            DescribeTableRequest request = DescribeTableRequest.newBuilder().setTable(name).build();
            return sizeless(
                    calls.repeat(TablesGrpc.getDescribeTableMethod(), request, WAIT).getTable());
        }

        /// A new leader knows the size only once the nodes have reported it.
        private static Table sizeless(Table table) {
            return table.toBuilder().clearSize().build();
        }

        Table delete(String name) {
            DeleteTableRequest request = DeleteTableRequest.newBuilder().setTable(name).build();
            return calls.repeat(TablesGrpc.getDeleteTableMethod(), request, WAIT).getTable();
        }

        ListTablesResponse list(String after, int limit) {
            ListTablesRequest request =
                    ListTablesRequest.newBuilder()
                            .setExclusiveStartTable(after)
                            .setLimit(limit)
                            .build();
            return calls.repeat(TablesGrpc.getListTablesMethod(), request, WAIT);
        }
    }
}
