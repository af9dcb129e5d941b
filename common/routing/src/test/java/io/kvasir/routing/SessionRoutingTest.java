package io.kvasir.routing;

import static io.kvasir.routing.RoutingCoreFixture.core;
import static io.kvasir.routing.RoutingCoreFixture.item;
import static io.kvasir.routing.RoutingCoreFixture.key;
import static io.kvasir.routing.RoutingCoreFixture.put;
import static io.kvasir.routing.RoutingCoreFixture.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.session.SessionToken;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Session reads through a router with an old map, at replicas that lag behind a split or merge.
@Timeout(120)
class SessionRoutingTest {
    private static final TableName TABLE = FakeCluster.TABLE.name();
    private static final Item WRITTEN = item("a", 5, "x");

    private final FakeCluster cluster = new FakeCluster(3);
    private final RoutingCore reader = core(cluster);

    enum Read {
        GET,
        BATCH,
        QUERY,
        SCAN
    }

    @AfterEach
    void stop() {
        reader.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void seesItsWriteInTheChildOfASplit(Read read) {
        lagBehind();
        cluster.split(at(1), 2);
        assertThat(read(read, write())).containsExactly(WRITTEN);
    }

    @ParameterizedTest
    @EnumSource
    void seesItsWriteInAMergedPartition(Read read) {
        mergeUnnoticed();
        assertThat(read(read, write())).containsExactly(WRITTEN);
    }

    @Test
    void seesItsWriteWithATokenThatHasNoEpochs() {
        mergeUnnoticed();
        var wire = io.kvasir.proto.internal.v1.SessionToken.newBuilder();
        wire.addPositionsBuilder()
                .setPartition(1)
                .setAppliedIndex(write().appliedIndexMin(new PartitionId(1)));
        assertThat(read(Read.GET, SessionToken.parse(wire.build().toByteString())))
                .containsExactly(WRITTEN);
    }

    @Test
    void seesAWriteThatAnOverflowDroppedFromTheToken() {
        lagBehind();
        cluster.split(at(1), 2);
        SessionToken session = write();
        for (int i = 0; i < SessionToken.PARTITIONS_MAX; i++) {
            session = session.merge(SessionToken.of(new PartitionId(10 + i), Epoch.FIRST, 1));
        }
        // The response to a request from before the split arrives last.
        session = session.merge(SessionToken.of(new PartitionId(1), Epoch.FIRST, 1));
        assertThat(read(Read.GET, session)).containsExactly(WRITTEN);
    }

    @Test
    void seesItsWriteAfterALaggingNodeHasSetTheMapBack() {
        Partition merged = mergeUnnoticed();
        reader.cache().update(cluster.update(3));
        assertThat(reader.cache().correct(List.of(merged))).isTrue();
        assertThat(read(Read.GET, write())).containsExactly(WRITTEN);
    }

    @Test
    void readsStayEventualOnceTheMapHasTheSplit() {
        SessionToken session = write();
        cluster.split(at(9), 2);
        session = session.merge(write());
        cluster.split(at(1), 3);
        reader.cache().update(cluster.update(2));

        assertThat(read(Read.SCAN, SessionToken.parse(session.toBytes()))).containsExactly(WRITTEN);
        assertThat(
                        IntStream.rangeClosed(1, 3)
                                .boxed()
                                .flatMap(i -> cluster.node(i).reads().stream()))
                .extracting(ReadRequest::getConsistency)
                .containsOnly(Consistency.EVENTUAL);
    }

    /// @return the partition that was merged away, which the reader's map still has
    private Partition mergeUnnoticed() {
        cluster.split(at(1), 2);
        reader.cache().update(cluster.update(2));
        Partition right = cluster.map().at(at(1));
        lagBehind();
        cluster.merge(at(1));
        return right;
    }

    /// From now on, eventual reads of the partition that holds the item find it empty, as on a
    /// replica that has applied nothing since.
    private void lagBehind() {
        Partition old = cluster.map().at(at(5));
        for (int i = 1; i <= 3; i++) {
            cluster.node(i)
                    .onRead(request -> {
                        boolean served =
                                request.getConsistency() == Consistency.EVENTUAL
                                        && request.getPartition().getId() == old.id().value()
                                        && request.getPartition().getEpoch() == old.epoch().value();
                        ReadResponse.Builder empty = ReadResponse.newBuilder();
                        request.getKeys()
                                .getKeysList()
                                .forEach(_ -> empty.addItems(StoredItem.getDefaultInstance()));
                        return served ? empty.build() : null;
                    });
        }
    }

    private static Bytes at(long sort) {
        return ItemKeys.ofKey(FakeCluster.TABLE, key("a", sort));
    }

    /// Through another router, which has the current map.
    private SessionToken write() {
        try (RoutingCore writer = core(cluster)) {
            return DataPlane.await(writer.data().put(put(WRITTEN, ""), within(60_000)))
                    .info()
                    .session();
        }
    }

    private List<Item> read(Read read, SessionToken session) {
        ReadOptions options = ReadOptions.EVENTUAL.withSession(session);
        PageOptions page = PageOptions.DEFAULT.withRead(options);
        DataPlane data = reader.data();
        Caller caller = within(60_000);
        List<EncodedItem> items =
                switch (read) {
                    case GET ->
                            DataPlane.await(
                                            data.get(
                                                    new GetItem(TABLE, key("a", 5), options),
                                                    caller))
                                    .item()
                                    .stream()
                                    .toList();
                    case BATCH -> {
                        var keys =
                                new BatchGet.KeysOfTable(
                                        TABLE, List.of(key("a", 0), key("a", 5)), options);
                        yield DataPlane.await(data.batchGet(new BatchGet(List.of(keys)), caller))
                                .tables()
                                .getFirst()
                                .items();
                    }
                    case QUERY -> {
                        var values =
                                new Substitutions(Map.of(), Map.of(":a", AttributeValue.of("a")));
                        Query query =
                                new Query(TABLE, "pk = :a", true, page.withSubstitutions(values));
                        yield DataPlane.await(data.query(query, caller)).items();
                    }
                    case SCAN -> DataPlane.await(data.scan(new Scan(TABLE, page), caller)).items();
                };
        return items.stream().map(EncodedItem::item).toList();
    }
}
