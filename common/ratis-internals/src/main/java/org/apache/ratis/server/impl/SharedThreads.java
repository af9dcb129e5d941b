package org.apache.ratis.server.impl;

import io.kvasir.replication.internals.PrivateMember;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;

/// A replica's executor, backed by threads that all replicas of a server share. It runs Ratis's
/// asynchronous work, such as responding to the leader. Shutting it down leaves the threads
/// running.
public final class SharedThreads extends AbstractExecutorService {
    private static final ScopedValue<Boolean> HERE = ScopedValue.newInstance();

    private final Executor threads;
    private volatile boolean shutdown;

    private SharedThreads(Executor threads) {
        this.threads = threads;
    }

    /// Call before the replica starts.
    public static void runBy(Executor threads, RaftServer.Division replica) {
        RaftServerImpl server = (RaftServerImpl) replica;
        server.getServerExecutor().shutdown();
        PrivateMember.REPLICA_THREADS.set(server, new SharedThreads(threads));
    }

    /// Runs `call`, and executes inline any task that a replica submits meanwhile. Such a task may
    /// wait for the lock of the replica's log.
    public static <T, X extends Throwable> T here(ScopedValue.CallableOp<T, X> call) throws X {
        return ScopedValue.where(HERE, true).call(call);
    }

    @Override
    public void execute(Runnable task) {
        if (HERE.isBound()) {
            task.run();
        } else {
            threads.execute(task);
        }
    }

    @Override
    public void shutdown() {
        shutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown = true;
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return shutdown;
    }
}
