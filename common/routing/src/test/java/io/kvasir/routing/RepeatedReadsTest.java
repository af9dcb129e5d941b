package io.kvasir.routing;

import static io.kvasir.routing.RoutingCoreFixture.core;
import static io.kvasir.routing.RoutingCoreFixture.failure;
import static io.kvasir.routing.RoutingCoreFixture.item;
import static io.kvasir.routing.RoutingCoreFixture.key;
import static io.kvasir.routing.RoutingCoreFixture.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of strong reads whose repetition, after resolving a lock, reaches keys that the first
/// response did not serve. Each of three items is locked by a different committed transaction.
@Timeout(120)
class RepeatedReadsTest {
    private static final TableName TABLE = FakeCluster.TABLE.name();
    private static final Index LOCAL =
            new Index(
                    "local",
                    Index.Scope.LOCAL,
                    3,
                    FakeCluster.TABLE.keyspace(),
                    List.of(FakeCluster.TABLE.keySchema().partitionKey()),
                    List.of(new KeyAttribute("text", KeyType.S)),
                    IndexProjection.ALL,
                    Capacity.OnDemand.UNLIMITED,
                    Index.State.ACTIVE);
    private static final PageOptions PAGE = PageOptions.DEFAULT.withRead(ReadOptions.STRONG);
    private static final PageOptions COLLECTION =
            PAGE.withSubstitutions(
                    new Substitutions(Map.of(), Map.of(":p", AttributeValue.of("a"))));

    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.node(1);
    private final RoutingCore core = core(cluster);
    private final Caller caller = within(60_000);

    @BeforeEach
    void lockItems() {
        for (int sort = 1; sort <= 3; sort++) {
            cluster.items().put(at(sort), ItemCodec.toBytes(item("a", sort, "before")));
            cluster.locks().commit(at(sort), committed(sort));
        }
    }

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    @Test
    void batchResolvesTheLockOfAKeyThatWasThrottledAtFirst() {
        node.throttleOnce(at(2));
        assertThat(items(batch(Long.MAX_VALUE, 1, 2))).isEqualTo(committedItems(1, 2));
    }

    @Test
    void batchResolvesLocksAsItsKeysAreAdmittedOneByOne() {
        node.onRead(_ -> {
            IntStream.rangeClosed(node.reads().size() + 1, 3)
                    .forEach(sort -> node.throttleOnce(at(sort)));
            return null;
        });
        assertThat(items(batch(Long.MAX_VALUE, 1, 2, 3))).isEqualTo(committedItems(1, 2, 3));
    }

    @Test
    void batchIgnoresNewLocksOnKeysThatItWasServed() {
        node.onRead(_ -> {
            cluster.locks().commit(at(1), committed(1));
            return null;
        });
        assertThat(items(batch(Long.MAX_VALUE, 1, 2))).isEqualTo(committedItems(1, 2));
        assertThat(node.reads()).hasSize(2);
    }

    @Test
    void keysBeyondTheSizeLimitOfABatchAreCurrentWhenReadAgain() {
        node.throttleOnce(at(1));
        BatchGetReply first = batch(1, 1, 2);
        assertThat(items(first)).isEqualTo(committedItems(1));
        var rest = core.data().batchGet(new BatchGet(first.unprocessed()), caller);
        assertThat(items(DataPlane.await(rest))).isEqualTo(committedItems(2));
    }

    @Test
    void mergedReadsEachResolveTheirOwnLocks() {
        node.throttleOnce(at(2));
        List<CompletableFuture<BatchGetReply>> batches = new ArrayList<>();
        List<CompletableFuture<GetReply>> gets = new ArrayList<>();
        BatchScope.run(() -> {
            batches.add(core.data().batchGet(request(Long.MAX_VALUE, 1, 2), caller));
            gets.add(core.data().get(get(2), caller));
            gets.add(core.data().get(get(3), caller));
        });
        assertThat(items(DataPlane.await(batches.getFirst()))).isEqualTo(committedItems(1, 2));
        assertThat(failure(gets.getFirst()).code()).isEqualTo(ErrorCode.THROTTLED);
        assertThat(DataPlane.await(gets.getLast()).item().map(EncodedItem::item))
                .contains(committed(3));
        assertThat(node.reads().getFirst().getKeys().getKeysCount()).isEqualTo(3);
    }

