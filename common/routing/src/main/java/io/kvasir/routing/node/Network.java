package io.kvasir.routing.node;

import io.grpc.ManagedChannel;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.ForwardedVote;
import io.kvasir.routing.rpc.BlockingWait;
import io.kvasir.routing.rpc.TimeSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The source of a routing core's connections, threads, time and randomness.
public interface Network extends TimeSource {
    /// @param address `host:port`
    /// @return a channel that the caller must close
    ManagedChannel connect(String address);

    /// Whether the node at this `host:port` runs in this process, and is called without a socket.
    default boolean isLocal(String address) {
        return false;
    }

    /// The vote of this process's replica for the strong reads that have arrived so far, which
    /// saves the leader a round trip; null if there is none.
    default @Nullable ForwardedVote vote(PartitionId partition, NodeId leader) {
        return null;
    }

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

    /// The timer for retries and periodic work. It is requested once, by the network's user, who
    /// shuts it down.
    default ScheduledExecutorService timer() {
        return OwnNetwork.newTimer("kvasir-routing-timer");
    }

    default RandomGenerator random() {
        return () -> ThreadLocalRandom.current().nextLong();
    }

    /// Blocks until the future completes, and unwraps its failure.
    default <T> T await(CompletableFuture<T> future) {
        return BlockingWait.await(future);
    }

    /// Whether the calling thread's request is traced. It is then sent without batching, so that
    /// its calls belong to one trace.
    default boolean isTraced() {
        return false;
    }

    /// Returns a task that continues the calling thread's trace, if any, on another thread.
    default Runnable continued(Runnable task) {
        return task;
    }
}
