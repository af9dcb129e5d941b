package io.kvasir.streams;

import static io.kvasir.streams.StreamsFixture.core;
import static io.kvasir.streams.StreamsFixture.failure;
import static io.kvasir.streams.StreamsFixture.item;
import static io.kvasir.streams.StreamsFixture.within;
import static io.kvasir.testkit.cluster.FakeCluster.TABLE;
import static io.kvasir.testkit.cluster.FakeStream.STREAM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.testkit.cluster.FakeCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ChangeStreamsTest {
    private FakeCluster cluster;
    private RoutingCore core;
    private ChangeStreams streams;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(3);
        core = core(cluster);
        streams = ChangeStreams.of(core);
    }

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    /// One write of the given number of items.
    private long change(String name, int count) {
        Map<Bytes, ByteString> items = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            Item item = item(name + i, i, "v");
            items.put(ItemKeys.ofItem(TABLE, item), ItemCodec.toBytes(item));
        }
        return cluster.stream().change(items);
    }

    private void split(String name, long child) {
        cluster.split(ItemKeys.ofItem(TABLE, item(name, 0, "v")), child);
    }

    private List<Shard> shards() {
        return DataPlane.await(streams.shards(TABLE, STREAM, within(10_000)));
    }

    private ChangePage read(Shard shard, Position after, int limit) {
        return DataPlane.await(request(shard, after, limit, 0));
    }

    private CompletableFuture<ChangePage> request(
            Shard shard, Position after, int limit, int waitMillis) {
        return streams.read(
                new ReadChanges(
                        TABLE, STREAM, shard, after, limit, 1 << 20, Duration.ofMillis(waitMillis)),
                within(10_000));
    }

    private static List<Item> items(List<Change> changes) {
        return changes.stream().map(change -> change.newImage().orElseThrow().item()).toList();
    }

    /// All current changes of a shard.
    private List<Change> all(Shard shard, Position after, int limit) {
        List<Change> found = new ArrayList<>();
        Optional<Position> next = Optional.of(after);
        boolean more = true;
        while (more && next.isPresent()) {
            ChangePage page = read(shard, next.get(), limit);
            assertThat(page.changes()).hasSizeLessThanOrEqualTo(limit);
            found.addAll(page.changes());
            next = page.next();
            more = !page.changes().isEmpty();
        }
        return found;
    }

    @Test
    void listsShardsOfAllPartitionsParentsFirst() {
        split("m", 2);
        split("p", 3);
        split("c", 4);
        List<Shard> shards = shards();
        assertThat(shards).hasSize(7);
        assertThat(shards.stream().filter(Shard::isOpen)).hasSize(4);
        Set<String> before = new HashSet<>();
        for (Shard shard : shards) {
            assertThat(before).containsAll(shard.parent().stream().toList());
            before.add(shard.id());
        }
    }

    @Test
    void aPageMayEndInTheMiddleOfAWrite() {
        change("a", 7);
        change("b", 1);
        Shard shard = shards().getFirst();
        List<Change> whole = read(shard, Position.BEGINNING, 100).changes();
        assertThat(whole).hasSize(8);
        assertThat(whole)
                .extracting(change -> change.position().rank())
                .containsExactly(1, 2, 3, 4, 5, 6, 7, 1);
        assertThat(all(shard, Position.BEGINNING, 3)).isEqualTo(whole);
        assertThat(all(shard, whole.get(4).position(), 1)).isEqualTo(whole.subList(5, 8));
    }

    @Test
    void mergesAShardAcrossPartitionsInOneOrderWithoutDuplicates() {
        for (long seed = 1; seed <= 4; seed++) {
            Random random = new Random(seed);
            stop();
            start();
            for (int i = 0; i < 60; i++) {
                change("k" + random.nextInt(1000), 1 + random.nextInt(5));
            }
            Shard first = shards().getFirst();
            List<Change> before = all(first, Position.BEGINNING, 1000);
            List<Change> found = new ArrayList<>();
            Optional<Position> next = Optional.of(Position.BEGINNING);
            int child = 2;
            while (next.isPresent()) {
                // A lagging replica responds after one that was ahead.
                cluster.stream()
                        .apply(cluster.node(1 + random.nextInt(3)), 100 + random.nextInt(90));
                if (random.nextInt(4) == 0 && child < 9) {
                    split("k" + random.nextInt(1000), child++);
                }
                ChangePage page = read(first, next.get(), 1 + random.nextInt(20));
                found.addAll(page.changes());
                next = page.next();
                if (found.size() == before.size()) {
                    split("k" + random.nextInt(1000), child++);
                    for (int node = 1; node <= 3; node++) {
                        cluster.stream().apply(cluster.node(node), 1000);
                    }
                }
            }
            assertThat(found).as("seed %d", seed).isEqualTo(before);
        }
    }

    @Test
    void continuesWithTheChildrenOfAClosedShard() {
        change("a", 3);
        Shard parent = shards().getFirst();
        split("a1", 2);
        change("a", 3);
        assertThat(all(parent, Position.BEGINNING, 2)).hasSize(3);
        assertThat(read(parent, Position.BEGINNING, 100).next()).isEmpty();
        List<Shard> children = shards().subList(1, 3);
        assertThat(children).allMatch(child -> child.parent().equals(Optional.of(parent.id())));
        assertThat(children.stream().mapToInt(child -> all(child, Position.BEGINNING, 2).size()))
                .satisfies(sizes -> assertThat(sizes.stream().mapToInt(i -> i).sum()).isEqualTo(3));
    }

    @Test
    void rejectsATrimmedPosition() {
        change("a", 1);
        Shard shard = shards().getFirst();
        Position after = read(shard, Position.BEGINNING, 1).changes().getFirst().position();
        change("b", 1);
        long kept = change("c", 1);
        cluster.stream().trim(kept);
        assertThat(failure(request(shard, after, 10, 0)).code()).isEqualTo(ErrorCode.TRIMMED);
        assertThat(items(read(shard, Position.BEGINNING, 10).changes()))
                .containsExactly(item("c0", 0, "v"));
    }

    @Test
    void shardOpenedAfterTheTrimPointRejectsNoPosition() {
        Shard child = new Shard("child", Optional.of("parent"), KeyRange.ALL, 20, 0);
        ReadChanges early = new ReadChanges(TABLE, STREAM, child, new Position(5, 1), 10, 1024);
        ReadChangesResponse.Builder response = ReadChangesResponse.newBuilder().setCompleteTo(30);

        ChangeMerge complete = new ChangeMerge(early);
        complete.take(List.of(response.setTrimmedTo(21).build()));

        assertThat(complete.finished()).isPresent();
        assertThatThrownBy(() ->
                        new ChangeMerge(early).take(List.of(response.setTrimmedTo(22).build())))
                .isInstanceOf(RequestFailedException.class);
    }

    @Test
    void checkpointAtTheLastTrimmedChangeStaysValid() {
        var response = ReadChangesResponse.newBuilder().setCompleteTo(30).setTrimmedTo(21);
        ReadChangesResponse counted = response.clone().setLastTrimmedChanges(2).build();

        assertThat(merged(new Position(20, 2), counted).finished()).isPresent();
        assertThatThrownBy(() -> merged(new Position(20, 1), counted))
                .hasMessageContaining("retention");
        assertThatThrownBy(() -> merged(new Position(19, 2), counted))
                .hasMessageContaining("retention");
        assertThatThrownBy(() -> merged(new Position(20, 2), response.build()))
                .hasMessageContaining("retention");
        assertThatThrownBy(() -> merged(new Position(20, 2), counted, counted))
                .hasMessageContaining("retention");
    }

    private static ChangeMerge merged(Position after, ReadChangesResponse... responses) {
        Shard shard = new Shard("idle", Optional.empty(), KeyRange.ALL, 1, 0);
        ChangeMerge merge = new ChangeMerge(new ReadChanges(TABLE, STREAM, shard, after, 10, 1024));
        merge.take(List.of(responses));
        return merge;
    }

    @Test
    void latestPositionFollowsAllWrites() {
        change("a", 3);
        Shard shard = shards().getFirst();
        Position latest = DataPlane.await(streams.latest(TABLE, STREAM, shard, within(10_000)));
        assertThat(read(shard, latest, 10).changes()).isEmpty();
        change("b", 1);
        assertThat(items(read(shard, latest, 10).changes())).containsExactly(item("b0", 0, "v"));
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void readersAtTheTailShareNodeRequests() {
        change("a", 1);
        Shard shard = shards().getFirst();
        Position[] after = new Position[50];
        for (int i = 0; i < after.length; i++) {
            after[i] = read(shard, Position.BEGINNING, 10).next().orElseThrow();
        }
        for (int round = 0; round < 20; round++) {
            List<CompletableFuture<ChangePage>> waiting = new ArrayList<>();
            for (Position each : after) {
                waiting.add(request(shard, each, 10, 8_000));
            }
            await(() -> cluster.stream().waiting() == 1);
            int requested = cluster.stream().reads();
            change("b" + round, 1);
            for (int i = 0; i < after.length; i++) {
                ChangePage page = DataPlane.await(waiting.get(i));
                assertThat(items(page.changes())).containsExactly(item("b" + round + "0", 0, "v"));
                after[i] = page.next().orElseThrow();
            }
            if (round > 0) {
                assertThat(cluster.stream().reads() - requested).isLessThan(5);
            }
        }
    }

    @Test
    void waitingReaderSeesTheEndOfAShard() {
        Shard shard = shards().getFirst();
        Position latest = DataPlane.await(streams.latest(TABLE, STREAM, shard, within(10_000)));
        CompletableFuture<ChangePage> waiting = request(shard, latest, 10, 8_000);
        await(() -> cluster.stream().waiting() > 0);
        split("m", 2);
        assertThat(DataPlane.await(waiting).next()).isEmpty();
    }

    @Test
    void waitTimesOutWithAnEmptyPage() {
        Shard shard = shards().getFirst();
        ChangePage page = DataPlane.await(request(shard, Position.BEGINNING, 10, 50));
        assertThat(page.changes()).isEmpty();
        assertThat(page.next()).isPresent();
        assertThat(IntStream.range(0, 3).mapToObj(i -> read(shard, page.next().get(), 1)))
                .allMatch(next -> next.changes().isEmpty());
    }
}
