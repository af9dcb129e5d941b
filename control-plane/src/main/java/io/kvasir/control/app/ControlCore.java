package io.kvasir.control.app;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.kvasir.control.capacity.CapacityShares;
import io.kvasir.control.capacity.Enforcement;
import io.kvasir.control.capacity.HotKeys;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.log.ControlStateMachine;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.reconcile.Reconciler;
import io.kvasir.control.service.ClusterGuard;
import io.kvasir.control.service.ClusterService;
import io.kvasir.control.service.HeartbeatBaselines;
import io.kvasir.control.service.HeartbeatService;
import io.kvasir.control.service.LastHeartbeats;
import io.kvasir.control.service.LeaderGate;
import io.kvasir.control.service.MapPublisher;
import io.kvasir.control.service.MemberAddresses;
import io.kvasir.control.service.OperatorCalls;
import io.kvasir.control.service.StrongRegions;
import io.kvasir.control.service.TableSizes;
import io.kvasir.control.service.TableWaits;
import io.kvasir.control.service.TablesService;
import io.kvasir.control.service.TlsReports;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.runtime.time.Timers;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// The part of a control plane that manages tables, nodes and partitions. It has no port, file or
/// clock of its own, so a simulation can run it.
public final class ControlCore {
    final CommandLog commands;
    final MapPublisher publisher;
    final Reconciler reconciler;
    private final TableWaits waits;
    private final Server server;
    private final HeartbeatBaselines baselines;

    /// A member of the control planes' Raft group, and its view of the cluster.
    public record Server(
            ReplicatedLog log,
            ControlStateMachine stateMachine,
            LiveCluster cluster,
            MemberAddresses addresses,
            LeaderGate gate,
            InstantSource clock,
            MeterRegistry meters) {}

    /// Starts the loops. Call this before opening the log.
    public ControlCore(
            Server server,
            Supplier<PlacementLimits> limits,
            Timers timers,
            RandomGenerator random) {
        this.server = server;
        baselines = new HeartbeatBaselines(random);
        commands = new CommandLog(server.log, server.stateMachine::state, timers, server.meters);
        publisher = MapPublisher.start(server.cluster, server.gate, timers, server.meters);
        waits = new TableWaits(server.stateMachine::state, timers);
        Counter elections = server.meters.counter("kvasir.raft.elections");
        server.stateMachine.listen(
                () -> {
                    publisher.wake();
                    waits.changed();
                },
                leadership -> {
                    elections.increment(leadership.ready() && !server.cluster.isLeading() ? 1 : 0);
                    server.cluster.onLeadership(leadership);
                    publisher.wake();
                });
        reconciler = new Reconciler(server.cluster, limits, random, commands, server.clock, timers);
    }

    /// The services for tables, the cluster and heartbeats.
    public List<BindableService> services(
            Supplier<Enforcement> enforcement, TlsReports tls, LastHeartbeats heartbeats) {
        LiveCluster cluster = server.cluster;
        LeaderGate gate = server.gate;
        CapacityShares shares = new CapacityShares(enforcement);
        HotKeys hotKeys = new HotKeys();
        TablesService tables =
                new TablesService(
                        commands,
                        gate,
                        server.stateMachine::state,
                        waits,
                        new TableSizes(cluster),
                        new StrongRegions(cluster),
                        table -> shares.scaled(table, cluster.nowNanos()),
                        (table, index) -> hotKeys.list(table, index, cluster.nowNanos()),
                        server.clock);
        OperatorCalls operators =
                new OperatorCalls(cluster, gate, commands, reconciler, server.clock);
        return List.of(
                tables,
                tables.managed(cluster),
                new ClusterService(cluster, gate, publisher, server.addresses, tls, operators),
                new HeartbeatService(
                        cluster,
                        commands,
                        gate,
                        () -> reconciler.lastPlan().underReplicated(),
                        shares,
                        hotKeys,
                        tls,
                        heartbeats,
                        baselines,
                        server.meters));
    }

    /// The interceptors of all services.
    public List<ServerInterceptor> interceptors() {
        return List.of(new ClusterGuard(server.stateMachine::state), server.gate);
    }
}
