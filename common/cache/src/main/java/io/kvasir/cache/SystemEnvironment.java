package io.kvasir.cache;

import io.grpc.Context;
import io.grpc.Deadline;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/// The environment of a cache in a real process.
///
/// @param polls sends one poll, without throwing
public record SystemEnvironment(
        BiFunction<ListChangedRequest, Deadline, CompletableFuture<ListChangedResponse>> polls,
        ScheduledExecutorService timer)
        implements ReplyCache.Environment {
    /// Outlasts a leader election.
    private static final long POLL_SECONDS_MAX = 3;

    @Override
    public CompletableFuture<ListChangedResponse> listChanged(ListChangedRequest request) {
        // A poll outlives the gRPC call that started its feed, and must not be cancelled with it.
        Context previous = Context.ROOT.attach();
        try {
            return polls.apply(request, Deadline.after(POLL_SECONDS_MAX, TimeUnit.SECONDS));
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void after(long nanos, Runnable task) {
        try {
            var unused = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closing) {
            // The process is shutting down. The feed stops polling, so its cached results soon
            // become too old to be served.
        }
    }
}
