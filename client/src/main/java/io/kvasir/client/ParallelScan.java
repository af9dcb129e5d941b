package io.kvasir.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// A scan of all segments of a table on virtual threads. A failure cancels the other segments.
final class ParallelScan {
    private ParallelScan() {}

    /// @param scanSegment reads one segment to its end
    static void run(Scan request, int segments, int concurrency, Consumer<Scan> scanSegment) {
        try (ExecutorService workers =
                Executors.newFixedThreadPool(
                        Math.min(segments, concurrency), Thread.ofVirtual().factory())) {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < segments; i++) {
                Scan segment = request.segment(i, segments);
                running.add(workers.submit(() -> scanSegment.accept(segment)));
            }
            try {
                for (Future<?> segment : running) {
                    segment.get();
                }
            } catch (ExecutionException e) {
                running.forEach(segment -> segment.cancel(true));
                throw Blocking.unchecked(e);
            } catch (InterruptedException e) {
                running.forEach(segment -> segment.cancel(true));
                Thread.currentThread().interrupt();
                throw new CompletionException(e);
            }
        }
    }
}
