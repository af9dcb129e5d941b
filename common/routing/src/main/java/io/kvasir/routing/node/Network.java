package io.kvasir.routing.node;

import io.grpc.ManagedChannel;
import io.kvasir.model.batch.BatchScope;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/// The source of a routing core's connections and timers.
public interface Network {
    /// @param address `host:port`
    /// @return a channel that the caller must close
    ManagedChannel connect(String address);

    /// The number of connections of a channel, among which it chooses by the calling thread.
    default int connections() {
        return 1;
    }

    /// The index of the calling thread's connection.
    default int connection() {
        return 0;
    }

    /// Runs a task on the calling thread, when that has no more requests at hand.
    default void soon(Runnable task) {
        BatchScope.defer(task);
    }

    /// Runs a task that calls a node, after a delay. The task must not block.
    ///
    /// @throws RejectedExecutionException if the network is closing
    void after(long nanos, Runnable task);

    /// Whether the calling thread's request is traced. It is then sent without batching, so that
    /// its calls belong to one trace.
    default boolean isTraced() {
        return false;
    }

    /// Returns a task that continues the calling thread's trace, if any, on another thread.
    default Runnable continued(Runnable task) {
        return task;
    }

    /// Creates an executor with a virtual thread for each task, which continues its submitter's
    /// trace.
    default ExecutorService newVirtualThreads() {
        return Executors.newThreadPerTaskExecutor(
                task -> Thread.ofVirtual().unstarted(continued(task)));
    }
}
