package io.kvasir.cli.cluster;

import io.grpc.Deadline;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirException;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.proto.v1.PartitionStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A wait that drains a node until it can be stopped. It continues across failovers of the control
/// plane.
public record DrainWait(ClusterAdmin admin, String node, Screen screen) {
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int CONSECUTIVE_FAILURES_MAX = 5;

    /// @return the exit status
    public int run(Deadline end) throws InterruptedException {
        String shown = "";
        int failures = 0;
        do {
            try {
                DescribeClusterResponse cluster = admin.describe();
                Optional<NodeStatus> status =
                        cluster.getNodesList().stream()
                                .filter(each -> each.getNode().getId().equals(node))
                                .findFirst();
                if (status.isEmpty()) {
                    // The Helm chart's hook also drains pods that never registered, so an unknown
                    // node is not an error.
                    List<String> known =
                            cluster.getNodesList().stream()
                                    .map(each -> each.getNode().getId())
                                    .toList();
                    screen.warn(
                            "the cluster has no node %s, so nothing was drained; %s"
                                    .formatted(node, HealthReports.knownNodes(known)));
                    return 0;
                }
                if (!status.get().getDraining() && !shown.isEmpty()) {
                    return fail("the drain of " + node + " was canceled");
                }
                if (!hasTargets(cluster, status.get(), regions())) {
                    return fail(
                            "the replicas of "
                                    + node
                                    + " have nowhere to go; add a node (in the same region, if the cluster is stretched)");
                }
                if (!status.get().getDraining()) {
                    var _ = admin.drain(node);
                }
                long left = left(cluster, status.get());
                if (left == 0 && status.get().getDraining()) {
                    screen.err().println(node + " holds no replica");
                    return 0;
                }
                String progress = "draining " + node + "; replicas left: " + left;
                if (!progress.equals(shown)) {
                    screen.err().println(progress);
                }
                shown = progress;
                failures = 0;
            } catch (KvasirException e) {
                if (!HealthCommand.isTransient(e) || ++failures == CONSECUTIVE_FAILURES_MAX) {
                    throw e;
                }
            }
            Thread.sleep(POLL);
        } while (!end.isExpired());
        return WaitLimit.exceeded(screen, "the drain of " + node);
    }

    private int fail(String reason) {
        screen.err().println("error: " + reason);
        return 1;
    }

    /// Empty also if the servers' release has no regions.
    private List<String> regions() {
        try {
            return admin.zones().getRegionsList();
        } catch (KvasirException e) {
            if (HealthCommand.isTransient(e)) {
                throw e;
            }
            return List.of();
        }
    }

    /// Whether each of the node's partitions has another node to move to. A node that has not yet
    /// reported to a new control plane leader counts as one.
    static boolean hasTargets(
            DescribeClusterResponse cluster, NodeStatus from, List<String> regions) {
        String zone = from.getNode().getZone();
        List<NodeStatus> targets =
                cluster.getNodesList().stream()
                        .filter(each ->
                                !each.getDraining() && (each.getAlive() || !each.hasReplicas()))
                        .filter(each ->
                                !regions.contains(zone) || each.getNode().getZone().equals(zone))
                        .toList();
        return cluster.getPartitionsList().stream()
                .filter(partition -> isOn(partition, from))
                .allMatch(partition -> targets.stream().anyMatch(to -> !isOn(partition, to)));
    }

    /// Returns the number of replicas that still keep the node from stopping. A live node deletes a
    /// replica only after its replacement has joined, so its own count is reliable. A silent node
    /// reports nothing, so every partition with a lagging replica counts, in case that is a
    /// replacement.
    static long left(DescribeClusterResponse cluster, NodeStatus from) {
        long assigned =
                cluster.getPartitionsList().stream()
                        .filter(each ->
                                isOn(each, from)
                                        || (!from.getAlive() && each.getLaggingCount() > 0))
                        .count();
        return Math.max(assigned, from.getAlive() ? from.getReplicas() : 0);
    }

    private static boolean isOn(PartitionStatus partition, NodeStatus node) {
        return partition.getPartition().getReplicasList().stream()
                .anyMatch(each -> each.startsWith(node.getNode().getId() + "."));
    }
}
