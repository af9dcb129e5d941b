package io.kvasir.chaos.simulation.feature;

import io.grpc.Deadline;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.Bytes;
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
import io.kvasir.proto.internal.v1.VectorSearch;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.index.BarrierRounds;
import io.kvasir.routing.execute.index.IndexBarrier;
import io.kvasir.routing.execute.page.RangeReads;
import io.kvasir.routing.execute.page.RangeScan;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.testkit.reference.ReferenceSearch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// One strong search of a vector index, in small slices.
final class VectorProbe {
    static final VectorDefinition DEFINITION =
            new VectorDefinition("e", 3, DistanceFunction.EUCLIDEAN, List.of());
    private static final int TOP_MAX = 5;
    private static final int SLICE_MAX = 30;

    private final SimulatedTable table;
    private final float[] query;
    private final int topK;
    private final RangeScan scan;
    private final VectorSearch search;

    VectorProbe(SimulatedTable table, RandomGenerator random) {
        this.table = table;
        this.query = vector(random, DEFINITION.dimensions());
        this.topK = 1 + random.nextInt(TOP_MAX);
        this.scan =
                new RangeScan(
                        GlobalKey.keyspaceRange(table.vectorIndex.keyspace()),
                        false,
                        1 + random.nextInt(SLICE_MAX),
                        Limits.PAGE_BYTES_MAX,
                        Optional.empty(),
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

    /// Gives most items a vector, some of them one of the wrong length.
    static Item withVector(Item item, RandomGenerator random) {
        int kind = random.nextInt(30);
        return kind > 26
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

    CompletableFuture<List<ReferenceSearch.Match>> search(
            SimulatedRouter router, Deadline deadline) {
        Index index = table.vectorIndex;
        Execution execution = router.core.execution();
        return new BarrierRounds(execution)
                .pass(
                        new IndexBarrier(
                                index.name(), index.keyspace(), table.range, Optional.empty()),
                        deadline)
                .thenCompose(_ -> new RangeReads(execution).search(scan, search, deadline))
                .thenApply(slices ->
                        slices.reply(ReadMode.STRONG).matches().stream()
                                .map(match ->
                                        new ReferenceSearch.Match(
                                                match.item().item(), match.score()))
                                .toList());
    }

    /// Compares a result with the reference. An item that changed or expired during the search may
    /// rank by any of its states, or not at all.
    List<String> differences(
            ItemHistory history, Window window, List<ReferenceSearch.Match> found) {
        List<Item> returned = found.stream().map(ReferenceSearch.Match::item).toList();
        List<Item> items = new ArrayList<>();
        for (Bytes key : history.keys(table.range)) {
            List<Optional<Item>> views = history.views(key, window);
            views.stream()
                    .flatMap(Optional::stream)
                    .filter(item ->
                            views.size() == 1
                                    || returned.contains(item.without(DEFINITION.attribute())))
                    .forEach(items::add);
        }
        return new ReferenceSearch(DEFINITION, query).differences(items, topK, found);
    }
}
