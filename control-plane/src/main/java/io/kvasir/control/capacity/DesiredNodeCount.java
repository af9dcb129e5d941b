package io.kvasir.control.capacity;

import io.kvasir.control.observed.NodeCapacity;
import java.util.List;

/// The number of storage nodes needed for the cluster's disk and CPU use, as a signal for an
/// external autoscaler. It assumes that all nodes are of the same size.
public final class DesiredNodeCount {
    static final double DISK_TARGET = 0.7;

    /// The CPU utilization to aim for. It is below the utilization at which partitions are no
    /// longer split for load.
    static final double CPU_TARGET = 0.6;

    private DesiredNodeCount() {}

    /// @param nodes the reports of the live nodes
    public static int of(List<NodeCapacity> nodes, int replicationFactor) {
        double disks = nodes.stream().mapToDouble(node -> 1 - node.diskFreeShare()).sum();
        double cpus = nodes.stream().mapToDouble(node -> node.cpuLoad().orElse(0)).sum();
        double needed = Math.max(disks / DISK_TARGET, cpus / CPU_TARGET);
        return Math.max(replicationFactor, (int) Math.ceil(needed));
    }
}
