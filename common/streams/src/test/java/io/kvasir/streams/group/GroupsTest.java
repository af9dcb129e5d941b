package io.kvasir.streams.group;

import static io.kvasir.testkit.cluster.FakeCluster.TABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.GroupStatus;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.streams.Change;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.StreamsFixture;
import io.kvasir.streams.group.Groups.Settling;
import io.kvasir.streams.group.TakeChanges.Start;
import io.kvasir.testkit.cluster.FakeCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class GroupsTest {
    private static final GroupName GROUP = new GroupName(TABLE.name(), "search");

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private Instant now;
    private FakeCluster cluster;
    private RoutingCore core;
    private Groups groups;

    @BeforeEach
    void start() {
        now = Instant.parse("2030-01-01T00:00:00Z");
        cluster = new FakeCluster(2);
        core = StreamsFixture.core(cluster);
        groups =
                new Groups(
                        new MemoryGroupStates(),
                        core.tables(),
                        ChangeStreams.of(core),
                        threads,
                        () -> now);
    }

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    private static Item key(int of) {
        return Item.of("pk", AttributeValue.of("k" + of)).with("sk", AttributeValue.of(0));
    }

    private long change(int... keys) {
        Map<Bytes, ByteString> items = new LinkedHashMap<>();
        for (int key : keys) {
            items.put(ItemKeys.ofItem(TABLE, key(key)), ItemCodec.toBytes(key(key)));
        }
        return cluster.stream().change(items);
    }

    private static Caller caller() {
        return Caller.anonymous("test", Deadline.after(30, TimeUnit.SECONDS));
    }

    private TakenChanges take(int limit, Optional<ByteString> done) {
        return take(Start.BEGINNING, limit, done);
    }

    private TakenChanges take(Start start, int limit, Optional<ByteString> done) {
        return DataPlane.await(
                groups.take(new TakeChanges(GROUP, start, limit, Duration.ZERO, done), caller()));
    }

    private boolean settle(TakenChanges taken, Settling settling) {
        return DataPlane.await(groups.settle(GROUP, taken.receipt(), settling, caller()));
    }

    private static List<Long> versions(TakenChanges taken) {
        return taken.changes().stream().map(change -> change.position().version()).toList();
    }

    @Test
    void leasedChangesAreExclusiveUntilTheLeaseExpires() {
        long first = change(1);
        long second = change(1);
        TakenChanges taken = take(1, Optional.empty());
        assertThat(versions(taken)).containsExactly(first);
        assertThat(take(1, Optional.empty()).changes()).isEmpty();

        now = now.plus(Groups.LEASE).minusMillis(1);
        assertThat(settle(taken, Settling.KEPT)).isTrue();
        now = now.plus(Groups.LEASE).minusMillis(1);
        assertThat(take(1, Optional.empty()).changes()).isEmpty();

        now = now.plusMillis(1);
        TakenChanges again = take(1, Optional.empty());
        assertThat(versions(again)).as("nothing was heard of the first").containsExactly(first);
        assertThat(settle(taken, Settling.PROCESSED)).as("too late").isFalse();
        assertThat(settle(taken, Settling.KEPT)).isFalse();
        assertThat(versions(take(1, Optional.of(again.receipt())))).containsExactly(second);
    }

    @Test
    void releasedChangesAreAvailableImmediately() {
        long version = change(1);
        TakenChanges taken = take(10, Optional.empty());
        assertThat(settle(taken, Settling.GIVEN_BACK)).isTrue();
        assertThat(versions(take(10, Optional.empty()))).containsExactly(version);
    }

    @Test
    void groupStartingNowReceivesOnlyLaterChanges() {
        change(1);
        assertThat(take(Start.NOW, 10, Optional.empty()).changes()).isEmpty();
        long later = change(1);
        assertThat(versions(take(Start.NOW, 10, Optional.empty()))).containsExactly(later);
    }

    @Test
    void lagIsTheAgeOfTheOldestUnacknowledgedChange() {
        assertThat(listed()).isEmpty();
        Instant first = new Position(change(1), 0).time();
        change(1);
        now = first.plusSeconds(90);
        TakenChanges taken = take(1, Optional.empty());
        GroupStatus.Builder status = GroupStatus.newBuilder().setName("search");

        assertThat(listed())
                .containsExactly(
                        status.clone()
                                .setLagMs(90_000)
                                .setShardsBehind(1)
                                .setBatchesLeased(1)
                                .build());

        assertThat(settle(take(1, Optional.of(taken.receipt())), Settling.PROCESSED)).isTrue();
        assertThat(listed()).containsExactly(status.build());

        cluster.stream().trim(change(1) + 1);
        assertThat(listed()).containsExactly(status.setGap(true).build());
    }

    @Test
    void lagIncludesShardsThatTheGroupHasNotReached() {
        MemoryStream stream = new MemoryStream(item -> EncodedItem.of(key(item)));
        groups =
                new Groups(
                        new MemoryGroupStates(), core.tables(), stream, Runnable::run, () -> now);
        stream.change(1);
        assertThat(settle(take(10, Optional.empty()), Settling.PROCESSED)).isTrue();
        stream.split(5);
        stream.change(1);
        stream.change(7);

        assertThat(listed()).extracting(GroupStatus::getShardsBehind).containsExactly(2);
    }

    private List<GroupStatus> listed() {
        return DataPlane.await(groups.list(TABLE.name(), caller()));
    }

    @Test
    void reportsAGapAfterLongInactivity() {
        change(1);
        TakenChanges taken = take(10, Optional.empty());
        assertThat(taken.isGap()).isFalse();
        assertThat(settle(taken, Settling.PROCESSED)).isTrue();
        change(1);
        long kept = change(1);
        cluster.stream().trim(kept);
        TakenChanges later = take(10, Optional.empty());
        assertThat(later.isGap()).isTrue();
        assertThat(versions(later)).containsExactly(kept);
    }

    @Test
    void reportsAGapWithTheNextChange() {
        change(1);
        assertThat(settle(take(10, Optional.empty()), Settling.PROCESSED)).isTrue();
        cluster.stream().trim(change(1) + 1);
        assertThat(take(10, Optional.empty()).changes()).isEmpty();
        change(1);
        assertThat(take(10, Optional.empty()).isGap()).isTrue();
    }

    @Test
    void deletesProgressOfRemovedShards() {
        MemoryStream stream = new MemoryStream(item -> EncodedItem.of(key(item)));
        MemoryGroupStates states = new MemoryGroupStates();
        groups = new Groups(states, core.tables(), stream, Runnable::run, () -> now);
        stream.change(1);
        stream.split(5);
        TakenChanges last = take(10, Optional.empty());
        stream.change(1);
        assertThat(take(10, Optional.empty()).changes()).as("the parent's come first").isEmpty();
        TakenChanges child = take(10, Optional.of(last.receipt()));
        assertThat(child.changes()).hasSize(1);
        assertThat(states.noted()).as("its children need it").contains(last.shard());

        stream.trim();
        // Shards are listed once a second.
        now = now.plusSeconds(1);
        stream.change(7);
        TakenChanges later = take(10, Optional.of(child.receipt()));
        assertThat(later.changes()).hasSize(1);
        assertThat(later.isGap()).isFalse();
        assertThat(states.noted()).doesNotContain(last.shard());
        assertThat(stream.shards()).containsAll(states.noted());
    }

    @Test
    void reportsUnreadShardsAsAGapUntilAcknowledged() {
        MemoryStream stream = new MemoryStream(item -> EncodedItem.of(key(item)));
        MemoryGroupStates states = new MemoryGroupStates();
        groups = new Groups(states, core.tables(), stream, Runnable::run, () -> now);
        stream.change(1);
        TakenChanges lost = take(10, Optional.empty());
        stream.split(5);
        stream.trim();
        stream.change(1);
        now = now.plus(Groups.LEASE);
        assertThat(take(10, Optional.empty()).isGap()).isTrue();
        now = now.plus(Groups.LEASE);
        TakenChanges again = take(10, Optional.empty());
        assertThat(again.isGap()).as("nobody has processed it").isTrue();
        stream.change(7);
        assertThat(take(10, Optional.of(again.receipt())).isGap()).isFalse();
        assertThat(states.noted()).doesNotContain(lost.shard());
    }

    @Test
    void waitingMemberReceivesTheNextChange() {
        assertThat(take(10, Optional.empty()).changes()).isEmpty();
        now = Instant.now();
        var waiting =
                groups.take(
                        new TakeChanges(
                                GROUP,
                                Start.BEGINNING,
                                10,
                                Duration.ofSeconds(20),
                                Optional.empty()),
                        caller());
        long version = change(1);
        assertThat(versions(DataPlane.await(waiting))).containsExactly(version);
    }

    @Test
    void rejectsInvalidReceiptAndGroupName() {
        assertThatThrownBy(() -> take(10, Optional.of(ByteString.copyFromUtf8("no"))))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("receipt");
        assertThatThrownBy(() -> new GroupName(TABLE.name(), "a b"))
                .hasMessageContaining("group is 'a b'");
        assertThatThrownBy(() -> take(0, Optional.empty())).hasMessageContaining("limit is 0");
    }

    /// Members join, die and time out while shards split. No change is skipped, and a change is
    /// delivered only after all earlier changes of its item were processed.
    @Test
    void processesEveryChangeInOrderPerItem() {
        for (long seed = 1; seed <= 200; seed++) {
            MemoryStream stream = new MemoryStream(item -> EncodedItem.of(key(item)));
            groups =
                    new Groups(
                            new MemoryGroupStates(),
                            core.tables(),
                            stream,
                            Runnable::run,
                            () -> now);
            run(new Random(seed), stream, "seed " + seed);
        }
    }

    private void run(Random random, MemoryStream stream, String seed) {
        Map<Item, TreeSet<Long>> written = new HashMap<>();
        Map<Item, Long> processed = new HashMap<>();
        List<TakenChanges> held = new ArrayList<>();
        int writes = 0;
        int rounds = 0;
        while (writes < 40 || !isDone(written, processed)) {
            assertThat(++rounds).as(seed).isLessThan(1_000);
            if (writes < 40) {
                int item = random.nextInt(12);
                written.computeIfAbsent(key(item), absent -> new TreeSet<>())
                        .add(stream.change(item));
                writes++;
                if (random.nextInt(8) == 0) {
                    stream.split(random.nextInt(12));
                }
                if (random.nextInt(4) == 0 && isDone(written, processed)) {
                    stream.trim();
                }
            }
            if (random.nextInt(10) == 0) {
                now = now.plus(Groups.LEASE);
            }
            Optional<ByteString> done = Optional.empty();
            if (!held.isEmpty() && random.nextInt(3) > 0) {
                TakenChanges settled = held.remove(random.nextInt(held.size()));
                if (random.nextBoolean()) {
                    done = Optional.of(settled.receipt());
                    settled.changes().forEach(change -> process(change, processed));
                } else if (settle(settled, Settling.PROCESSED)) {
                    settled.changes().forEach(change -> process(change, processed));
                }
            }
            TakenChanges taken = take(1 + random.nextInt(5), done);
            for (Change change : taken.changes()) {
                Item item = change.key().item();
                Long before = written.get(item).lower(change.position().version());
                boolean isInBatch =
                        taken.changes().stream()
                                .anyMatch(other ->
                                        before != null
                                                && other.position().version() == before
                                                && other.key().item().equals(item));
                assertThat(
                                before == null
                                        || isInBatch
                                        || processed.getOrDefault(item, 0L) >= before)
                        .as("%s: %s before %s", seed, item, change.position())
                        .isTrue();
            }
            if (!taken.changes().isEmpty() && random.nextInt(5) > 0) {
                held.add(taken);
            }
        }
    }

    private static void process(Change change, Map<Item, Long> processed) {
        processed.merge(change.key().item(), change.position().version(), Math::max);
    }

    private static boolean isDone(
            Map<Item, ? extends SortedSet<Long>> written, Map<Item, Long> processed) {
        return written.entrySet().stream()
                .allMatch(each ->
                        processed.getOrDefault(each.getKey(), 0L).equals(each.getValue().last()));
    }
}
