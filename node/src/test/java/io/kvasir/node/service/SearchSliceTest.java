package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.PackedVector;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.IndexEntry;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.VectorCodec;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.VectorMatch;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class SearchSliceTest {
    private static final Index INDEX =
            new Index(
                            "near",
                            Index.Scope.GLOBAL,
                            1,
                            new KeyspaceId(2),
                            List.of(),
                            List.of(),
                            IndexProjection.ALL,
                            Capacity.OnDemand.UNLIMITED,
                            Index.State.ACTIVE)
                    .with(new VectorDefinition("e", 1, DistanceFunction.EUCLIDEAN, List.of()));
    private static final TableRules RULES =
            new TableRules(1, Optional.empty(), List.of(INDEX), List.of("k"));

    /// Has the entries of items with the vectors 0 to `items - 1`, in that order. They expire at
    /// those seconds.
    private record Store(int items, int padding) implements StoreReader {
        @Override
        public Lookup get(Bytes key, Tier tier) {
            return Lookup.Absent.INSTANCE;
        }

        @Override
        public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
            boolean more = true;
            for (int i = 0; i < items && more; i++) {
                Item item =
                        Item.of("e", AttributeValue.ofVector(i))
                                .with("x", AttributeValue.of("x".repeat(padding)));
                Bytes itemKey =
                        GlobalKey.of(
                                new KeyspaceId(1),
                                Bytes.utf8("k"),
                                Bytes.utf8("%05d".formatted(i)));
                IndexEntry entry =
                        IndexEntry.of(
                                        RULES,
                                        INDEX,
                                        itemKey,
                                        new StoredItem(
                                                1, 1, ItemCodec.fromWire(ItemCodec.toBytes(item))))
                                .orElseThrow();
                Bytes key = Space.ITEM.key(entry.key());
                more =
                        visitor.visit(
                                key,
                                new StoredItem(
                                                1,
                                                entry.sizeBytes(),
                                                entry.attributes(),
                                                0,
                                                expiringAt(i))
                                        .encode(key));
            }
            return ScanEnd.COMPLETE;
        }
    }

    private static Bytes expiringAt(int seconds) {
        return ItemCodec.fromWire(ItemCodec.toBytes(Item.of("until", AttributeValue.of(seconds))));
    }

    private static RangeRead.Builder search(int topK, float... vector) {
        RangeRead.Builder read = RangeRead.newBuilder();
        read.getSearchBuilder()
                .setVector(ItemCodec.toWire(PackedVector.of(vector).bytes()))
                .setDistance(VectorCodec.toWire(DistanceFunction.EUCLIDEAN))
                .setTopK(topK);
        return read;
    }

    private static Optional<ReadResponse.Builder> read(
            Store store, RangeRead.Builder read, Tier tier) {
        return new Reader(new ExpressionBinder())
                .range(store, read.build(), KeyRange.ALL, tier, Reader.Hidden.NONE);
    }

    @Test
    void returnsOnlyMatchesThatReachTheThreshold() {
        RangeRead.Builder read = search(5, 3);
        read.getSearchBuilder().setThreshold(1);

        ReadResponse.Builder slice = read(new Store(10, 0), read, Tier.DISK).orElseThrow();

        assertThat(slice.getMatchesList())
                .map(VectorMatch::getScore)
                .containsExactly(0.0, 1.0, 1.0);
        assertThat(slice.getLastKey().isEmpty()).isTrue();
    }

    @Test
    void hidesEntriesByTheirCopyOfTheTtlAttribute() {
        Reader reader = new Reader(new ExpressionBinder());
        Function<String, List<VectorMatch>> matches =
                attribute ->
                        reader.range(
                                        new Store(5, 0),
                                        search(2, 0).build(),
                                        KeyRange.ALL,
                                        Tier.DISK,
                                        Reader.Hidden.by(attribute, 2))
                                .orElseThrow()
                                .getMatchesList();

        assertThat(matches.apply("until")).map(VectorMatch::getScore).containsExactly(3.0, 4.0);
        assertThat(matches.apply("other")).map(VectorMatch::getScore).containsExactly(0.0, 1.0);
        assertThat(ItemCodec.fromBytes(matches.apply("until").getFirst().getItem()).attributes())
                .containsOnlyKeys("x");
    }

    @Test
    void boundsItsWorkAndItsResponse() {
        ReadResponse.Builder many = read(new Store(9000, 0), search(1, 0), Tier.DISK).orElseThrow();
        ReadResponse.Builder large =
                read(new Store(100, 300_000), search(1, 0), Tier.DISK).orElseThrow();
        ReadResponse.Builder wanted =
                read(new Store(100, 300_000), search(100, 0), Tier.DISK).orElseThrow();

        assertThat(List.of(many, large, wanted))
                .noneMatch(slice -> slice.getLastKey().isEmpty())
                .map(ReadResponse.Builder::getScannedCount)
                .containsExactly(8192, 28, 4);
        assertThat(read(new Store(1, 0), search(1, 0), Tier.CACHE)).isEmpty();
    }

    /// Older routers take a vector index for an ordinary one.
    @Test
    void rejectsOrdinaryReadsAndOtherDimensions() {
        assertThatThrownBy(() -> read(new Store(1, 0), RangeRead.newBuilder(), Tier.DISK))
                .hasMessage("a vector index cannot be queried or scanned");
        assertThatThrownBy(() -> read(new Store(1, 0), search(1, 0, 0), Tier.DISK))
                .hasMessageContaining("of 2 dimensions");
    }
}
