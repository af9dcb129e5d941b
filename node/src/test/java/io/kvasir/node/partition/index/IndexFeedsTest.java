package io.kvasir.node.partition.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexKeys;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.FeedSession;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.EvaluationContext;
import io.kvasir.node.partition.evaluation.ItemChanges;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.proto.ItemCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests of the change records for global indexes, and of the fencing of feed sessions.
class IndexFeedsTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x80000001);
    private static final Index INDEX = index("byColour", 0x40000001);
    private static final Bytes A = key("a");
    private static final TableRules RULES =
            new TableRules(1, Optional.empty(), List.of(INDEX), List.of("id"));
    private static final KeyRange LOW = new KeyRange(Bytes.EMPTY, A);
    private static final KeyRange HIGH = new KeyRange(A, null);

    private final MemoryReplica replica = new MemoryReplica(3, KeyRange.ALL);
    private long version = 100;

    private static Index index(String name, int keyspace) {
        return new Index(
                name,
                Index.Scope.GLOBAL,
                1,
                new KeyspaceId(keyspace),
                List.of(new KeyAttribute("colour", KeyType.S)),
                List.of(),
                IndexProjection.include(List.of("shown")),
                Capacity.OnDemand.UNLIMITED,
                Index.State.CREATING);
    }

    private static Bytes key(String id) {
        return GlobalKey.of(TABLE, Bytes.utf8(id), Bytes.EMPTY);
    }

    private static Item item(String colour, String shown, String other) {
        return Item.of("id", AttributeValue.of("a"))
                .with("colour", AttributeValue.of(colour))
                .with("shown", AttributeValue.of(shown))
                .with("other", AttributeValue.of(other));
    }

    private static Bytes entry(String colour) {
        return IndexKeys.entry(INDEX, item(colour, "", "")::get, A).orElseThrow();
    }

    @BeforeEach
    void setRules() {
        replica.log(Maintenance.setRules(replica.state, TABLE, RULES));
    }

    @Test
    void backfillProgressIsShareOfBytesBeforeItsPosition() {
        ToLongFunction<KeyRange> bytes = range -> range.start().equals(A) ? 25 : 100;
        FeedProgress going = new FeedProgress(INDEX.keyspace(), Bytes.EMPTY, Optional.of(A));
        FeedProgress done = new FeedProgress(INDEX.keyspace(), Bytes.EMPTY, Optional.empty());
        assertThat(
                        FeedProgress.ofNewIndex(INDEX.keyspace(), 0)
                                .shareBackfilled(KeyRange.ALL, bytes))
                .isZero();
        assertThat(going.shareBackfilled(KeyRange.ALL, bytes)).isEqualTo(0.75);
        assertThat(going.shareBackfilled(LOW, bytes)).isOne();
        assertThat(going.shareBackfilled(HIGH, bytes)).isZero();
        assertThat(done.shareBackfilled(KeyRange.ALL, bytes)).isOne();
    }

    /// @return the change records that the write produces
    private List<ChangeRecord> write(Mutation mutation) {
        List<Mutation> noted =
                ItemChanges.withChangeRecords(
                        replica.state.tables(),
                        ++version,
                        false,
                        List.of(mutation),
                        replica.store::get);
        replica.log(noted, version);
        return noted.stream()
                .flatMap(each ->
                        each instanceof Mutation.Put(Bytes key, Bytes value)
                                        && Space.CHANGE.holds(key)
                                ? Stream.of(ChangeRecord.decode(key, value))
                                : Stream.empty())
                .toList();
    }

    private List<ChangeRecord> put(Item item) {
        Bytes key = Space.ITEM.key(A);
        StoredItem stored =
                new StoredItem(
                        version,
                        (int) ItemSize.of(item),
                        ItemCodec.fromWire(ItemCodec.toBytes(item)));
        return write(new Mutation.Put(key, stored.encode(key)));
    }

    private static List<ChangeRecord.IndexChange> indexChanges(Bytes entry) {
        return List.of(new ChangeRecord.IndexChange(INDEX.keyspace(), entry));
    }

    @Test
    void recordsOnlyProjectedChangesWithFormerIndexEntry() {
        assertThat(put(item("red", "1", "x")))
                .containsExactly(new ChangeRecord(A, 101, indexChanges(Bytes.EMPTY)));
        assertThat(put(item("red", "1", "y"))).isEmpty();
        assertThat(put(item("red", "2", "y")))
                .containsExactly(new ChangeRecord(A, 103, indexChanges(Bytes.EMPTY)));
        assertThat(put(item("blue", "2", "y")))
                .containsExactly(new ChangeRecord(A, 104, indexChanges(entry("red"))));
        assertThat(write(new Mutation.Delete(Space.ITEM.key(A))))
                .containsExactly(new ChangeRecord(A, 105, indexChanges(entry("blue"))));
    }

    @Test
    void roundPutsCurrentEntryAndDeletesFormerOnes() {
        FeedRound round = new FeedRound(RULES, INDEX, replica.store::get);
        put(item("red", "1", "x"));
        put(item("blue", "1", "x")).forEach(round::add);
        put(item("red", "1", "x")).forEach(round::add);
        assertThat(round.puts()).extracting(IndexEntry::key).containsExactly(entry("blue"));
        assertThat(round.deletes()).containsExactly(entry("red"));
        FeedRound next = new FeedRound(RULES, INDEX, replica.store::get);
        put(item("red", "2", "x")).forEach(next::add);
        assertThat(next.puts()).extracting(IndexEntry::key).containsExactly(entry("red"));
        assertThat(next.deletes()).isEmpty();
    }

    /// @return the records of a repair that names an entry
    private List<ChangeRecord> repair(Bytes entry) {
        List<Mutation> records =
                IndexRepairs.records(
                        replica.state.asOf(++version),
                        TABLE,
                        INDEX.keyspace(),
                        List.of(new IndexRepairs.Repair(A, entry)));
        replica.log(records, version);
        return records.stream()
                .map(Mutation.Put.class::cast)
                .map(put -> ChangeRecord.decode(put.key(), put.value()))
                .toList();
    }

    private FeedRound round(List<ChangeRecord> records) {
        FeedRound round = new FeedRound(RULES, INDEX, replica.store::get);
        records.forEach(round::add);
        return round;
    }

    @Test
    void repairDoesNotBringBackAnItemThatWasDeletedMeanwhile() {
        put(item("red", "1", "x"));
        List<ChangeRecord> repair = repair(Bytes.EMPTY);
        assertThat(round(repair).puts()).extracting(IndexEntry::key).containsExactly(entry("red"));

        write(new Mutation.Delete(Space.ITEM.key(A)));
        assertThat(round(repair).puts()).isEmpty();
    }

    @Test
    void repairKeepsAnObsoleteEntryThatAWriteHasMadeCurrent() {
        put(item("red", "1", "x"));
        List<ChangeRecord> repair = repair(entry("blue"));
        assertThat(round(repair).deletes()).containsExactly(entry("blue"));

        put(item("blue", "2", "x"));
        assertThat(round(repair).puts()).extracting(IndexEntry::key).containsExactly(entry("blue"));
        assertThat(round(repair).deletes()).isEmpty();
    }

    @Test
    void repairLogsNothingForAnItemThatASplitHasMovedAway() {
        replica.log(
                Splits.split(
                        replica.state, Epoch.FIRST, A, new PartitionId(7), MemoryReplica.PEERS));
        assertThat(repair(Bytes.EMPTY)).isEmpty();
    }

    @Test
    void positionAheadOfThePartitionsVersionIsNotStored() {
        put(item("red", "1", "x"));
        FeedProgress ahead = FeedProgress.ofNewIndex(INDEX.keyspace(), version + 1);
        assertThat(IndexFeeds.advance(replica.state, Epoch.FIRST, TABLE, ahead, replica.store::get))
                .isEmpty();
    }

    @Test
    void mergeReadsNoFurtherThanEachIndexsFirstUndeliveredChange() {
        Index caughtUp = index("caughtUp", 0x40000002);
        Index slightlyBehind = index("slightlyBehind", 0x40000003);
        List<Index> indexes = List.of(INDEX, caughtUp, slightlyBehind);
        TableRules rules = new TableRules(2, Optional.empty(), indexes, List.of("id"));
        replica.log(Maintenance.setRules(replica.state, TABLE, rules));
        List<Bytes> positions = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            Mutation.Put record = put(item("red", "v" + i, "x")).getFirst().mutation();
            positions.add(ChangeRecord.position(record.key()));
        }
        advance(caughtUp, positions.getLast().successor());
        advance(slightlyBehind, positions.get(990));
        List<Bytes> read = new ArrayList<>();

        UndeliveredChanges left = new UndeliveredChanges(replica.state, key("z"));
        left.addAll(recording(read));

        assertThat(read).hasSize(2);
        MemoryReplica idle = new MemoryReplica(4, new KeyRange(key("z"), null));
        assertThat(
                        UndeliveredChanges.resumePositions(
                                left, new UndeliveredChanges(idle.state, key("z"))))
                .isEqualTo(
                        Map.of(
                                INDEX.keyspace(), positions.getFirst(),
                                slightlyBehind.keyspace(), positions.get(990),
                                caughtUp.keyspace(), ChangeRecord.position(version)));
    }

    @Test
    void ttlAttributeThatIsNotProjectedStaysCurrentInTheIndex() {
        Item item = item("red", "x", "x").with("until", AttributeValue.of(1));
        put(item);
        FeedProgress withoutTtl = feed().withBackfill(Optional.empty());
        checkpoint(withoutTtl);

        setTtl(2, Optional.of("until"));
        checkpoint(withoutTtl);
        assertThat(replica.state.tables().rules(TABLE).orElseThrow().isSettled()).isFalse();
        assertThat(put(item.with("former", AttributeValue.of(1))))
                .as("during the refresh")
                .hasSize(1);

        checkpoint(feed().withBackfill(Optional.empty()));
        assertThat(put(item.with("former", AttributeValue.of(2)))).isEmpty();
        assertThat(put(item.with("until", AttributeValue.of(2)))).hasSize(1);

        setTtl(3, Optional.empty());
        assertThat(put(item.with("until", AttributeValue.of(3)))).as("without TTL").hasSize(1);
    }

    @Test
    void projectedTtlAttributeIsNotCopied() {
        checkpoint(feed().withBackfill(Optional.empty()));
        FeedProgress before = feed();

        setTtl(2, Optional.of("shown"));

        assertThat(feed()).isEqualTo(before);
    }

    private void setTtl(long rulesVersion, Optional<String> attribute) {
        var rules =
                new TableRules(
                        rulesVersion, attribute.map(TtlRule::by), List.of(INDEX), List.of("id"));
        replica.log(Maintenance.setRules(replica.state, TABLE, rules, Level.INDEXED_TTL));
        TableRules applied = replica.state.tables().rules(TABLE).orElseThrow();
        replica.log(
                List.of(
                        applied.with(applied.ttl().map(ttl -> ttl.walkedTo(Optional.empty())))
                                .mutation(TABLE)));
    }

    private FeedProgress feed() {
        return IndexFeeds.progress(replica.state, TABLE).getFirst();
    }

    private void checkpoint(FeedProgress reached) {
        replica.log(
                IndexFeeds.advance(replica.state, Epoch.FIRST, TABLE, reached, replica.store::get));
    }

    private void advance(Index index, Bytes position) {
        checkpoint(new FeedProgress(index.keyspace(), position, Optional.empty()));
    }

    /// Returns the replica's store, whose scans add the keys that they visit to a list.
    private StoreReader recording(List<Bytes> visited) {
        return new StoreReader() {
            @Override
            public Lookup get(Bytes key, Tier tier) {
                return replica.get(key, tier);
            }

            @Override
            public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
                return replica.scan(
                        range,
                        direction,
                        tier,
                        (key, value) -> visited.add(key) && visitor.visit(key, value));
            }
        };
    }

    private boolean step(KeyRange source, long session, long number) {
        FeedStep step =
                new FeedStep(
                        INDEX.keyspace(),
                        new FeedSession(source, session),
                        number,
                        List.of(new IndexEntry(entry("red"), Bytes.EMPTY, 1)),
                        List.of());
        Commands.Result result =
                Commands.evaluate(
                        step, new EvaluationContext(++version, 0, replica.store::get, false));
        replica.log(result.mutations());
        return ((FeedStep.Applied) result.outcome()).taken();
    }

    @Test
    void appliesStepUnlessLaterStepForSameItemsWasApplied() {
        assertThat(step(KeyRange.ALL, 10, 2)).isTrue();
        assertThat(step(KeyRange.ALL, 10, 2)).as("the same again").isFalse();
        assertThat(step(KeyRange.ALL, 10, 1)).as("an earlier one").isFalse();
        assertThat(step(HIGH, 12, 1)).as("another leader's, of a part").isTrue();
        assertThat(step(KeyRange.ALL, 10, 3)).as("of the former leader").isFalse();
        assertThat(step(LOW, 11, 1)).as("of the rest").isTrue();
        assertThat(step(KeyRange.ALL, 13, 1)).as("of the whole once more").isTrue();
        assertThat(step(HIGH, 12, 2)).isFalse();
        assertThat(replica.keys(Space.FEED)).hasSize(1);
    }

    /// The child's replicas are seeded at different times, after the parent has moved on.
    @Test
    void splitChildInheritsSessionsAsOfTheSplit() {
        step(KeyRange.ALL, 10, 1);
        replica.log(
                Splits.split(
                        replica.state, Epoch.FIRST, A, new PartitionId(7), MemoryReplica.PEERS));
        MemoryReplica early = replica.child(replica.state.pendingSplits().getFirst());
        step(KeyRange.ALL, 20, 1);
        replica.log(IndexFeeds.open(replica.state, replica.state.epoch()));
        MemoryReplica late = replica.child(replica.reloaded().pendingSplits().getFirst());
        assertThat(late.keys(Space.META)).isEqualTo(early.keys(Space.META));
        assertThat(late.state.tables()).isEqualTo(early.state.tables());
        assertThat(late.keys(Space.FEED)).isEqualTo(early.keys(Space.FEED)).isEmpty();
        assertThat(late.state.tables().rules(INDEX.keyspace()).orElseThrow().sessions().open())
                .containsExactly(new FeedSession(KeyRange.ALL, 10));
    }

    @Test
    void changeRecordsAppliedByEveryIndexMayBeDeleted() {
        put(item("red", "1", "x"));
        Bytes record = Space.CHANGE.key(replica.keys(Space.CHANGE).getFirst());
        assertThat(IndexFeeds.consumed(replica.state, TABLE).stream())
                .noneMatch(range -> range.contains(record));
        FeedProgress reached =
                new FeedProgress(
                        INDEX.keyspace(),
                        ChangeRecord.position(record).successor(),
                        Optional.empty());
        replica.log(
                IndexFeeds.advance(replica.state, Epoch.FIRST, TABLE, reached, replica.store::get));
        put(item("blue", "1", "x"));
        assertThat(replica.store.keySet().stream().filter(Space.CHANGE::holds))
                .filteredOn(key ->
                        IndexFeeds.consumed(replica.reloaded(), TABLE).stream()
                                .anyMatch(range -> range.contains(key)))
                .containsExactly(record);
        assertThat(replica.state.tables().rules(TABLE).orElseThrow().isSettled()).isTrue();
    }

    /// Replicas delete consumed records independently, so they would differ in such a record.
    @Test
    void newIndexDoesNotNeedEarlierChangeRecords() {
        put(item("red", "1", "x"));
        Bytes record = Space.CHANGE.key(replica.keys(Space.CHANGE).getFirst());
        TableRules noIndex = new TableRules(2, Optional.empty(), List.of(), List.of("id"));
        replica.log(Maintenance.setRules(replica.state, TABLE, noIndex), 1_000);
        TableRules again = new TableRules(3, Optional.empty(), List.of(INDEX), List.of("id"));
        replica.log(Maintenance.setRules(replica.state, TABLE, again), 1_001);

        assertThat(IndexFeeds.consumed(replica.state, TABLE).stream())
                .anyMatch(range -> range.contains(record));
    }

    @Test
    void droppingTableAndIndexDeletesAllTheirRecords() {
        put(item("red", "1", "x"));
        step(KeyRange.ALL, 10, 1);
        replica.log(Maintenance.dropKeyspace(replica.state, TABLE));
        replica.log(Maintenance.dropKeyspace(replica.state, INDEX.keyspace()));
        assertThat(replica.keys(Space.CHANGE)).isEmpty();
        assertThat(replica.keys(Space.FEED)).isEmpty();
        assertThat(replica.keys(Space.ITEM)).isEmpty();
        assertThat(replica.reloaded().tables().rules()).isEmpty();
    }
}
