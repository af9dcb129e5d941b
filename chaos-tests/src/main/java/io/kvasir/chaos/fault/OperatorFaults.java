package io.kvasir.chaos.fault;

import io.grpc.MethodDescriptor;
import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.ChangeNodeRequest;
import io.kvasir.proto.v1.ChangeNodeRequest.Change;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.MergePartitionsRequest;
import io.kvasir.proto.v1.MovePartitionRequest;
import io.kvasir.proto.v1.Operation;
import io.kvasir.proto.v1.OperationResponse;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.SplitPartitionRequest;
import io.kvasir.proto.v1.TransferLeaderRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Administrative commands that an operator may issue at any time, even during faults. They need no
/// healing, and a rejection is a valid outcome.
final class OperatorFaults {
    private static final long LASTS_MILLIS_MIN = 1_000;
    private static final long LASTS_MILLIS_MAX = 6_000;
    private static final long CHANGE_NANOS_MAX = 60_000_000_000L;
    private static final long DRAINED_NANOS_MAX = 180_000_000_000L;
    private static final long PAUSE_MILLIS = 500;

    private final DisposableCluster cluster;
    private final ClusterWatch watch;
    private final Healing healing;
    private final RandomGenerator random;

    OperatorFaults(
            DisposableCluster cluster,
            ClusterWatch watch,
            Healing healing,
            RandomGenerator random) {
        this.cluster = cluster;
        this.watch = watch;
        this.healing = healing;
        this.random = random;
    }

    Fault split() {
        Partition partition = partition();
        return command(
                "partition " + partition.getId(),
                ClusterGrpc.getSplitPartitionMethod(),
                SplitPartitionRequest.newBuilder().setPartition(partition.getId()).build());
    }

    /// Merges a partition with its right neighbour, if it has one.
    Fault merge() {
        Partition left = partition();
        return command(
                "partition " + left.getId() + " and its right neighbour",
                ClusterGrpc.getMergePartitionsMethod(),
                MergePartitionsRequest.newBuilder().setLeft(left.getId()).build());
    }

    Fault transfer() {
        Partition partition = partition();
        String to = drawn(nodesOf(partition));
        return command(
                "partition " + partition.getId() + " to " + to,
                ClusterGrpc.getTransferLeaderMethod(),
                TransferLeaderRequest.newBuilder()
                        .setPartition(partition.getId())
                        .setToNode(to)
                        .build());
    }

    /// Requests a leadership transfer to a replica on none of these nodes.
    String transferAwayFrom(long partition, List<String> nodes) {
        String to =
                watch.last().stream()
                        .flatMap(last -> last.getPartitionsList().stream())
                        .map(PartitionStatus::getPartition)
                        .filter(each -> each.getId() == partition)
                        .flatMap(each -> nodesOf(each).stream())
                        .filter(node -> !nodes.contains(cluster.server(node).name()))
                        .findFirst()
                        .orElse("");
        return ordered(
                ClusterGrpc.getTransferLeaderMethod(),
                TransferLeaderRequest.newBuilder().setPartition(partition).setToNode(to).build());
    }

    Fault move() {
        Partition partition = partition();
        List<String> holders = nodesOf(partition);
        String from = drawn(holders);
        String to =
                drawn(
                        cluster.nodes().stream()
                                .map(ServerProcess::id)
                                .filter(name -> !holders.contains(name))
                                .toList());
        return command(
                "partition " + partition.getId() + " from " + from + " to " + to,
                ClusterGrpc.getMovePartitionMethod(),
                MovePartitionRequest.newBuilder()
                        .setPartition(partition.getId())
                        .setFromNode(from)
                        .setToNode(to)
                        .build());
    }

    Fault rejoin() {
        return RejoinFault.of(cluster, watch, partition(), random);
    }

    /// A drain that is cancelled early, while replicas are still moving.
    Fault drain(ServerProcess node) {
        return new Fault(
                node.name(),
                Duration.ofMillis(random.nextLong(LASTS_MILLIS_MIN, LASTS_MILLIS_MAX)),
                () -> ordered(ClusterGrpc.getChangeNodeMethod(), change(node, Change.DRAIN)),
                () -> undrained(node));
    }

    /// A drain that runs to completion, since other nodes can take over the replicas.
    Fault drainOut(ServerProcess node) {
        return new Fault(
                node.name(),
                Duration.ZERO,
                () -> {
                    sendWithRetries(change(node, Change.DRAIN));
                    return emptied(node);
                },
                () -> undrained(node));
    }

