package io.kvasir.router.limit;

import static io.kvasir.router.limit.VirtualTime.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.limit.MemoryLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs each scenario in virtual time, with windows and without. The costs resemble those of a
/// cluster on two cores, where eight callers get 105 pages or 77 puts of 350 KB per second, and
/// raise the median of a quiet table's reads from 0.8 ms to over 20.
class CostWindowsTest {
    private static final int PUT_BYTES = 350 * 1024;
    private static final TableName QUIET = new TableName("Quiet");
    private static final Page PAGE =
            new Page(List.of(), 0, 1000, 1 << 20, Optional.empty(), ReplyInfo.NONE);

    private final Cluster on = new Cluster(Duration.ofMillis(20));
    private final Cluster off = new Cluster(Duration.ZERO);

    /// A router before processors that work in arrival order.
    private static final class Cluster {
        final VirtualTime time = new VirtualTime();
        final SplittableRandom random = new SplittableRandom(7);
        final PriorityQueue<Long> freeNanos = new PriorityQueue<>(List.of(0L));
        final FairWindows windows;
        final MemoryLimit bodies = new MemoryLimit(64 << 20);
        final Client<?> quiet =
                new Client<>(new GetItem(QUIET, Item.EMPTY, ReadOptions.STRONG), null, 0.15);
        RequestLimit limit;
        Client<?> busy = scans("Busy");
        double slowness = 1;
        int waitingMax;

        Cluster(Duration tolerated) {
            windows = new FairWindows(tolerated, time::nanoTime, time);
            limit = new RequestLimit(8192, windows, bodies, time, SlowRequests.OFF);
        }

        Client<?> scans(String table) {
            return new Client<>(new Scan(new TableName(table), PageOptions.DEFAULT), PAGE, 3);
        }

        Client<?> puts(String table) {
            EncodedItem item =
                    EncodedItem.of(Item.of("v", AttributeValue.of("x".repeat(PUT_BYTES))));
            return new Client<>(
                    new PutItem(new TableName(table), item, WriteOptions.DEFAULT), null, 4.1);
        }

        void addProcessors(int count) {
            freeNanos.addAll(Collections.nCopies(count, 0L));
        }

        void work(int steps, double stepMs, Runnable next) {
            if (steps == 0) {
                next.run();
                return;
            }
            long end =
                    Math.max(freeNanos.remove(), time.nanoTime())
                            + nanos(slowness * stepMs * random.nextDouble(2));
            freeNanos.add(end);
            time.after(end - time.nanoTime(), () -> work(steps - 1, stepMs, next));
        }

        /// A small request takes one step on a processor. A large one takes three, of which the
        /// window does not cover one, as it does not cover parsing.
        final class Client<T> {
            final List<Long> latencies = new ArrayList<>();
            final DataRequest<T> request;
            final T reply;
            final double stepMs;
            final boolean isLarge;
            double distanceMs;
            long timeoutMs = 10_000;
            long waitNanosMax;
            int errors;
            boolean isStopped;
            boolean isGone;
            boolean fails;

            Client(DataRequest<T> request, T reply, double stepMs) {
                this.request = request;
                this.reply = reply;
                this.stepMs = stepMs;
                this.isLarge = stepMs > 1;
                this.distanceMs = isLarge ? 4.5 : 0.6;
            }

            void call(int callers) {
                for (int i = 0; i < callers && !isStopped; i++) {
                    work(isLarge ? 1 : 0, stepMs, () -> send(() -> call(1)));
                }
            }

            void offer(double perSecond) {
                if (!isStopped) {
                    work(isLarge ? 1 : 0, stepMs, () -> send(() -> {}));
                    time.after(
                            nanos(random.nextExponential() * 1000 / perSecond),
                            () -> offer(perSecond));
                }
            }

            void send(Runnable next) {
                long begun = time.nanoTime();
                Caller caller = time.caller(timeoutMs).goneWhen(() -> isGone);
                limit.enter();
                var _ =
                        limit.admit(request, caller, () -> serve(begun))
                                .whenComplete((_, failure) -> {
                                    limit.leave();
                                    errors +=
                                            failure != null || caller.deadline().isExpired()
                                                    ? 1
                                                    : 0;
                                    latencies.add(time.nanoTime() - begun);
                                    next.run();
                                });
                waitingMax = Math.max(waitingMax, windows.waiting());
            }

