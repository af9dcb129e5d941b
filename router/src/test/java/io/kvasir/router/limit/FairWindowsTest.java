package io.kvasir.router.limit;

import static io.kvasir.router.limit.VirtualTime.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.limit.MemoryLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs a router's limits in virtual time, before one server that works in arrival order.
class FairWindowsTest {
    private static final int CAPACITY_PER_SECOND = 10_000;
    private static final int REQUESTS_MAX = 8192;

    private final VirtualTime time = new VirtualTime();
    private final SplittableRandom random = new SplittableRandom(7);
    private final List<Client> clients = new ArrayList<>();

    private long serverFreeNanos;
    private FairWindows windows;
    private RequestLimit limit;

    FairWindowsTest() {
        tolerate(Duration.ofMillis(20));
    }

    private void tolerate(Duration delay) {
        windows = new FairWindows(delay, time::nanoTime, time);
        limit =
                new RequestLimit(
                        REQUESTS_MAX, windows, new MemoryLimit(1 << 30), time, SlowRequests.OFF);
    }

    private void measure(int seconds) {
        clients.forEach(Client::reset);
        time.run(seconds);
    }

    private final class Client {
        final List<Long> latencies = new ArrayList<>();
        final List<ErrorCode> errors = new ArrayList<>();
        DataRequest<?> request;

        /// The server's time for a request, as a multiple of the usual one.
        DoubleSupplier cost = () -> 1;

        /// The time that delays no other request, such as that on the network.
        DoubleSupplier distanceMs = () -> 2;

        long timeoutMs = 10_000;
        boolean isGone;
        boolean isStopped;
        int started;

        Client(String table) {
            request = new DeleteItem(new TableName(table), Item.EMPTY, WriteOptions.DEFAULT);
            clients.add(this);
        }

        /// Starts callers that each wait for their response.
        Client keepInFlight(int callers) {
            for (int i = 0; i < callers; i++) {
                time.after(nanos(random.nextDouble(2)), this::loop);
            }
            return this;
        }

        private void loop() {
            if (!isStopped) {
                send(() -> time.after(nanos(0.01), this::loop));
            }
        }

        Client offer(double perSecond) {
            if (!isStopped) {
                send(() -> {});
                time.after(
                        nanos(random.nextExponential() * 1000 / perSecond), () -> offer(perSecond));
            }
            return this;
        }

        void send(Runnable next) {
            long begun = time.nanoTime();
            Caller caller = time.caller(timeoutMs).goneWhen(() -> isGone);
            limit.enter();
            var _ =
                    admit(request, caller)
                            .whenComplete((_, failure) -> {
                                limit.leave();
                                if (failure == null) {
                                    latencies.add(time.nanoTime() - begun);
                                } else {
                                    errors.add(Errors.of(Errors.cause(failure)).code());
                                }
                                next.run();
                            });
        }

        private <T> CompletableFuture<T> admit(DataRequest<T> typed, Caller caller) {
            return limit.admit(
                    typed,
                    caller,
                    () -> {
                        started++;
                        serverFreeNanos =
                                Math.max(serverFreeNanos, time.nanoTime())
                                        + nanos(cost.getAsDouble() * 1000 / CAPACITY_PER_SECOND);
                        CompletableFuture<T> reply = new CompletableFuture<>();
                        time.after(
                                serverFreeNanos - time.nanoTime() + nanos(distanceMs.getAsDouble()),
                                () -> reply.complete(null));
                        return reply;
                    });
        }

        double p99Ms() {
            return latencies.stream().sorted().toList().get(latencies.size() * 99 / 100) / 1e6;
        }

        void reset() {
            latencies.clear();
            errors.clear();
            started = 0;
        }
    }

    private Client quiet(double perSecond) {
        Client quiet = new Client("Quiet").offer(perSecond);
        time.run(5);
        return quiet;
    }

    /// A table 40 ms away, whose 100 callers need a quarter of the server.
    private Client distant() {
        Client distant = new Client("Distant");
        distant.distanceMs = () -> 40;
        return distant.keepInFlight(100);
    }

    private static void assertNearlyUnhindered(Client distant, int seconds, int percent) {
        assertThat(distant.errors).isEmpty();
        assertThat(distant.latencies.size()).isGreaterThan(seconds * 100 * 25 * percent / 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 200, 1000})
    void sparesALightTableWithoutRejectingOrSlowingTheBusyOne(int perSecond) {
        Client quiet = quiet(perSecond);
        Client busy = new Client("Busy").keepInFlight(2000);
        time.run(3);

        measure(5);

        // A rarely used table reveals each widening of the window late.
        assertThat(quiet.p99Ms()).isLessThan(perSecond < 10 ? 40 : 22);
        assertThat(busy.errors).isEmpty();
        assertThat(busy.started + quiet.started).isGreaterThan(5 * CAPACITY_PER_SECOND * 95 / 100);
    }

    @Test
    void zeroDisablesTheWindows() {
        tolerate(Duration.ZERO);
        Client quiet = quiet(200);
        new Client("Busy").keepInFlight(2000);

        measure(5);

        assertThat(quiet.p99Ms()).isGreaterThan(150);
    }

    @Test
    void sparesALightTableBesideRequestsOfMixedCost() {
        Client quiet = quiet(200);
        Client busy = new Client("Busy");
        busy.cost = () -> random.nextInt(20) == 0 ? 20 : 1;
        busy.keepInFlight(2000);
        time.run(3);

        measure(5);

        assertThat(quiet.p99Ms()).isLessThan(30);
        assertThat(busy.started).isGreaterThan(5 * CAPACITY_PER_SECOND / 2 * 95 / 100);
    }

