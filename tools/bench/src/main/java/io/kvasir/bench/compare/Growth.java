package io.kvasir.bench.compare;

import io.kvasir.bench.load.WarmUp;
import io.kvasir.bench.servers.Compactions;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator.SplittableGenerator;
import org.jspecify.annotations.Nullable;

/// A benchmark that measures one cluster repeatedly as it grows.
final class Growth {
    /// The maximum length of the first warm-up, as a multiple of the usual one.
    private static final int FIRST_WARM_UPS = 4;

    private final ComparisonPlan plan;
    private final Target target;
    private final KvasirServers servers;
    private final boolean atRest;
    private final SplittableGenerator random;
    private final Consumer<String> progress;
    private final List<Step> steps = new ArrayList<>();

    /// @param partitions the number of partitions that hold the items
    record Step(long items, int partitions, Result result) {}

    /// @param atRest whether to wait for compactions to finish before measuring each step
    Growth(
            ComparisonPlan plan,
            Target target,
            KvasirServers servers,
            boolean atRest,
            SplittableGenerator random,
            Consumer<String> progress) {
        this.plan = plan;
        this.target = target;
        this.servers = servers;
        this.atRest = atRest;
        this.random = random;
        this.progress = progress;
    }

    /// Starts the servers and leaves them running.
    List<Step> run(List<Long> thenItems, List<Integer> thenPartitions) throws Exception {
        target.start();
        try (Store store = target.connect()) {
            store.prepare();
        }
        long items = plan.data().items();
        fill(items, 0);
        warmUp();
        measure(items, 1);
        for (long more : thenItems) {
            fill(more, items);
            items = more;
            measure(items, 1);
        }
        for (int partitions : thenPartitions) {
            split(partitions);
            measure(items, partitions);
        }
        return List.copyOf(steps);
    }

    /// Warms up at full load. At a fixed rate, JIT compilation would continue for many steps, and
    /// the store would appear to get faster as it grows.
    private void warmUp() throws Exception {
        MeasurementRunner measuring =
                new MeasurementRunner(plan.closed(FIRST_WARM_UPS), random.split(), progress);
        for (Workload workload : plan.workloads()) {
            try (Store store = target.connect()) {
                WarmUp.Result result =
                        measuring.warmUp(
                                target, store, workload, plan.concurrencies().getFirst(), false);
                progress.accept(
                        String.format(
                                Locale.ROOT,
                                "warmed up %s at full load for %d s; throughput is %s",
                                workload.word(),
                                result.perSecond().size(),
                                result.isSteady() ? "steady" : "not steady yet"));
            }
        }
    }

    private void fill(long items, long known) throws Exception {
        long start = System.nanoTime();
        try (Store store = target.connect()) {
            new DatasetLoader(plan.withItems(items).data(), store).run(plan.workloads(), known);
        }
        progress.accept(
                String.format(
                        Locale.ROOT,
                        "grew to %,d items in %.1f s",
                        items,
                        (System.nanoTime() - start) / 1e9));
    }

    private void measure(long items, int partitions) throws Exception {
        if (atRest) {
            Compactions.awaitDone(servers.running(), progress);
        }
        MeasurementRunner measuring =
                new MeasurementRunner(plan.withItems(items), random.split(), progress);
        for (Workload workload : plan.workloads()) {
            for (int concurrency : plan.concurrencies()) {
                @Nullable Result result = null;
                for (int round = 0; round < plan.rounds(); round++) {
                    try (Store store = target.connect()) {
                        Result next =
                                measuring.of(
                                        target,
                                        store,
                                        workload,
                                        concurrency,
                                        plan.measuredEachRound());
                        result = result == null ? next : result.plus(next);
                    }
                }
                steps.add(new Step(items, partitions, Objects.requireNonNull(result)));
            }
        }
    }

    private void split(int partitions) throws InterruptedException {
        long start = System.nanoTime();
        var _ = target.split(partitions);
        progress.accept(
                String.format(
                        Locale.ROOT,
                        "split into %d partitions in %.1f s",
                        partitions,
                        (System.nanoTime() - start) / 1e9));
    }
}
