package io.kvasir.chaos.cluster;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.PullReplicaRequest;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaTransferGrpc;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.testkit.history.ReplicaChecksum;
import io.kvasir.testkit.history.ReplicaDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// A reader that fetches whole replicas, as a peer does in a snapshot transfer, and hashes every
/// record. It does not rely on what replicas report about themselves.
public final class ReplicaSnapshots implements AutoCloseable {
    private static final long PULL_SECONDS_MAX = 180;
    private static final int ROUNDS_MAX = 60;
    private static final long PAUSE_MILLIS = 500;

    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final ClusterWatch watch;
    private final Connections connections;

    public ReplicaSnapshots(ClusterWatch watch, Connections connections) {
        this.watch = watch;
        this.connections = connections;
    }

    /// The checksums of the replicas.
    ///
    /// @param unlevel partitions whose replicas were not all seen at the same log index
    public record Compared(List<ReplicaChecksum> checksums, Set<PartitionId> unlevel) {}

    /// Hashes all replicas, repeating until those of each partition are seen at the same log index.
    /// Sweeps of tokens and jobs write for minutes after a run, so partitions rest at different
    /// times.
    public Compared atRest() throws InterruptedException {
        List<ReplicaChecksum> all = new ArrayList<>();
        Set<PartitionId> unlevel = new LinkedHashSet<>();
        Set<Partition> level = new HashSet<>();
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Optional<DescribeClusterResponse> cluster = watch.now();
            if (cluster.isPresent()) {
                unlevel.clear();
                for (PartitionStatus partition : cluster.get().getPartitionsList()) {
                    if (level.contains(partition.getPartition())) {
                        continue;
                    }
                    List<ReplicaChecksum> replicas = pull(cluster.get(), partition);
                    all.addAll(replicas);
                    if (areLevel(replicas, partition.getPartition().getReplicasCount())) {
                        level.add(partition.getPartition());
                    } else {
                        unlevel.add(new PartitionId(partition.getPartition().getId()));
                    }
                }
                if (unlevel.isEmpty()) {
                    break;
                }
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        return new Compared(all, unlevel);
    }

    private static boolean areLevel(List<ReplicaChecksum> replicas, int wanted) {
        HashSet<Long> indexes = new HashSet<>();
        replicas.forEach(replica -> indexes.add(replica.appliedIndex()));
        return replicas.size() == wanted && indexes.size() == 1;
    }

    /// Starts all transfers at once, because an entry may be applied during any one of them.
    private List<ReplicaChecksum> pull(DescribeClusterResponse cluster, PartitionStatus partition) {
        PartitionId id = new PartitionId(partition.getPartition().getId());
        List<CompletableFuture<Optional<ReplicaChecksum>>> pulls = new ArrayList<>();
        for (NodeStatus node : cluster.getNodesList()) {
            String replica = node.getNode().getId() + "." + node.getNode().getStorageId();
            if (partition.getPartition().getReplicasList().contains(replica)) {
                pulls.add(
                        CompletableFuture.supplyAsync(
                                () -> pull(node.getNode().getStorageAddress(), id, replica),
                                Thread::startVirtualThread));
            }
        }
        return pulls.stream().flatMap(pull -> pull.join().stream()).toList();
    }

    private Optional<ReplicaChecksum> pull(String address, PartitionId partition, String replica) {
        ManagedChannel channel =
                channels.computeIfAbsent(
                        address, target -> connections.channel(target, Role.MEMBER));
        try {
            Iterator<ReplicaChunk> chunks =
                    ReplicaTransferGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(PULL_SECONDS_MAX, TimeUnit.SECONDS)
                            .pullReplica(
                                    PullReplicaRequest.newBuilder()
                                            .setPartition(partition.value())
                                            .build());
            ReplicaDigest digest = new ReplicaDigest();
            chunks.forEachRemaining(digest::add);
            return Optional.of(digest.done(partition, replica));
        } catch (StatusRuntimeException e) {
            // The replica is absent or receiving a snapshot; the next round retries.
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
