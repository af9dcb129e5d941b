package io.kvasir.bench.compare;

import io.kvasir.bench.load.PoissonLoad;
import io.kvasir.bench.process.CollectorLogs;
import io.kvasir.bench.process.ServerCpu;
import io.kvasir.bench.servers.EventualReads;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.OperationMix;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A client of one target that measures reads and puts at a given rate.
final class LatencyProbe implements AutoCloseable {
    /// A short turn, so that a cold server's backlog does not outlive it for long.
    private static final Duration WARM_UP_TURN = Duration.ofSeconds(2);

    /// JIT compilers need many requests and spare CPU, and a server takes other branches when its
    /// batches are full than when it is idle.
    private static final List<Long> WARM_UP_RATES = List.of(1_000L, 3_000L, 6_000L);

    private final Target target;
    private final Store store;
    private final CollectorLogs logs;
    private final Consumer<String> progress;
    private final ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();
    private final RandomGenerator random = RandomGenerator.getDefault();
    private final OperationMix strongReads;
    private final OperationMix eventualReads;
    private final OperationMix writes;

    LatencyProbe(
            Target target,
            Store store,
            Dataset data,
            CollectorLogs logs,
            Consumer<String> progress) {
        this.target = target;
        this.store = store;
        this.logs = logs;
        this.progress = progress;
        this.eventualReads =
                new OperationMix(Workload.READ_EVENTUAL, data, Freshness.EVENTUAL, random);
        this.strongReads = new OperationMix(Workload.READ_STRONG, data, Freshness.STRONG, random);
        this.writes = new OperationMix(Workload.WRITE, data, Freshness.STRONG, random);
    }

    /// Loads the target until the JIT compilers of its servers and its client are nearly idle, but
    /// no longer than `timeMax`. Each request is from one of the mixes.
    void warmUp(List<RequestMix> mixes, Duration timeMax) throws Exception {
        long end = System.nanoTime() + timeMax.toNanos();
        Duration turn = WARM_UP_TURN.compareTo(timeMax) < 0 ? WARM_UP_TURN : timeMax;
        boolean compiles = true;
        while (compiles && end - System.nanoTime() > 0) {
            Duration before = compiled();
            for (long rate : WARM_UP_RATES) {
                load(mixes).run(rate, turn);
            }
            Duration round = turn.multipliedBy(WARM_UP_RATES.size());
            compiles = compiled().minus(before).compareTo(round.dividedBy(10)) > 0;
        }
    }

    private Duration compiled() {
        return ServerCpu.ofCompilers(target.pids())
                .plus(ServerCpu.ofCompilers(List.of(ProcessHandle.current().pid())));
    }

    LatencyCurve.Point measure(RequestMix mix, long rate, Duration time) throws Exception {
        List<Long> pids = target.pids();
        EventualReads before = served(mix);
        logs.takePauses(pids);
        Duration servers = ServerCpu.consumed(pids);
        Duration compilers = ServerCpu.ofCompilers(pids);
        Duration client = clientCpu();
        PoissonLoad.Result result = run(mix, rate, time);
        Duration clientUsed = clientCpu().minus(client);
        // Negative if a compiler thread has ended.
        Duration compiled = ServerCpu.ofCompilers(pids).minus(compilers);
        LatencyCurve.Point point =
                new LatencyCurve.Point(
                        rate,
                        result.reads(),
                        result.writes(),
                        ServerCpu.consumed(pids).minus(servers),
                        compiled.isNegative() ? Duration.ZERO : compiled,
                        clientUsed,
                        logs.takePauses(pids),
                        served(mix).since(before));
        progress.accept(
                "%s at %d per second: p99 %d ms %s"
                        .formatted(
                                target.name(),
                                rate,
                                Math.round(point.p99Millis()),
                                result.lastError())
                        .strip());
        return point;
    }

    PoissonLoad.Result run(RequestMix mix, long rate, Duration time) throws InterruptedException {
        return load(List.of(mix)).run(rate, time);
    }

    private EventualReads served(RequestMix mix) {
        return mix.reads() == Freshness.EVENTUAL ? target.eventualReads() : EventualReads.NONE;
    }

    private PoissonLoad load(List<RequestMix> mixes) {
        return new PoissonLoad(
                store.eventLoop().orElse(pacer),
                () -> next(mixes.get(random.nextInt(mixes.size()))),
                store::start,
                random);
    }

    private StoreOperation next(RequestMix mix) {
        OperationMix reads = mix.reads() == Freshness.STRONG ? strongReads : eventualReads;
        return (random.nextInt(100) < mix.putPercent() ? writes : reads).next(random);
    }

    private static Duration clientCpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    @Override
    public void close() {
        pacer.shutdownNow();
        store.close();
    }
}
