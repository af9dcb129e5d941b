package io.kvasir.machine;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.Partition;
import io.kvasir.router.console.NodePings;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.map.ClusterMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// The check that makes `/readyz` fail on a machine that is cut off from its cluster.
///
/// Such a machine accepts requests and lets them time out, so a load balancer must prefer the
/// others. But a fault that affects all machines alike must not take them all out. The check
/// therefore ignores leaders and the control plane. It considers only which nodes respond to the
/// router's pings, and where the map puts the replicas. A machine that reaches, itself included,
///
/// - more than half of the nodes is ready;
/// - exactly half is ready if they have a quorum of any partition;
/// - less than half is ready only if they have a quorum of most partitions, as after a recovery.
///
/// A node counts as reached from its first response until five pings in a row have failed. A
/// machine that was cut off is ready again after [#ROUNDS_HELD] seconds without that fault, so that
/// a link that comes and goes does not move the clients back each time.
///
/// Example: of two machines, the first has all data. If they lose their connection, each reaches
/// half of the nodes. The first stays ready, and the second does not.
final class Readiness implements AutoCloseable {
    private static final int ROUNDS_HELD = 10;

    private final NodeId self;
    private final RoutingCore core;
    private final NodePings pings;
    private final ScheduledExecutorService rounds =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("machine-readiness").daemon().factory());
    private boolean wasReady;
    private int roundsHeld;

    Readiness(String id, RoutingCore core) {
        this.self = new NodeId(id);
        this.core = core;
        pings = new NodePings(core.execution().calls()::connections);
        var _ = rounds.scheduleWithFixedDelay(this::round, 0, 1, TimeUnit.SECONDS);
    }

    private void round() {
        pings.send();
        observe(core.map().isComplete() && cutOff().isEmpty());
    }

    private synchronized void observe(boolean isReady) {
        roundsHeld = wasReady && !isReady ? ROUNDS_HELD : Math.max(0, roundsHeld - 1);
        wasReady |= isReady;
    }

    synchronized Optional<String> notReady() {
        return cutOff().or(() ->
                Optional.of("this machine was cut off from the others until a moment ago")
                        .filter(_ -> roundsHeld > 0));
    }

    private Optional<String> cutOff() {
        ClusterMap map = core.map();
        Set<NodeId> responding = pings.responding();
        List<NodeId> silent =
                map.nodes().stream()
                        .map(Node::id)
                        .filter(id -> !id.equals(self) && !responding.contains(id))
                        .toList();
        // The reason names no machine, because anyone may read it.
        return serves(map.nodes().size(), Set.copyOf(silent), map.partitions())
                ? Optional.empty()
                : Optional.of("this machine reaches too few of the others to serve requests");
    }

    static boolean serves(int nodes, Set<NodeId> silent, List<Partition> partitions) {
        if (silent.isEmpty() || 2 * silent.size() < nodes) {
            return true;
        }
        long served = partitions.stream().filter(each -> hasQuorum(each, silent)).count();
        return 2 * silent.size() == nodes ? served > 0 : 2 * served > partitions.size();
    }

    private static boolean hasQuorum(Partition partition, Set<NodeId> silent) {
        return 2 * silent.stream().filter(partition::isHeldBy).count()
                < partition.replicas().size();
    }

    @Override
    public void close() {
        rounds.shutdownNow();
    }
}
