package io.kvasir.node.app;

import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.replica.Replicas;
import io.kvasir.replication.LogPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// The starter of empty replicas that leaders add to their groups. A partition that was on this
/// disk before starts only after a ReadIndex at its leader, because an older build or a corrupt log
/// may have left an incomplete tombstone. Used by the thread that executes assignments.
final class Joins {
    private final Replicas replicas;
    private final Runnable ready;
    private final Map<PartitionId, CompletableFuture<LogPosition>> barriers = new HashMap<>();

    /// @param ready runs when a replica that had to wait can start
    Joins(Replicas replicas, Runnable ready) {
        this.replicas = replicas;
        this.ready = ready;
    }

    /// Whether [#start] may be called. If not, this sends the ReadIndex unless one is in flight.
    boolean prepare(Partition partition) {
        PartitionId id = partition.id();
        if (!replicas.isReturning(id)) {
            return true;
        }
        CompletableFuture<LogPosition> barrier = barriers.get(id);
        if (barrier != null && !barrier.isDone()) {
            return false;
        }
        if (barrier != null && barrier.state() == Future.State.SUCCESS) {
            return true;
        }
        CompletableFuture<LogPosition> next = readIndex(partition);
        barriers.put(id, next);
        if (barrier == null) {
            var _ = next.thenRun(ready);
        }
        return false;
    }

    /// Calls every replica, because the leader in the assignment is only a hint.
    private CompletableFuture<LogPosition> readIndex(Partition partition) {
        CompletableFuture<LogPosition> first = new CompletableFuture<>();
        CompletableFuture<?>[] calls =
                Stream.concat(
                                partition.leader().stream(),
                                partition.replicas().stream().map(ReplicaId::node))
                        .distinct()
                        .map(node ->
                                replicas.readIndex(node, partition.id())
                                        .thenAccept(first::complete))
                        .toArray(CompletableFuture<?>[]::new);
        var _ =
                CompletableFuture.allOf(calls)
                        .exceptionally(failure -> {
                            first.completeExceptionally(failure);
                            return null;
                        });
        return first;
    }

    void start(Partition partition) {
        CompletableFuture<LogPosition> barrier = barriers.remove(partition.id());
        if (barrier == null) {
            replicas.join(partition.id(), partition.range());
        } else {
            replicas.rejoin(partition.id(), partition.range(), barrier.resultNow());
        }
    }

    void forgetOthers(Set<PartitionId> wanted) {
        barriers.keySet().retainAll(wanted);
    }
}