            private CompletableFuture<T> serve(long begun) {
                waitNanosMax = Math.max(waitNanosMax, time.nanoTime() - begun);
                if (fails) {
                    throw new IllegalStateException("injected");
                }
                long delay = nanos(distanceMs + (random.nextInt(50) == 0 ? 6 : 0));
                CompletableFuture<T> done = new CompletableFuture<>();
                work(isLarge ? 2 : 1, stepMs, () -> time.after(delay, () -> done.complete(reply)));
                return done;
            }

            double millis(int percentile) {
                return latencies.stream().sorted().toList().get(latencies.size() * percentile / 100)
                        / 1e6;
            }
        }
    }

    /// Changes both clusters, and then measures them.
    private void run(double seconds, Consumer<Cluster> change) {
        for (Cluster cluster : List.of(on, off)) {
            change.accept(cluster);
            cluster.quiet.latencies.clear();
            cluster.busy.latencies.clear();
            cluster.time.run(seconds);
        }
    }

    private void run(double seconds) {
        run(seconds, _ -> {});
    }

    private void runQuietAlone() {
        run(5, cluster -> cluster.quiet.offer(300));
    }

    private void runUntilLimited() {
        runQuietAlone();
        run(4, cluster -> cluster.busy.call(8));
        assertThat(on.windows.windowBytes()).isPositive();
    }

    private double busyShare() {

        return (double) on.busy.latencies.size() / off.busy.latencies.size();
    }

    @ParameterizedTest
    @CsvSource({"Scan,Busy,8", "Scan,Quiet,8", "Put,Busy,8", "Put,Quiet,8", "Scan,Busy,32"})
    void sparesSmallRequestsAtLittleCostToLargeOnes(String operation, String table, int callers) {
        runQuietAlone();
        double aloneMs = on.quiet.millis(99);
        run(
                callers / 2.0,
                cluster -> {
                    cluster.busy =
                            operation.equals("Scan") ? cluster.scans(table) : cluster.puts(table);
                    cluster.busy.call(callers);
                });

        run(30);

        assertThat(busyShare()).isGreaterThan(0.7);
        assertThat(off.quiet.millis(50)).isGreaterThan(20);
        assertThat(on.quiet.millis(50)).isLessThan(5);
        assertThat(on.quiet.millis(99)).isLessThan(3 * aloneMs);
        assertThat(on.busy.errors).isZero();
    }

    @Test
    void sparesATableWhoseFirstRequestsMeetTheScan() {
        run(5, cluster -> cluster.busy.call(8));
        run(5, cluster -> cluster.quiet.offer(300));

        run(10);

        assertThat(on.quiet.millis(50)).isLessThan(5);
    }

    @Test
    void adaptsWhenPutsFollowAScan() {
        runUntilLimited();
        run(
                6,
                cluster -> {
                    cluster.busy.isStopped = true;
                    cluster.busy = cluster.puts("Busy");
                    cluster.busy.call(8);
                });

        run(10);

        assertThat(busyShare()).isGreaterThan(0.7);
        assertThat(on.quiet.millis(50)).isLessThan(5);
    }

    @Test
    void neverLimitsScansThatAreAlone() {
        run(
                30,
                cluster -> {
                    cluster.busy.call(64);
                    cluster
                            .new Client<>(
                                    new Scan(QUIET, PageOptions.DEFAULT.withLimit(1)), null, 0.15)
                            .offer(5);
                });

        assertThat(on.waitingMax).isZero();
    }

    @Test
    void neverDelaysASingleCaller() {
        runUntilLimited();
        var single = on.scans("Other");
        single.call(1);

        run(10);

        assertThat(on.windows.windowBytes()).isPositive();
        assertThat(single.waitNanosMax).isZero();
    }

    @Test
    void liftsTheWindowWhenSmallRequestsStop() {
        runUntilLimited();

        run(3, cluster -> cluster.quiet.isStopped = true);

        assertThat(on.windows.windowBytes()).isZero();
        assertThat(on.windows.waiting()).isZero();
    }

