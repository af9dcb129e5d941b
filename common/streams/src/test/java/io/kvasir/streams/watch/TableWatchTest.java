package io.kvasir.streams.watch;

import static io.kvasir.streams.StreamsFixture.core;
import static io.kvasir.streams.StreamsFixture.failure;
import static io.kvasir.streams.StreamsFixture.item;
import static io.kvasir.streams.StreamsFixture.within;
import static io.kvasir.testkit.cluster.FakeCluster.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.ItemChange;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.proto.v1.WatchResponse;
import io.kvasir.proto.v1.WatchStart;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class TableWatchTest {
    private FakeCluster cluster;
    private RoutingCore core;
    private TableWatches watches;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(2);
        connect();
    }

    private void connect() {
        core = core(cluster);
        watches = new TableWatches(ChangeStreams.of(core), core.tables());
    }

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    private long change(String name, int count) {
        Map<Bytes, ByteString> items = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            Item item = item(name, i, "v");
            items.put(ItemKeys.ofItem(TABLE, item), ItemCodec.toBytes(item));
        }
        return cluster.stream().change(items);
    }

    private static WatchRequest.Builder request() {
        return WatchRequest.newBuilder().setTable(TABLE.name().value());
    }

    private TableWatch begin(WatchRequest.Builder request) {
        return DataPlane.await(watches.begin(request.build(), within(10_000)));
    }

    private static WatchResponse next(TableWatch watch) {
        try {
            return WatchResponse.parseFrom(
                    DataPlane.await(watch.next()).orElseThrow().toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void readsAgainWhatWasThrottledOrCouldNotBeBuffered() {
        cluster.split(ItemKeys.ofItem(TABLE, item("k0", 0, "v")), 2);
        IntStream.range(0, 20).forEach(i -> change("k" + i, 1));
        HeldReads streams = new HeldReads(ChangeStreams.of(core), new LinkedBlockingQueue<>());
        watches = new TableWatches(streams, core.tables(), new BufferedPages(0));
        TableWatch watch = begin(request().setStart(WatchStart.BEGINNING));
        next(watch);

        var first = watch.next();
        while (streams.held.size() < 2) {
            streams.next().pass();
        }
        HeldReads.Read one = streams.next();
        HeldReads.Read unawaited = streams.next();
        one.result.completeExceptionally(
                new RequestFailedException(ErrorCode.THROTTLED, "no memory"));
        streams.next().pass();
        int received = DataPlane.await(first).orElseThrow().getChangesCount();
        unawaited.pass();
        var second = watch.next();

        assertThat(second).isNotDone();
        while (!second.isDone()) {
            streams.next().pass();
        }
        assertThat(received + DataPlane.await(second).orElseThrow().getChangesCount())
                .isEqualTo(20);
        watch.close();
    }

    /// Streams whose reads end when the test says so. Long polls never end.
    private record HeldReads(ChangeStreams real, BlockingQueue<Read> held)
            implements ChangeStreams {
        record Read(Supplier<ChangePage> page, CompletableFuture<ChangePage> result) {
            void pass() {
                result.complete(page.get());
            }
        }

        Read next() {
            return Uninterruptibles.takeUninterruptibly(held);
        }

        @Override
        public CompletableFuture<ChangePage> read(ReadChanges request, Caller caller) {
            Read read =
                    new Read(
                            () -> DataPlane.await(real.read(request, caller)),
                            new CompletableFuture<>());
            if (request.maxWait().isZero()) {
                held.add(read);
            }
            return read.result;
        }

        @Override
        public CompletableFuture<List<Shard>> shards(
                Table table, ChangeStream stream, Caller caller) {
            return CompletableFuture.completedFuture(
                    DataPlane.await(real.shards(table, stream, caller)));
        }

        @Override
        public CompletableFuture<SequencedMap<Shard, Position>> latest(
                Table table, ChangeStream stream, Caller caller) {
            return real.latest(table, stream, caller);
        }

        @Override
        public CompletableFuture<Position> latest(
                Table table, ChangeStream stream, Shard shard, Caller caller) {
            return real.latest(table, stream, shard, caller);
        }
    }

    @Test
    void deliversEachChangeOnceInOrderPerItem() {
        for (long seed = 1; seed <= 3; seed++) {
            Random random = new Random(seed);
            stop();
            start();
            int before = random.nextInt(40);
            for (int i = 0; i < before; i++) {
                change("k" + random.nextInt(20), 1 + random.nextInt(4));
            }
            TableWatch watch = begin(request().setStart(WatchStart.BEGINNING));
            Map<Item, Long> latest = new HashMap<>();
            Set<List<Object>> seen = new HashSet<>();
            int written = 0;
            int child = 2;
            while (written < 60 || seen.size() < cluster.stream().changes().size()) {
                for (int i = random.nextInt(3); i > 0 && written < 60; i--, written++) {
                    change("k" + random.nextInt(20), 1 + random.nextInt(4));
                }
                if (random.nextInt(8) == 0 && child < 6) {
                    Item at = item("k" + random.nextInt(20), 0, "v");
                    cluster.split(ItemKeys.ofItem(TABLE, at), child++);
                }
                if (seen.size() == cluster.stream().changes().size()) {
                    continue;
                }
                WatchResponse reported = next(watch);
                for (ItemChange change : reported.getChangesList()) {
                    Item key = ItemCodec.fromWire(change.getKey());
                    assertThat(seen.add(List.of(key, change.getVersion()))).isTrue();
                    assertThat(latest.getOrDefault(key, 0L)).isLessThan(change.getVersion());
                    latest.put(key, change.getVersion());
                }
                if (random.nextInt(4) == 0) {
                    watch.close();
                    watch = begin(request().setPosition(reported.getPosition()));
                }
            }
            watch.close();
        }
    }

    @Test
    void watchFromNowDeliversOnlyLaterWrites() {
        change("a", 3);
        TableWatch watch = begin(request().setStart(WatchStart.NOW));
        assertThat(next(watch).getChangesList()).isEmpty();
        change("b", 1);
        assertThat(next(watch).getChangesList())
                .singleElement()
                .satisfies(change ->
                        assertThat(ItemCodec.fromWire(change.getNewItem()))
                                .isEqualTo(item("b", 0, "v")));
        watch.close();
    }

    @Test
    void idleWatchReceivesItsPosition() {
        TableWatch watch = begin(request().setStart(WatchStart.NOW));
        ByteString begun = next(watch).getPosition();
        WatchResponse beat = next(watch);
        assertThat(begun.isEmpty()).isFalse();
        assertThat(beat.getChangesList()).isEmpty();
        watch.close();
        change("b", 2);
        TableWatch later = begin(request().setPosition(beat.getPosition()));
        List<ItemChange> found = new ArrayList<>();
        while (found.size() < 2) {
            found.addAll(next(later).getChangesList());
        }
        assertThat(found).hasSize(2);
        later.close();
    }

    @Test
    void rejectsAnInvalidRequestNamingTheField() {
        assertThat(failure(watches.begin(request().build(), within(5_000))).message())
                .contains("start, time_ms and position are missing");
        assertThat(
                        failure(
                                        watches.begin(
                                                request()
                                                        .setPosition(ByteString.copyFromUtf8("no"))
                                                        .build(),
                                                within(5_000)))
                                .code())
                .isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(failure(watches.begin(request().setTimeMs(-1).build(), within(5_000))).message())
                .contains("time_ms is -1");
    }

    @Test
    void rejectsAPositionInAShardThatWasTrimmedAsAWhole() {
        change("a", 1);
        ByteString before = position(request().setStart(WatchStart.NOW));
        change("a", 1);
        cluster.split(ItemKeys.ofItem(TABLE, item("b", 0, "v")), 2);
        core.close();
        connect();
        ByteString after = position(request().setStart(WatchStart.NOW));
        cluster.stream().trimClosedShards();

        assertThat(
                        failure(
                                        watches.begin(
                                                request().setPosition(before).build(),
                                                within(10_000)))
                                .code())
                .isEqualTo(ErrorCode.TRIMMED);
        ByteString resumed = position(request().setPosition(after));
        long version = change("a", 1);
        try (TableWatch watch = begin(request().setPosition(resumed))) {
            assertThat(next(watch).getChangesList()).isEmpty();
            assertThat(next(watch).getChanges(0).getVersion()).isEqualTo(version);
        }
    }

    private ByteString position(WatchRequest.Builder request) {
        try (TableWatch watch = begin(request)) {
            return next(watch).getPosition();
        }
    }

    @Test
    void trimmedChangesEndAWatch() {
        change("a", 1);
        TableWatch first = begin(request().setStart(WatchStart.BEGINNING));
        assertThat(next(first).getChangesList()).isEmpty();
        ByteString position = next(first).getPosition();
        first.close();
        change("a", 1);
        cluster.stream().trim(change("a", 1));
        // The first watch's last poll may have buffered these changes in its routing core.
        core.close();
        connect();
        TableWatch late = begin(request().setPosition(position));
        assertThat(next(late).getChangesList()).isEmpty();
        assertThat(failure(late.next()).code()).isEqualTo(ErrorCode.TRIMMED);
    }
}
