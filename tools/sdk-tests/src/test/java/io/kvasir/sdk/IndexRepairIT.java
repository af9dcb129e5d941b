package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.Expiry;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.client.TableIndex;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexKeys;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.FeedRequest;
import io.kvasir.proto.internal.v1.FeedSession;
import io.kvasir.proto.internal.v1.IndexEntry;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.StorageGrpc.StorageBlockingStub;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.proto.v1.Node;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests of `kvasir index check --repair` against the shared cluster. They damage an index by
/// sending its partition a step that no table has made.
@ExtendWith(Cluster.class)
class IndexRepairIT {
    private static final String INDEX = "by-group";

    private final RunningCluster cluster;
    private final KvasirClient client;
    private long steps;

    IndexRepairIT(RunningCluster cluster) {
        this.cluster = cluster;
        this.client = KvasirClient.connect(cluster.endpoint());
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void repairsMissingOutdatedAndOrphanedEntries() {
        create("repaired", 4);
        damage(
                "repaired",
                List.of(item(1, "a", 99), item(2, "b", 0), item(9, "a", 0)),
                List.of(item(0, "a", 0)));
        assertThat(check("repaired")).startsWith("1 ").contains("4 differences");

        assertThat(check("repaired", "--repair"))
                .startsWith("0 ")
                .contains("4 repaired, no difference left");

        assertIndexEqualsTable("repaired");
        assertThat(check("repaired", "--repair", "--json")).contains("\"repaired\":0");
        assertThat(check("repaired", "--json")).doesNotContain("\"repaired\":");
    }

    @Test
    void repairsMoreThanACheckReportsWhileItemsAreWrittenAndDeleted() {
        int items = 1_050;
        create("repaired-in-use", items);
        damage(
                "repaired-in-use",
                IntStream.range(0, 80).mapToObj(i -> item(i, "b", 0)).toList(),
                IntStream.range(0, items).mapToObj(i -> item(i, "a", 0)).toList());
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> writer =
                CompletableFuture.runAsync(() -> write("repaired-in-use", 40, isDone));
        try {
            assertThat(check("repaired-in-use", "--repair")).startsWith("0 ");
        } finally {
            isDone.set(true);
            writer.join();
        }

        assertIndexEqualsTable("repaired-in-use");
    }

    @Test
    void findsAndRepairsAnOrphanedEntryThatHasExpired() {
        createExpiring("haunted");
        damage("haunted", List.of(expiring(9, -3_600)), List.of(item(8, "a", 0)));
        assertThat(check("haunted")).startsWith("1 ").contains("1 difference");

        assertThat(check("haunted", "--repair"))
                .startsWith("0 ")
                .contains("1 repaired, no difference left");

        client.updateExpiry("haunted", Optional.of("expires"), true);
        assertIndexEqualsTable("haunted");
    }

    @Test
    void itemsThatExpireDuringTheCheckAreNoDifference() {
        createExpiring("expiring");
        IntStream.range(0, 60)
                .forEach(i -> client.put(PutItem.into("expiring", expiring(i, i / 10 - 2))));
        assertThat(check("expiring")).startsWith("0 ").contains("no difference");
    }

    @Test
    void repairDoesNotWaitForAnAbsentItemToExpire() {
        createExpiring("orphaned");
        damage("orphaned", List.of(item(9, "a", 0)), List.of(item(8, "a", 0)));
        long start = System.nanoTime();

        assertThat(check("orphaned", "--repair")).startsWith("0 ").contains("1 repaired");

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void rejectsInvalidRequests() {
        create("misrepaired", 0);
        List<Item> one = List.of(item(0, "a", 0));
        assertRejected("by-mail", one, "table misrepaired has no global index 'by-mail'");
        assertRejected(INDEX, List.of(), "keys has 0 items; it must have 1 to 100");
        assertRejected(INDEX, Collections.nCopies(101, one.getFirst()), "keys has 101 items");
        assertRejected(INDEX, List.of(one.getFirst().without("id")), "id");
    }

    private void assertRejected(String index, List<Item> keys, String message) {
        assertThatThrownBy(() -> client.admin().repairIndex("misrepaired", index, keys))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(message);
    }

    /// Moves items between the damaged entries' groups, and deletes them.
    private void write(String table, int items, AtomicBoolean isDone) {
        Random random = new Random(1);
        for (int note = 1; !isDone.get(); note++) {
            Item item = item(random.nextInt(items), random.nextBoolean() ? "a" : "b", note);
            if (random.nextInt(3) == 0) {
                client.delete(DeleteItem.from(table, item.without("group").without("note")));
            } else {
                client.put(PutItem.into(table, item));
            }
        }
    }

    private static Item item(int id, String group, int note) {
        return Item.of("id", AttributeValue.of("i" + id))
                .with("group", AttributeValue.of(group))
                .with("note", AttributeValue.of(note));
    }

    private static Item expiring(int id, long inSeconds) {
        long expires = Instant.now().getEpochSecond() + inSeconds;
        return item(id, "a", 0).with("expires", AttributeValue.of(expires));
    }

    private void createExpiring(String table) {
        create(table, 1);
        client.updateExpiry(table, Optional.of("expires"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> client.describeExpiry(table).status() == Expiry.Status.ENABLED);
    }

    private void create(String table, int items) {
        client.createTable(
                table,
                KeySchema.of("id", KeyType.S),
                List.of(TableIndex.global(INDEX, "group", KeyType.S)));
        IntStream.range(0, items)
                .parallel()
                .forEach(i -> client.put(PutItem.into(table, item(i, "a", 0))));
        assertIndexEqualsTable(table);
    }

    private void assertIndexEqualsTable(String table) {
        Scan scan = Scan.of(table).strong();
        assertThat(client.pages(scan.index(INDEX)).items().toList())
                .containsExactlyInAnyOrderElementsOf(client.pages(scan).items().toList());
    }

    /// @return the exit status, a space, and the output
    private String check(String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        String[] all =
                Stream.concat(
                                Stream.of("index", "check", "--endpoint=" + cluster.endpoint()),
                                Stream.of(arguments))
                        .toArray(String[]::new);
        return Kvasir.run(Screen.plain(out, out), all)
                + " "
                + bytes.toString(StandardCharsets.UTF_8);
    }

    private void damage(String name, List<Item> puts, List<Item> deletes) {
        Table table =
                client.admin().describe().getTablesList().stream()
                        .filter(each -> each.getName().equals(name))
                        .map(ClusterCodec::fromWire)
                        .findFirst()
                        .orElseThrow();
        Index index = table.index(INDEX).orElseThrow();
        FeedSession session = sessionBeside(ItemKeys.ofItem(table, deletes.getFirst()));
        FeedRequest.Builder step =
                FeedRequest.newBuilder().setIndex(index.keyspace().value()).setSession(session);
        for (Item item : puts) {
            step.addPuts(
                    IndexEntry.newBuilder()
                            .setKey(entry(table, index, item))
                            .setItem(ItemCodec.toBytes(item))
                            .setSizeBytes((int) ItemSize.of(item)));
        }
        deletes.forEach(item -> step.addDeletes(entry(table, index, item)));
        // The cluster may be moving the partition's leadership.
        await().atMost(Duration.ofMinutes(1)).until(() -> isTaken(step.setNumber(++steps)));
        // The check first looks entries up on any replica, and no router knows of this write.
        await().atMost(Duration.ofMinutes(1)).until(() -> isAppliedEverywhere(step.getDeletes(0)));
    }

    /// A session that neither fences the table's real feed nor is fenced by it. That feed covers
    /// the whole partition of the table, which is too small to have several.
    private FeedSession sessionBeside(Bytes itemKey) {
        Partition other =
                client.admin().describe().getPartitionsList().stream()
                        .map(PartitionStatus::getPartition)
                        .filter(each -> !range(each).contains(itemKey))
                        .findFirst()
                        .orElseThrow();
        return FeedSession.newBuilder()
                .setStart(other.getRange().getStart())
                .setEnd(other.getRange().getEnd())
                .setId(1)
                .build();
    }

    private static ByteString entry(Table table, Index index, Item item) {
        return ItemCodec.toWire(
                IndexKeys.entry(index, item::get, ItemKeys.ofItem(table, item)).orElseThrow());
    }

    private boolean isTaken(FeedRequest.Builder step) {
        Partition partition = partitionOf(step.getDeletes(0));
        step.setPartition(reference(partition));
        return call(partition.getLeader(), node -> node.feed(step.build()).getTaken())
                .orElse(false);
    }

    /// Whether every replica of the key's partition has applied what its leader has.
    private boolean isAppliedEverywhere(ByteString key) {
        Partition partition = partitionOf(key);
        ReadRequest read =
                ReadRequest.newBuilder()
                        .setPartition(reference(partition))
                        .setConsistency(Consistency.EVENTUAL)
                        .setKeys(KeysRead.newBuilder().addKeys(key))
                        .build();
        ReadRequest strong = read.toBuilder().setConsistency(Consistency.STRONG).build();
        long applied = appliedIndex(partition.getLeader(), strong);
        return applied > 0
                && partition.getReplicasList().stream()
                        .map(replica -> replica.substring(0, replica.lastIndexOf('.')))
                        .allMatch(node -> appliedIndex(node, read) >= applied);
    }

    /// @return 0 if the node does not serve the read
    private long appliedIndex(String nodeId, ReadRequest read) {
        return call(nodeId, node -> node.read(read))
                .filter(response -> !response.hasError())
                .map(ReadResponse::getAppliedIndex)
                .orElse(0L);
    }

    private Partition partitionOf(ByteString key) {
        return client.admin().describe().getPartitionsList().stream()
                .map(PartitionStatus::getPartition)
                .filter(each -> range(each).contains(ItemCodec.fromWire(key)))
                .findFirst()
                .orElseThrow();
    }

    /// @return empty if there is no such node, as for a partition without a leader
    private <T> Optional<T> call(String nodeId, Function<StorageBlockingStub, T> request) {
        Optional<String> address =
                client.admin().describe().getNodesList().stream()
                        .map(NodeStatus::getNode)
                        .filter(node -> node.getId().equals(nodeId))
                        .map(Node::getStorageAddress)
                        .findFirst();
        if (address.isEmpty()) {
            return Optional.empty();
        }
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(address.get()).usePlaintext().build();
        try {
            return Optional.of(request.apply(StorageGrpc.newBlockingStub(channel)));
        } finally {
            channel.shutdownNow();
        }
    }

    private static PartitionRef reference(Partition partition) {
        return PartitionRef.newBuilder()
                .setId(partition.getId())
                .setEpoch(partition.getEpoch())
                .build();
    }

    private static KeyRange range(Partition partition) {
        return ClusterCodec.range(partition.getRange().getStart(), partition.getRange().getEnd());
    }
}
