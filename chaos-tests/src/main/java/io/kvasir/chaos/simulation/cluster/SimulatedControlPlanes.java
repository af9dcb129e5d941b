package io.kvasir.chaos.simulation.cluster;

import io.grpc.ServerInterceptors;
import io.kvasir.control.app.ControlCore;
import io.kvasir.control.capacity.Enforcement;
import io.kvasir.control.log.Applied;
import io.kvasir.control.log.ControlStateMachine;
import io.kvasir.control.log.SnapshotStore;
import io.kvasir.control.log.StateSource;
import io.kvasir.control.observed.ControlPlanePoll;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.service.LastHeartbeats;
import io.kvasir.control.service.LeaderGate;
import io.kvasir.control.service.MemberAddresses;
import io.kvasir.control.service.TlsReports;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.v1.TlsStatus;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.testkit.simulation.SimulatedServer;
import io.kvasir.testkit.simulation.Simulation;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Three real control planes and their nodes. None of them runs at first, and all disks are empty.
public final class SimulatedControlPlanes {
    public static final List<String> NAMES = List.of("cp1", "cp2", "cp3");

    private static final Duration NODE_DEAD_AFTER = Duration.ofSeconds(5);
    private static final Duration POLLS = Duration.ofMillis(500);
    private static final int ACTIONS_MAX = 64;

    public final SimulatedNodes nodes;
    private final Simulation simulation;
    private final PlacementLimits limits;
    private final List<Member> members = new ArrayList<>();
    private final Map<String, Snapshots> disks = new HashMap<>();
    private final Map<String, ControlStateMachine> machines = new HashMap<>();

    private static final class Snapshots implements SnapshotStore {
        private Applied latest = Applied.NOTHING;

        @Override
        public Applied read() {
            return latest;
        }

        @Override
        public void write(Applied applied) {
            latest = applied;
        }
    }

    public SimulatedControlPlanes(Simulation simulation, int initialPartitions) {
        this.simulation = simulation;
        List<String> addresses = NAMES.stream().map(SimulatedNetwork::address).toList();
        Map<String, SimulatedAgent.Records> records = new HashMap<>();
        nodes =
                SimulatedNodes.empty(
                        simulation,
                        (all, host) ->
                                new SimulatedAgent(
                                        all,
                                        host,
                                        records.computeIfAbsent(
                                                host.name, _ -> new SimulatedAgent.Records()),
                                        addresses));
        limits =
                new PlacementLimits(
                        nodes.names.size(), nodes.names.size(), initialPartitions, ACTIONS_MAX);
        for (String name : NAMES) {
            members.add(nodes.cluster.start(name).member());
            nodes.cluster.crash(name);
        }
    }

    /// The state of the leader, if there is one.
    public Optional<ClusterState> state() {
        return nodes.cluster
                .leader(GroupId.CONTROL_PLANE)
                .map(leader -> machines.get(leader.node()))
                .map(ControlStateMachine::state);
    }

    public void crash(String name) {
        nodes.cluster.crash(name);
        nodes.network.host(name).ifPresent(SimulatedHost::kill);
    }

    public void start(String name) {
        SimulatedServer server = nodes.cluster.start(name);
        SimulatedHost host = nodes.network.start(name);
        ControlStateMachine machine = open(name);
        machines.put(name, machine);
        ReplicatedLog log =
                server.isStored(GroupId.CONTROL_PLANE)
                        ? server.open(GroupId.CONTROL_PLANE, machine)
                        : server.create(GroupId.CONTROL_PLANE, members, machine);
        MemberAddresses addresses = new MemberAddresses();
        addresses.set(
                NAMES.stream().collect(Collectors.toMap(each -> each, SimulatedNetwork::address)));
        LiveCluster cluster =
                new LiveCluster(
                        machine::state,
                        NODE_DEAD_AFTER,
                        simulation::nanoTime,
                        simulation.clock(),
                        ZonePolicy.NONE);
        ControlCore core =
                new ControlCore(
                        new ControlCore.Server(
                                log,
                                machine,
                                cluster,
                                addresses,
                                new LeaderGate(log, addresses, host.timers),
                                simulation.clock(),
                                new CompositeMeterRegistry()),
                        () -> limits,
                        host.timers,
                        host.random());
        host.serveOnThreads();
        host.serve(
                core
                        .services(
                                () -> Enforcement.OFF,
                                new TlsReports(name, TlsStatus::getDefaultInstance),
                                new LastHeartbeats())
                        .stream()
                        .flatMap(service ->
                                ServerInterceptors.intercept(service, core.interceptors())
                                        .getMethods()
                                        .stream())
                        .toList());
        var _ =
                host.timer()
                        .scheduleWithFixedDelay(
                                () -> poll(name, cluster),
                                0,
                                POLLS.toNanos(),
                                TimeUnit.NANOSECONDS);
    }

    private ControlStateMachine open(String name) {
        StateSource source =
                (from, _) -> {
                    String sender = from.replica().node().value();
                    if (!nodes.cluster.canReach(name, sender)) {
                        throw new IOException(sender + " is out of reach");
                    }
                    return Objects.requireNonNull(machines.get(sender)).copy(_ -> Bytes.EMPTY);
                };
        try {
            return new ControlStateMachine(
                    disks.computeIfAbsent(name, _ -> new Snapshots()), source, Runnable::run);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Stands in for the poll of the control planes' builds, which the cluster level waits for.
    private void poll(String name, LiveCluster cluster) {
        TreeMap<String, Optional<Level>> levels = new TreeMap<>();
        NAMES.forEach(each ->
                levels.put(
                        each,
                        Optional.of(Level.OF_BUILD)
                                .filter(_ -> nodes.cluster.canReach(name, each))));
        cluster.recordControlPlanes(new ControlPlanePoll(levels, List.of(), simulation.nanoTime()));
    }
}
