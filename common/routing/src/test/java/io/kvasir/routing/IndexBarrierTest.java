package io.kvasir.routing;

import static io.kvasir.routing.RoutingCoreFixture.core;
import static io.kvasir.routing.RoutingCoreFixture.failure;
import static io.kvasir.routing.RoutingCoreFixture.item;
import static io.kvasir.routing.RoutingCoreFixture.put;
import static io.kvasir.routing.RoutingCoreFixture.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.session.SessionToken;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests of the read barrier that a router passes before a strong read of a global index.
@Timeout(120)
class IndexBarrierTest {
    private static final Item SHOWN = item("p", 1, "same");

    private FakeCluster cluster;
    private RoutingCore core;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(3);
        core = core(cluster);
        ItemOrder order = ItemOrder.of(FakeCluster.TABLE, Optional.of("by-text"));
        cluster.items().put(order.key(SHOWN), ItemCodec.toBytes(SHOWN));
    }

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    private CompletableFuture<Page> read(ReadOptions options, long millis) {
        return read(new ByIndex("by-text", false), options, millis);
    }

    private CompletableFuture<Page> read(ByIndex index, ReadOptions options, long millis) {
        PageOptions page =
                PageOptions.DEFAULT
                        .withSubstitutions(
                                new Substitutions(
                                        Map.of("#t", "text"),
                                        Map.of(":t", AttributeValue.of("same"))))
                        .withRead(options);
        Query query =
                new Query(FakeCluster.TABLE.name(), Optional.of(index), "#t = :t", false, page);
        return core.data().query(query, within(millis));
    }

    private List<PassFeedRequest> barriers() {
        return Stream.of(1, 2, 3)
                .flatMap(number -> cluster.node(number).feedBarriers().stream())
                .toList();
    }

    @Test
    void coversTheWholeTableEvenWithAStaleMap() {
        Item early = item("a", 1, "x");
        Item late = item("b", 1, "x");
        cluster.split(ItemKeys.ofItem(FakeCluster.TABLE, early), 2);
        cluster.split(ItemKeys.ofItem(FakeCluster.TABLE, late), 3);

        Page page = DataPlane.await(read(ReadOptions.STRONG, 60_000));

        assertThat(page.items()).extracting(EncodedItem::item).containsExactly(SHOWN);
        List<Long> requested =
                barriers().stream()
                        .filter(barrier ->
                                cluster.map().partitions().stream()
                                        .anyMatch(owners ->
                                                owners.id().value()
                                                                == barrier.getPartition().getId()
                                                        && owners.epoch().value()
                                                                == barrier.getPartition()
                                                                        .getEpoch()))
                        .map(barrier -> barrier.getPartition().getId())
                        .toList();
        assertThat(requested).contains(1L, 2L, 3L);
        assertThat(
                        Stream.of(1, 2, 3)
                                .flatMap(number -> cluster.node(number).reads().stream())
                                .map(read -> read.getConsistency()))
                .isNotEmpty()
                .containsOnly(Consistency.STRONG);
    }

    @Test
    void strongIndexReadsSettingPassesTheBarrierAndChargesAnEventualRead() {
        Page eventual = DataPlane.await(read(ReadOptions.EVENTUAL, 60_000));
        core.close();
        core =
                RoutingCore.start(
                        RoutingCoreFixture.CONFIG.withStrongIndexReads(true), RoutingEvents.NONE);
        core.cache().update(cluster.update(1));

        Page page = DataPlane.await(read(ReadOptions.EVENTUAL, 60_000));

        assertThat(barriers()).isNotEmpty();
        assertThat(page.items()).extracting(EncodedItem::item).containsExactly(SHOWN);
        assertThat(page.info().capacityUnits()).isEqualTo(eventual.info().capacityUnits());
    }

    @Test
    void cacheFillReadsTheLeaderWithoutTheBarrier() {
        Page page =
                DataPlane.await(
                        read(
                                new ByIndex("by-text", false).withoutBarrier(),
                                ReadOptions.STRONG,
                                60_000));

        assertThat(barriers()).isEmpty();
        assertThat(page.items()).extracting(EncodedItem::item).containsExactly(SHOWN);
        assertThat(Stream.of(1, 2, 3).flatMap(number -> cluster.node(number).reads().stream()))
                .singleElement()
                .matches(read -> read.getConsistency() == Consistency.STRONG);
    }

    @Test
    void eventualReadSkipsTheBarrier() {
        DataPlane.await(read(ReadOptions.EVENTUAL, 60_000));
        assertThat(barriers()).isEmpty();
    }

    private Set<Long> partitionsRequested() {
        return barriers().stream()
                .map(barrier -> barrier.getPartition().getId())
                .collect(Collectors.toSet());
    }

    @Test
    void sessionWaitsOnlyForPartitionsItWroteTo() {
        Item written = item("a", 1, "x");
        cluster.split(ItemKeys.ofItem(FakeCluster.TABLE, written), 2);
        cluster.split(ItemKeys.ofItem(FakeCluster.TABLE, item("b", 1, "x")), 3);
        core.cache().update(cluster.update(2));
        SessionToken session =
                DataPlane.await(core.data().put(put(written, ""), within(60_000))).info().session();

        ReadOptions own = ReadOptions.EVENTUAL.withSession(session);
        assertThat(DataPlane.await(read(own, 60_000)).items()).hasSize(1);

        assertThat(partitionsRequested()).containsExactly(2L);
    }

    @Test
    void sessionWaitsForTheWholeTableAfterASplit() {
        Item written = item("a", 1, "x");
        SessionToken session =
                DataPlane.await(core.data().put(put(written, ""), within(60_000))).info().session();
        cluster.split(ItemKeys.ofItem(FakeCluster.TABLE, written), 2);

        ReadOptions own = ReadOptions.EVENTUAL.withSession(session);
        assertThat(DataPlane.await(read(own, 60_000)).items()).hasSize(1);

        assertThat(partitionsRequested()).containsExactlyInAnyOrder(1L, 2L);
        assertThat(cluster.node(1).feedBarriers().getLast().getPartition().getId()).isEqualTo(2);
    }

    @Test
    void aSessionStopsWaitingForASealedPartitionOnceTheMapHasTheMerge() {
        Item written = item("a", 1, "x");
        cluster.split(ItemKeys.ofItem(FakeCluster.TABLE, written), 2);
        core.cache().update(cluster.update(2));
        SessionToken session =
                DataPlane.await(core.data().put(put(written, ""), within(60_000))).info().session();
        cluster.merge(ItemKeys.ofItem(FakeCluster.TABLE, written));
        cluster.node(1)
                .onPassFeed(request -> {
                    core.cache().update(cluster.update(3));
                    PassFeedResponse.Builder sealed = PassFeedResponse.newBuilder();
                    sealed.getErrorBuilder().setCode(ErrorCode.REJECTED.number());
                    return request.getPartition().getId() == 2 ? sealed.build() : null;
                });

        ReadOptions own = ReadOptions.EVENTUAL.withSession(session);
        assertThat(DataPlane.await(read(own, 30_000)).items()).hasSize(1);
    }

    @Test
    void waitResumesAtTheNewLeader() {
        cluster.node(1)
                .onPassFeed(request -> {
                    boolean first = request.getVersion() == 0;
                    cluster.lead(cluster.map().partitions().getFirst().id(), cluster.node(2));
                    return first ? PassFeedResponse.newBuilder().setVersion(77).build() : null;
                });

        assertThat(DataPlane.await(read(ReadOptions.STRONG, 60_000)).items()).hasSize(1);
        assertThat(cluster.node(2).feedBarriers())
                .extracting(PassFeedRequest::getVersion)
                .isNotEmpty()
                .containsOnly(77L);
    }

    @Test
    void laggingIndexFailsWithARetryableErrorThatNamesIt() {
        cluster.node(1).onPassFeed(_ -> PassFeedResponse.newBuilder().setVersion(77).build());

        RequestFailure failure = failure(read(ReadOptions.STRONG, 500));

        assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(failure.message()).contains("by-text");
    }

    @Test
    void concurrentReadersShareBarriers() {
        AtomicInteger passing = new AtomicInteger();
        cluster.node(1)
                .onPassFeed(_ -> {
                    passing.incrementAndGet();
                    return null;
                });
        List<CompletableFuture<Page>> readers =
                Stream.generate(() -> read(ReadOptions.STRONG, 60_000)).limit(500).toList();
        readers.forEach(reader -> assertThat(DataPlane.await(reader).items()).hasSize(1));
        assertThat(passing.get()).isBetween(1, 250);
    }
}
