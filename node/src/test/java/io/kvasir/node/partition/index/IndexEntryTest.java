package io.kvasir.node.partition.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexKeys;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.model.table.VectorValues;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.PackedVector;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.ItemComparison;
import io.kvasir.proto.StoredForm;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Index entries are made from encoded items. These tests compare them with the entries that follow
/// from the decoded ones.
class IndexEntryTest {
    private static final int SEEDS = 1_000;
    private static final KeyspaceId TABLE = new KeyspaceId(0x50000000);
    private static final Bytes KEY = GlobalKey.of(TABLE, Bytes.utf8("p"), Bytes.EMPTY);
    private static final List<String> INCLUDED = List.of("doc", "zeros", "a", "ä");
    private static final TableRules RULES =
            new TableRules(1, Optional.empty(), indexes(), List.of("pk"));

    private static List<Index> indexes() {
        List<KeyAttribute> pk = List.of(new KeyAttribute("pk", KeyType.S));
        List<KeyAttribute> by = List.of(new KeyAttribute("by", KeyType.S));
        var vector = new VectorDefinition("v", 2, DistanceFunction.EUCLIDEAN, List.of());
        List<Index> all = new ArrayList<>();
        for (IndexProjection projection :
                List.of(
                        IndexProjection.ALL,
                        IndexProjection.KEYS_ONLY,
                        IndexProjection.include(INCLUDED))) {
            all.add(index(all.size() + 1, Index.Scope.GLOBAL, by, List.of(), projection));
            all.add(index(all.size() + 1, Index.Scope.LOCAL, pk, by, projection));
            all.add(
                    index(all.size() + 1, Index.Scope.GLOBAL, by, List.of(), projection)
                            .with(vector));
        }
        return all;
    }

    private static Index index(
            int number,
            Index.Scope scope,
            List<KeyAttribute> partitionKey,
            List<KeyAttribute> sortKey,
            IndexProjection projection) {
        return new Index(
                "index-" + number,
                scope,
                number,
                new KeyspaceId(0x60000000 + number),
                partitionKey,
                sortKey,
                projection,
                Capacity.OnDemand.UNLIMITED,
                Index.State.ACTIVE);
    }

    @Test
    @Tag("long")
    void entriesHaveTheBytesAndSizesOfDecodedProjections() {
        forEachSeed(items -> {
            Item item = items.item();
            StoredItem stored = stored(item);
            for (Index index : RULES.indexes()) {
                Optional<Decoded> expected = decoded(index, item);
                assertThat(IndexEntry.of(RULES, index, KEY, stored))
                        .isEqualTo(expected.map(Decoded::entry));
                if (!index.isGlobal() && expected.isPresent()) {
                    assertThat(IndexEntry.localSizeBytes(RULES, index, stored))
                            .isEqualTo(expected.get().sizeBytes());
                }
            }
        });
    }

    @Test
    @Tag("long")
    void changesAndTheirCostsAreThoseOfDecodedProjections() {
        forEachSeed(items -> {
            Item before = items.item();
            Item after = items.variant(before);
            StoredItem old = stored(before);
            StoredItem present = stored(after);
            assertThat(ItemComparison.areEqual(old.attributes(), present.attributes()))
                    .isEqualTo(before.equals(after));
            List<IndexUnits> costs = new ArrayList<>();
            for (Index index : RULES.indexes()) {
                assertThat(IndexEntry.isSameIn(RULES, index, old, present))
                        .isEqualTo(projected(index, before).equals(projected(index, after)));
                cost(index, decoded(index, before), decoded(index, after)).ifPresent(costs::add);
            }
            assertThat(IndexCosts.of(RULES, KEY, old, present)).isEqualTo(costs);
        });
    }

