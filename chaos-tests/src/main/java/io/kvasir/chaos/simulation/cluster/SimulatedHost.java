package io.kvasir.chaos.simulation.cluster;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.kvasir.routing.node.Network;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// One run of a process on the simulated network, from its start until it is killed.
public final class SimulatedHost implements Network {
    final String name;
    final VirtualTimers timers;
    private final SimulatedNetwork network;
    private final Simulation simulation;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final CompletableFuture<Boolean> death = new CompletableFuture<>();
    private final ScheduledExecutorService timer = new VirtualTimer();
    private final Deadline.Ticker ticker =
            new Deadline.Ticker() {
                @Override
                public long nanoTime() {
                    return simulation.nanoTime();
                }
            };
    private Executor handlers = Runnable::run;

    SimulatedHost(SimulatedNetwork network, String name) {
        this.name = name;
        this.network = network;
        this.simulation = network.simulation;
        this.timers = new VirtualTimers(simulation, this::isAlive);
    }

    /// Serves these methods, and no others.
    void serve(Collection<ServerMethodDefinition<?, ?>> served) {
        methods.clear();
        served.forEach(each -> methods.put(each.getMethodDescriptor().getFullMethodName(), each));
    }

    /// Gives each unary call a thread, on which its handler may block.
    void serveOnThreads() {
        handlers = handler -> timers.start("a call", handler);
    }

    Optional<ServerMethodDefinition<?, ?>> method(String fullName) {
        return Optional.ofNullable(methods.get(fullName));
    }

    Executor handlers() {
        return handlers;
    }

    public boolean isAlive() {
        return !death.isDone();
    }

    CompletableFuture<Boolean> death() {
        return death;
    }

    public void kill() {
        simulation.trace(name + " dies");
        death.complete(true);
        List.copyOf(network.calls).forEach(call -> call.onDeath(this));
    }

    @Override
    public long nanoTime() {
        return simulation.nanoTime();
    }

    @Override
    public Deadline deadline(Duration timeout) {
        return Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS, ticker);
    }

    @Override
    public RandomGenerator random() {
        return network.random;
    }

    @Override
    public void after(long nanos, Runnable task) {
        timers.after(nanos, task);
    }

    @Override
    public <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long nanos) {
        return timers.completeOnTimeout(future, value, nanos);
    }

    /// Outside a simulated thread, runs the simulation until the future completes.
    @Override
    public <T> T await(CompletableFuture<T> future) {
        try {
            if (simulation.isInThread()
                    ? timers.block(future, SimulatedNodes.SOON)
                    : simulation.runUntil(future::isDone, SimulatedNodes.SOON)) {
                return Network.super.await(future);
            }
        } catch (InterruptedException e) {
            throw new VirtualTimers.Ended();
        }
        throw new AssertionError("a call of " + name + " outlasts its deadline");
    }

    @Override
    public ScheduledExecutorService timer() {
        return timer;
    }

    @Override
    public ManagedChannel connect(String address) {
        return new VirtualChannel(address);
    }

    /// Overrides the methods that gRPC and the routing core use, so it never starts a thread.
    private final class VirtualTimer extends ScheduledThreadPoolExecutor {
        VirtualTimer() {
            super(0);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            after(unit.toNanos(delay), task);
            return new Task();
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(
                Runnable task, long first, long delay, TimeUnit unit) {
            return schedule(
                    () -> {
                        task.run();
                        var _ = scheduleWithFixedDelay(task, delay, delay, unit);
                    },
                    first,
                    unit);
        }
    }

    /// Nobody waits for a task, and only gRPC cancels one, which may as well run.
    private static final class Task extends CompletableFuture<Void>
            implements ScheduledFuture<Void> {
        @Override
        public long getDelay(TimeUnit unit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int compareTo(Delayed other) {
            throw new UnsupportedOperationException();
        }
    }

    /// A channel that is always connected. Calls to a process that is down fail unsent.
    private final class VirtualChannel extends ManagedChannel {
        private final String address;

        VirtualChannel(String address) {
            this.address = address;
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new SimulatedCall<>(network, SimulatedHost.this, address, method, options);
        }

        @Override
        public String authority() {
            return address;
        }

        @Override
        public ConnectivityState getState(boolean connect) {
            return ConnectivityState.READY;
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }
}
