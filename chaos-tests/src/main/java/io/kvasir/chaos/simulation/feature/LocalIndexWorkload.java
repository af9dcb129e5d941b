package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The comparison of whole item collections with reads by their local index, through a router with
/// a stale map.
final class LocalIndexWorkload implements FeatureWorkload {
    private static final int COLLECTIONS_READ = 8;

    private final FeatureRun run;
    private final SimulatedTable table;
    private final SimulatedRouter router;

    LocalIndexWorkload(FeatureRun run, SimulatedTable table) {
        this.run = run;
        this.table = table;
        this.router = run.controlPlane().staleRouter();
        table.add(table.localIndex);
    }

    @Override
    public void checkAtRest() {
        List<Bytes> keys = List.copyOf(run.storedItems(table.range).keySet());
        if (!keys.isEmpty()) {
            Stream.generate(() -> run.any(keys))
                    .limit(COLLECTIONS_READ)
                    .map(key -> key.first(GlobalKey.sortKeyOffset(key)))
                    .distinct()
                    .forEachOrdered(this::compare);
        }
    }

    private void compare(Bytes collection) {
        boolean backward = run.chance(0.5);
        CompletableFuture<List<Item>> read = new CompletableFuture<>();
        read(table.readByLocalIndex(collection, backward), read);
        run.await(read::isDone, "no read by the local index completed");
        List<Item> found = backward ? read.join().reversed() : read.join();
        List<Item> expected =
                List.copyOf(
                        table.entries(table.localIndex, run.items(KeyRange.ofPrefix(collection)))
                                .values());
        run.findings.add(
                "local-index",
                "the index does not match the items",
                found.equals(expected)
                        ? List.of()
                        : List.of("expected " + expected, "found " + found));
    }

    private void read(SimulatedRouter.Read read, CompletableFuture<List<Item>> result) {
        router.read(read, found -> result.complete(found.items()), () -> read(read, result));
    }
}
