package io.kvasir.node.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.evaluation.EvaluationContext;
import io.kvasir.node.partition.evaluation.ItemChanges;
import io.kvasir.node.partition.evaluation.TransactionEvaluator;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.ShardSpan;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.partition.stream.StreamedChange;
import io.kvasir.node.partition.stream.StreamedChange.Kind;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests of a table's stream records and shards, across splits and merges.
class TableStreamsTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x80000001);
    private static final KeyRange KEYS = GlobalKey.keyspaceRange(TABLE);
    private static final long NOW_MS = 1_800_000_000_000L;

    private final MemoryReplica replica = new MemoryReplica(3, KeyRange.ALL);
    private long clock = HybridTime.ofMillis(NOW_MS);

    private static Bytes key(int hash) {
        return KEYS.start().concat(Bytes.ofOwned(new byte[] {(byte) hash, 0, 0, 0, 0, 0, 0, 0, 1}));
    }

    private static StreamRule stream(int number, StreamView view, boolean ended) {
        return new StreamRule(number, view, 24, ended, List.of());
    }

    private static TableRules rules(long version, StreamRule... streams) {
        return new TableRules(version, Optional.empty(), List.of(), List.of("id"))
                .with(new TableStreams(List.of(streams), 0));
    }

    /// Proposes an exclusive entry as a leader would: the entry sees its own version.
    private void exclusive(MemoryReplica on, Function evaluation) {
        long version = ++clock;
        assertThat(on.log(evaluation.evaluate(on.state.asOf(version)), version)).isTrue();
        assertThat(on.reloaded().tables()).isEqualTo(on.state.tables());
    }

    private interface Function {
        List<Mutation> evaluate(PartitionState state);
    }

    private void order(MemoryReplica on, TableRules rules) {
        exclusive(on, state -> Maintenance.setRules(state, TABLE, rules));
    }

    private MemoryReplica split(MemoryReplica parent, Bytes at, long child) {
        exclusive(
                parent,
                state ->
                        Splits.split(
                                state,
                                state.epoch(),
                                at,
                                new PartitionId(child),
                                MemoryReplica.PEERS));
        return parent.child(parent.state.splits().get(new PartitionId(child)));
    }

    private void merge(MemoryReplica left, MemoryReplica right) {
        KeyRange range = right.state.range();
        Merging.Sealed seal = new Merging.Sealed(left.state.partition(), left.state.epoch());
        right.log(Merges.seal(right.state, right.state.epoch(), seal));
        left.log(Merges.begin(left.state, left.state.epoch(), right.state.partition(), range, 1));
        List<Mutation.Put> records = new ArrayList<>();
        right.store.forEach((key, value) -> {
            if (Merges.merged(range).test(key)) {
                records.add(new Mutation.Put(key, value));
            }
        });
        left.log(Merges.mergeIn(left.state, 1, 0, records, left.store::get));
        exclusive(
                left,
                state -> Merges.finish(state, 1, records.size(), right.state, Map.of(), _ -> null));
        assertThat(left.state.range().contains(range)).isTrue();
    }

    private static List<ShardSpan> shards(MemoryReplica of, int stream) {
        return of.state.tables().rules(TABLE).orElseThrow().streams().stream(stream)
                .orElseThrow()
                .shardsOf(of.state.range());
    }

    private static List<ShardSpan> open(MemoryReplica of) {
        return shards(of, 1).stream().filter(ShardSpan::isOpen).toList();
    }

    private List<ChangeRecord> write(MemoryReplica to, Mutation mutation, boolean expired) {
        List<Mutation> noted =
                ItemChanges.withChangeRecords(
                        to.state.tables(), ++clock, expired, List.of(mutation), to.store::get);
        to.log(noted, clock);
        return noted.stream()
                .flatMap(each ->
                        each instanceof Mutation.Put(Bytes key, Bytes value)
                                        && Space.CHANGE.holds(key)
                                ? Stream.of(ChangeRecord.decode(key, value))
                                : Stream.empty())
                .toList();
    }

    private List<ChangeRecord> put(MemoryReplica to, Bytes globalKey, Bytes attributes, int size) {
        Bytes key = Space.ITEM.key(globalKey);
        return write(
                to,
                new Mutation.Put(key, new StoredItem(clock + 1, size, attributes).encode(key)),
                false);
    }

    private static Bytes bytes(Item item) {
        return ItemCodec.fromWire(ItemCodec.toBytes(item));
    }

    private List<ChangeRecord> put(Item item) {
        return put(replica, key(1), bytes(item), (int) ItemSize.of(item));
    }

    private static Item item(String colour) {
        return Item.of("id", AttributeValue.of("a")).with("colour", AttributeValue.of(colour));
    }

    @Test
    void recordsEachChangeWithImagesOfItsViewType() {
        assertThat(put(item("grey"))).isEmpty();
        order(replica, rules(1, stream(1, StreamView.NEW_AND_OLD_IMAGES, false)));
        Bytes id = bytes(Item.of("id", AttributeValue.of("a")));
        Optional<Bytes> grey = Optional.of(bytes(item("grey")));
        Optional<Bytes> red = Optional.of(bytes(item("red")));
        assertThat(put(item("red")))
                .extracting(record -> record.streamed().orElseThrow())
                .containsExactly(new StreamedChange(1, Kind.MODIFY, false, id, grey, red));
        assertThat(put(item("red"))).as("nothing changes").isEmpty();
        assertThat(write(replica, new Mutation.Delete(Space.ITEM.key(key(1))), true))
                .extracting(record -> record.streamed().orElseThrow())
                .containsExactly(
                        new StreamedChange(1, Kind.REMOVE, true, id, red, Optional.empty()));
        order(replica, rules(2, stream(1, StreamView.KEYS_ONLY, false)));
        assertThat(put(item("red")))
                .extracting(record -> record.streamed().orElseThrow())
                .containsExactly(
                        new StreamedChange(
                                1, Kind.INSERT, false, id, Optional.empty(), Optional.empty()));
        order(replica, rules(3, stream(1, StreamView.KEYS_ONLY, true)));
        assertThat(put(item("blue"))).as("the stream has ended").isEmpty();
    }

    @Test
    void recordsNoChangeForReorderedAttributes() {
        order(replica, rules(1, stream(1, StreamView.KEYS_ONLY, false)));
        SequencedMap<String, AttributeValue> attributes = new LinkedHashMap<>();
        attributes.put("id", AttributeValue.of("a"));
        attributes.put("colour", AttributeValue.of("red"));
        Item one = new Item(attributes);
        Item other = new Item(attributes.reversed());
        assertThat(bytes(one)).isNotEqualTo(bytes(other));
        assertThat(put(one)).hasSize(1);
        assertThat(put(other)).isEmpty();
    }

    /// A transaction gives all its items one version, which may be lower than others in this
    /// partition.
    @Test
    void recordsTransactionalWriteWhenItIsResolved() {
        order(replica, rules(1, stream(1, StreamView.NEW_IMAGE, false)));
        TransactionId id = new TransactionId(key(1), Bytes.utf8("name"), 1, Bytes.utf8("one"));
        Bytes red = bytes(item("red"));
        Bytes lockKey = LockRecord.key(key(1));
        LockRecord lock = new LockRecord(id, 7, 0, new LockRecord.Prepared.Put(9, red));
        assertThat(write(replica, new Mutation.Put(lockKey, lock.encode(lockKey)), false))
                .isEmpty();
        long decided = clock;
        long other = put(replica, key(2), red, 9).getFirst().version();
        List<Mutation> resolved =
                TransactionEvaluator.evaluate(
                                new TransactionStep.Resolve(
                                        id, true, List.of(new LockedKey(key(1), 7)), decided),
                                new EvaluationContext(clock + 1, 0, replica.store::get, true))
                        .mutations();
        ChangeRecord record = write(replica, resolved.getFirst(), false).getFirst();
        Bytes item = Space.ITEM.key(key(1));
        assertThat(StoredItem.decode(item, replica.store.get(item)).version()).isEqualTo(decided);
        assertThat(record.version()).isGreaterThan(other);
        assertThat(record.streamed().orElseThrow().newImage()).contains(red);
    }

    @Test
    void splitClosesOnlyTheShardThatItCuts() {
        order(replica, rules(1, stream(1, StreamView.KEYS_ONLY, false)));
        ShardSpan whole = open(replica).getFirst();
        assertThat(whole.range()).isEqualTo(KEYS);
        assertThat(whole.id()).startsWith("shardId-0000000" + NOW_MS + "-");
        long before = clock;
        MemoryReplica child = split(replica, key(0x50), 7);
        ShardSpan closed =
                replica.reloaded().tables().rules(TABLE).orElseThrow().streams().stream(1)
                        .orElseThrow()
                        .shard(whole.id())
                        .orElseThrow();
        assertThat(closed.closed()).isGreaterThan(before);
        assertThat(open(replica))
                .extracting(ShardSpan::range)
                .containsExactly(new KeyRange(KEYS.start(), key(0x50)));
        assertThat(open(child))
                .extracting(ShardSpan::range)
                .containsExactly(new KeyRange(key(0x50), KEYS.end()));
        assertThat(Stream.concat(open(replica).stream(), open(child).stream()))
                .allMatch(shard -> shard.parent().equals(Optional.of(whole.id())))
                .allMatch(shard -> shard.opened() == closed.closed());
        List<ShardSpan> same = shards(replica, 1);
        split(replica, KEYS.start(), 8);
        assertThat(open(child)).isNotEmpty();
        assertThat(replica.state.splits().get(new PartitionId(8))).isNotNull();
        MemoryReplica moved = replica.child(replica.state.splits().get(new PartitionId(8)));
        assertThat(shards(moved, 1)).as("cut at the table's first key").isEqualTo(same);
    }

    /// A partition that inherited a shard does not learn what happens to it in other partitions.
    @Test
    void eachKeyHasOneOpenShardAcrossSplitsAndMerges() {
        order(replica, rules(1, stream(1, StreamView.KEYS_ONLY, false)));
        MemoryReplica second = split(replica, key(0x40), 7);
        MemoryReplica third = split(second, key(0x60), 8);
        assertThat(ranges(replica, second, third)).hasSize(3);
        merge(replica, second);
        assertThat(ranges(replica, third)).hasSize(3);
        MemoryReplica fourth = split(replica, key(0x50), 9);
        assertThat(open(replica))
                .extracting(ShardSpan::range)
                .containsExactly(
                        new KeyRange(KEYS.start(), key(0x40)), new KeyRange(key(0x40), key(0x50)));
        merge(fourth, third);
        merge(replica, fourth);
        assertThat(ranges(replica)).hasSize(4);
        List<ShardSpan> all = shards(replica, 1);
        assertThat(all).extracting(ShardSpan::id).doesNotHaveDuplicates().isSorted();
        assertThat(all)
                .filteredOn(shard -> shard.parent().isPresent())
                .allMatch(shard ->
                        all.stream()
                                .anyMatch(each -> shard.parent().equals(Optional.of(each.id()))));
    }

    /// Checks that the open shards cover the table without a gap.
    private static List<KeyRange> ranges(MemoryReplica... partitions) {
        List<KeyRange> ranges =
                Stream.of(partitions)
                        .flatMap(each -> open(each).stream().map(ShardSpan::range))
                        .sorted(Comparator.comparing(KeyRange::start))
                        .toList();
        assertThat(ranges.getFirst().start()).isEqualTo(KEYS.start());
        assertThat(ranges.getLast().end()).isEqualTo(KEYS.end());
        for (int i = 1; i < ranges.size(); i++) {
            assertThat(ranges.get(i).start()).isEqualTo(ranges.get(i - 1).end());
        }
        return ranges;
    }

    @Test
    void mergeOpensShardIfOneSideLackedTheStream() {
        MemoryReplica right = split(replica, key(0x50), 7);
        order(right, rules(1, stream(1, StreamView.KEYS_ONLY, false)));
        merge(replica, right);
        assertThat(open(replica))
                .extracting(ShardSpan::range)
                .containsExactlyInAnyOrder(
                        new KeyRange(KEYS.start(), key(0x50)), new KeyRange(key(0x50), KEYS.end()));
    }

    @Test
    void endedStreamClosesItsShardsAndNextStreamOpensNewOnes() {
        order(replica, rules(1, stream(1, StreamView.KEYS_ONLY, false)));
        order(replica, rules(2, stream(1, StreamView.KEYS_ONLY, true)));
        assertThat(open(replica)).isEmpty();
        order(
                replica,
                rules(
                        3,
                        stream(1, StreamView.KEYS_ONLY, true),
                        stream(2, StreamView.NEW_IMAGE, false)));
        assertThat(shards(replica, 1)).hasSize(1);
        assertThat(shards(replica, 2)).hasSize(1).allMatch(ShardSpan::isOpen);
    }

    private void trim(long nowMs, long last) {
        long horizon = streams().horizon(nowMs);
        replica.log(
                TableStreams.trim(replica.state, TABLE, horizon, last, 0, replica.store::get),
                ++clock);
    }

    private TableStreams streams() {
        return replica.reloaded().tables().rules(TABLE).orElseThrow().streams();
    }

    private List<Long> removable() {
        Optional<KeyRange> received = IndexFeeds.consumed(replica.state, TABLE);
        return replica.store.keySet().stream()
                .filter(key -> Space.CHANGE.holds(key))
                .filter(key -> received.stream().anyMatch(range -> range.contains(key)))
                .map(ChangeRecord::version)
                .toList();
    }

    @Test
    void storesTheCountOfTheLastTrimmedChangesUntilTheTrimPointMoves() {
        order(replica, rules(1, stream(1, StreamView.KEYS_ONLY, false)));
        long bound = put(item("red")).getFirst().version() + 1;
        replica.log(
                TableStreams.trim(replica.state, TABLE, 0, bound, 1, replica.store::get), ++clock);
        trim(NOW_MS, 0);
        order(replica, rules(2, stream(1, StreamView.KEYS_ONLY, true)));

        assertThat(streams().lastTrimmedChanges()).isOne();
        assertThat(streams().withoutChangesBelow(bound + 1).lastTrimmedChanges()).isZero();
    }

    @Test
    void mergeKeepsTheCountOfTheLastTrimmedChangesUnlessBothSidesHoldTheTable() {
        order(replica, rules(1, stream(1, StreamView.KEYS_ONLY, false)));
        long bound = put(item("red")).getFirst().version() + 1;
        replica.log(
                TableStreams.trim(replica.state, TABLE, 0, bound, 1, replica.store::get), ++clock);

        merge(replica, split(replica, KEYS.end(), 7));
        assertThat(streams().lastTrimmedChanges()).isOne();
        merge(replica, split(replica, KEYS.start(), 8));
        assertThat(streams().lastTrimmedChanges()).isOne();
        merge(replica, split(replica, key(0x50), 9));
        assertThat(streams().lastTrimmedChanges()).isZero();
    }

    @Test
    void trimsChangesPastRetentionExceptTheLast() {
        order(replica, rules(1, stream(1, StreamView.KEYS_ONLY, false)));
        ShardSpan whole = open(replica).getFirst();
        long first = put(item("red")).getFirst().version();
        long second = put(item("blue")).getFirst().version();
        split(replica, key(0x50), 7);
        long keptMs = Duration.ofHours(24).plus(TableStreams.GRACE).toMillis();
        assertThat(streams().horizon(NOW_MS + keptMs - 1)).isLessThan(first);
        trim(NOW_MS + keptMs - 1, 0);
        assertThat(removable()).isEmpty();
        assertThat(shards(replica, 1)).contains(whole.closedAt(clock - 1));
        long later = NOW_MS + keptMs + TableStreams.STEP.toMillis();
        assertThat(streams().horizon(later)).isGreaterThan(second);
        trim(later, second);
        assertThat(removable()).containsExactly(first);
        assertThat(streams().trimmed()).isEqualTo(second);
        assertThat(shards(replica, 1)).hasSize(1).allMatch(ShardSpan::isOpen);
    }
}
