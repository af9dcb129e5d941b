package io.kvasir.chaos.simulation.cluster;

import io.grpc.MethodDescriptor;
import io.kvasir.testkit.simulation.SimulatedCluster;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The network of gRPC calls between simulated processes. Like TCP, it delays the messages of a
/// call without reordering them, and breaks the call when it loses one.
public final class SimulatedNetwork {
    private static final long DELAY_NANOS_MAX = Duration.ofMillis(2).toNanos();
    private static final long LATE_NANOS_MAX = Duration.ofSeconds(12).toNanos();

    /// @param lost the share of messages that are dropped
    /// @param late the share of messages that are delayed by seconds
    public record Faults(double lost, double late) {
        public static final Faults NONE = new Faults(0, 0);
    }

    final Simulation simulation;
    final RandomGenerator random;

    /// The calls that their clients have not seen end.
    final Set<SimulatedCall<?, ?>> calls = new LinkedHashSet<>();

    private final SimulatedCluster cluster;
    private final Map<String, SimulatedHost> hosts = new HashMap<>();
    private Faults faults = Faults.NONE;
    private BiConsumer<SimulatedHost, MethodDescriptor<?, ?>> observer = (_, _) -> {};
    private int inFlight;

    /// @param cluster knows which links are cut
    SimulatedNetwork(SimulatedCluster cluster, String name) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = simulation.random("calls of " + name);
    }

    /// Starts a process, which takes the place of any earlier one of that name.
    public SimulatedHost start(String name) {
        SimulatedHost host = new SimulatedHost(this, name);
        hosts.put(name, host);
        return host;
    }

    /// The running process of a name, or at its address.
    Optional<SimulatedHost> host(String address) {
        return Optional.ofNullable(hosts.get(address.split(":", -1)[0]))
                .filter(SimulatedHost::isAlive);
    }

    static String address(String name) {
        return name + ":1";
    }

    public void setFaults(Faults newFaults) {
        faults = newFaults;
    }

    /// @param newObserver receives the sender and the method of each message, before it is sent
    public void observe(BiConsumer<SimulatedHost, MethodDescriptor<?, ?>> newObserver) {
        observer = newObserver;
    }

    public boolean isIdle() {
        return inFlight == 0;
    }

    long delayNanos() {
        return random.nextLong(DELAY_NANOS_MAX);
    }

    /// One direction of a call. What is sent in one instant travels as one message.
    final class Link {
        private final SimulatedHost from;
        private final SimulatedHost to;
        private final MethodDescriptor<?, ?> method;
        private final Runnable onLoss;
        private @Nullable List<Runnable> last;
        private long sentNanos;
        private long dueNanos;
        private boolean broken;

        Link(SimulatedHost from, SimulatedHost to, MethodDescriptor<?, ?> method, Runnable onLoss) {
            this.from = from;
            this.to = to;
            this.method = method;
            this.onLoss = onLoss;
        }

        /// @param arrival runs at the receiver, if that is still alive
        void send(Runnable arrival) {
            if (broken) {
                return;
            }
            if (last != null && sentNanos == simulation.nanoTime()) {
                last.add(arrival);
                return;
            }
            observer.accept(from, method);
            String name = method.getBareMethodName() + " from " + from.name + " to " + to.name;
            if (!from.isAlive()
                    || random.nextDouble() < faults.lost()
                    || cluster.isBlocked(from.name, to.name)) {
                simulation.trace("lost: " + name);
                broken = true;
                onLoss.run();
                return;
            }
            List<Runnable> message = new ArrayList<>(List.of(arrival));
            last = message;
            sentNanos = simulation.nanoTime();
            long delay =
                    random.nextDouble() < faults.late()
                            ? random.nextLong(LATE_NANOS_MAX)
                            : delayNanos();
            dueNanos = Math.max(dueNanos, sentNanos + 1 + delay);
            inFlight++;
            simulation.scheduleNanos(dueNanos - sentNanos, () -> deliver(name, message));
        }

        private void deliver(String name, List<Runnable> message) {
            inFlight--;
            simulation.trace(name);
            for (Runnable part : message) {
                if (to.isAlive()) {
                    part.run();
                }
            }
        }
    }
}
