package io.kvasir.routing.execute.page;

import io.grpc.Deadline;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.request.ReadOptions;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The execution of a vector search, with a bounded number of slices in flight. Each partition
/// serves one at a time. A slice that fails, as all do after the deadline, ends the search.
final class SearchRun {
    private static final int SLICES_IN_FLIGHT_MAX = 16;

    private final Execution execution;
    private final SearchSlices slices;
    private final ReadOptions options;
    private final Deadline deadline;
    private final CompletableFuture<SearchSlices> result = new CompletableFuture<>();
    private int inFlight;

    SearchRun(Execution execution, SearchSlices slices, ReadOptions options, Deadline deadline) {
        this.execution = execution;
        this.slices = slices;
        this.options = options;
        this.deadline = deadline;
    }

    /// @return completes once all slices are read, or with a `RequestFailedException`
    CompletableFuture<SearchSlices> run() {
        startSlices(false);
        return result;
    }

    /// @param continues an earlier slice was admitted, so no throughput limit applies
    private void startSlices(boolean continues) {
        for (KeyRange range = next(); range != null; range = next()) {
            start(range, continues);
        }
    }

    private synchronized @Nullable KeyRange next() {
        if (result.isDone() || !slices.hasNext() || inFlight == SLICES_IN_FLIGHT_MAX) {
            return null;
        }
        inFlight++;
        return slices.next(execution.cache().map()::at);
    }

    private void start(KeyRange range, boolean continues) {
        new PartRead(execution, options, range, false, this::request, deadline)
                .run(continues)
                .thenAccept(response -> {
                    if (take(range, response)) {
                        result.complete(slices);
                    } else {
                        startSlices(true);
                    }
                })
                .exceptionally(failure -> {
                    result.completeExceptionally(execution.failure(failure));
                    return null;
                });
    }

    private synchronized RangeRead.Builder request(KeyRange part) {
        return slices.request(part);
    }

    /// @return whether the search is complete
    private synchronized boolean take(KeyRange range, PartRead.Response response) {
        slices.take(range, response.part(), response.reply());
        slices.recordFreshness(response.partition(), response.reply());
        return --inFlight == 0 && !slices.hasNext();
    }
}
