package io.kvasir.node.app;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.replica.FaultHandler;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.SplitSteps;
import io.kvasir.node.scrub.Scrubber;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.http.DiskSpace;
import io.kvasir.runtime.http.ServerHost;
import io.kvasir.runtime.lifecycle.CarrierWatchdog;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.micrometer.core.instrument.MeterRegistry;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running storage node. This class starts its layers from the bottom up, each from those below
/// it. Their resources and threads close in the reverse order of their creation.
public final class StorageNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StorageNode.class);

    private final NodeConfig config;
    private final FaultHandler faults;
    private final Closing parts = new Closing();
    private final NodeThreads threads = new NodeThreads(parts, this::loopFailed);
    private final HeartbeatLoop heartbeats = new HeartbeatLoop(threads);
    private final NodeRuntime runtime;
    private final ClusterView cluster;
    private final ReplicaHost host;
    private final StorageServer server;
    private final ServerHost.HttpPort admin;
    private final HeartbeatExchange exchange;
    private volatile boolean closing;
    private volatile boolean leaving;

    /// Starts a node. It serves its replicas when this returns.
    ///
    /// @throws IllegalStateException if the data directory is in use or belongs to another node
    /// @throws UncheckedIOException if a port cannot be bound or the directory cannot be used
    public static StorageNode start(NodeConfig config) {
        return start(config, ProcessEnd::inDoubt);
    }

    /// Starts a node in a process that it shares with other servers.
    public static StorageNode start(NodeConfig config, ServerHost host) {
        CarrierWatchdog.start();
        return new StorageNode(
                config, ProcessEnd::inDoubt, Hooks.NONE, new DiskSpace(config.data()), host);
    }

    /// Starts a node that reports storage failures and bugs to `faults`.
    public static StorageNode start(NodeConfig config, FaultHandler faults) {
        return start(config, faults, Hooks.NONE);
    }

    /// Starts a node with test hooks.
    public static StorageNode start(NodeConfig config, FaultHandler faults, Hooks hooks) {
        return start(config, faults, hooks, new DiskSpace(config.data()));
    }

    static StorageNode start(NodeConfig config, FaultHandler faults, Hooks hooks, DiskSpace disk) {
        CarrierWatchdog.start();
        return new StorageNode(config, faults, hooks, disk, ServerHost.SEPARATE);
    }

    /// Hooks that let tests observe and alter a node.
    ///
    /// @param splitSteps notified of split steps
    /// @param mergeSteps notified of merge steps
    /// @param moveSteps notified of replica move steps
    /// @param losesMemory whether closing simulates a crash, keeping only flushed data
    /// @param forgotten how long an unassigned replica waits for a leader before it is removed
    /// @param wallClock replaces the system clock
    /// @param indexLag delays each change on its way to a global secondary index
    @RecordBuilder
    public record Hooks(
            SplitSteps splitSteps,
            MergeSteps mergeSteps,
            MoveSteps moveSteps,
            boolean losesMemory,
            Duration forgotten,
            InstantSource wallClock,
            Duration indexLag)
            implements StorageNodeHooksBuilder.With {
        public static final Hooks NONE =
                new Hooks(
                        SplitSteps.NONE,
                        MergeSteps.NONE,
                        MoveSteps.NONE,
                        false,
                        ReplicaPlanner.FORGOTTEN,
                        InstantSource.system(),
                        Duration.ZERO);
    }

    private StorageNode(
            NodeConfig config,
            FaultHandler faults,
            Hooks hooks,
            DiskSpace space,
            ServerHost process) {
        this.config = config;
        this.faults = faults;
        DelayProbes probes = new DelayProbes(System::nanoTime);
        try {
            runtime = new NodeRuntime(config, process, parts, threads);
            NodeDisk disk = new NodeDisk(runtime, space, probes, hooks);
            cluster = new ClusterView(runtime, hooks.wallClock());
            // These threads must outlive the replicas, which use them to fail writes at shutdown.
            NetworkThreads network = process.networkThreads(parts);
            host = new ReplicaHost(runtime, disk, cluster, heartbeats, faults, hooks);
            server =
                    new StorageServer(
                            runtime,
                            cluster,
                            host,
                            network,
                            process.inProcess(),
                            hooks.mergeSteps());
            admin = parts.add(startAdmin(process));
            runtime.inspection().listensOn(config.host(), server.port(), admin.port());
            var diagnostics =
                    new NodeDiagnostics(
                            runtime, space, cluster, host, server, probes, () -> leaving);
            Scrubber scrubber = host.newScrubber();
            runtime.followSettings(changed -> {
                scrubber.setPeriod(changed.timing().scrubPeriod());
                server.apply(changed);
            });
            exchange = newExchange(scrubber, diagnostics);
            heartbeats.start(
                    config.timing().heartbeat(), reporter(hooks, diagnostics), host::reconcile);
            heartbeats.awaitFirstReport();
            diagnostics.startProbes();
            host.startSweeps(probes);
            serve();
        } catch (RuntimeException | IOException e) {
            parts.close();
            throw e instanceof RuntimeException failure
                    ? failure
                    : new UncheckedIOException((IOException) e);
        }
    }

    private ServerHost.HttpPort startAdmin(ServerHost process) throws IOException {
        var catchUp =
                new CatchUpProbe(
                        replicas(),
                        this::notReady,
                        cluster::underReplicated,
                        cluster.assignments()::gone);
        return process.serve(
                config.bind(),
                config.adminPort(),
                runtime.registry(),
                this::notReady,
                catchUp,
                runtime.tls().http());
    }

    private HeartbeatExchange newExchange(Scrubber scrubber, NodeDiagnostics diagnostics) {
        return new HeartbeatExchange(
                node(),
                replicas(),
                host.indexes(),
                scrubber,
                host.capacity(),
                cluster.clock(),
                cluster.membership(),
                cluster.assignments(),
                diagnostics::addTo);
    }

    /// A node without a control plane sends no reports, and gets its assignments through [#assign].
    private Runnable reporter(Hooks hooks, NodeDiagnostics diagnostics) {
        if (!cluster.hasControlPlane()) {
            return () -> {};
        }
        ControlPlaneLink link =
                parts.add(
                        new ControlPlaneLink(
                                config.controlPlanes(),
                                hooks.wallClock(),
                                RoutingCore.ownNetwork(
                                        "control-plane-timer", runtime.tls().credentials())));
        Duration pause = config.timing().heartbeat();
        threads.every(
                threads.loop("interim-heartbeat-"),
                pause,
                () -> exchange.reportIfOverdue(link, pause.plusSeconds(1), diagnostics::delays));
        return () -> exchange.reportTo(link);
    }

    private void serve() {
        server.markServing();
        LOG.info(
                "node {} serves on {}, raft on {}, operators on {}:{}",
                self(),
                storageAddress(),
                raftAddress(),
                config.host(),
                admin.port());
    }

    private Optional<String> notReady() {
        if (closing || leaving) {
            return Optional.of("the node is stopping");
        }
        return heartbeats.hasReported()
                ? Optional.empty()
                : Optional.of("waiting for the cluster time");
    }

    private void loopFailed(Throwable cause) {
        if (!closing) {
            faults.fail("a background loop of node " + config.id() + " cannot continue", cause);
        }
    }

    /// Accepts assignments in the form of a heartbeat response.
    public void assign(HeartbeatResponse response) {
        exchange.accept(response, System.nanoTime());
    }

    /// This node's advertised identity and addresses.
    public Node node() {
        return server.node();
    }

    public NodeId id() {
        return config.id();
    }

    public ReplicaId self() {
        return runtime.self();
    }

    public String storageAddress() {
        return node().storageAddress();
    }

    public String raftAddress() {
        return node().raftAddress();
    }

    public String adminAddress() {
        return config.host() + ":" + admin.port();
    }

    /// The node's replicas, for tests and the console.
    public Replicas replicas() {
        return host.replicas();
    }

    MeterRegistry meters() {
        return runtime.registry();
    }

    /// Completes once the node's disk is known to have gone back in time. It then serves nothing
    /// until it is closed and started again, which gives it a new storage id.
    public CompletableFuture<Void> restartDue() {
        return host.reverted();
    }

    /// Transfers all leaderships before a graceful shutdown, to avoid elections. The wait is
    /// bounded; partitions that were not transferred in time hold an election.
    public void handOver() {
        leaving = true;
        heartbeats.reportSoon();
        host.handOver();
    }

    /// Stops serving, closes the lower layers, and releases the directory lock last.
    @Override
    public void close() {
        closing = true;
        parts.close();
    }
}