    private void runLargeCluster() {
        runQuietAlone();
        run(
                5,
                cluster -> {
                    cluster.addProcessors(31);
                    cluster.busy.call(16);
                });
        assertThat(on.waitingMax).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hardlySlowsALargeClusterWhoseSmallRequestsAreSlowForOtherReasons(boolean isErratic) {
        runLargeCluster();
        double sum = 0;
        for (int second = 0; second < 60; second++) {
            double distanceMs = isErratic && second % 5 > 2 ? 8 : 50;
            run(1, cluster -> cluster.quiet.distanceMs = distanceMs);
            assertThat(busyShare()).isGreaterThan(0.7);
            sum += busyShare();
        }

        assertThat(sum / 60).isGreaterThan(isErratic ? 0.9 : 0.97);
    }

    @Test
    void forgetsTheThroughputOfAClusterThatWasSlow() {
        runLargeCluster();
        run(
                3,
                cluster -> {
                    cluster.slowness = 10;
                    cluster.quiet.distanceMs = 50;
                });
        assertThat(on.windows.windowBytes()).isPositive();

        run(
                10,
                cluster -> {
                    cluster.slowness = 1;
                    cluster.quiet.distanceMs = 20;
                });

        assertThat(busyShare()).isGreaterThan(0.9);
    }

    @Test
    void followsAClusterThatGrows() {
        runUntilLimited();
        run(
                10,
                cluster -> {
                    cluster.addProcessors(31);
                    cluster.quiet.distanceMs = 5;
                });

        run(10);

        assertThat(busyShare()).isGreaterThan(0.9);
    }

    @ParameterizedTest
    @ValueSource(ints = {110, 200, 400})
    void missesNoDeadlineThatIsMetWithoutWindows(int timeoutMs) {
        runQuietAlone();

        run(
                60,
                cluster -> {
                    cluster.busy.timeoutMs = timeoutMs;
                    cluster.busy.call(8);
                });

        assertThat(off.busy.errors).isZero();
        assertThat(on.busy.errors).isZero();
    }

    @Test
    void keepsUpWithWritesThatArriveAtAFixedRate() {
        runQuietAlone();

        run(
                120,
                cluster -> {
                    cluster.busy = cluster.puts("Busy");
                    cluster.busy.offer(65);
                });

        assertThat(busyShare()).isGreaterThan(0.95);
        assertThat(on.busy.errors).isZero();
        assertThat(on.busy.millis(99)).isLessThan(3 * off.busy.millis(99));
    }

    @Test
    void boundsTheMemoryOfWaitingWrites() {
        runUntilLimited();
        int scans = on.windows.waiting();
        var puts = on.puts("Other");

        for (int i = 0; i < 100; i++) {
            puts.send(() -> {});
        }

        assertThat(on.windows.waiting() - scans)
                .isEqualTo(CostWindows.WAITING_BYTES_MAX / PUT_BYTES);
    }

    @Test
    void holdsNothingBackInARouterThatIsShortOfSlots() {
        on.limit = new RequestLimit(400, on.windows, on.bodies, on.time, SlowRequests.OFF);
        runUntilLimited();

        for (int i = 0; i < 300; i++) {
            on.busy.send(() -> {});
        }

        assertThat(on.windows.waiting()).isBetween(90, 100);
    }

    @Test
    void holdsNothingBackInARouterThatIsShortOfMemory() {
        runUntilLimited();

        run(0.5, cluster -> cluster.bodies.take(16 << 20));

        assertThat(on.windows.waiting()).isZero();
    }

    @Test
    void startsRequestsBehindStalledOnes() {
        runUntilLimited();
        run(0.1, cluster -> cluster.busy.distanceMs = 9000);

        run(10, cluster -> cluster.busy.distanceMs = 4.5);

        assertThat(on.busy.waitNanosMax).isLessThan(nanos(500));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releasesRequestsThatFailOrAreAbandoned(boolean fails) {
        runUntilLimited();
        on.busy.fails = fails;
        on.busy.isGone = !fails;
        on.busy.isStopped = true;
        on.quiet.isStopped = true;

        run(0.1);

        assertThat(on.busy.errors).isPositive();
        assertThat(on.limit.inFlight()).isZero();
        assertThat(on.windows.windowBytes()).isZero();
    }
}
