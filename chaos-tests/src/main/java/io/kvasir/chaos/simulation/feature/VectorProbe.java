package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.Limits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Index;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.PackedVector;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.node.partition.index.VectorEntry;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.VectorCodec;
import io.kvasir.proto.internal.v1.Expression;
import io.kvasir.proto.internal.v1.VectorSearch;
import io.kvasir.routing.execute.page.RangeReads;
import io.kvasir.routing.execute.page.RangeScan;
import io.kvasir.routing.execute.page.SearchSlices;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.testkit.reference.ReferenceSearch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// One search of a vector index in small slices. Its condition selects the items of one [Prober],
/// whose states are known.
final class VectorProbe {
    static final VectorDefinition DEFINITION =
            new VectorDefinition("e", 3, DistanceFunction.EUCLIDEAN, List.of());
    private static final int TOP_MAX = 5;
    private static final int SLICE_MAX = 30;

    private final List<Item> items;
    private final float[] query;
    private final int topK;
    private final RangeScan scan;
    private final VectorSearch search;

    /// @param known the items by name; empty means deleted
    VectorProbe(Index index, Map<String, Optional<Item>> known, RandomGenerator random) {
        this.items = known.values().stream().flatMap(Optional::stream).toList();
        this.query = vector(random, DEFINITION.dimensions());
        this.topK = 1 + random.nextInt(TOP_MAX);
        this.scan =
                new RangeScan(
                        GlobalKey.keyspaceRange(index.keyspace()),
                        false,
                        1 + random.nextInt(SLICE_MAX),
                        Limits.PAGE_BYTES_MAX,
                        Optional.of(anyOf(known.keySet())),
                        Optional.empty(),
                        false,
                        ReadOptions.STRONG);
        this.search =
                VectorSearch.newBuilder()
                        .setVector(ItemCodec.toWire(PackedVector.of(query).bytes()))
                        .setDistance(VectorCodec.toWire(DEFINITION.distance()))
                        .setTopK(topK)
                        .build();
    }

    private static Expression anyOf(Set<String> names) {
        Expression.Builder condition = Expression.newBuilder();
        for (String name : names) {
            condition.putValues(
                    ":k" + condition.getValuesCount(), ItemCodec.toWire(AttributeValue.of(name)));
        }
        return condition
                .setText("k IN (" + String.join(", ", condition.getValuesMap().keySet()) + ")")
                .build();
    }

    /// Gives most items a vector, some of them one of the wrong length.
    static Item withVector(Item item, RandomGenerator random) {
        int kind = random.nextInt(10);
        return kind == 0
                ? item
                : item.with(
                        DEFINITION.attribute(),
                        AttributeValue.ofVector(
                                vector(random, DEFINITION.dimensions() + (kind == 1 ? 1 : 0))));
    }

    /// Has few distinct components, so that scores tie.
    private static float[] vector(RandomGenerator random, int dimensions) {
        float[] vector = new float[dimensions];
        for (int i = 0; i < dimensions; i++) {
            vector[i] = random.nextInt(-2, 3) / 2f;
        }
        return vector;
    }

    static Item item(VectorEntry entry) {
        return ItemCodec.fromBytes(ItemCodec.toWire(entry.attributes()))
                .with(DEFINITION.attribute(), AttributeValue.ofVector(entry.vector().components()));
    }

    /// @param done receives the differences from the reference
    void search(SimulatedRouter router, Consumer<List<String>> done, Runnable failed) {
        router.call(
                deadline -> new RangeReads(router.core.execution()).search(scan, search, deadline),
                slices -> done.accept(differences(slices)),
                failed);
    }

    private List<String> differences(SearchSlices slices) {
        List<ReferenceSearch.Match> found =
                slices.reply(ReadMode.STRONG).matches().stream()
                        .map(match -> new ReferenceSearch.Match(match.item().item(), match.score()))
                        .toList();
        return new ReferenceSearch(DEFINITION, query).differences(items, topK, found);
    }
}
