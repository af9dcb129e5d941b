package io.kvasir.bench.compare;

import io.kvasir.bench.compare.Result.FirstMinute;
import io.kvasir.bench.load.WarmUp;
import io.kvasir.bench.process.ServerCpu;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.random.RandomGenerator.SplittableGenerator;

/// A benchmark that measures targets in turns.
///
/// Targets that share servers are warmed up first and then measured in short turns, because the
/// machine's speed can change by a third within a minute and must affect all of them equally.
/// Targets of different clusters are not interleaved like this: a Raft group whose members were all
/// paused may elect a new leader whose JIT compiler has not seen the workload. Clusters see the
/// same machine speed only when they are loaded simultaneously.
final class Comparison {
    /// Long enough for a measurement, and short enough for the machine's speed to stay constant.
    private static final Duration TURN = Duration.ofSeconds(2);

    /// Loading more items than these would warm the servers up.
    private static final long COLD_ITEMS_MAX = 10_000;

    private final ComparisonPlan plan;
    private final List<Target> targets;
    private final TargetServers servers;
    private final List<Integer> partitions;
    private final Schedule schedule;
    private final Duration turn;
    private final MeasurementRunner measuring;
    private final MeasurementRunner atFullLoad;
    private final Consumer<String> progress;
    private final SequencedMap<String, Result> results = new LinkedHashMap<>();
    private final Set<String> skipped = ConcurrentHashMap.newKeySet();

    /// The targets that have been under load.
    private final Set<Target> used = ConcurrentHashMap.newKeySet();

    /// By target name, until that target's first result takes it.
    private final Map<String, FirstMinute> firstMinutes = new ConcurrentHashMap<>();

    /// The order in which targets with separate servers are loaded.
    enum Schedule {
        /// Sequentially, so that each has the whole machine.
        IN_TURNS,
        /// Simultaneously: the first target of each cluster, then the second, and so on. Only the
        /// CPU time per operation is meaningful in this mode.
        AT_ONCE
    }

    /// @param partitions ascending partition counts; targets that cannot be split are measured only
    ///   with the first
    /// @param progress receives human-readable progress messages
    Comparison(
            ComparisonPlan plan,
            List<Target> targets,
            List<Integer> partitions,
            Schedule schedule,
            SplittableGenerator random,
            Consumer<String> progress) {
        this(plan, targets, partitions, schedule, TURN, random, progress);
    }

    /// @param turn how long a target is measured before the next one on the same servers
    Comparison(
            ComparisonPlan plan,
            List<Target> targets,
            List<Integer> partitions,
            Schedule schedule,
            Duration turn,
            SplittableGenerator random,
            Consumer<String> progress) {
        this.plan = plan;
        this.targets = targets;
        this.servers = new TargetServers(targets, progress);
        this.partitions = partitions;
        this.schedule = schedule;
        this.turn = turn;
        this.measuring = new MeasurementRunner(plan, random, progress);
        this.atFullLoad = new MeasurementRunner(plan.closed(1), random.split(), progress);
        this.progress = progress;
    }

    /// Starts all servers, measures the targets, and stops the servers even on failure.
    List<Result> run() throws Exception {
        try (servers) {
            servers.start(plan.data(), plan.workloads(), partitions.getFirst());
            measureRounds(targets, partitions.getFirst());
            for (int count : partitions.subList(1, partitions.size())) {
                servers.splitFurther(count);
                measuring.forgetWarmUps();
                atFullLoad.forgetWarmUps();
                measureRounds(servers.partitioned(), count);
            }
        }
        return List.copyOf(results.sequencedValues());
    }

    private void measureRounds(List<Target> measured, int count) throws Exception {
        for (int round = 0; round < plan.rounds(); round++) {
            for (Workload workload : plan.workloads()) {
                for (int concurrency : plan.concurrencies()) {
                    for (List<Turn> cycle : cycles(measured)) {
                        measure(cycle, workload, concurrency).forEach(each -> keep(each, count));
                    }
                }
            }
        }
    }

    /// Groups the targets by the servers that they share, in order.
    private static Collection<List<Target>> clusters(List<Target> targets) {
        SequencedMap<Target, List<Target>> clusters = new LinkedHashMap<>();
        for (Target target : targets) {
            Target first =
                    clusters.sequencedKeySet().stream()
                            .filter(one -> !Collections.disjoint(one.started(), target.started()))
                            .findFirst()
                            .orElse(target);
            clusters.computeIfAbsent(first, _ -> new ArrayList<>()).add(target);
        }
        return clusters.sequencedValues();
    }

    /// A set of targets that are loaded together while the servers of all others are paused.
    private record Turn(List<Target> targets) {}

