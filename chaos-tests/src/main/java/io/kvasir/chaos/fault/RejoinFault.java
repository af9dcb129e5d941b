package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.ServerLinks;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.MovePartitionRequest;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// A fault that moves a replica away and back while another member is partitioned off. It then
/// leaves the returning replica alone with that stale member: together they are a majority of the
/// old configuration, and must neither elect a leader nor serve.
final class RejoinFault {
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    /// A leader removes a healthy member only while the others are caught up, so the move may have
    /// to wait for the stale member. The partition is healed after this long.
    private static final Duration PARTITIONED_MOVE_TIMEOUT = Duration.ofSeconds(6);

    private static final long POLL_MILLIS = 50;
    private static final long COPY_MILLIS_MAX = 1_000;
    private static final long LASTS_MILLIS_MIN = 4_000;
    private static final long LASTS_MILLIS_MAX = 10_000;

    private final DisposableCluster cluster;
    private final ClusterWatch watch;
    private final ServerLinks network;
    private final List<String> nodes;
    private final long partition;
    private final String returning;
    private final String stale;
    private final String spare;
    private final long copyMillis;

    private RejoinFault(
            DisposableCluster cluster,
            ClusterWatch watch,
            ServerLinks network,
            Partition partition,
            RandomGenerator random) {
        this.cluster = cluster;
        this.watch = watch;
        this.network = network;
        this.nodes = cluster.nodes().stream().map(ServerProcess::id).toList();
        this.partition = partition.getId();
        // Followers first, then the leader, then the nodes without a replica. A leader that moves
        // must first transfer its leadership, which on a busy machine can outlast the fault.
        List<String> order = new ArrayList<>(nodes);
        Collections.shuffle(order, random);
        List<String> holders = OperatorFaults.nodesOf(partition);
        order.sort(
                Comparator.comparing((String node) -> !holders.contains(node))
                        .thenComparing(node -> node.equals(partition.getLeader())));
        this.returning = order.get(0);
        this.stale = order.get(1);
        this.spare = order.getLast();
        this.copyMillis = random.nextLong(COPY_MILLIS_MAX);
    }

    static Fault of(
            DisposableCluster cluster,
            ClusterWatch watch,
            Partition partition,
            RandomGenerator random) {
        ServerLinks network = cluster.backend().network().orElseThrow();
        RejoinFault fault = new RejoinFault(cluster, watch, network, partition, random);
        return new Fault(
                "partition %d from %s to %s and back, %s partitioned off"
                        .formatted(fault.partition, fault.returning, fault.spare, fault.stale),
                Duration.ofMillis(random.nextLong(LASTS_MILLIS_MIN, LASTS_MILLIS_MAX)),
                fault::inject,
                () -> {
                    network.healAll();
                    return "";
                });
    }

    private String inject() throws InterruptedException {
        if (!await(PARTITIONED_MOVE_TIMEOUT, () -> move(returning, spare))) {
            return "the move was rejected";
        }
        var _ = await(STEP_TIMEOUT, () -> reports(this::hasSpareJoined));
        separate(List.of(stale));
        boolean missedRemoval = await(PARTITIONED_MOVE_TIMEOUT, () -> move(spare, returning));
        if (!missedRemoval) {
            network.healAll();
            if (!await(STEP_TIMEOUT, () -> move(spare, returning))) {
                return "the move back was rejected";
            }
            separate(List.of(stale));
        }
        boolean started = await(STEP_TIMEOUT, () -> reports(this::hasReturned));
        Thread.sleep(copyMillis);
        network.healAll();
        separate(List.of(stale, returning));
        return (started ? "returned" : "did not return yet")
                + (missedRemoval ? "; " + stale + " was cut off throughout" : "");
    }

    private boolean hasSpareJoined(PartitionStatus status) {
        return status.getReplicasList().stream()
                .anyMatch(replica ->
                        replica.getReplica().startsWith(spare + ".")
                                && replica.getAppliedIndex() > 0);
    }

    private boolean hasReturned(PartitionStatus status) {
        return status.getReplicasList().stream()
                .anyMatch(replica -> replica.getReplica().startsWith(returning + "."));
    }

    private boolean reports(Predicate<PartitionStatus> condition) {
        return watch.now().stream()
                .flatMap(cluster -> cluster.getPartitionsList().stream())
                .filter(status -> status.getPartition().getId() == partition)
                .anyMatch(condition);
    }

    /// @return whether the control plane accepted the move
    private boolean move(String from, String to) {
        try {
            var _ =
                    watch.command(
                            ClusterGrpc.getMovePartitionMethod(),
                            MovePartitionRequest.newBuilder()
                                    .setPartition(partition)
                                    .setFromNode(from)
                                    .setToNode(to)
                                    .build());
            return true;
        } catch (RequestFailedException e) {
            return false;
        }
    }

    /// Cuts the links between `side` and the other nodes. Clients and control planes reach all.
    private void separate(List<String> side) {
        for (String inside : side) {
            for (String outside : nodes) {
                if (!side.contains(outside)) {
                    String one = cluster.server(inside).name();
                    String other = cluster.server(outside).name();
                    network.cut(one, other);
                    network.cut(other, one);
                }
            }
        }
    }

    private static boolean await(Duration timeout, BooleanSupplier condition)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return true;
    }
}
