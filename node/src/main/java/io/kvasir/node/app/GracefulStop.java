package io.kvasir.node.app;

import static java.util.function.Predicate.not;

import io.grpc.Status;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.service.GrpcLeaderReadIndex;
import io.kvasir.replication.ReplicaStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The waits of a graceful shutdown. The node gives its leaderships away, and then follows until
/// each partition has a quorum without it: a new leader may not have reached the third replica yet,
/// or that replica may be catching up after its own restart.
record GracefulStop(NodeId self, Replicas replicas, GrpcLeaderReadIndex peers) {
    private static final Logger LOG = LoggerFactory.getLogger(GracefulStop.class);

    /// The wait for transfers ends after a period in which none has succeeded.
    private static final Duration TRANSFER_PERIOD = Duration.ofSeconds(3);

    /// Leaves time to close the node within the chart's grace period of a minute.
    private static final int TRANSFER_PERIODS_MAX = 10;

    private static final Duration FOLLOWING_MAX = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(50);

    void await(CompletableFuture<?> transfers) {
        try {
            if (!awaitTransfers(transfers, this::led, TRANSFER_PERIOD)) {
                LOG.info("node {} is stopping while still a leader of {} partitions", self, led());
            }
            long end = System.nanoTime() + FOLLOWING_MAX.toNanos();
            for (var needed = needed(replicas.all()); !needed.isEmpty(); needed = needed(needed)) {
                if (System.nanoTime() - end > 0) {
                    LOG.warn(
                            "{} partitions lose their quorum, because other replicas lag",
                            needed.size());
                    return;
                }
                Thread.sleep(POLL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// @param led the number of leaderships that are left
    /// @return whether the transfers have ended
    static boolean awaitTransfers(CompletableFuture<?> transfers, LongSupplier led, Duration period)
            throws InterruptedException {
        for (int i = 0; i < TRANSFER_PERIODS_MAX; i++) {
            long before = led.getAsLong();
            try {
                transfers.get(period.toNanos(), TimeUnit.NANOSECONDS);
                return true;
            } catch (ExecutionException | TimeoutException e) {
                if (led.getAsLong() >= before) {
                    break;
                }
            }
        }
        return false;
    }

    private long led() {
        return replicas.all().stream()
                .filter(each -> each.status().role() == ReplicaStatus.Role.LEADER)
                .count();
    }

    /// The replicas that are worth waiting for. Waiting does not help if the leader or the lagging
    /// nodes are down, as when the whole cluster stops. Every call has a deadline.
    private List<Replica> needed(Collection<Replica> candidates) {
        Map<NodeId, Boolean> running = new HashMap<>();
        var asked = candidates.stream().map(each -> Map.entry(each, lagging(each))).toList();
        return asked.stream()
                .filter(each ->
                        each.getValue().join().stream()
                                .anyMatch(node -> running.computeIfAbsent(node, this::isRunning)))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns the nodes that must catch up before the partition has a quorum without this node,
    /// according to its leader. If the call fails, as when the leader is too new or too slow, the
    /// leader itself counts as lagging. During an election, all other members do.
    private CompletableFuture<List<NodeId>> lagging(Replica replica) {
        // Use the log's status: `Replica.leadership()` is a cached notification, which can still
        // name the old leader just after a transfer.
        ReplicaStatus status = replica.status();
        Optional<NodeId> leader = status.leadership().leader().map(ReplicaId::node);
        if (leader.isEmpty() && status.role() != ReplicaStatus.Role.STOPPED) {
            Stream<NodeId> members = status.members().stream().map(each -> each.replica().node());
            return CompletableFuture.completedFuture(members.filter(not(self::equals)).toList());
        }
        return leader.filter(not(self::equals))
                .map(node ->
                        peers.lagging(node, replica.partition(), self)
                                .exceptionally(_ -> List.of(node)))
                .orElse(CompletableFuture.completedFuture(List.of()));
    }

    /// Pings twice, because the first can fail on a connection from before the node's restart.
    private boolean isRunning(NodeId node) {
        return Stream.generate(() -> peers.ping(node).join().getCode())
                .limit(2)
                .anyMatch(code -> code == Status.Code.OK || code == Status.Code.DEADLINE_EXCEEDED);
    }
}
