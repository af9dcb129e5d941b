package io.kvasir.control.app;

import io.kvasir.control.capacity.DesiredNodeCount;
import io.kvasir.control.health.Warning;
import io.kvasir.control.log.ControlStateMachine;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.reconcile.Reconciler;
import io.kvasir.control.service.Servers;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.runtime.http.Gauges;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Supplier;

/// The control plane's gauges for itself and the cluster. Node health is meaningful only on the
/// leader, because followers receive no heartbeats.
final class ControlMetrics {
    private ControlMetrics() {}

    static void bind(
            MeterRegistry meters,
            LiveCluster cluster,
            Reconciler reconciler,
            ControlStateMachine stateMachine,
            ReplicatedLog log,
            Servers servers) {
        Gauges gauges = new Gauges(meters);
        Supplier<ClusterState> state = stateMachine::state;
        gauges.add(
                "kvasir.control.leading", "1 if leading", () -> log.leadership().ready() ? 1 : 0);
        gauges.add("kvasir.map.version", "Version of the map", () -> state.get().version());
        gauges.add(
                "kvasir.control.partitions", "Partitions", () -> state.get().partitions().size());
        gauges.add("kvasir.control.tables", "Tables", () -> state.get().tables().size());
        for (NodeHealth each : NodeHealth.values()) {
            Supplier<Number> nodes = () -> count(cluster, each);
            gauges.add("kvasir.control.nodes", "Nodes by health", nodes, "health", each.name());
        }
        gauges.add(
                "kvasir.control.nodes.wanted",
                "Storage nodes needed for the reported disk and CPU use; 0 on followers",
                () -> nodesWanted(cluster, reconciler.limits()));
        gauges.add(
                "kvasir.cluster.health",
                "0 healthy, 1 degraded, 2 unavailable; NaN on followers",
                () -> health(cluster, reconciler, servers));
        for (Warning each : Warning.values()) {
            gauges.add(
                    "kvasir.cluster.warnings",
                    "Warnings of the health check; 0 on followers",
                    () -> cluster.isLeading() ? count(servers, each) : 0,
                    "code",
                    each.code());
        }
        gauges.add("kvasir.raft.commit.index", "Log index", () -> log.status().commitIndex());
        gauges.add("kvasir.raft.applied.index", "Log index", () -> log.status().appliedIndex());
        Gauge.builder("kvasir.raft.apply.lag", log, each -> lag(each.status()))
                .description("Entries known to be committed but not yet applied")
                .baseUnit("entries")
                .register(meters);
        gauges.seconds(
                "kvasir.raft.leader.contact.age",
                "Time since contact with the leader (on the leader: with a quorum)",
                () -> log.status().leaderContactAgeNanos() / 1e9);
        plan(gauges, reconciler::lastPlan, () -> reconciler.planning().toNanos() / 1e9);
    }

    private static double nodesWanted(LiveCluster cluster, PlacementLimits limits) {
        ClusterSnapshot snapshot = cluster.snapshot();
        List<NodeCapacity> nodes =
                snapshot.aliveNodes().stream()
                        .flatMap(node -> snapshot.observed().report(node.id()).stream())
                        .map(NodeReport::capacity)
                        .toList();
        return cluster.isLeading()
                ? DesiredNodeCount.of(nodes, limits.replicationFactor(snapshot.state()))
                : 0;
    }

    private static void plan(Gauges gauges, Supplier<Plan> last, Supplier<Number> seconds) {
        gauges.seconds("kvasir.control.plan", "Duration of the last planning round", seconds);
        gauges.add(
                "kvasir.control.plan.actions", "Last actions", () -> last.get().actions().size());
        gauges.add("kvasir.control.plan.examined", "Last candidates", () -> last.get().examined());
        gauges.add(
                "kvasir.control.partitions.underreplicated",
                "Partitions that are under-replicated or have no leader",
                () -> last.get().underReplicated());
    }

    private static double lag(ReplicaStatus status) {
        return Math.max(0, status.commitIndex() - status.appliedIndex());
    }

    private static double count(LiveCluster cluster, NodeHealth health) {
        ClusterSnapshot snapshot = cluster.snapshot();
        int count = 0;
        for (NodeId node : snapshot.state().nodes().keySet()) {
            count += snapshot.health(node) == health ? 1 : 0;
        }
        return count;
    }

    private static long count(Servers servers, Warning warning) {
        return servers.checkedProblems().stream()
                .filter(each -> each.getCode().equals(warning.code()))
                .count();
    }

    private static double health(LiveCluster cluster, Reconciler reconciler, Servers servers) {
        return cluster.isLeading()
                ? servers.health(reconciler.limits()).getVerdictValue()
                        - HealthReport.Verdict.HEALTHY_VALUE
                : Double.NaN;
    }
}