    /// Groups the turns into cycles, each of which repeats its turns in quick succession.
    private List<List<Turn>> cycles(List<Target> measured) {
        return switch (schedule) {
            case IN_TURNS -> clusters(measured).stream().map(Comparison::oneByOne).toList();
            case AT_ONCE -> List.of(sideBySide(clusters(measured)));
        };
    }

    private static List<Turn> oneByOne(List<Target> cluster) {
        return cluster.stream().map(target -> new Turn(List.of(target))).toList();
    }

    private static List<Turn> sideBySide(Collection<List<Target>> clusters) {
        SortedMap<Integer, List<Target>> byPlace = new TreeMap<>();
        for (List<Target> cluster : clusters) {
            for (int i = 0; i < cluster.size(); i++) {
                byPlace.computeIfAbsent(i, _ -> new ArrayList<>()).add(cluster.get(i));
            }
        }
        return byPlace.values().stream().map(Turn::new).toList();
    }

    private List<Result> measure(List<Turn> cycle, Workload workload, int concurrency)
            throws Exception {
        takeTurns(cycle, workload, (target, store) -> warmUp(target, store, workload, concurrency));
        Duration round = plan.measuredEachRound();
        long turns = cycle.size() == 1 ? 1 : Math.max(1, round.dividedBy(turn));
        Work<Result> window =
                (target, store) ->
                        measuring.of(target, store, workload, concurrency, round.dividedBy(turns));
        List<Result> done = new ArrayList<>();
        for (int i = 0; i < turns; i++) {
            done.addAll(takeTurns(cycle, workload, window));
        }
        return done;
    }

    /// An action performed on a target during its turn.
    private interface Work<T> {
        T with(Target target, Store store) throws Exception;
    }

    /// @return the results of the targets that support the workload, in target order
    private <T> List<T> takeTurns(List<Turn> cycle, Workload workload, Work<T> work)
            throws Exception {
        List<T> done = new ArrayList<>();
        for (Turn each : cycle) {
            servers.letRun(each.targets());
            List<Callable<Optional<T>>> tasks = new ArrayList<>();
            for (Target target : each.targets()) {
                tasks.add(() -> unlessSkipped(target, workload, work));
            }
            try (ExecutorService threads = Executors.newFixedThreadPool(tasks.size())) {
                for (Future<Optional<T>> task : threads.invokeAll(tasks)) {
                    task.get().ifPresent(done::add);
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            }
        }
        return done;
    }

    private <T> Optional<T> unlessSkipped(Target target, Workload workload, Work<T> work)
            throws Exception {
        try (Store store = target.connect()) {
            String whyNot = store.whyNot(workload);
            if (whyNot.isEmpty()) {
                return Optional.of(work.with(target, store));
            }
            if (skipped.add(target.name() + ' ' + workload.word())) {
                progress.accept(
                        target.name() + " skips the workload " + workload.word() + ": " + whyNot);
            }
            return Optional.empty();
        }
    }

    private WarmUp.Result warmUp(Target target, Store store, Workload workload, int concurrency)
            throws Exception {
        if (plan.rate() > 0) {
            // At a fixed rate, JIT compilation would take many minutes.
            atFullLoad.warmUp(target, store, workload, concurrency, false);
            return measuring.warmUp(target, store, workload, concurrency, false);
        }
        List<Long> pids = target.pids();
        boolean isFirstLoad =
                used.stream().allMatch(other -> Collections.disjoint(other.pids(), pids))
                        && used.add(target);
        boolean mayCompile = pids.isEmpty() || ServerCpu.ofCompilers(pids).isPositive();
        WarmUp.Result warmUp =
                measuring.warmUp(target, store, workload, concurrency, isFirstLoad && mayCompile);
        if (isFirstLoad && warmUp.firstMinute().isPresent()) {
            FirstMinute minute = new FirstMinute(warmUp.firstMinute().get(), startsCold(target));
            firstMinutes.put(target.name(), minute);
            progress.accept(Report.line(target.name(), workload, minute));
        }
        return warmUp;
    }

    private boolean startsCold(Target target) {
        return !target.started().isEmpty()
                && plan.data().items() <= COLD_ITEMS_MAX
                && plan.workloads().stream()
                        .noneMatch(each ->
                                each.needsFeatures()
                                        || each.needsCollections()
                                        || each.suite() != Workload.Suite.BASIC);
    }

    private void keep(Result result, int count) {
        String target = result.target();
        boolean isPartitioned =
                servers.partitioned().stream().map(Target::name).anyMatch(target::equals);
        results.merge(
                "%s %d %s %d".formatted(result.workload(), result.concurrency(), target, count),
                result.with(
                        isPartitioned ? count : 0,
                        Optional.ofNullable(firstMinutes.remove(target))),
                Result::plus);
    }
}
