package io.kvasir.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.model.Bytes;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class PoissonLoadTest {
    private static final Duration TIME = Duration.ofMillis(100);

    @AutoClose
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    private final AtomicInteger started = new AtomicInteger();

    @Test
    void countsReadsWritesAndErrorsOfTheExpectedArrivals() throws InterruptedException {
        PoissonLoad.Result result =
                load(operation ->
                                operation instanceof StoreOperation.Get
                                        ? CompletableFuture.completedFuture(true)
                                        : CompletableFuture.failedFuture(
                                                new IllegalStateException("rejected")))
                        .run(10_000, TIME);

        assertThat(result.reads().operations()).isBetween(450L, 550L);
        assertThat(result.writes().errors()).isBetween(450L, 550L);
        assertThat(result.reads().errors() + result.writes().operations()).isZero();
        assertThat(result.lastError()).contains("rejected");
    }

    @Test
    void arrivalsDoNotAwaitResponsesUpToALimit() throws Exception {
        CompletableFuture<Boolean> response = new CompletableFuture<>();
        var run = new FutureTask<>(() -> load(_ -> response).run(20_000, TIME));
        Thread.startVirtualThread(run);

        await().until(() -> started.get() == PoissonLoad.IN_FLIGHT_MAX);
        response.complete(true);

        Window all = run.get().reads().plus(run.get().writes());
        assertThat(all.operations() + all.errors()).isBetween(1_800L, 2_200L);
    }

    private PoissonLoad load(Function<StoreOperation, CompletableFuture<?>> store) {
        return new PoissonLoad(
                thread,
                () ->
                        started.incrementAndGet() % 2 == 0
                                ? new StoreOperation.Get(1, Freshness.STRONG)
                                : new StoreOperation.Put(1, Bytes.EMPTY),
                store,
                new Random(1));
    }
}
