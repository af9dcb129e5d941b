package io.kvasir.bench.compare;

import io.kvasir.bench.servers.Target;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Workload;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator.SplittableGenerator;
import java.util.stream.Collectors;

/// A benchmark that finishes one target before it starts the next. No server is paused, so leaders
/// stay, and a suite of workloads needs only one warm-up. A failure loses no earlier round, and no
/// other target.
final class SequentialComparison {
    /// Later suites find most code compiled, so their warm-up is shorter by this factor.
    private static final int LATER_WARM_UP_DIVISOR = 5;

    private final ComparisonPlan plan;
    private final int partitions;
    private final MeasurementRunner measuring;
    private final Consumer<String> progress;
    private final SequencedMap<String, Result> results = new LinkedHashMap<>();
    private volatile boolean hasFailed;

    /// A runner of one target's measurement, which stops the target's servers afterwards.
    interface Supervisor {
        void during(Target target, WorkDirectory.Work work) throws Exception;
    }

    SequentialComparison(
            ComparisonPlan plan,
            int partitions,
            SplittableGenerator random,
            Consumer<String> progress) {
        this.plan = plan;
        this.partitions = partitions;
        this.measuring = new MeasurementRunner(plan, random, progress);
        this.progress = progress;
    }

    /// @return the median round of each measurement
    List<Result> run(List<Target> targets, Supervisor supervisor) throws InterruptedException {
        for (Target target : targets) {
            attempt(target.name(), () -> supervisor.during(target, () -> measure(target)));
            medians().stream()
                    .filter(result -> result.target().equals(target.name()))
                    .forEach(result ->
                            progress.accept(
                                    "median of "
                                            + result.rounds().size()
                                            + ": "
                                            + Report.round(result)));
        }
        return medians();
    }

    /// Whether a measurement is missing or incomplete.
    boolean hasFailed() {
        return hasFailed;
    }

    private void measure(Target target) throws Exception {
        target.start();
        progress.accept(target.name() + " is ready");
        try (Store store = target.connect()) {
            int warmUp = plan.warmUpWindowsMax();
            for (List<Workload> suite : suites(target, store)) {
                int windowsMax = warmUp;
                String names = suite.stream().map(Workload::word).collect(Collectors.joining(","));
                attempt(
                        target.name() + " " + names,
                        () -> measure(target, store, suite, windowsMax));
                warmUp = Math.ceilDiv(plan.warmUpWindowsMax(), LATER_WARM_UP_DIVISOR);
            }
        }
    }

    private Collection<List<Workload>> suites(Target target, Store store) {
        Map<Workload.Suite, List<Workload>> suites = new EnumMap<>(Workload.Suite.class);
        for (Workload workload : plan.workloads()) {
            String whyNot = store.whyNot(workload);
            if (whyNot.isEmpty()) {
                suites.computeIfAbsent(workload.suite(), _ -> new ArrayList<>()).add(workload);
            } else {
                progress.accept(
                        target.name() + " skips the workload " + workload.word() + ": " + whyNot);
            }
        }
        return suites.values();
    }

    private void measure(Target target, Store store, List<Workload> suite, int warmUpWindowsMax)
            throws Exception {
        store.prepare();
        new DatasetLoader(plan.data(), store).run(suite, 0);
        int count = target.split(partitions) ? partitions : 0;
        progress.accept(target.name() + " is loaded");
        measuring.warmUpTogether(target, store, suite, warmUpWindowsMax);
        for (int round = 0; round < plan.rounds(); round++) {
            for (Workload workload : suite) {
                for (int concurrency : plan.concurrencies()) {
                    keep(
                            measuring
                                    .of(
                                            target,
                                            store,
                                            workload,
                                            concurrency,
                                            plan.measuredEachRound())
                                    .with(count, Optional.empty()));
                }
            }
        }
    }

    private void attempt(String name, WorkDirectory.Work work) throws InterruptedException {
        try {
            work.run();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            hasFailed = true;
            progress.accept(name + " failed: " + e);
        }
    }

    private synchronized void keep(Result result) {
        results.merge(
                result.target() + " " + result.workload() + " " + result.concurrency(),
                result,
                Result::plus);
    }

    private synchronized List<Result> medians() {
        return results.values().stream().map(Result::median).toList();
    }
}
