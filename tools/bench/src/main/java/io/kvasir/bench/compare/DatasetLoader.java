package io.kvasir.bench.compare;

import io.kvasir.bench.store.KvasirStore;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.Feature;
import io.kvasir.bench.workload.Shape;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.Workload;
import io.kvasir.engines.fill.Writers;
import io.kvasir.engines.fill.Writers.Step;
import io.kvasir.model.Bytes;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// A loader that fills a store with the data set before it is measured.
final class DatasetLoader {
    private static final int WRITERS = 128;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Dataset data;
    private final Store store;

    DatasetLoader(Dataset data, Store store) {
        this.data = data;
        this.store = store;
    }

    /// @param known the number of items already loaded; if there are any, so are all collections
    void run(List<Workload> workloads, long known) throws Exception {
        if (!store.whyNot(Workload.WRITE).isEmpty()) {
            return;
        }
        if (workloads.stream().anyMatch(each -> each.suite() == Workload.Suite.BASIC)) {
            loadBasic(workloads, known);
        }
        Set<Shape> shapes = EnumSet.noneOf(Shape.class);
        for (Workload workload : workloads) {
            switch (workload.suite()) {
                case BASIC -> {}
                case APPLICATIONS -> {
                    if (store.applications().isPresent()) {
                        store.applications()
                                .get()
                                .load(workload, data, (count, step) -> all(0, count, step));
                    }
                }
                case SMALL_ITEMS, LARGE_ITEMS -> shapes.add(workload.shape());
            }
        }
        if (store instanceof KvasirStore kvasir) {
            for (Shape shape : shapes) {
                kvasir.prepare(shape);
                all(
                        known,
                        shape.items(data),
                        i -> store.perform(new StoreOperation.PutShaped(shape, i, (int) i)));
            }
        }
    }

    private void loadBasic(List<Workload> workloads, long known) throws Exception {
        // The first items are single puts, so that every store starts from the same load.
        if (known > 0 && store instanceof KvasirStore kvasir) {
            kvasir.load(known, data.items(), this::value);
        } else {
            all(known, data.items(), key -> store.perform(new StoreOperation.Put(key, value(key))));
        }
        if (known == 0 && workloads.stream().anyMatch(Workload::needsCollections)) {
            int each = data.placesEach();
            all(
                    0,
                    data.collections() * each,
                    i -> store.perform(new StoreOperation.PutIn(i / each, i % each, value(i))));
        }
        for (Feature feature : features(workloads)) {
            all(
                    known,
                    data.items(),
                    i -> store.perform(new StoreOperation.PutWith(feature, i, i, value(i))));
        }
    }

    private Set<Feature> features(List<Workload> workloads) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Workload workload : workloads) {
            if (workload.needsFeatures() && store.whyNot(workload).isEmpty()) {
                features.add(workload.feature());
            }
        }
        return features;
    }

    /// Returns a distinct value for each item, because identical values would compress well.
    private Bytes value(long number) {
        byte[] random = new byte[data.valueBytes()];
        new SplittableRandom(number).nextBytes(random);
        return Bytes.ofOwned(random);
    }

    /// Retries on failure: puts are idempotent, and a store that has just started may still change
    /// leaders.
    private static void repeat(Step step, long number) throws Exception {
        long start = System.nanoTime();
        for (boolean done = false; !done; ) {
            try {
                step.run(number);
                done = true;
            } catch (RuntimeException e) {
                if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                    throw e;
                }
            }
        }
    }

    private static void all(long from, long to, Step step) throws Exception {
        Writers.each(from, to, WRITERS, number -> repeat(step, number));
    }
}
