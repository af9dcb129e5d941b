package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.partition.ttl.TtlEntries;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Change;
import io.kvasir.proto.internal.v1.ChangeKind;
import io.kvasir.proto.internal.v1.Delete;
import io.kvasir.proto.internal.v1.ListShardsRequest;
import io.kvasir.proto.internal.v1.ListShardsResponse;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.proto.internal.v1.Shard;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A table's stream at three nodes with real logs and stores.
class StreamIT {
    private static final PartitionId PARTITION = new PartitionId(7);
    private static final KeyspaceId TABLE = KeyspaceId.ofCounter(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final String DIGITS = "2345678901234567890123456789012345678";

    @TempDir Path directory;
    private TestNodes nodes;

    @BeforeEach
    void start() {
        nodes = new TestNodes(directory);
        ALL.forEach(nodes::start);
        nodes.bootstrap(PARTITION, "n1", "n2", "n3");
        nodes.leader(PARTITION);
        nodes.join(new ClusterId(7), PARTITION, "n1", "n2", "n3");
        setRules(1, Optional.empty());
    }

    private void setRules(long version, Optional<TtlRule> ttl) {
        StreamRule stream = new StreamRule(1, StreamView.NEW_AND_OLD_IMAGES, 24, false, List.of());
        TableRules rules =
                new TableRules(version, ttl, List.of(), List.of("pk"))
                        .with(new TableStreams(List.of(stream), 0));
        submit(
                SystemCommand.exclusive(
                        (state, nowMs, view) -> Maintenance.setRules(state, TABLE, rules)));
    }

    private void submit(SystemCommand command) {
        assertThat(
                        nodes.replicaOf(nodes.leader(PARTITION), PARTITION)
                                .proposer()
                                .submit(command)
                                .join())
                .isTrue();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private static Bytes key(String key) {
        return GlobalKey.of(TABLE, Bytes.utf8(key), Bytes.EMPTY);
    }

    private static Item item(String key, AttributeValue value) {
        return Item.of("pk", AttributeValue.of(key)).with("v", value);
    }

    private WriteResult put(String key, Item item) {
        return nodes.write(
                PARTITION,
                WriteOperation.newBuilder()
                        .setKey(ItemCodec.toWire(key(key)))
                        .setPut(
                                Put.newBuilder()
                                        .setItem(ItemCodec.toBytes(item))
                                        .setSizeBytes((int) ItemSize.of(item)))
                        .build());
    }

    private Shard shard() {
        ListShardsResponse response =
                await().atMost(TestNodes.TIMEOUT)
                        .until(
                                () ->
                                        nodes.stub(nodes.leader(PARTITION))
                                                .listShards(
                                                        ListShardsRequest.newBuilder()
                                                                .setPartition(
                                                                        TestNodes.reference(
                                                                                PARTITION, 1))
                                                                .setKeyspace(TABLE.value())
                                                                .setStream(1)
                                                                .build()),
                                reply -> !reply.hasError());
        assertThat(response.getVersion()).isGreaterThanOrEqualTo(response.getShards(0).getOpened());
        assertThat(response.getShardsList()).hasSize(1);
        return response.getShards(0);
    }

    private static ReadChangesRequest.Builder read(Shard shard) {
        return ReadChangesRequest.newBuilder()
                .setPartition(TestNodes.reference(PARTITION, 1))
                .setKeyspace(TABLE.value())
                .setStream(1)
                .setShard(shard.getId());
    }

    @Test
    void followerWithLittleSpaceMakesTheLeaderDiscardTheOldestChanges() {
        SplittableRandom random = new SplittableRandom(1);
        List<Long> versions = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            byte[] value = new byte[40_000];
            random.nextBytes(value);
            Item item = item("k" + i, AttributeValue.of(Bytes.ofOwned(value)));
            versions.add(put("k" + i, item).getVersion());
        }
        Shard shard = shard();
        String follower = nodes.follower(PARTITION);
        nodes.awaitCaughtUp(PARTITION, follower);
        nodes.stop(follower);
        nodes.changeLogLimits.put(follower, 1L << 20);
        nodes.start(follower);
        nodes.join(new ClusterId(7), PARTITION, "n1", "n2", "n3");

        ReadChangesResponse page =
                await().atMost(TestNodes.TIMEOUT)
                        .until(
                                () ->
                                        nodes.stub(nodes.leader(PARTITION))
                                                .readChanges(read(shard).build()),
                                response -> response.getTrimmedTo() > 0);

        assertThat(page.getTrimmedTo()).isBetween(versions.get(70), versions.get(85));
        assertThat(page.getChangesList())
                .extracting(Change::getVersion)
                .containsExactlyElementsOf(
                        versions.stream().filter(each -> each >= page.getTrimmedTo()).toList());
    }

    @Test
    void everyReplicaReturnsSameChangePages() {
        Item red = item("a", AttributeValue.of("red"));
        Item blue = item("a", AttributeValue.of("blue"));
        put("a", red);
        put("a", red);
        put("a", blue);
        nodes.write(
                PARTITION,
                WriteOperation.newBuilder()
                        .setKey(ItemCodec.toWire(key("a")))
                        .setDelete(Delete.getDefaultInstance())
                        .build());
        put("b", item("b", AttributeValue.of("green")));
        Shard shard = shard();
        for (String name : ALL) {
            nodes.awaitReplicaCaughtUp(PARTITION, name);
            List<Change> changes = new ArrayList<>();
            ReadChangesResponse page;
            do {
                ReadChangesRequest.Builder request = read(shard).setLimit(1);
                if (!changes.isEmpty()) {
                    request.setFrom(changes.getLast().getVersion())
                            .setAfterKey(changes.getLast().getKey());
                }
                page = nodes.stub(name).readChanges(request.build());
                assertThat(page.getError().getMessage()).isEmpty();
                changes.addAll(page.getChangesList());
            } while (page.getMore());
            assertThat(changes)
                    .extracting(Change::getKind)
                    .containsExactly(
                            ChangeKind.INSERT,
                            ChangeKind.MODIFY,
                            ChangeKind.REMOVE,
                            ChangeKind.INSERT);
            assertThat(changes.get(1).getOldImage()).isEqualTo(ItemCodec.toBytes(red));
            assertThat(changes.get(1).getNewImage()).isEqualTo(ItemCodec.toBytes(blue));
            assertThat(changes.get(2).hasNewImage()).isFalse();
            assertThat(page.getCompleteTo()).isGreaterThanOrEqualTo(changes.getLast().getVersion());
        }
        ReadChangesResponse unknown =
                nodes.stub(nodes.leader(PARTITION))
                        .readChanges(read(shard).setShard("none").build());
        assertThat(unknown.getError().getCode()).isEqualTo(ErrorCode.TRIMMED.number());
    }

    @Test
    void recordsExpiredItemAsOldImageWhenReplaced() {
        setRules(2, Optional.of(new TtlRule(Bytes.utf8("v"), 2, false, Optional.empty())));
        long now = System.currentTimeMillis() / 1_000;
        // No item that expires in this hour is deleted from now on.
        long step = TtlKey.lastOver(now + 3_600);
        submit(SystemCommand.exclusive((state, nowMs, view) -> TtlEntries.open(state, step)));
        Item expired = item("a", AttributeValue.of(now - 10));
        put("a", expired);
        assertThat(put("a", item("a", AttributeValue.of("new"))).getOldSizeBytes())
                .as("who writes sees no item")
                .isZero();
        List<Change> changes =
                nodes.stub(nodes.leader(PARTITION))
                        .readChanges(read(shard()).setLimit(10).build())
                        .getChangesList();
        assertThat(changes)
                .extracting(Change::getKind)
                .containsExactly(ChangeKind.INSERT, ChangeKind.MODIFY);
        assertThat(changes.getLast().getOldImage()).isEqualTo(ItemCodec.toBytes(expired));
        assertThat(changes.getLast().getExpired()).isFalse();
    }

    @Test
    void readerAtEndWaitsForNextChange() throws Exception {
        put("a", item("a", AttributeValue.of("red")));
        Shard shard = shard();
        String follower = nodes.follower(PARTITION);
        nodes.awaitReplicaCaughtUp(PARTITION, follower);
        ReadChangesRequest.Builder next = read(shard);
        next.setFrom(nodes.stub(follower).readChanges(next.build()).getCompleteTo() + 1);
        ReadChangesResponse none = nodes.stub(follower).readChanges(next.setWaitMs(50).build());
        assertThat(none.getChangesList()).isEmpty();
        CompletableFuture<ReadChangesResponse> response =
                CompletableFuture.supplyAsync(
                        () -> nodes.stub(follower).readChanges(next.setWaitMs(9_000).build()));
        put("b", item("b", AttributeValue.of("blue")));
        assertThat(response.get(20, TimeUnit.SECONDS).getChangesList())
                .extracting(Change::getKey)
                .containsExactly(ItemCodec.toWire(key("b")));
    }

    /// Long numbers and tiny values take the most space in the log.
    @ParameterizedTest
    @ValueSource(strings = {DIGITS, ""})
    void recordsOldAndNewImagesOfLargestItems(String digits) {
        Item before = largest("1" + digits);
        Item after = largest("2" + digits);
        assertThat(put("a", before).getError().getMessage()).isEmpty();
        assertThat(put("a", after).getError().getMessage()).isEmpty();
        Shard shard = shard();
        for (String name : ALL) {
            nodes.awaitReplicaCaughtUp(PARTITION, name);
            ReadChangesResponse first = nodes.stub(name).readChanges(read(shard).build());
            assertThat(first.getChangesList()).as(first.getError().toString()).hasSize(1);
            Change insert = first.getChanges(0);
            ReadChangesResponse second =
                    nodes.stub(name)
                            .readChanges(
                                    read(shard)
                                            .setFrom(insert.getVersion())
                                            .setAfterKey(insert.getKey())
                                            .build());
            assertThat(ItemCodec.fromBytes(second.getChanges(0).getOldImage())).isEqualTo(before);
            assertThat(ItemCodec.fromBytes(second.getChanges(0).getNewImage())).isEqualTo(after);
        }
    }

    private static Item largest(String text) {
        AttributeValue number = new AttributeValue.NumberValue(Decimal.parse(text));
        long each =
                ItemSize.of(item("a", new AttributeValue.ListValue(List.of(number, number))))
                        - ItemSize.of(item("a", new AttributeValue.ListValue(List.of(number))));
        long empty = ItemSize.of(item("a", new AttributeValue.ListValue(List.of())));
        int count = (int) ((Limits.ITEM_BYTES_MAX - empty) / each);
        Item item = item("a", new AttributeValue.ListValue(Collections.nCopies(count, number)));
        assertThat(ItemSize.of(item))
                .isBetween((long) Limits.ITEM_BYTES_MAX - each, (long) Limits.ITEM_BYTES_MAX);
        return item;
    }
}
