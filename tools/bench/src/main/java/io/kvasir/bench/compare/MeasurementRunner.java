package io.kvasir.bench.compare;

import io.kvasir.bench.load.Call;
import io.kvasir.bench.load.ClosedLoop;
import io.kvasir.bench.load.Load;
import io.kvasir.bench.load.Meter;
import io.kvasir.bench.load.OpenLoop;
import io.kvasir.bench.load.WarmUp;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.process.ServerCpu;
import io.kvasir.bench.servers.EventualReads;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.OperationMix;
import io.kvasir.bench.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator.SplittableGenerator;
import org.jspecify.annotations.Nullable;

/// A runner that produces one result: a warm-up (once per target, workload and concurrency), then a
/// measured window. Different targets may be measured concurrently.
final class MeasurementRunner {
    private static final Duration WARM_UP_WINDOW = Duration.ofSeconds(1);

    /// Replaces a repeated warm-up: servers that were paused need time to regain their speed.
    private static final Duration RESUMING = Duration.ofSeconds(5);

    /// The lead time before each measured window, whose client is new.
    private static final Duration CONNECTING = Duration.ofSeconds(2);

    /// The lead time with the client that ran the warm-up.
    private static final Duration SWITCHING = Duration.ofSeconds(1);

    private static final int WINDOWS_PER_MESSAGE = 20;

    private final ComparisonPlan plan;
    private final SplittableGenerator random;
    private final Consumer<String> progress;
    private final Map<Kind, WarmUp.Result> warmUps = new ConcurrentHashMap<>();
    private @Nullable Store warmClient;

    private record Kind(String target, Workload workload, int concurrency) {}

    MeasurementRunner(ComparisonPlan plan, SplittableGenerator random, Consumer<String> progress) {
        this.plan = plan;
        this.random = random;
        this.progress = progress;
    }

    /// Measures one window, warming up first if that has not been done.
    Result of(Target target, Store store, Workload workload, int concurrency, Duration time)
            throws Exception {
        WarmUp.Result done = warmUps.get(new Kind(target.name(), workload, concurrency));
        WarmUp.Result warmUp =
                done == null ? warmUp(target, store, workload, concurrency, false) : done;
        EventualReads before = target.eventualReads();
        try (Load load = start(store, workload, concurrency)) {
            Meter meter = meter(load, target.pids());
            meter.next(atMostWarmUp(store.equals(warmClient) ? SWITCHING : CONNECTING));
            Window window = meter.next(time);
            Result result =
                    Result.of(
                                    target.name(),
                                    workload,
                                    workload.callers(concurrency),
                                    window,
                                    warmUp,
                                    window.errors() == 0 ? "" : load.recording().lastError())
                            .with(target.eventualReads().since(before));
            progress.accept(Report.round(result));
            if (window.errors() > 0) {
                progress.accept("  last error: " + result.lastError());
            }
            return result;
        }
    }

    /// Runs only the warm-up, or a few seconds of it if it has been done before.
    ///
    /// @param wholeMinute whether to complete the first minute even if steady earlier
    WarmUp.Result warmUp(
            Target target, Store store, Workload workload, int concurrency, boolean wholeMinute)
            throws Exception {
        Kind kind = new Kind(target.name(), workload, concurrency);
        WarmUp.Result done = warmUps.get(kind);
        List<Long> pids = target.pids();
        try (Load load = start(store, workload, concurrency)) {
            Meter meter = meter(load, pids);
            if (done != null) {
                meter.next(atMostWarmUp(RESUMING));
                return done;
            }
            WarmUp.Result result =
                    new WarmUp(plan.warmUpWindowsMax())
                            .run(() -> meter.next(WARM_UP_WINDOW), wholeMinute);
            warmUps.put(kind, result);
            return result;
        }
    }

    /// Runs one warm-up for several workloads and all concurrencies. Each call picks a workload at
    /// random.
    void warmUpTogether(Target target, Store store, List<Workload> workloads, int windowsMax)
            throws InterruptedException {
        int callers = workloads.getFirst().callers(plan.concurrencies().getLast());
        try (Load load = ClosedLoop.start(call(store, workloads), callers, random.split())) {
            Meter meter = meter(load, target.pids());
            AtomicInteger windows = new AtomicInteger();
            WarmUp.Source reported =
                    () -> {
                        Window window = meter.next(WARM_UP_WINDOW);
                        if (windows.incrementAndGet() % WINDOWS_PER_MESSAGE == 0) {
                            progress.accept(Report.warmingUp(target.name(), windows.get(), window));
                        }
                        return window;
                    };
            WarmUp.Result result = new WarmUp(windowsMax).run(reported, false);
            for (Workload workload : workloads) {
                plan.concurrencies()
                        .forEach(each ->
                                warmUps.put(new Kind(target.name(), workload, each), result));
            }
        }
        warmClient = store;
    }

    /// Makes every workload warm up again, because the store has changed.
    void forgetWarmUps() {
        warmUps.clear();
    }

    /// Caps a duration at the configured warm-up, so that a short warm-up shortens it too.
    private Duration atMostWarmUp(Duration usual) {
        Duration warmUp = WARM_UP_WINDOW.multipliedBy(plan.warmUpWindowsMax());
        return warmUp.compareTo(usual) < 0 ? warmUp : usual;
    }

    private synchronized Load start(Store store, Workload workload, int concurrency) {
        Call call = call(store, List.of(workload));
        int callers = workload.callers(concurrency);
        return plan.rate() == 0
                ? ClosedLoop.start(call, callers, random.split())
                : OpenLoop.start(call, plan.rate(), callers, random.split());
    }

    private Call call(Store store, List<Workload> workloads) {
        List<OperationMix> mixes =
                workloads.stream()
                        .map(each ->
                                new OperationMix(
                                        each, plan.data(), plan.freshness(), random.split()))
                        .toList();
        return own -> store.perform(mixes.get(own.nextInt(mixes.size())).next(own));
    }

    private static Meter meter(Load load, List<Long> pids) {
        return new Meter(load, () -> ServerCpu.consumed(pids), () -> ServerCpu.ofCompilers(pids));
    }
}
