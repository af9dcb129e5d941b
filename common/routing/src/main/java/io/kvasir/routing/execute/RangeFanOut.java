package io.kvasir.routing.execute;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.routing.map.ClusterMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A fan-out of one request to all partitions of a key range, with a bounded number of parts in
/// flight. If the map changes meanwhile, the remaining keys are requested from their new owners, so
/// a partition may respond twice.
///
/// @param <R> a partition's response
public abstract class RangeFanOut<R> {
    static final int PARTS_IN_FLIGHT_MAX = 256;

    private final Execution execution;
    private final Deadline deadline;
    private final Deque<Part> waiting = new ArrayDeque<>();
    private final List<R> responses = new ArrayList<>();
    private final CompletableFuture<List<R>> result = new CompletableFuture<>();
    private int inFlight;

    protected RangeFanOut(Execution execution, Deadline deadline) {
        this.execution = execution;
        this.deadline = deadline;
    }

    /// @return completes with all responses, or with a `RequestFailedException` if one is missing
    protected final CompletableFuture<List<R>> run(List<? extends Part> parts) {
        parts.forEach(this::enqueue);
        startWaiting();
        return result;
    }

    private synchronized void enqueue(Part part) {
        waiting.add(part);
    }

    private void startWaiting() {
        for (Part part = next(); part != null; part = next()) {
            part.attempt();
        }
    }

    private @Nullable Part next() {
        synchronized (this) {
            if (!waiting.isEmpty() && inFlight < PARTS_IN_FLIGHT_MAX && !result.isDone()) {
                inFlight++;
                return waiting.remove();
            }
            if (!waiting.isEmpty() || inFlight > 0) {
                return null;
            }
        }
        result.complete(responses);
        return null;
    }

    /// A key range that retries independently. Each attempt narrows it to the partition of its
    /// first key, and queues the remainder as another part.
    protected abstract class Part extends RetryLoop {
        private KeyRange keys;

        protected Part(KeyRange keys) {
            super(RangeFanOut.this.execution, RangeFanOut.this.deadline);
            this.keys = keys;
        }

        /// Sends one attempt to the partition that holds `keys()`.
        protected abstract void sendTo(Partition partition);

        /// Creates the part for the keys that this one gives up.
        protected abstract Part remainder(KeyRange rest);

        protected final KeyRange keys() {
            return keys;
        }

        @Override
        protected void send(ClusterMap map) {
            Partition partition = map.at(keys.start()).orElseThrow();
            Bytes end = partition.range().end();
            if (end != null && keys.contains(end)) {
                enqueue(remainder(new KeyRange(end, keys.end())));
                keys = new KeyRange(keys.start(), end);
            }
            sendTo(partition);
        }

        protected final void complete(R response) {
            synchronized (RangeFanOut.this) {
                responses.add(response);
                inFlight--;
            }
            startWaiting();
        }

        @Override
        protected void fail(RequestFailure failure) {
            result.completeExceptionally(failure.toException());
        }
    }
}
