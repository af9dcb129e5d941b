package io.kvasir.chaos.run;

import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.MachineCluster;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.workload.WorkloadPlan;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.testkit.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The options of a run.
///
/// @param existing the cluster to test; empty to start a local one
/// @param report the report directory
/// @param items the size of the initial data set
/// @param unsafe options that disable safeguards of storage nodes; see `Safeguard`
/// @param work the data directory of a local cluster
/// @param upgradeFrom the distribution that a local cluster starts on; empty for this build
/// @param tlsRollout whether a local cluster switches TLS on and rotates its authority
/// @param allFeatures whether a local cluster runs with [AllFeatures]
/// @param leaderLeases whether the nodes of a local cluster use leader leases
public record VerifyOptions(
        double minutes,
        Seed seed,
        Path report,
        Path work,
        Optional<ExistingCluster> existing,
        List<FaultKind> faults,
        String faultsText,
        BackendKind backend,
        int nodes,
        int clients,
        int operationsPerSecond,
        int items,
        List<String> unsafe,
        Optional<Path> upgradeFrom,
        boolean tlsRollout,
        boolean allFeatures,
        boolean leaderLeases,
        Topology topology) {
    private static final int TABLES = 4;
    private static final int TRANSACTION_CLIENTS = 2;
    private static final double MINUTES_MAX = 24 * 60;
    private static final int NODES_MIN = 3;
    private static final int NODES_MAX = 9;
    private static final long NANOS_PER_MINUTE = 60_000_000_000L;

    public VerifyOptions {
        faults = List.copyOf(faults);
        unsafe = List.copyOf(unsafe);
        requireSize(minutes, nodes);
        if (upgradeFrom.isPresent()
                && (existing.isPresent() || backend == BackendKind.CONTAINERS)) {
            throw new InvalidArgumentException(
                    "upgrade-from cannot be combined with --cluster or --backend containers");
        }
        if (tlsRollout && (existing.isPresent() || backend == BackendKind.CONTAINERS)) {
            throw new InvalidArgumentException(
                    "tls-rollout cannot be combined with --cluster or --backend containers");
        }
        if (topology.hasRegions()
                && (existing.isPresent()
                        || upgradeFrom.isPresent()
                        || tlsRollout
                        || backend == BackendKind.CONTAINERS)) {
            throw new InvalidArgumentException(
                    "regions and stretched cannot be combined with --cluster, --upgrade-from,"
                            + " --tls-rollout or --backend containers");
        }
        if (allFeatures && topology.machines()) {
            throw new InvalidArgumentException("machines cannot be combined with --all-features");
        }
        if ((allFeatures || topology.machines())
                && (existing.isPresent()
                        || (allFeatures && upgradeFrom.isPresent())
                        || tlsRollout
                        || topology.stretched()
                        || topology.clusters() > (allFeatures ? 1 : 2)
                        || backend == BackendKind.CONTAINERS)) {
            throw new InvalidArgumentException(
                    (allFeatures ? "all-features" : "machines")
                            + " cannot be combined with --cluster,"
                            + (allFeatures ? " --upgrade-from," : "")
                            + " --tls-rollout, --regions"
                            + (allFeatures ? "" : " 3")
                            + ", --stretched or --backend containers");
        }
        if (leaderLeases && (existing.isPresent() || upgradeFrom.isPresent())) {
            throw new InvalidArgumentException(
                    "leader-leases cannot be combined with --cluster or --upgrade-from");
        }
        if (topology.stretched() && (backend != BackendKind.NAMESPACES || nodes != NODES_MIN)) {
            throw new InvalidArgumentException(
                    "stretched requires --nodes 3 and --backend namespaces, which needs root");
        }
        if (topology.zoneDelay().isPresent()
                && (backend != BackendKind.NAMESPACES
                        || existing.isPresent()
                        || topology.hasRegions())) {
            throw new InvalidArgumentException(
                    "zone-delay requires --backend namespaces, which needs root, and cannot be"
                            + " combined with --cluster, --regions or --stretched");
        }
    }

    private static void requireSize(double minutes, int nodes) {
        if (!(minutes > 0 && minutes <= MINUTES_MAX)) {
            throw new InvalidArgumentException(
                    "minutes is " + minutes + "; it must be above 0 and at most " + MINUTES_MAX);
        }
        if (nodes < NODES_MIN || nodes > NODES_MAX) {
            throw new InvalidArgumentException(
                    "nodes is " + nodes + "; it must be " + NODES_MIN + " to " + NODES_MAX);
        }
    }

    WorkloadPlan plan() {
        String prefix = "verify-" + Long.toHexString(seed.fork("tables").value()) + "-";
        return new WorkloadPlan(
                seed, prefix, TABLES, clients, TRANSACTION_CLIENTS, operationsPerSecond, items);
    }

    /// The optional features that the run uses, for its report.
    List<String> features() {
        if (topology.clusters() > 1) {
            return topology.machines()
                    ? List.of("multi-active global tables", "kvasir start", "linked regions")
                    : List.of("multi-active global tables");
        }
        List<String> used = new ArrayList<>(List.of("transactions", "throughput limits", "caches"));
        used.addAll(List.of("TTL", "secondary indexes", "streams", "vector indexes"));
        if (existing.isEmpty()) {
            used.addAll(List.of("DynamoDB endpoint", "PartiQL"));
        }
        if (existing.isEmpty() && unsafe.isEmpty()) {
            used.addAll(List.of("backups", "point-in-time recovery"));
        }
        if (topology.machines()) {
            used.addAll(List.of("kvasir start", "TLS", "cluster-held users"));
        }
        if (topology.stretched()) {
            used.add("stretched cluster");
        }
        if (tlsRollout || existing.filter(cluster -> cluster.security().usesTls()).isPresent()) {
            used.add("TLS");
        }
        if (leaderLeases) {
            used.add("leader leases");
        }
        if (allFeatures) {
            used.addAll(AllFeatures.NAMES);
        }
        return used;
    }

    DisposableCluster createCluster(Path directory, LocalLayout layout) {
        boolean needsDisks =
                faults.stream().anyMatch(kind -> kind.needs() == FaultKind.Needs.LOOP_DISKS);
        Build build = upgradeFrom.map(Build::in).orElse(Build.present());
        DisposableCluster cluster =
                topology.machines()
                        ? MachineCluster.create(directory, nodes, backend.make(), needsDisks, build)
                        : DisposableCluster.create(
                                directory, layout, backend.make(), needsDisks, unsafe, build);
        if (leaderLeases) {
            cluster.nodes().forEach(node -> node.change("leader-leases", "true"));
        }
        return cluster;
    }

    public long durationNanos() {
        return (long) (minutes * NANOS_PER_MINUTE);
    }

    /// The command that repeats the same workload and fault schedule.
    public String replay(Optional<String> more) {
        StringBuilder command = new StringBuilder("./kvasir verify --seed ").append(seed);
        command.append(" --minutes ").append(minutes);
        if (existing.isEmpty()) {
            command.append(" --faults ").append(faultsText);
            command.append(" --backend ").append(backend.word());
            command.append(" --nodes ").append(nodes).append(topology.flags());
            upgradeFrom.ifPresent(
                    directory -> command.append(" --upgrade-from ").append(directory));
            command.append(tlsRollout ? " --tls-rollout" : "");
            command.append(allFeatures ? " --all-features" : "");
            command.append(leaderLeases ? " --leader-leases" : "");
        } else {
            command.append(existing.get().flags());
        }
        command.append(" --clients ").append(clients);
        command.append(" --rate ").append(operationsPerSecond);
        command.append(" --items ").append(items);
        more.ifPresent(text -> command.append(' ').append(text));
        return command.toString();
    }
}
