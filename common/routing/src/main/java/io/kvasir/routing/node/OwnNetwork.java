package io.kvasir.routing.node;

import io.grpc.ManagedChannel;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// A network with one timer thread, for processes that have no event loops to share.
public record OwnNetwork(ScheduledExecutorService timer, Function<String, ManagedChannel> connector)
        implements Network {
    public OwnNetwork(String threadName, Function<String, ManagedChannel> connector) {
        this(newTimer(threadName), connector);
    }

    static ScheduledExecutorService newTimer(String threadName) {
        return Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name(threadName).factory());
    }

    @Override
    public ManagedChannel connect(String address) {
        return connector.apply(address);
    }

    @Override
    public void after(long nanos, Runnable task) {
        var unused = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }
}