    @Test
    void snapshotResolvesTheLockOfAThrottledKeyInItsFirstPass() {
        node.throttleOnce(at(2));
        var reply = core.data().transactGet(new TransactGet(List.of(get(1), get(2))), caller);
        assertThat(DataPlane.await(reply).items())
                .map(found -> found.item().orElseThrow().item())
                .isEqualTo(committedItems(1, 2));
        assertThat(node.reads())
                .as("second passes")
                .filteredOn(read -> read.getAdmission() == ReadAdmission.CONTINUATION)
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queryResolvesLocksBeyondItsFirstPage(boolean backward) {
        cluster.locks().commitDelete(at(backward ? 3 : 1));
        Query query = new Query(TABLE, "pk = :p", backward, COLLECTION.withLimit(1));
        assertThat(items(core.data().query(query, caller))).isEqualTo(committedItems(2));
    }

    @Test
    void scanResolvesLocksBeyondAFirstPageThatEndedAtItsSizeLimit() {
        cluster.items().put(at(1), ItemCodec.toBytes(item("a", 1, "x".repeat(2_000))));
        PageOptions small =
                new PageOptions(
                        "",
                        "",
                        Substitutions.NONE,
                        0,
                        Optional.empty(),
                        false,
                        ReadOptions.STRONG,
                        1_000);
        assertThat(items(core.data().scan(new Scan(TABLE, small), caller)))
                .isEqualTo(committedItems(1, 2, 3));
    }

    @Test
    void localIndexQueryResolvesLocksOfItemsThatMoveOntoItsPage() {
        cluster.index(List.of(LOCAL));
        var table = ClusterCodec.toWire(FakeCluster.TABLE.with(List.of(LOCAL)));
        core.cache().update(cluster.update(2).toBuilder().setTables(0, table).build());
        Item first = item("a", 3, "a");
        cluster.locks().commit(at(3), first);
        var index = Optional.of(new ByIndex(LOCAL.name(), false));
        Query query = new Query(TABLE, index, "pk = :p", false, COLLECTION.withLimit(2));
        assertThat(items(core.data().query(query, caller))).containsExactly(first, committed(1));
    }

    private static Bytes at(int sort) {
        return ItemKeys.ofItem(FakeCluster.TABLE, key("a", sort));
    }

    private static Item committed(int sort) {
        return item("a", sort, "committed");
    }

    private static List<Item> committedItems(int... sorts) {
        return IntStream.of(sorts).mapToObj(RepeatedReadsTest::committed).toList();
    }

    private static GetItem get(int sort) {
        return new GetItem(TABLE, key("a", sort), ReadOptions.STRONG);
    }

    private static BatchGet request(long bytesMax, int... sorts) {
        List<Item> keys = IntStream.of(sorts).mapToObj(sort -> key("a", sort)).toList();
        return new BatchGet(
                List.of(new BatchGet.KeysOfTable(TABLE, keys, ReadOptions.STRONG)), bytesMax);
    }

    private BatchGetReply batch(long bytesMax, int... sorts) {
        return DataPlane.await(core.data().batchGet(request(bytesMax, sorts), caller));
    }

    private static List<Item> items(BatchGetReply reply) {
        return reply.tables().getFirst().items().stream().map(EncodedItem::item).toList();
    }

    private static List<Item> items(CompletableFuture<Page> page) {
        return DataPlane.await(page).items().stream().map(EncodedItem::item).toList();
    }
}
