package io.kvasir.node.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.runtime.time.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackgroundPacerTest {
    private static final long FAST = 1_000_000;
    private static final long SLOW = BackgroundPacer.SLOW_NANOS + 1;

    private long nanos;
    private final BackgroundPacer pacer = new BackgroundPacer(() -> nanos, Timers.SYSTEM);

    @Test
    void yieldsToSlowRequestsButNeverStops() {
        assertThat(interval(90, 10)).isEqualTo(0.5);
        for (int i = 0; i < 100; i++) {
            interval(0, 100);
        }
        assertThat(pacer.pauseNanos(Priority.HIGH, 1000)).isEqualTo(1000);
        assertThat(pacer.pauseNanos(Priority.NORMAL, 1000)).isEqualTo(3000);
        assertThat(pacer.pauseNanos(Priority.LOW, 1000)).isEqualTo(15_000);
        assertThat(pacer.pauseNanos(Priority.LOW, 60_000_000_000L)).isEqualTo(500_000_000);
    }

    @Test
    void recoversGraduallyUnderFastRequestsAndAtOnceWithoutAny() {
        interval(0, 1);
        interval(0, 1);
        assertThat(interval(99, 1)).isStrictlyBetween(0.25, 0.5);
        assertThat(interval(0, 0)).isEqualTo(1);
    }

    @Test
    void distanceAloneMakesNoRequestSlow() {
        pacer.onRoundTrip(40 * FAST);
        assertThat(shareAfter(() -> pacer.observeWithQuorum(85 * FAST))).isOne();
        assertThat(shareAfter(() -> pacer.observeWithQuorum(95 * FAST))).isEqualTo(0.5);
        assertThat(shareAfter(() -> pacer.observe(SLOW))).isEqualTo(0.25);
    }

    private double shareAfter(Runnable request) {
        request.run();
        return interval(0, 0);
    }

    @Test
    void stepsGrowWithTheDistance() {
        pacer.onRoundTrip(2 * FAST);
        assertThat(pacer.stepScale()).isOne();
        pacer.onRoundTrip(40 * FAST);
        assertThat(pacer.stepScale()).isEqualTo(8);
        pacer.onRoundTrip(1000 * FAST);
        assertThat(pacer.stepScale()).isEqualTo(16);
    }

    @Test
    void hasClientsForAShortTimeAfterARequest() {
        assertThat(pacer.hasClients()).isFalse();
        interval(0, 1);
        assertThat(pacer.reportedShare()).isEqualTo(0.5);
        interval(0, 0);
        assertThat(pacer.hasClients()).isTrue();

        nanos += BackgroundPacer.RECENT_NANOS;

        assertThat(pacer.hasClients()).isFalse();
        assertThat(pacer.reportedShare()).isZero();
    }

    @Test
    void fillsYieldToTheClientsOfPeersUntilTheirShareIsOutdated() {
        pacer.onPeerShare(0.1);
        assertThat(pacer.hasClients()).isTrue();
        assertThat(pacer.share(Priority.FILL)).isEqualTo(0.25);
        assertThat(pacer.share(Priority.NORMAL)).isOne();
        assertThat(pacer.reportedShare()).as("it does not return to the peers").isZero();

        nanos += BackgroundPacer.RECENT_NANOS;

        assertThat(pacer.hasClients()).isFalse();
        assertThat(pacer.share(Priority.FILL)).isOne();
    }

    @Test
    void recountsNeverRunAtFullSpeed() {
        assertThat(pacer.pauseNanos(Priority.NORMAL, 1000)).isZero();
        assertThat(pacer.pauseNanos(Priority.LOW, 1000)).isEqualTo(3000);
    }

    @Test
    void stepEndsAfterItsPause() {
        List<Duration> delays = new ArrayList<>();
        List<Runnable> actions = new ArrayList<>();
        Timers timers =
                new Timers() {
                    @Override
                    public void schedule(Duration delay, Runnable action) {
                        delays.add(delay);
                        actions.add(action);
                    }

                    @Override
                    public <T> T await(CompletableFuture<T> future, Duration timeout) {
                        return future.resultNow();
                    }
                };
        var task = new BackgroundPacer(() -> nanos, timers).begin(Priority.LOW);
        nanos += 1000;

        CompletableFuture<String> page = task.end("page");

        assertThat(page).isNotDone();
        assertThat(delays).containsExactly(Duration.ofNanos(3000));
        actions.getFirst().run();
        assertThat(page).isCompletedWithValue("page");
    }

    @Test
    void tasksEndWhenTheNodeStops() {
        var task = pacer.begin(Priority.LOW);
        assertThat(task.pause()).isTrue();
        pacer.close();
        assertThat(task.pause()).isFalse();
    }

    private double interval(int fast, int slow) {
        IntStream.range(0, fast + slow).forEach(i -> pacer.observe(i < fast ? FAST : SLOW));
        nanos += BackgroundPacer.INTERVAL_NANOS;
        return pacer.share(Priority.NORMAL);
    }
}
