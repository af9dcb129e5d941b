package io.kvasir.chaos.simulation.cluster;

import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.app.ActionExecutor;
import io.kvasir.node.app.Assignments;
import io.kvasir.node.app.ClusterMembership;
import io.kvasir.node.app.ControlPlaneLink;
import io.kvasir.node.app.HeartbeatExchange;
import io.kvasir.node.app.LeadershipTransfers;
import io.kvasir.node.app.NodeRecords;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.feed.RoutedIndexPartitions;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.MergeWork;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.scrub.Scrubber;
import io.kvasir.node.service.ClusterIdCheck;
import io.kvasir.replication.LocalDisk;
import io.kvasir.runtime.time.Signal;
import io.kvasir.testkit.simulation.SimulatedServer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// The real heartbeats of a node, the execution of its assignments, and its index feeds.
final class SimulatedAgent implements SimulatedNodes.Agent {
    private static final Duration HEARTBEATS = Duration.ofMillis(500);
    private static final Duration SWEEPS = Duration.ofMillis(100);
    private static final Duration TASK_DELAY_MAX = Duration.ofMillis(1);
    private static final long DISK_BYTES = 1L << 40;

    /// The files of a node, which outlast a crash.
    static final class Records implements NodeRecords {
        private final Map<String, byte[]> files = new HashMap<>();
        private Optional<ClusterId> cluster = Optional.empty();
        private Level level = Level.FIRST;

        @Override
        public Optional<ClusterId> cluster() {
            return cluster;
        }

        @Override
        public Level level() {
            return level;
        }

        @Override
        public void join(ClusterId joined, Level raised) {
            cluster = Optional.of(joined);
            level = raised;
        }

        @Override
        public Optional<byte[]> read(String file) {
            return Optional.ofNullable(files.get(file));
        }

        @Override
        public void write(String file, byte[] bytes) {
            files.put(file, bytes);
        }
    }

    private final SimulatedNodes nodes;
    private final SimulatedHost host;
    private final List<String> controlPlanes;
    private final Assignments assignments;
    private final ClusterMembership membership;
    private final ClusterClock clusterClock;
    private final Signal changed;
    private boolean hasReported;
    private boolean isReportDue;

    /// @param controlPlanes their addresses
    SimulatedAgent(
            SimulatedNodes nodes, SimulatedHost host, Records records, List<String> controlPlanes) {
        this.nodes = nodes;
        this.host = host;
        this.controlPlanes = controlPlanes;
        assignments = new Assignments(records, host::nanoTime);
        membership = new ClusterMembership(records);
        clusterClock = new ClusterClock(host::nanoTime, nodes.simulation.clock()::millis, true);
        clusterClock.restore(assignments.keptMs());
        changed = new Signal(host.timers);
    }

    @Override
    public ProposerClock clock() {
        return new ProposerClock(
                host::nanoTime, clusterClock::millis, clusterClock::ttlSeconds, () -> hasReported);
    }

    @Override
    public Level level() {
        return membership.level();
    }

    @Override
    public ClusterIdCheck cluster() {
        return membership.cluster();
    }

    @Override
    public void start(Replicas replicas, CapacityMeters capacity) {
        SimulatedServer server = nodes.cluster.server(host.name);
        ReplicaId self = server.member().replica();
        Executor pool = server.executor("agent", TASK_DELAY_MAX);
        IndexFeeder indexes =
                new IndexFeeder(
                        replicas,
                        new RoutedIndexPartitions(controlPlanes, () -> host),
                        pool,
                        host::nanoTime,
                        () -> DISK_BYTES,
                        Duration.ZERO);
        nodes.readIndexBy(host.name, indexes);
        var _ =
                host.timer()
                        .scheduleWithFixedDelay(
                                indexes::sweep, 0, SWEEPS.toNanos(), TimeUnit.NANOSECONDS);
        HeartbeatExchange exchange =
                new HeartbeatExchange(
                        nodes.node(host.name),
                        replicas,
                        indexes,
                        new Scrubber(
                                self,
                                replicas,
                                pool,
                                clusterClock::millis,
                                Duration.ZERO,
                                Scrubber.SLICE_BYTES),
                        capacity,
                        clusterClock,
                        membership,
                        assignments,
                        report -> report.setDiskBytes(DISK_BYTES).setDiskFreeBytes(DISK_BYTES));
        ActionExecutor executor =
                new ActionExecutor(
                        new ReplicaPlanner(self),
                        new LeadershipTransfers(
                                self, replicas, LocalDisk.AMPLE, MoveSteps.NONE, this::reportSoon),
                        replicas,
                        assignments,
                        pool,
                        MoveSteps.NONE,
                        new MergeWork(
                                new SimulatedSealedSource(
                                        nodes,
                                        host.name,
                                        host.random(),
                                        SimulatedSealedSource.USUAL_DELAY_MAX,
                                        (_, _) -> true),
                                MergeSteps.NONE,
                                new CompositeMeterRegistry(),
                                host.random()),
                        merge -> host.timers.start("a merge", merge),
                        this::reportSoon);
        host.timers.start("heartbeats", () -> beat(exchange, executor));
    }

    private void reportSoon() {
        isReportDue = true;
        changed.raise();
    }

    private void beat(HeartbeatExchange exchange, ActionExecutor executor) {
        ControlPlaneLink link = new ControlPlaneLink(controlPlanes, nodes.simulation.clock(), host);
        try {
            while (true) {
                isReportDue = false;
                exchange.reportTo(link);
                hasReported = true;
                executor.round(host.nanoTime());
                changed.await(() -> isReportDue, HEARTBEATS);
            }
        } catch (InterruptedException e) {
            throw new VirtualTimers.Ended();
        }
    }
}
