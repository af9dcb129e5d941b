package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.CpuQuota;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.FakeClock;
import io.kvasir.chaos.cluster.LoopDisks;
import io.kvasir.chaos.fault.FaultKind.Needs;
import io.kvasir.launcher.ServerProcess;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A factory of faults that target the cluster in its current state.
final class FaultFactory {
    private static final int REPLICATION = 3;
    private static final Set<FaultKind> OF_SEPARATE_SERVERS =
            EnumSet.of(
                    FaultKind.KILL_CONTROL_LEADER,
                    FaultKind.KILL_CONTROL_PLANES,
                    FaultKind.KILL_ROUTER,
                    FaultKind.PAUSE_CONTROL_LEADER,
                    FaultKind.PAUSE_ROUTER,
                    FaultKind.CONTROL_CUT_OFF,
                    FaultKind.PEERS_ONLY);

    private final DisposableCluster cluster;
    private final ClusterWatch watch;
    private final RandomGenerator random;
    private final Healing healing;
    private final TargetSelector aim;
    private final ProcessFaults processes;
    private final MachineFaults machine;
    private final OperatorFaults operator;
    private final ZoneFaults zones;
    private final OverloadFault overload;
    private final Optional<NetworkFaults> network;

    FaultFactory(
            DisposableCluster cluster,
            ClusterWatch watch,
            RandomGenerator random,
            Healing healing,
            OverloadFault overload) {
        this.overload = overload;
        this.cluster = cluster;
        this.watch = watch;
        this.random = random;
        this.healing = healing;
        this.aim = new TargetSelector(cluster, watch, random);
        this.processes = new ProcessFaults(cluster, healing, aim, random);
        this.machine = new MachineFaults(aim, random);
        this.operator = new OperatorFaults(cluster, watch, healing, random);
        this.zones = new ZoneFaults(cluster, aim, random);
        this.network =
                cluster.backend()
                        .network()
                        .map(links -> new NetworkFaults(cluster, aim, random, links));
    }

    /// The reason why a fault cannot be injected here; empty if it can.
    static Optional<String> missing(FaultKind kind, DisposableCluster cluster) {
        // A region of a global table has one control plane, and a stretched cluster one node near
        // its clients.
        if (kind.boundsLatency()
                && (cluster.controlPlanes().size() == 1 || !cluster.zones().isEmpty())) {
            return Optional.of("cannot be combined with --regions or --stretched");
        }
        if (cluster.nodes().getFirst().isMachine()
                && (OF_SEPARATE_SERVERS.contains(kind) || kind.boundsLatency())) {
            return Optional.of(
                    "with --machines, routers and control planes share the faults of their nodes");
        }
        // After a take-over, the manual has the operator add the region's replicas again.
        if (kind == FaultKind.MACHINE_TAKE_OVER
                && cluster.nodes().getFirst().hasSetting("region-address")) {
            return Optional.of("cannot be combined with --regions");
        }
        return missing(kind, kind.needs(), cluster);
    }

    private static Optional<String> missing(
            FaultKind kind, Needs needs, DisposableCluster cluster) {
        return switch (needs) {
            case NOTHING -> Optional.empty();
            case NETWORK ->
                    cluster.backend().network().isPresent()
                            ? Optional.empty()
                            : Optional.of(
                                    "the backend '"
                                            + cluster.backend().name()
                                            + "' has no network of its own; use --backend"
                                            + " namespaces or containers");
            case SPARE_NODE ->
                    cluster.nodes().size() > REPLICATION
                            ? Optional.empty()
                            : Optional.of(
                                    "every node has a replica of every partition; use --nodes 4");
            case SPARE_NODE_AND_NETWORK ->
                    missing(kind, Needs.SPARE_NODE, cluster)
                            .or(() -> missing(kind, Needs.NETWORK, cluster));
            case CGROUPS -> CpuQuota.missing();
            case FAKETIME -> FakeClock.missing();
            case LOOP_DISKS -> {
                if (cluster.disks().isEmpty()) {
                    yield Optional.of(LoopDisks.missing().orElse("no loop disks were created"));
                }
                yield kind == FaultKind.DISK_SLOW || kind == FaultKind.TIMED_SLOW_SYNC
                        ? LoopDisks.whyNotThrottled()
                        : Optional.empty();
            }
            case REGIONS -> Optional.of("requires --regions 2");
            case THREE_REGIONS -> Optional.of("requires --regions 3");
            case ZONES ->
                    cluster.zones().isEmpty()
                            ? Optional.of("requires --stretched")
                            : Optional.empty();
            case MACHINES ->
                    cluster.nodes().getFirst().isMachine()
                            ? Optional.empty()
                            : Optional.of("requires --machines");
            case OTHER_BUILD -> Optional.of("requires --upgrade-from");
        };
    }

    private LoopDisks disks() {
        return cluster.disks().orElseThrow();
    }

    /// Makes a fault that [bounds latency][FaultKind#boundsLatency].
    ///
    /// @param probed the nodes that lead a probed partition; slowing another would show nothing
    Fault make(FaultKind kind, List<String> probed, Consumer<String> log) {
        return switch (kind) {
            case TIMED_SLOW_SYNC -> machine.slowSyncs(disks(), aim.oneOf(probed));
            case TIMED_STUTTER -> processes.stuttering(aim.oneOf(probed));
            default -> processes.rollingGracefully(log);
        };
    }

