package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.stub.BlockingClientCall;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Expression;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.LocalIndexRead;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.PipelineResponses;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.Update;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.proto.v1.ReturnValues;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three nodes with real logs, stores and services in one process; the test is the control plane.
class ThreeNodesIT {
    private static final PartitionId PARTITION = new PartitionId(7);
    private static final KeyspaceId KEYSPACE = KeyspaceId.ofCounter(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final Index BY_YEAR =
            new Index(
                    "by-year",
                    Index.Scope.LOCAL,
                    1,
                    KEYSPACE,
                    List.of(new KeyAttribute("pk", KeyType.S)),
                    List.of(new KeyAttribute("year", KeyType.N)),
                    IndexProjection.ALL,
                    Capacity.OnDemand.UNLIMITED,
                    Index.State.ACTIVE);

    @TempDir Path directory;
    private TestNodes nodes;

    @BeforeEach
    void start() {
        nodes = new TestNodes(directory);
        ALL.forEach(nodes::start);
        nodes.bootstrap(PARTITION, "n1", "n2", "n3");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void completesPipelinedWritesIndependently() {
        PipelineRequests.Builder message = PipelineRequests.newBuilder();
        for (long epoch : List.of(1L, 99L, 1L)) {
            int id = message.getRequestsCount() + 1;
            message.addRequestsBuilder()
                    .setId(id)
                    .setTimeoutMicros(30_000_000)
                    .getWriteBuilder()
                    .setPartition(TestNodes.reference(PARTITION, epoch))
                    .addOperations(put("k" + id, "1"));
        }
        await().atMost(TestNodes.TIMEOUT)
                .untilAsserted(() -> {
                    Map<Long, WriteResponse> responses = pipeline(message.build());
                    assertThat(responses.values())
                            .extracting(response -> response.getError().getCode())
                            .containsExactly(0, ErrorCode.WRONG_PARTITION.number(), 0);
                    assertThat(responses.get(3L).getAppliedIndex())
                            .as("they share an entry")
                            .isPositive()
                            .isEqualTo(responses.get(1L).getAppliedIndex());
                });
        assertThat(List.of("k1", "k2", "k3"))
                .map(key ->
                        nodes.readLeader(PARTITION, keys(Consistency.STRONG, key))
                                .getItems(0)
                                .getFound())
                .containsExactly(true, false, true);
    }

    @Test
    void aStoppingNodeEndsItsPipelinesCleanly() throws Exception {
        var call = pipeline("n1");
        assertThat(call.read().getClosing()).isFalse();

        var stopped = CompletableFuture.runAsync(() -> nodes.stop("n1"));

        assertThat(call.read().getClosing()).isTrue();
        call.halfClose();
        assertThat(call.hasNext()).isFalse();
        stopped.join();
    }

    private BlockingClientCall<PipelineRequests, PipelineResponses> pipeline(String node) {
        var stub = nodes.stub(node);
        return StorageGrpc.newBlockingV2Stub(stub.getChannel())
                .withDeadline(stub.getCallOptions().getDeadline())
                .pipeline();
    }

    /// Sends one message to the leader, and returns the responses by id once the call has ended.
    private Map<Long, WriteResponse> pipeline(PipelineRequests message) throws Exception {
        var call = pipeline(nodes.leader(PARTITION));
        call.write(message);
        call.halfClose();
        Map<Long, WriteResponse> responses = new TreeMap<>();
        while (call.hasNext()) {
            call.read()
                    .getResponsesList()
                    .forEach(each -> responses.put(each.getId(), each.getWrite()));
        }
        return responses;
    }

    @Test
    void completesInFlightWritesNormallyOnShutdown() {
        nodes.close();
        nodes = new TestNodes(directory.resolve("long-timeout"), Duration.ofSeconds(5));
        ALL.forEach(nodes::start);
        nodes.bootstrap(PARTITION, "n1", "n2", "n3");
        String leader = nodes.leader(PARTITION);
        MeterRegistry meters = nodes.node(leader).meters();
        nodes.stop(ALL.stream().filter(name -> !name.equals(leader)).collect(Collectors.toSet()));
        var write =
                StorageGrpc.newFutureStub(nodes.stub(leader).getChannel())
                        .write(
                                WriteRequest.newBuilder()
                                        .setPartition(TestNodes.reference(PARTITION, 1))
                                        .addOperations(put("k", "1"))
                                        .build());
        // It follows the write on the same connection.
        nodes.read(leader, PARTITION, keys(Consistency.EVENTUAL, "k"));
        write.cancel(true);

        nodes.stop(leader);

        assertThat(meters.find("kvasir.storage.requests").tag("operation", "write").timers())
                .as("one that fails with a fault of the node is logged, and not counted")
                .extracting(Timer::count)
                .containsExactly(1L);
    }

    @Test
    void readsWriteStronglyAtOnceAndEventuallyEverywhere() {
        WriteResult written = nodes.write(PARTITION, put("a", "1"));
        assertThat(written.getVersion()).isPositive();
        ReadResponse strong = nodes.readLeader(PARTITION, keys(Consistency.STRONG, "a"));
        assertThat(strong.getItems(0).getItem()).isEqualTo(ItemCodec.toBytes(item("a", "1")));
        assertThat(strong.getStalenessMs()).isZero();
        for (String name : ALL) {
            await().atMost(TestNodes.TIMEOUT)
                    .untilAsserted(() -> {
                        ReadResponse read =
                                nodes.read(name, PARTITION, keys(Consistency.EVENTUAL, "a"));
                        assertThat(read.hasError()).as(read.toString()).isFalse();
                        assertThat(read.getItems(0).getFound()).isTrue();
                        assertThat(read.getStalenessMs()).isPositive();
                        Replica replica = nodes.replicaOf(name, PARTITION);
                        var report =
                                Reports.summary(
                                        replica,
                                        replica.status(),
                                        replica.state(),
                                        nodes.node(name).self());
                        assertThat(report.getReadUnits()).as("reported load").isPositive();
                    });
        }
    }

    /// Partition ids repeat across clusters, and an address may be reused.
    @Test
    void rejectsRequestOfOtherClusterWithoutHints() {
        nodes.write(PARTITION, put("a", "1"));
        String leader = nodes.leader(PARTITION);
        ReadRequest request = keys(Consistency.STRONG, "a");
        ReadRequest.Builder named = request.toBuilder();
        named.getPartitionBuilder().setId(PARTITION.value()).setEpoch(1);

        named.getPartitionBuilder().setCluster(8);
        ReadResponse rejected = nodes.stub(leader).read(named.build());
        named.getPartitionBuilder().setCluster(7);
        ReadResponse responded = nodes.stub(leader).read(named.build());

        assertThat(rejected.getError().getCode()).isEqualTo(ErrorCode.WRONG_PARTITION.number());
        assertThat(rejected.getError().getMessage())
                .contains(new ClusterId(7).toString(), new ClusterId(8).toString());
        assertThat(rejected.getError().getPartitionsList()).isEmpty();
        assertThat(responded.getItems(0).getFound()).isTrue();
    }

    @Test
    void sessionReadsOwnWriteOnAnyReplica() {
        for (int i = 0; i < 20; i++) {
            var response = nodes.writeAll(PARTITION, List.of(put("s", "v" + i)));
            for (String name : ALL) {
                ReadRequest request =
                        keys(Consistency.EVENTUAL, "s").toBuilder()
                                .setAppliedIndexMin(response.getAppliedIndex())
                                .build();
                ReadResponse read = nodes.readUntilResponse(name, PARTITION, request);
                assertThat(read.getItems(0).getItem())
                        .isEqualTo(ItemCodec.toBytes(item("s", "v" + i)));
            }
        }
    }

    @Test
    void evaluatesOperationsOfOneRequestInOrder() {
        WriteOperation once =
                put("c", "1").toBuilder()
                        .setCondition(expression("attribute_not_exists(pk)"))
                        .setReturnItemOnConditionFailure(true)
                        .build();
        WriteOperation add = add("c");
        var results = nodes.writeAll(PARTITION, List.of(once, once, add, add)).getResultsList();
        assertThat(results.get(0).hasError()).isFalse();
        assertThat(results.get(1).getError().getCode())
                .isEqualTo(ErrorCode.CONDITION_FAILED.number());
        assertThat(results.get(1).getAttributes()).isEqualTo(ItemCodec.toBytes(item("c", "1")));
        assertThat(ItemCodec.fromBytes(results.get(3).getAttributes()))
                .isEqualTo(Item.of("n", AttributeValue.of(2)));
    }

    @Test
    void endsPageAtLimitAndResumesAfterIt() {
        for (int i = 0; i < 10; i++) {
            nodes.write(PARTITION, put("k" + i, "v"));
        }
        ByteString start = ItemCodec.toWire(GlobalKey.keyspaceRange(KEYSPACE).start());
        int seen = 0;
        for (int page = 0; page < 3; page++) {
            ReadResponse read =
                    nodes.readLeader(
                            PARTITION,
                            ReadRequest.newBuilder()
                                    .setConsistency(Consistency.STRONG)
                                    .setRange(RangeRead.newBuilder().setStart(start).setLimit(4))
                                    .build());
            seen += read.getItemsCount();
            assertThat(read.getLastKey().isEmpty()).isEqualTo(page == 2);
            start = read.getLastKey().concat(ByteString.copyFrom(new byte[1]));
        }
        assertThat(seen).isEqualTo(10);
    }

    @Test
    void readsInLocalIndexOrderOnEveryReplica() {
        orderIndex();
        Bytes collection = GlobalKey.itemCollection(KEYSPACE, Bytes.utf8("artist"));
        List<WriteOperation> songs = new ArrayList<>();
        for (int song = 0; song < 200; song++) {
            Item item = Item.of("year", AttributeValue.of(2000 - song / 2));
            songs.add(put(collection.concat(Bytes.utf8("%03d".formatted(song))), item));
        }
        nodes.writeAll(PARTITION, songs);
        KeyRange pointers = KeyRange.ofPrefix(LocalIndexKeys.prefix(BY_YEAR, collection));
        RangeRead.Builder range =
                RangeRead.newBuilder()
                        .setStart(ItemCodec.toWire(collection))
                        .setEnd(ItemCodec.toWire(collection.prefixEnd()))
                        .setFilter(
                                expression("#y <> :y").toBuilder()
                                        .putNames("#y", "year")
                                        .putValues(":y", ItemCodec.toWire(AttributeValue.of(1902))))
                        .setLocalIndex(
                                LocalIndexRead.newBuilder()
                                        .setNumber(1)
                                        .setStart(ItemCodec.toWire(pointers.start()))
                                        .setEnd(ItemCodec.toWire(pointers.end())));
        ReadResponse page = nodes.readLeader(PARTITION, read(range.setLimit(5)));
        assertThat(page.getItemsList())
                .extracting(found -> ItemCodec.fromBytes(found.getItem()).get("year"))
                .containsExactly(
                        AttributeValue.of(1901), AttributeValue.of(1901), AttributeValue.of(1903));
        assertThat(page.getScannedCount()).isEqualTo(5);
        assertThat(LocalIndexKeys.itemKey(ItemCodec.fromWire(page.getLastKey())))
                .isEqualTo(collection.concat(Bytes.utf8("194")));
        for (String name : ALL) {
            nodes.awaitReplicaCaughtUp(PARTITION, name);
            ReadResponse all =
                    nodes.read(
                            name,
                            PARTITION,
                            read(range.setLimit(0).setBackward(true)).toBuilder()
                                    .setConsistency(Consistency.EVENTUAL)
                                    .build(),
                            1);
            assertThat(all.getCount()).as(name).isEqualTo(198);
            assertThat(ItemCodec.fromBytes(all.getItems(0).getItem()).get("year"))
                    .isEqualTo(AttributeValue.of(2000));
        }
    }

    /// The control plane does this before a table serves.
    private void orderIndex() {
        TableRules rules = new TableRules(1, Optional.empty(), List.of(BY_YEAR));
        assertThat(
                        nodes.replicaOf(nodes.leader(PARTITION), PARTITION)
                                .proposer()
                                .submit(
                                        SystemCommand.exclusive((state, nowMs, view) ->
                                                Maintenance.setRules(state, KEYSPACE, rules)))
                                .join())
                .isTrue();
    }

    private static ReadRequest read(RangeRead.Builder range) {
        return ReadRequest.newBuilder().setConsistency(Consistency.STRONG).setRange(range).build();
    }

    @Test
    void keepsDataAndTokensAfterLeaderLoss() {
        for (int i = 0; i < 50; i++) {
            nodes.write(PARTITION, put("k" + i, "before"));
        }
        WriteOperation counted =
                put("t", "1").toBuilder()
                        .setClientRequestToken("token-1")
                        .setCondition(expression("attribute_not_exists(pk)"))
                        .build();
        WriteResult first = nodes.write(PARTITION, counted);
        assertThat(first.hasError()).isFalse();
        String leader = nodes.leader(PARTITION);
        nodes.stop(leader);
        assertThat(nodes.write(PARTITION, counted)).isEqualTo(first);
        WriteResult other =
                nodes.write(
                        PARTITION,
                        put("t", "2").toBuilder().setClientRequestToken("token-1").build());
        assertThat(other.getError().getCode()).isEqualTo(ErrorCode.TOKEN_MISMATCH.number());
        assertAllFound("before", 50);
        nodes.start(leader);
        nodes.awaitCaughtUp(PARTITION, leader);
    }

    @Test
    void servesAfterFullRestartWithoutControlPlane() {
        for (int i = 0; i < 20; i++) {
            nodes.write(PARTITION, put("k" + i, "kept"));
        }
        ALL.forEach(nodes::stop);
        ALL.forEach(nodes::start);
        assertAllFound("kept", 20);
    }

    @Test
    void reportsWhenReplicasHaveCaughtUpAfterRestart() throws Exception {
        nodes.write(PARTITION, put("a", "kept"));
        ALL.forEach(nodes::stop);
        nodes.start("n1");
        assertThat(caughtUp("n1").statusCode()).isEqualTo(503);
        assertThat(caughtUp("n1").body()).contains(PARTITION.toString());

        nodes.start("n2");
        await().atMost(TestNodes.TIMEOUT).until(() -> caughtUp("n1").statusCode() == 200);
        await().atMost(TestNodes.TIMEOUT).until(() -> caughtUp("n2").statusCode() == 200);
        nodes.stop("n2");
        assertThat(caughtUp("n1").statusCode()).as("later losses are not its own").isEqualTo(200);
    }

    private HttpResponse<String> caughtUp(String name) throws Exception {
        URI page = URI.create("http://" + nodes.node(name).adminAddress() + CatchUpProbe.PATH);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                    HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void rebuildsWipedNodeFromPeersWithNewIdentity() {
        for (int i = 0; i < 100; i++) {
            nodes.write(PARTITION, put("k" + i, "kept"));
        }
        String victim = nodes.follower(PARTITION);
        nodes.stop(victim);
        nodes.wipe(victim);
        nodes.write(PARTITION, put("meanwhile", "1"));
        nodes.start(victim);
        nodes.assign(PARTITION, "n1", "n2", "n3");
        nodes.awaitCaughtUp(PARTITION, victim);
        for (int i = 0; i < 100; i++) {
            ReadResponse read =
                    nodes.readUntilResponse(victim, PARTITION, keys(Consistency.EVENTUAL, "k" + i));
            assertThat(read.getItems(0).getFound()).as("k" + i).isTrue();
        }
    }

    @Test
    void replicaThatAnOlderBuildRemovedReturnsWithTheLeadersTermAndIndex() throws IOException {
        nodes.write(PARTITION, put("before", "1"));
        String away = nodes.follower(PARTITION);
        nodes.assign(
                PARTITION, ALL.stream().filter(name -> !name.equals(away)).toArray(String[]::new));
        await().atMost(TestNodes.TIMEOUT)
                .until(() ->
                        nodes.replicaOf(nodes.leader(PARTITION), PARTITION)
                                        .status()
                                        .members()
                                        .size()
                                == 2);
        nodes.node(away).replicas().remove(PARTITION);
        Path tombstone = directory.resolve(away + "/raft/group/" + PARTITION.value() + ".removed");
        assertThat(tombstone).isNotEmptyFile();
        Files.write(tombstone, new byte[0]);
        long written = nodes.writeAll(PARTITION, List.of(put("meanwhile", "1"))).getAppliedIndex();

        nodes.assign(PARTITION, "n1", "n2", "n3");
        nodes.awaitCaughtUp(PARTITION, away);

        String lastEntry = Files.readAllLines(tombstone).getLast();
        assertThat(Long.parseLong(lastEntry.substring(lastEntry.lastIndexOf(' ') + 1)))
                .isGreaterThanOrEqualTo(written);
    }

    @Test
    void transfersLeadershipOnShutdownWithoutElection() {
        nodes.write(PARTITION, put("a", "1"));
        String leader = nodes.leader(PARTITION);
        // A busy machine may not manage it at the first try.
        await().atMost(TestNodes.TIMEOUT)
                .until(() -> {
                    nodes.node(leader).handOver();
                    return !nodes.leader(PARTITION).equals(leader);
                });
        String next = nodes.leader(PARTITION);
        long term = nodes.replicaOf(next, PARTITION).leadership().term();
        nodes.stop(leader);
        assertThat(nodes.write(PARTITION, put("b", "2")).hasError()).isFalse();
        assertThat(nodes.leader(PARTITION)).isEqualTo(next);
        assertThat(nodes.replicaOf(next, PARTITION).leadership().term()).isEqualTo(term);
    }

    /// Otherwise the returning node would be a non-voting member that waits for the departed leader
    /// to promote it, leaving the group leaderless.
    @Test
    void lateInitialMemberVotesAtOnceAfterLeaderLoss() {
        PartitionId late = new PartitionId(8);
        nodes.stop("n3");
        nodes.bootstrap(late, "n1", "n2", "n3");
        for (int i = 0; i < 20; i++) {
            nodes.write(late, put("k" + i, "kept"));
        }
        nodes.start("n3");
        String leader = nodes.leader(late);
        // Only the remaining nodes get the assignment: the leader cannot have contacted the late
        // member.
        nodes.stop(leader);
        nodes.bootstrap(late, "n1", "n2", "n3");
        for (int i = 0; i < 20; i++) {
            ReadResponse read = nodes.readLeader(late, keys(Consistency.STRONG, "k" + i));
            assertThat(read.getItems(0).getFound()).as("k" + i).isTrue();
        }
    }

    /// Recreated as an initial member, such a replica could vote twice.
    @ParameterizedTest
    @ValueSource(strings = {"raft/log", "raft/log raft/group", "store"})
    void stopsInitialMemberThatLostLogOrStore(String parts) throws IOException {
        nodes.write(PARTITION, put("a", "kept"));
        nodes.awaitReplicaCaughtUp(PARTITION, "n3");
        nodes.replicaOf("n3", PARTITION).store().flush().join();
        nodes.stop("n3");
        for (String part : List.of(parts.split(" "))) {
            nodes.lose("n3", part);
            Files.createDirectories(directory.resolve("n3").resolve(part));
        }
        nodes.start("n3");
        nodes.bootstrap(PARTITION, "n1", "n2", "n3");
        nodes.write(PARTITION, put("b", "kept"));
        Replicas corrupt = nodes.node("n3").replicas();
        assertThat(corrupt.stopped()).containsExactly(PARTITION);
        assertThat(corrupt.all()).isEmpty();
        nodes.report(
                Set.of(), nodes.assignment(PARTITION, KeyRange.ALL, false, "n1", "n2").build());
        await().atMost(TestNodes.TIMEOUT)
                .until(() -> nodes.replicaOf("n1", PARTITION).status().members().size() == 2);
        assertThat(corrupt.stopped()).as("unassigned, but not released").containsExactly(PARTITION);
        nodes.report(
                Set.of(),
                nodes.assignment(PARTITION, KeyRange.ALL, false, "n1", "n2")
                        .setReleased(true)
                        .build());
        await().atMost(TestNodes.TIMEOUT).until(() -> corrupt.stopped().isEmpty());
        nodes.assign(PARTITION, "n1", "n2", "n3");
        nodes.awaitCaughtUp(PARTITION, "n3");
        assertThat(corrupt.get(PARTITION)).isNotNull();
    }

    @Test
    void failsToStartWhenAllLogsAreMissing() throws IOException {
        nodes.stop("n3");
        nodes.lose("n3", "raft");
        Files.createDirectories(directory.resolve("n3/raft"));
        assertThatThrownBy(() -> nodes.start("n3"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("empty the whole directory");
    }

    /// A corrupt block found by a background loop must not end the process.
    @Test
    void quarantinesOnlyReplicaWhenSweepFindsCorruption() throws IOException {
        for (int i = 0; i < 50; i++) {
            nodes.write(
                    PARTITION,
                    put("k" + i, "kept").toBuilder().setClientRequestToken("token-" + i).build());
        }
        String leader = nodes.leader(PARTITION);
        Replica corrupt = nodes.replicaOf(leader, PARTITION);
        corrupt.store().flush().join();
        nodes.corruptTables(leader);
        nodes.node(leader)
                .replicas()
                .sweeps()
                .sweep(
                        _ -> true,
                        each ->
                                each.store()
                                        .scan(
                                                Maintenance.tokens(),
                                                Direction.FORWARD,
                                                Tier.DISK,
                                                (_, _) -> true));
        assertThat(corrupt.quarantine()).isPresent();
        // A failed transfer is retried after 20 s.
        await().atMost(TestNodes.TIMEOUT).until(() -> !nodes.leader(PARTITION).equals(leader));
        assertAllFound("kept", 50);
    }

    /// Otherwise the leader would serve nobody for a minute, waiting for a new member that cannot
    /// get its snapshot.
    @Test
    void leaderResignsWhenSnapshotExportFindsCorruption() throws IOException {
        for (int i = 0; i < 50; i++) {
            nodes.write(PARTITION, put("k" + i, "kept"));
        }
        String leader = nodes.leader(PARTITION);
        nodes.replicaOf(leader, PARTITION).store().flush().join();
        nodes.corruptTables(leader);
        nodes.start("n4");
        nodes.assign(PARTITION, "n1", "n2", "n3", "n4");
        await().atMost(Duration.ofSeconds(40))
                .until(() ->
                        nodes.leaderNow(PARTITION).filter(now -> !now.equals(leader)).isPresent());
        nodes.awaitCaughtUp(PARTITION, "n4");
        assertAllFound("kept", 50);
    }

    @Test
    void leadershipGoesToTheOnlySoundReplicaAndStays() {
        nodes.write(PARTITION, put("k0", "kept"));
        String leader = nodes.leader(PARTITION);
        List<String> followers =
                Stream.of("n1", "n2", "n3").filter(each -> !each.equals(leader)).toList();
        for (String name : List.of(followers.getFirst(), leader)) {
            nodes.replicaOf(name, PARTITION).quarantine(new CorruptionException("injected"));
        }
        Replica sound = nodes.replicaOf(followers.getLast(), PARTITION);
        await().atMost(TestNodes.TIMEOUT).until(() -> sound.leadership().ready());
        nodes.awaitCaughtUp(PARTITION, leader);
        assertThat(sound.log().transferLeadership(nodes.node(leader).self()).join())
                .isInstanceOf(MembershipResult.NotDone.class);
        assertAllFound("kept", 1);
    }

    @Test
    void rejectsRequestsForDroppedKeyspace() {
        nodes.write(PARTITION, put("a", "1"));
        nodes.drop(PARTITION, KEYSPACE);
        await().atMost(TestNodes.TIMEOUT)
                .until(() ->
                        nodes.replicaOf(nodes.leader(PARTITION), PARTITION)
                                .state()
                                .isDropped(KEYSPACE));
        ReadResponse read = nodes.readLeader(PARTITION, keys(Consistency.STRONG, "a"));
        assertThat(read.getItems(0).getTableDeleted()).isTrue();
        assertThat(nodes.write(PARTITION, put("b", "1")).getError().getCode())
                .isEqualTo(ErrorCode.TABLE_NOT_FOUND.number());
    }

    @Test
    void returnsCurrentPartitionForWrongEpoch() {
        nodes.awaitReplicaCaughtUp(PARTITION, "n1");
        ReadResponse read = nodes.read("n1", PARTITION, keys(Consistency.EVENTUAL, "a"), 99);
        assertThat(read.getError().getCode()).isEqualTo(ErrorCode.WRONG_PARTITION.number());
        assertThat(read.getError().getPartitions(0).getId()).isEqualTo(PARTITION.value());
        assertThat(read.getError().getPartitions(0).getReplicasCount()).isEqualTo(3);
    }

    private void assertAllFound(String value, int count) {
        for (int i = 0; i < count; i++) {
            ReadResponse read = nodes.readLeader(PARTITION, keys(Consistency.STRONG, "k" + i));
            assertThat(read.getItems(0).getItem())
                    .as("k" + i)
                    .isEqualTo(ItemCodec.toBytes(item("k" + i, value)));
        }
    }

    private static ByteString key(String name) {
        return ItemCodec.toWire(GlobalKey.of(KEYSPACE, Bytes.utf8(name), Bytes.EMPTY));
    }

    private static Item item(String name, String value) {
        return Item.of("pk", AttributeValue.of(name)).with("value", AttributeValue.of(value));
    }

    private static WriteOperation put(String name, String value) {
        return put(ItemCodec.fromWire(key(name)), item(name, value));
    }

    private static WriteOperation put(Bytes key, Item item) {
        return WriteOperation.newBuilder()
                .setKey(ItemCodec.toWire(key))
                .setPut(
                        Put.newBuilder()
                                .setItem(ItemCodec.toBytes(item))
                                .setSizeBytes((int) ItemSize.of(item)))
                .build();
    }

    private static WriteOperation add(String name) {
        return WriteOperation.newBuilder()
                .setKey(key(name))
                .setUpdate(
                        Update.newBuilder()
                                .setKey(ItemCodec.toWire(Item.of("pk", AttributeValue.of(name))))
                                .setExpression(
                                        Expression.newBuilder()
                                                .setText("ADD n :one")
                                                .putValues(
                                                        ":one",
                                                        ItemCodec.toWire(AttributeValue.of(1)))))
                .setReturnValues(ReturnValues.UPDATED_NEW)
                .build();
    }

    private static Expression expression(String text) {
        return Expression.newBuilder().setText(text).build();
    }

    private static ReadRequest keys(Consistency consistency, String name) {
        return ReadRequest.newBuilder()
                .setConsistency(consistency)
                .setKeys(KeysRead.newBuilder().addKeys(key(name)))
                .build();
    }
}
