package io.kvasir.chaos.demo;

import io.kvasir.chaos.cluster.ReplicaHealth;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.runtime.lifecycle.Polling;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A view of the cluster as its control plane describes it, with methods that wait for a state.
final class ClusterView {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final KvasirClient client;

    ClusterView(KvasirClient client) {
        this.client = client;
    }

    /// The node that leads the first partition of a table.
    Optional<String> leaderOf(String table) {
        return partitionsOf(client.describeCluster(), table)
                .map(each -> each.getPartition().getLeader())
                .filter(leader -> !leader.isEmpty())
                .findFirst();
    }

    /// The partitions that overlap the table's key range; none if the table does not exist.
    static Stream<PartitionStatus> partitionsOf(DescribeClusterResponse cluster, String table) {
        return cluster.getTablesList().stream()
                .filter(each -> each.getName().equals(table))
                .map(each -> GlobalKey.keyspaceRange(new KeyspaceId(each.getKeyspace())))
                .flatMap(range -> overlapping(cluster, range));
    }

    /// The partitions that now cover the given partition's key range.
    static Stream<PartitionStatus> overlapping(
            DescribeClusterResponse cluster, Partition partition) {
        return overlapping(cluster, ClusterCodec.fromWire(partition.getRange()));
    }

    private static Stream<PartitionStatus> overlapping(
            DescribeClusterResponse cluster, KeyRange range) {
        return cluster.getPartitionsList().stream()
                .filter(each ->
                        ClusterCodec.fromWire(each.getPartition().getRange()).overlaps(range));
    }

    /// Waits until every partition has all its replicas, each alive and caught up.
    ///
    /// @throws IllegalStateException on timeout
    void awaitWhole(Duration timeout) {
        await("every partition is fully replicated", timeout, ClusterView::isWhole);
    }

    /// Waits until the node reports a disk other than `lost` and every partition is fully
    /// replicated. Until the node reports again, the cluster looks unchanged.
    void awaitRebuilt(String node, String lost, Duration timeout) {
        await(
                node + " is rebuilt",
                timeout,
                cluster -> !storage(cluster, node).equals(lost) && isWhole(cluster));
    }

    /// The storage id of a node's disk, as the control plane knows it.
    String storage(String node) {
        return storage(client.describeCluster(), node);
    }

    private static String storage(DescribeClusterResponse cluster, String node) {
        return cluster.getNodesList().stream()
                .map(NodeStatus::getNode)
                .filter(each -> each.getId().equals(node))
                .map(each -> each.getStorageId())
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("the cluster has no node named " + node));
    }

    private static boolean isWhole(DescribeClusterResponse cluster) {
        return ReplicaHealth.lacks(cluster, 0).isEmpty();
    }

    void await(String what, Duration timeout, Predicate<DescribeClusterResponse> wanted) {
        await(what, timeout, POLL_INTERVAL, wanted);
    }

    void await(
            String what,
            Duration timeout,
            Duration interval,
            Predicate<DescribeClusterResponse> wanted) {
        AtomicReference<Object> last = new AtomicReference<>();
        BooleanSupplier isReached =
                () -> {
                    try {
                        DescribeClusterResponse cluster = client.describeCluster();
                        last.set(cluster);
                        return wanted.test(cluster);
                    } catch (KvasirException e) {
                        last.set(String.valueOf(e.getMessage()));
                        return false;
                    }
                };
        if (!Polling.until(isReached, interval, timeout)) {
            throw new IllegalStateException(
                    "timed out after "
                            + timeout.toSeconds()
                            + " s waiting until "
                            + what
                            + "; last state: "
                            + last.get());
        }
    }
}