    /// Makes a fault that hits this node, whatever its role.
    Fault makeOn(FaultKind kind, String name) {
        ServerProcess node = cluster.server(name);
        return switch (kind) {
            case KILL_FOLLOWER -> processes.killed(List.of(node));
            case PAUSE_FOLLOWER -> processes.paused(List.of(node));
            case DISK_STALLED -> machine.stalled(disks(), node);
            case ISOLATED_FOLLOWER -> network.orElseThrow().isolated(node);
            default -> throw new IllegalArgumentException(kind + " selects its own target");
        };
    }

    Fault make(FaultKind kind) {
        if (kind == FaultKind.COPY_SLOW) {
            return new SlowCopyFault(cluster, watch, healing, operator).make(aim, processes);
        }
        if (kind.needs() == Needs.NETWORK) {
            return network.orElseThrow().make(kind);
        }
        return kind.needs() == Needs.MACHINES ? makeForMachines(kind) : makeWithoutNetwork(kind);
    }

    private Fault makeForMachines(FaultKind kind) {
        MachineHealing whole = new MachineHealing(cluster, watch, healing);
        MachineRevertFault revert = new MachineRevertFault(cluster, whole, processes, random);
        return switch (kind) {
            case MACHINE_WIPE -> new MachineWipeFault(cluster, whole).make(processes, random);
            case MACHINE_MOVE -> machine.moved(cluster.backend());
            case MACHINE_REVERT -> revert.alone();
            case MACHINE_REVERT_OUTAGE -> revert.duringOutage();
            case MACHINE_TAKE_OVER ->
                    new TakeOverFault(cluster, watch, whole, processes).make(random);
            default -> throw new IllegalArgumentException(kind + " is no fault of machines");
        };
    }

    private Fault makeWithoutNetwork(FaultKind kind) {
        return switch (kind) {
            case KILL_FOLLOWER -> processes.killed(List.of(aim.follower()));
            case KILL_LEADER, TIMED_KILL -> processes.killed(List.of(aim.leader()));
            case KILL_MAJORITY -> processes.killed(aim.majority());
            case KILL_ALL_NODES -> processes.killed(cluster.nodes());
            case KILL_EVERYTHING -> processes.killed(cluster.all());
            case KILL_CONTROL_LEADER -> processes.killed(List.of(aim.controlPlaneLeader()));
            case KILL_CONTROL_PLANES -> processes.killed(cluster.controlPlanes());
            case KILL_ROUTER -> processes.killed(List.of(aim.router()));
            case PAUSE_LEADER -> processes.paused(List.of(aim.leader()));
            case TIMED_PAUSE ->
                    processes.paused(List.of(aim.leader()), FaultDriver.TIMED.toMillis());
            case PAUSE_FOLLOWER -> processes.paused(List.of(aim.follower()));
            case PAUSE_MAJORITY -> processes.paused(aim.majority());
            case PAUSE_CONTROL_LEADER -> processes.paused(List.of(aim.controlPlaneLeader()));
            case PAUSE_ROUTER -> processes.paused(List.of(aim.router()));
            case RESTART -> processes.restarted(aim.node());
            case ROLLING_RESTART -> processes.rolling();
            case WIPE -> processes.wiped(aim.node());
            case COPY_DISTURBED -> processes.wipedAndDisturbed(aim.follower());
            case TORN_LOG -> processes.tornLog();
            case FLIPPED_LOG -> processes.flippedLog();
            case FLIPPED_JOURNAL -> processes.flippedJournal();
            case LOST_LOG -> processes.lostLog();
            case FLIPPED_TABLE -> processes.flippedTable();
            case SPLIT -> operator.split();
            case MERGE -> operator.merge();
            case TRANSFER -> operator.transfer();
            case MOVE -> operator.move();
            case DRAIN -> operator.drain(aim.node());
            case MAINTENANCE -> operator.maintenance(aim.node());
            case DRAIN_OUT -> operator.drainOut(aim.node());
            case REJOIN -> operator.rejoin();
            case CPU_STARVED -> machine.starved();
            case CLOCK_JUMP -> machine.jumping();
            case CLOCK_DRIFT -> machine.drifting();
            case DISK_FULL -> machine.full(disks());
            case DISK_READ_ONLY -> machine.readOnly(disks());
            case DISK_SLOW -> machine.slow(disks());
            case DISK_STALLED -> machine.stalled(disks(), aim.leader());
            case DISK_HUNG -> machine.hung(disks());
            case DISK_FAILING -> machine.failing(disks());
            case DISK_OUTAGE -> machine.outage(disks(), cluster.nodes());
            case POWER_CUT -> machine.powerCut(disks(), List.of(aim.node()));
            case POWER_CUT_ALL -> machine.powerCut(disks(), cluster.nodes());
            case ARCHIVE_OUTAGE -> machine.archiveOutage(cluster.archive());
            case OVERLOAD -> overload.make();
            case ZONE_LOST -> zones.lost();
            case ZONE_ISOLATED -> zones.isolated();
            default -> throw new IllegalArgumentException(kind + " has its own sequence");
        };
    }
}