    /// The malformed number is a tripwire for any decoding of the document.
    @Test
    void updateInsideADocumentDecodesNoOtherPartOfIt() {
        StoredItem before = withMalformedNumber(1);
        StoredItem after = withMalformedNumber(2);

        assertThat(IndexCosts.of(RULES, KEY, before, after))
                .extracting(IndexUnits::index)
                .containsExactly("index-1", "index-2", "index-3", "index-7", "index-8", "index-9");
    }

    private static StoredItem withMalformedNumber(int changed) {
        var document =
                new AttributeValue.ListValue(
                        List.of(AttributeValue.of(777), AttributeValue.of(changed)));
        StoredItem item =
                stored(
                        Item.of("pk", AttributeValue.of("p"))
                                .with("by", AttributeValue.of("x"))
                                .with("v", AttributeValue.ofVector(1, 2))
                                .with("doc", document));
        String bytes = new String(item.attributes().array(), StandardCharsets.ISO_8859_1);
        byte[] malformed = bytes.replace("777", "7..").getBytes(StandardCharsets.ISO_8859_1);
        return new StoredItem(1, item.sizeBytes(), Bytes.ofOwned(malformed));
    }

    private static void forEachSeed(Consumer<RandomItems> check) {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                check.accept(new RandomItems(new SplittableRandom(seed)));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private static StoredItem stored(Item item) {
        return new StoredItem(1, (int) ItemSize.of(item), bytes(item));
    }

    private static Bytes bytes(Item item) {
        return ItemCodec.fromWire(StoredForm.of(item));
    }

    /// An index entry whose attributes, which exclude the vector, are decoded.
    private record Decoded(Bytes key, Item attributes, Optional<PackedVector> vector) {
        int sizeBytes() {
            return (int) ItemSize.of(attributes)
                    + vector.map(each -> "v".length() + each.dimensions() * Float.BYTES).orElse(0);
        }

        IndexEntry entry() {
            Bytes encoded = bytes(attributes);
            return new IndexEntry(
                    key,
                    vector.map(each -> VectorEntry.of(each, encoded).stored()).orElse(encoded),
                    sizeBytes());
        }
    }

    private static Optional<Decoded> decoded(Index index, Item item) {
        Item projected = projected(index, item);
        Optional<Bytes> key =
                index.isGlobal()
                        ? IndexKeys.entry(index, item::get, KEY)
                        : LocalIndexKeys.pointer(index, item.get("by"), KEY);
        return key.map(present ->
                index.isVector()
                        ? new Decoded(
                                present,
                                projected.without("v"),
                                VectorValues.vector(index, item::get).map(PackedVector::of))
                        : new Decoded(present, projected, Optional.empty()));
    }

    private static Item projected(Index index, Item item) {
        if (index.projection().kind() == IndexProjection.Kind.ALL) {
            return item;
        }
        List<String> names = new ArrayList<>(List.of("pk", "by"));
        names.addAll(index.projection().attributes());
        index.vector().ifPresent(vector -> names.add(vector.attribute()));
        Item projected = Item.EMPTY;
        for (String name : names) {
            projected = item.get(name) == null ? projected : projected.with(name, item.get(name));
        }
        return projected;
    }

    private static Optional<IndexUnits> cost(
            Index index, Optional<Decoded> from, Optional<Decoded> to) {
        if (from.equals(to)) {
            return Optional.empty();
        }
        if (index.isVector()) {
            int bytes = to.or(() -> from).orElseThrow().sizeBytes();
            bytes = Math.max(bytes, Limits.VECTOR_METERED_BYTES_MIN);
            return Optional.of(new IndexUnits(index.name(), index.scope(), 0, bytes));
        }
        boolean keepsKey = from.map(Decoded::key).equals(to.map(Decoded::key));
        double units = keepsKey ? Math.max(units(from), units(to)) : units(from) + units(to);
        return Optional.of(new IndexUnits(index.name(), index.scope(), units));
    }

    private static double units(Optional<Decoded> entry) {
        return entry.map(each -> CapacityUnits.ofWrite(0, each.sizeBytes(), false)).orElse(0.0);
    }
}
