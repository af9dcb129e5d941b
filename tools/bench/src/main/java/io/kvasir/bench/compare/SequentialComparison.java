package io.kvasir.bench.compare;

import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Workload;
import java.util.ArrayList;
import java.util.Collection;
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

    /// Another API of a warm cluster finds the nodes' code compiled, but not its own.
    private static final int OTHER_API_WARM_UP_DIVISOR = 2;

    private final ComparisonPlan plan;
    private final int partitions;
    private final boolean keepsServers;
    private final MeasurementRunner measuring;
    private final Consumer<String> progress;
    private final SequencedMap<String, Result> results = new LinkedHashMap<>();
    private volatile boolean hasFailed;

    /// A runner of the measurements on one target's servers, which stops them afterwards.
    interface Supervisor {
        void during(Target target, WorkDirectory.Work work) throws Exception;
    }

    /// @param keepsServers whether consecutive targets of one cluster use the same processes
    SequentialComparison(
            ComparisonPlan plan,
            int partitions,
            boolean keepsServers,
            SplittableGenerator random,
            Consumer<String> progress) {
        this.plan = plan;
        this.partitions = partitions;
        this.keepsServers = keepsServers;
        this.measuring = new MeasurementRunner(plan, random, progress);
        this.progress = progress;
    }

    /// @return the median round of each measurement
    List<Result> run(List<Target> targets, Supervisor supervisor) throws InterruptedException {
        for (List<Target> group : groups(targets)) {
            Target first = group.getFirst();
            attempt(first.name(), () -> supervisor.during(first, () -> measureInOrder(group)));
            List<String> names = group.stream().map(Target::name).toList();
            medians().stream()
                    .filter(result -> names.contains(result.target()))
                    .forEach(result ->
                            progress.accept(
                                    "median of "
                                            + result.rounds().size()
                                            + ": "
                                            + Report.round(result)));
        }
        return medians();
    }

    /// Groups the targets that are measured without a restart between them.
    private List<List<Target>> groups(List<Target> targets) {
        List<List<Target>> groups = new ArrayList<>();
        Optional<KvasirServers> running = Optional.empty();
        for (Target target : targets) {
            if (running.isEmpty() || !running.equals(target.cluster())) {
                groups.add(new ArrayList<>());
            }
            groups.getLast().add(target);
            running = keepsServers ? target.cluster() : Optional.empty();
        }
        return groups;
    }

    /// Whether a measurement is missing or incomplete.
    boolean hasFailed() {
        return hasFailed;
    }

    private void measureInOrder(List<Target> group) throws Exception {
        group.getFirst().start();
        for (int i = 0; i < group.size(); i++) {
            measure(group.get(i), group.subList(0, i));
        }
    }

    /// @param earlier the targets that have used the same processes
    private void measure(Target target, List<Target> earlier) throws Exception {
        progress.accept(target.name() + " is ready");
        boolean isLoaded = earlier.stream().anyMatch(target::sharesDataWith);
        int divisor =
                earlier.isEmpty()
                        ? 1
                        : isLoaded ? LATER_WARM_UP_DIVISOR : OTHER_API_WARM_UP_DIVISOR;
        try (Store store = target.connect()) {
            for (List<Workload> suite : suites(target, store)) {
                int windowsMax = Math.ceilDiv(plan.warmUpWindowsMax(), divisor);
                String names = suite.stream().map(Workload::word).collect(Collectors.joining(","));
                attempt(
                        target.name() + " " + names,
                        () -> {
                            if (!isLoaded) {
                                store.prepare();
                                new DatasetLoader(plan.data(), store).run(suite, 0);
                            }
                            measure(target, store, suite, windowsMax);
                        });
                divisor = LATER_WARM_UP_DIVISOR;
            }
        }
    }

    private Collection<List<Workload>> suites(Target target, Store store) {
        Map<Workload.Suite, List<Workload>> suites = new LinkedHashMap<>();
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
