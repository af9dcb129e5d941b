package io.kvasir.control.app;

import io.kvasir.control.capacity.DesiredNodeCount;
import io.kvasir.control.health.NodeCapacity;
import io.kvasir.control.health.NodeHealth;
import io.kvasir.control.health.NodeReport;
import io.kvasir.control.log.ControlStateMachine;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.reconcile.Reconciler;
import io.kvasir.control.service.Servers;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;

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
        Gauge.builder("kvasir.control.leading", log, each -> each.leadership().ready() ? 1 : 0)
                .description("1 on the control plane leader, else 0")
                .register(meters);
        Gauge.builder("kvasir.map.version", stateMachine, each -> each.state().version())
                .description("Version of the partition map")
                .register(meters);
        Gauge.builder(
                        "kvasir.control.partitions",
                        stateMachine,
                        each -> each.state().partitions().size())
                .register(meters);
        Gauge.builder("kvasir.control.tables", stateMachine, each -> each.state().tables().size())
                .register(meters);
        for (NodeHealth health : NodeHealth.values()) {
            Gauge.builder("kvasir.control.nodes", cluster, each -> count(each, health))
                    .description("Registered nodes by health, as seen by the leader")
                    .tags(Tags.of("health", health.name()))
                    .register(meters);
        }
        plan(meters, reconciler);
        Gauge.builder("kvasir.cluster.health", cluster, each -> health(each, reconciler, servers))
                .description("0 healthy, 1 degraded, 2 unavailable; NaN on followers")
                .register(meters);
        Gauge.builder("kvasir.raft.commit.index", log, each -> each.status().commitIndex())
                .register(meters);
        Gauge.builder("kvasir.raft.applied.index", log, each -> each.status().appliedIndex())
                .register(meters);
        Gauge.builder("kvasir.raft.apply.lag", log, each -> lag(each.status()))
                .description("Entries known to be committed but not yet applied")
                .baseUnit("entries")
                .register(meters);
        Gauge.builder("kvasir.raft.leader.contact.age", log, ControlMetrics::contactAge)
                .description("Time since contact with the leader (on the leader: with a quorum)")
                .baseUnit("seconds")
                .register(meters);
    }

    static void bindNodesWanted(MeterRegistry meters, LiveCluster cluster, int replicationFactor) {
        Gauge.builder(
                        "kvasir.control.nodes.wanted",
                        cluster,
                        each -> nodesWanted(each, replicationFactor))
                .description(
                        "Storage nodes needed for the reported disk and CPU use; 0 on followers")
                .register(meters);
    }

    private static double nodesWanted(LiveCluster cluster, int replicationFactor) {
        ClusterSnapshot snapshot = cluster.snapshot();
        List<NodeCapacity> nodes =
                snapshot.aliveNodes().stream()
                        .flatMap(node -> snapshot.observed().report(node.id()).stream())
                        .map(NodeReport::capacity)
                        .toList();
        return cluster.isLeading() ? DesiredNodeCount.of(nodes, replicationFactor) : 0;
    }

    private static void plan(MeterRegistry meters, Reconciler reconciler) {
        Gauge.builder("kvasir.control.plan", reconciler, each -> each.planning().toNanos() / 1e9)
                .description("Duration of the last planning round")
                .baseUnit("seconds")
                .register(meters);
        Gauge.builder("kvasir.control.plan.actions", reconciler, each -> actions(each))
                .description("Actions in the last plan")
                .register(meters);
        Gauge.builder("kvasir.control.plan.examined", reconciler, each -> examined(each))
                .description("Candidates examined by the last plan")
                .register(meters);
        Gauge.builder(
                        "kvasir.control.partitions.underreplicated",
                        reconciler,
                        each -> underReplicated(each))
                .description("Partitions that are under-replicated or have no leader")
                .register(meters);
    }

    private static double underReplicated(Reconciler reconciler) {
        return reconciler.lastPlan().underReplicated();
    }

    private static double actions(Reconciler reconciler) {
        return reconciler.lastPlan().actions().size();
    }

    private static double examined(Reconciler reconciler) {
        return reconciler.lastPlan().examined();
    }

    private static double lag(ReplicaStatus status) {
        return Math.max(0, status.commitIndex() - status.appliedIndex());
    }

    private static double contactAge(ReplicatedLog log) {
        return log.status().leaderContactAgeNanos() / 1e9;
    }

    private static double count(LiveCluster cluster, NodeHealth health) {
        ClusterSnapshot snapshot = cluster.snapshot();
        int count = 0;
        for (NodeId node : snapshot.state().nodes().keySet()) {
            count += snapshot.health(node) == health ? 1 : 0;
        }
        return count;
    }

    private static double health(LiveCluster cluster, Reconciler reconciler, Servers servers) {
        return cluster.isLeading()
                ? servers.health(reconciler.limits()).getVerdictValue()
                        - HealthReport.Verdict.HEALTHY_VALUE
                : Double.NaN;
    }
}
