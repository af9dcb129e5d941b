package io.kvasir.engines.fill;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/// The concurrent loop with which data is loaded.
public final class Writers {
    private Writers() {}

    /// The work for one number, which a loader may repeat after a failure.
    public interface Step {
        void run(long number) throws Exception;
    }

    /// Runs a step for each number from `from` up to `to`, starting them in ascending order. After
    /// a failure no further step starts.
    ///
    /// @param writers the number of steps that run at once
    /// @throws ExecutionException if a step fails
    public static void each(long from, long to, int writers, Step step)
            throws InterruptedException, ExecutionException {
        AtomicLong next = new AtomicLong(from);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < writers; i++) {
                running.add(
                        threads.submit(() -> {
                            try {
                                for (long n = next.getAndIncrement();
                                        n < to;
                                        n = next.getAndIncrement()) {
                                    step.run(n);
                                }
                            } finally {
                                next.set(to);
                            }
                            return null;
                        }));
            }
            for (Future<?> writer : running) {
                writer.get();
            }
        }
    }
}
