package io.kvasir.sdk;

import static org.awaitility.Awaitility.await;

import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A test helper that splits and merges a table's partitions through the admin API.
record Repartitioner(KvasirClient client, String table) implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    static Repartitioner of(RunningCluster cluster, String table) {
        return new Repartitioner(KvasirClient.connect(cluster.endpoint()), table);
    }

    /// Splits a partition at an item's key and waits for completion.
    ///
    /// @return the ID of the partition that was split
    long splitAt(Item key) {
        return splitAt(ItemKeys.ofKey(described(), key));
    }

    long splitAt(Bytes at) {
        Partition whole = holding(at);
        var _ = client.admin().split(whole.getId(), Optional.of(at));
        await().atMost(TIMEOUT).until(() -> holding(at).getId() != whole.getId());
        return whole.getId();
    }

    /// Merges a partition with its right neighbour and waits for completion.
    void merge(long left) {
        int before = partitions().size();
        var _ = client.admin().merge(left);
        await().atMost(TIMEOUT).until(() -> partitions().size() < before);
    }

    /// Returns the last known leader of the item's partition, or an empty string.
    String leaderOf(Item key) {
        return holding(ItemKeys.ofKey(described(), key)).getLeader();
    }

    private Table described() {
        return client.admin().describe().getTablesList().stream()
                .filter(each -> each.getName().equals(table))
                .map(ClusterCodec::fromWire)
                .findFirst()
                .orElseThrow();
    }

    private List<Partition> partitions() {
        return client.admin().describe().getPartitionsList().stream()
                .map(PartitionStatus::getPartition)
                .toList();
    }

    private Partition holding(Bytes key) {
        return partitions().stream()
                .filter(each -> range(each).contains(key))
                .findFirst()
                .orElseThrow();
    }

    private static KeyRange range(Partition partition) {
        return ClusterCodec.fromWire(partition.getRange());
    }

    @Override
    public void close() {
        client.close();
    }
}
