package io.kvasir.chaos.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The threads of a workload's clients, which repeat their steps with random pauses.
final class ClientThreads implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RELAXED_PAUSE = Duration.ofSeconds(3);

    /// A low rate must not thin out the probes: their pauses would count as outages.
    private static final Duration PROBE_PAUSE_MAX = Duration.ofMillis(100);

    private final long pauseNanosMean;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> bug = new AtomicReference<>();
    private volatile boolean stopping;
    private volatile boolean relaxed;

    /// @param stepsPerSecond the maximum rate of that many clients together
    ClientThreads(int clients, int stepsPerSecond) {
        pauseNanosMean = TimeUnit.SECONDS.toNanos(clients) / stepsPerSecond;
    }

    void start(String name, RandomGenerator random, ClientStep step) {
        threads.add(Thread.ofVirtual().name("workload-" + name).start(() -> repeat(random, step)));
    }

    /// Lengthens the pauses of all clients but the probes, or restores them.
    void setRelaxed(boolean relaxed) {
        this.relaxed = relaxed;
    }

    private void repeat(RandomGenerator random, ClientStep step) {
        try {
            while (!stopping) {
                step.run();
                long mean = meanPauseNanos(step);
                Thread.sleep(Duration.ofNanos((long) (random.nextDouble() * 2 * mean)));
            }
        } catch (InterruptedException e) {
            // It was stopped.
        } catch (RuntimeException | Error e) {
            bug.compareAndSet(null, e);
        }
    }

    private long meanPauseNanos(ClientStep step) {
        if (step instanceof ProbeClient) {
            return Math.min(pauseNanosMean, PROBE_PAUSE_MAX.toNanos());
        }
        return relaxed ? Math.max(pauseNanosMean, RELAXED_PAUSE.toNanos()) : pauseNanosMean;
    }

    /// Waits for every client to finish its current step.
    ///
    /// @throws IllegalStateException if a client failed for a reason unrelated to the cluster
    void stop() throws InterruptedException {
        stopping = true;
        for (Thread thread : threads) {
            if (!thread.join(STOP_TIMEOUT)) {
                throw new IllegalStateException(
                        thread.getName() + " hangs at " + Arrays.toString(thread.getStackTrace()));
            }
        }
        requireRunning();
    }

    /// @throws IllegalStateException if a client failed for a reason unrelated to the cluster
    void requireRunning() {
        Throwable failed = bug.get();
        if (failed != null) {
            throw new IllegalStateException("a client of the workload failed", failed);
        }
    }

    @Override
    public void close() {
        stopping = true;
    }
}