    @Test
    void twoBusyTablesShareTheServerBesideALightOne() {
        Client quiet = quiet(200);
        Client larger = new Client("Larger").keepInFlight(3000);
        Client smaller = new Client("Smaller").keepInFlight(300);
        time.run(3);

        measure(5);

        assertThat(quiet.p99Ms()).isLessThan(22);
        assertThat(List.of(larger.started, smaller.started))
                .allMatch(started -> started > 5 * CAPACITY_PER_SECOND * 45 / 100);
    }

    @Test
    void neverLimitsATableThatIsAlone() {
        Client reads = new Client("Busy");
        reads.request = new GetItem(new TableName("Busy"), Item.EMPTY, ReadOptions.EVENTUAL);
        reads.offer(200);
        time.run(5);
        Client writes = new Client("Busy").keepInFlight(4000);
        for (int step = 0; step < 500; step++) {
            double slowerMs = step;
            writes.distanceMs = () -> slowerMs;
            time.run(0.02);
            assertThat(windows.window()).isZero();
        }
    }

    @Test
    void doesNotLimitADistantTableThatDelaysNoOther() {
        quiet(200);
        Client distant = distant();

        measure(5);

        assertNearlyUnhindered(distant, 5, 99);
    }

    @Test
    void comparesOnlyRequestsOfOneKind() {
        quiet(200);
        Client distant = distant();
        time.run(2);
        Client slowKind = new Client("Quiet");
        slowKind.request = new GetItem(new TableName("Quiet"), Item.EMPTY, ReadOptions.EVENTUAL);
        slowKind.distanceMs = () -> 100;
        slowKind.offer(200);

        measure(10);

        assertNearlyUnhindered(distant, 10, 99);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 200})
    void widensWhenTheLightTableIsSlowForItsOwnReasons(int perSecond) {
        Client quiet = quiet(perSecond);
        Client distant = distant();
        time.run(2);
        quiet.distanceMs = () -> 100;
        time.run(perSecond == 1 ? 20 : 5);

        measure(30);

        assertNearlyUnhindered(distant, 30, 95);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 200})
    void toleratesALightTableWhoseOwnLatencyVariesWidely(int perSecond) {
        Client quiet = new Client("Quiet");
        quiet.distanceMs = () -> random.nextInt(5) == 0 ? 200 : 2;
        quiet.offer(perSecond);
        time.run(10);
        Client distant = distant();

        measure(60);

        assertNearlyUnhindered(distant, 60, 85);
    }

    @Test
    void liftsTheWindowWhenTheLightTableStops() {
        Client quiet = quiet(200);
        new Client("Busy").keepInFlight(2000);
        time.run(3);
        assertThat(windows.window()).isBetween(FairWindows.WINDOW_MIN, 128);

        quiet.isStopped = true;
        time.run(6);

        assertThat(windows.window()).isZero();
        assertThat(windows.waiting()).isZero();
    }

    @Test
    void dropsWaitingRequestsThatNoClientAwaitsWithoutStartingThem() {
        quiet(200);
        new Client("Busy").keepInFlight(4000);
        time.run(3);
        Client hurried = new Client("Busy");
        hurried.timeoutMs = 100;
        Client gone = new Client("Busy");
        hurried.send(() -> {});
        gone.send(() -> {});
        gone.isGone = true;

        time.run(0.16);

        for (Client dropped : List.of(hurried, gone)) {
            assertThat(dropped.errors).containsExactly(ErrorCode.DEADLINE_EXCEEDED);
            assertThat(dropped.started).isZero();
        }
    }

    @Test
    void rejectsOnlyAtTheLimitAndFromTheLongestQueue() {
        Client quiet = quiet(200);
        Client shorter = new Client("Shorter").keepInFlight(3000);
        Client longer = new Client("Longer").offer(3 * CAPACITY_PER_SECOND);
        time.run(3);

        measure(5);

        assertThat(longer.errors).containsOnly(ErrorCode.THROTTLED);
        assertThat(limit.inFlight()).isGreaterThan(REQUESTS_MAX * 99 / 100);
        assertThat(shorter.errors).isEmpty();
        assertThat(quiet.errors).isEmpty();
    }

    @Test
    void pausesBusyConnectionsCloseToTheLimitUntilRequestsEnd() {
        assertThat(limit.capacity(4000)).isDone();
        crowd();
        assertThat(limit.capacity(RequestLimit.UNPAUSED_REQUESTS_MAX)).isDone();
        CompletableFuture<Boolean> paused = limit.capacity(4000);
        time.run(0.1);
        assertThat(paused).isNotDone();

        limit.leave();

        assertThat(paused).isDone();
    }

    @Test
    void readsOnWhileRequestsAreStalled() {
        crowd();
        CompletableFuture<Boolean> paused = limit.capacity(4000);

        time.run(RequestLimit.PAUSE_MAX.toMillis() / 1000.0);

        assertThat(paused).isDone();
        assertThat(limit.capacity(4000)).isDone();
        limit.leave();
        limit.enter();
        assertThat(limit.capacity(4000)).isNotDone();
    }

    private void crowd() {
        for (int i = 0; i < REQUESTS_MAX * 7 / 8; i++) {
            limit.enter();
        }
    }
}
