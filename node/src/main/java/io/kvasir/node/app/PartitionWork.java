package io.kvasir.node.app;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A tracker of background actions in flight, at most one per partition, that also logs why other
/// actions are blocked. Used by the thread that executes assignments.
final class PartitionWork {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionWork.class);

    static final String NO_CAPACITY =
            "this node has no memory for one more replica: raise its heap (KVASIR_HEAP), or"
                    + " assign it fewer replicas";

    private final Replicas replicas;
    private final Map<PartitionId, CompletableFuture<?>> inFlight = new HashMap<>();
    private final Set<PartitionId> warned = ConcurrentHashMap.newKeySet();

    PartitionWork(Replicas replicas) {
        this.replicas = replicas;
    }

    /// A long-running action on a replica.
    interface Work {
        /// @return null if there is nothing to wait for
        @Nullable CompletableFuture<?> begin(Replica replica);
    }

    /// Starts the action, unless the partition has one in flight or has no replica here.
    void begin(PartitionId partition, Work work) {
        Replica replica = replicas.get(partition);
        if (replica == null || inFlight.containsKey(partition)) {
            return;
        }
        CompletableFuture<?> begun = work.begin(replica);
        if (begun != null) {
            inFlight.put(partition, begun);
        }
    }

    boolean isInFlight(PartitionId partition) {
        return inFlight.containsKey(partition);
    }

    void forgetDone() {
        inFlight.values().removeIf(CompletableFuture::isDone);
    }

    /// Logs at most once per partition. Thread-safe.
    void warnOnce(PartitionId partition, String reason) {
        if (warned.add(partition)) {
            LOG.warn("partition {}: an assignment is blocked because {}", partition, reason);
        }
    }

    void forgetOthers(Set<PartitionId> wanted) {
        warned.retainAll(wanted);
    }

    /// Runs a ReadIndex round, so that followers learn the commit index before the next heartbeat.
    static CompletableFuture<Boolean> propagateCommit(Replica replica, boolean done) {
        return replica.log().readBarrier().thenApply(_ -> done);
    }
}