    Fault maintenance(ServerProcess node) {
        var start =
                change(node, Change.START_MAINTENANCE).toBuilder()
                        .setMaintenanceMs(Duration.ofHours(1).toMillis())
                        .build();
        return new Fault(
                node.name(),
                Duration.ofMillis(random.nextLong(LASTS_MILLIS_MIN, LASTS_MILLIS_MAX)),
                () -> {

                    // An earlier fault may have left a replica that is still being rebuilt.
                    var _ =
                            healing.await(
                                    CHANGE_NANOS_MAX / 1_000_000, FaultDriver.ENTRIES_BEHIND_MAX);
                    long begun = System.nanoTime();
                    while (!sendWithRetries(start).getEnded()) {
                        if (System.nanoTime() - begun > CHANGE_NANOS_MAX) {
                            throw new IllegalStateException(sendWithRetries(start).getStep());
                        }
                        Thread.sleep(PAUSE_MILLIS);
                    }
                    return "safe to stop after " + (System.nanoTime() - begun) / 1_000_000 + " ms";
                },
                () -> sendWithRetries(change(node, Change.END_MAINTENANCE)).getStep());
    }

    /// @throws IllegalStateException if the node still holds replicas on timeout
    private String emptied(ServerProcess node) throws InterruptedException {
        long start = System.nanoTime();
        while (watch.now().filter(now -> isEmpty(now, node.id())).isEmpty()) {
            if (System.nanoTime() - start > DRAINED_NANOS_MAX) {
                throw new IllegalStateException("the drained node still holds replicas");
            }
            // Restarts a node that exited because a snapshot met a table corrupted earlier.
            var _ = healing.await(0, FaultDriver.ENTRIES_BEHIND_MAX);
            Thread.sleep(PAUSE_MILLIS);
        }
        return "empty after " + (System.nanoTime() - start) / 1_000_000 + " ms";
    }

    /// Uses the node's own report, because the map shows the target placement long before replicas
    /// have moved.
    static boolean isEmpty(DescribeClusterResponse cluster, String node) {
        return cluster.getNodesList().stream()
                .filter(status -> status.getNode().getId().equals(node))
                .anyMatch(status -> status.hasReplicas() && status.getReplicas() == 0);
    }

    /// Undrains the node; otherwise all later faults would skip it.
    private String undrained(ServerProcess node) throws InterruptedException {
        sendWithRetries(change(node, Change.UNDRAIN));
        return "";
    }

    private Operation sendWithRetries(ChangeNodeRequest change) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return watch.command(ClusterGrpc.getChangeNodeMethod(), change).getOperation();
            } catch (RequestFailedException e) {
                if (System.nanoTime() - start > CHANGE_NANOS_MAX) {
                    throw e;
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    private static ChangeNodeRequest change(ServerProcess node, Change change) {
        return ChangeNodeRequest.newBuilder().setNode(node.id()).setChange(change).build();
    }

    private <Q> String ordered(MethodDescriptor<Q, OperationResponse> method, Q request) {
        try {
            var operation = watch.command(method, request).getOperation();
            return operation.getGoal() + ": " + operation.getStep();
        } catch (RequestFailedException e) {
            return "refused: " + e.getMessage();
        }
    }

    private <Q> Fault command(
            String target, MethodDescriptor<Q, OperationResponse> method, Q request) {
        return new Fault(
                target,
                Duration.ofMillis(random.nextLong(LASTS_MILLIS_MIN, LASTS_MILLIS_MAX)),
                () -> ordered(method, request),
                () -> "");
    }

    private Partition partition() {
        List<PartitionStatus> partitions =
                watch.last().map(last -> last.getPartitionsList()).orElse(List.of());
        return Optional.of(partitions)
                .filter(known -> !known.isEmpty())
                .map(known -> known.get(random.nextInt(known.size())).getPartition())
                .orElse(Partition.getDefaultInstance());
    }

    static List<String> nodesOf(Partition partition) {
        return partition.getReplicasList().stream()
                .map(replica -> replica.substring(0, replica.lastIndexOf('.')))
                .toList();
    }

    private String drawn(List<String> names) {
        return names.isEmpty() ? "" : names.get(random.nextInt(names.size()));
    }
}
