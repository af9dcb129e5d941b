package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.proposer.LeaderClock;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A sweeper of idempotency token records. In bounded batches, it deletes expired records and
/// collects abandoned transactions.
final class TokenSweeps {
    /// The limit per batch.
    static final int KEYS_PER_SWEEP_MAX = 64_000;

    private static final int PIECES_PER_SWEEP_MAX = 32;
    private static final long DELETION_SECONDS_MAX = 5;
    static final int DELETIONS_PER_ENTRY_MAX = 1000;

    /// Client writes wait for each entry, so a batch is spread over many small ones.
    private static final int DELETIONS_PER_ENTRY_MIN = 100;

    private static final int ENTRIES_PER_BATCH = KEYS_PER_SWEEP_MAX / DELETIONS_PER_ENTRY_MAX;

    static final int ENTRY_BYTES_MAX = 256 << 10;
    static final int UNFINISHED_MAX = 1000;
    private static final int DELETION_OVERHEAD_BYTES = 32;

    /// Transactions take milliseconds, and recovery acts on locks after half this time.
    private static final long ABANDONED_AFTER_MS = 6_000;

    private final Map<PartitionId, Bytes> cursors = new ConcurrentHashMap<>();
    private final Map<PartitionId, List<TransactionId>> unfinished = new ConcurrentHashMap<>();
    private final Map<PartitionId, CompletableFuture<Boolean>> deleting = new ConcurrentHashMap<>();

    private final BackgroundPacer pacer;

    TokenSweeps(BackgroundPacer pacer) {
        this.pacer = pacer;
    }

    /// The unfinished transactions found by the last sweep.
    List<TransactionId> unfinished(PartitionId partition) {
        return unfinished.getOrDefault(partition, List.of());
    }

    void forget(PartitionId partition) {
        cursors.remove(partition);
        unfinished.remove(partition);
        deleting.remove(partition);
    }

    /// Continues while most of a batch has expired, because a hot item can create more tokens than
    /// one batch per sweep would delete.
    void sweep(Replica replica) {
        List<TransactionId> left = new ArrayList<>();
        int pieces = 1;
        while (sweepPiece(replica, left, pieces == 1) && pieces < PIECES_PER_SWEEP_MAX) {
            pieces++;
        }
        unfinished.put(replica.partition(), List.copyOf(left));
    }

    /// @param left collects the abandoned transactions
    /// @param isPaced false for a sweep that is behind, or tokens could fill the disk
    /// @return whether the sweep is behind and this batch's deletions have succeeded
    private boolean sweepPiece(Replica replica, List<TransactionId> left, boolean isPaced) {
        BooleanSupplier pause = isPaced ? pacer.begin(Priority.NORMAL)::pause : () -> true;
        KeyRange tokens = Maintenance.tokens();
        Bytes from = cursors.getOrDefault(replica.partition(), tokens.start());
        LeaderClock clock = replica.proposer().clock();
        CompletableFuture<Boolean> earlier = deleting.get(replica.partition());
        // Earlier leaders set the records' expiry times by their own clocks.
        boolean mayForget =
                clock.ownForMs() >= Maintenance.REMEMBERED_MS
                        && (earlier == null || earlier.isDone());
        Piece piece = new Piece(clock.nowMs(), mayForget, left);
        replica.store()
                .scan(
                        new KeyRange(from, tokens.end()),
                        Direction.FORWARD,
                        Tier.DISK,
                        (key, value) -> piece.visit(key, value) && pause.getAsBoolean());
        Bytes last = piece.last;
        boolean stopped = piece.seen >= KEYS_PER_SWEEP_MAX && last != null;
        cursors.put(
                replica.partition(), stopped && last != null ? last.successor() : tokens.start());
        CompletableFuture<Boolean> deleted = delete(replica, piece.expired, isPaced);
        return stopped && piece.expired.size() > KEYS_PER_SWEEP_MAX / 2 && isDone(deleted);
    }

    /// Proposes one entry after another, so that client writes can interleave. Does not block.
    private CompletableFuture<Boolean> delete(
            Replica replica, List<Bytes> expired, boolean isPaced) {
        CompletableFuture<Boolean> deleted = CompletableFuture.completedFuture(true);
        int each = Math.max(DELETIONS_PER_ENTRY_MIN, expired.size() / ENTRIES_PER_BATCH);
        for (List<Bytes> keys : entries(expired, each)) {
            deleted =
                    deleted.thenCompose(succeeded -> {
                        if (!succeeded) {
                            return CompletableFuture.completedFuture(false);
                        }
                        BackgroundPacer.Task task = pacer.begin(Priority.NORMAL);
                        var entry =
                                replica.proposer()
                                        .submit((_, now, view) ->
                                                Maintenance.expireTokens(keys, now, view));
                        return isPaced ? entry.thenCompose(task::end) : entry;
                    });
        }
        if (!expired.isEmpty()) {
            deleting.put(replica.partition(), deleted);
        }
        return deleted;
    }

    static boolean isDone(CompletableFuture<Boolean> deleted) {
        return deleted.completeOnTimeout(false, DELETION_SECONDS_MAX, TimeUnit.SECONDS).join();
    }

    /// Groups keys into batches whose deletions fit in one log entry.
    static List<List<Bytes>> entries(List<Bytes> keys) {
        return entries(keys, DELETIONS_PER_ENTRY_MAX);
    }

    private static List<List<Bytes>> entries(List<Bytes> keys, int deletionsMax) {
        List<List<Bytes>> entries = new ArrayList<>();
        int begin = 0;
        int bytes = 0;
        for (int i = 0; i < keys.size(); i++) {
            int more = keys.get(i).length() + DELETION_OVERHEAD_BYTES;
            if (i - begin == deletionsMax || bytes + more > ENTRY_BYTES_MAX) {
                entries.add(List.copyOf(keys.subList(begin, i)));
                begin = i;
                bytes = 0;
            }
            bytes += more;
        }
        if (begin < keys.size()) {
            entries.add(List.copyOf(keys.subList(begin, keys.size())));
        }
        return entries;
    }

    /// The results of scanning one batch.
    private static final class Piece {
        private final long nowMs;
        private final boolean mayForget;
        private final List<Bytes> expired = new ArrayList<>();
        private final List<TransactionId> left;
        private @Nullable Bytes last;
        private int seen;

        Piece(long nowMs, boolean mayForget, List<TransactionId> left) {
            this.nowMs = nowMs;
            this.mayForget = mayForget;
            this.left = left;
        }

        boolean visit(Bytes key, Bytes value) {
            seen++;
            last = key;
            if (mayForget && Maintenance.isExpired(key, value, nowMs)) {
                expired.add(key);
            } else if (left.size() < UNFINISHED_MAX) {
                TransactionId id = Maintenance.unfinished(key, value, nowMs, ABANDONED_AFTER_MS);
                if (id != null) {
                    left.add(id);
                }
            }
            return seen < KEYS_PER_SWEEP_MAX;
        }
    }
}
