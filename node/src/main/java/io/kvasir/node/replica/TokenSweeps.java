package io.kvasir.node.replica;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.token.TokenLeader;
import io.kvasir.node.token.TokenTracker;
import io.kvasir.replication.Leadership;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/// The [TokenTracker]s of a node's replicas, which share one memory budget.
final class TokenSweeps {
    /// About 200,000 keys. Each costs a random read when it expires.
    private static final long MEMORY_BYTES_MAX = 32L << 20;

    private static final int HEAP_PARTS = 64;

    private final Map<PartitionId, TokenTracker> trackers = new ConcurrentHashMap<>();
    private final Semaphore memory =
            new Semaphore(
                    (int)
                            Math.min(
                                    MEMORY_BYTES_MAX,
                                    Runtime.getRuntime().maxMemory() / HEAP_PARTS));
    private final LongSupplier nanos;
    private final BackgroundPacer pacer;

    TokenSweeps(LongSupplier nanos, BackgroundPacer pacer) {
        this.nanos = nanos;
        this.pacer = pacer;
    }

    /// Must precede the replica's first sweep.
    void watch(PartitionStateMachine machine) {
        forget(machine.partition());
        TokenTracker tracker = new TokenTracker(nanos, memory, pacer);
        machine.reportTo(tracker);
        trackers.put(machine.partition(), tracker);
    }

    void forget(PartitionId partition) {
        TokenTracker tracker = trackers.remove(partition);
        if (tracker != null) {
            tracker.close();
        }
    }

    /// The unfinished transactions found by the last sweep.
    List<TransactionId> unfinished(PartitionId partition) {
        TokenTracker tracker = trackers.get(partition);
        return tracker == null ? List.of() : tracker.abandoned();
    }

    void sweep(Replica replica) {
        TokenTracker tracker = trackers.get(replica.partition());
        Leadership leadership = replica.leadership();
        if (tracker != null && leadership.ready()) {
            tracker.sweep(
                    new TokenLeader(
                            leadership.term(),
                            replica.state(),
                            replica.proposer().clock().nowMs(),
                            replica.store(),
                            replica.proposer()::submit));
        } else if (tracker != null) {
            tracker.onFollowing();
        }
    }
}
