package io.kvasir.node.token;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.partition.transaction.TransactionRecord;
import io.kvasir.node.proposer.DeletionBatches;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The sweeper of a leader's token space during one term. One scan finds the records of earlier
/// terms, and applied entries report the others. It then reads a record only when that is due.
final class TokenSweep {
    static final int PIECE_KEYS_MAX = 64_000;
    private static final long PIECE_BYTES_MAX = 256L << 20;
    private static final int PIECES_PER_RUN_MAX = 32;

    /// Client writes wait for each entry, so deletions are spread over many small ones.
    private static final int DELETIONS_PER_ENTRY_MIN = 100;

    private static final int ENTRIES_PER_PIECE = PIECE_KEYS_MAX / DeletionBatches.KEYS_MAX;

    /// The highest expiry time of the records that may be deleted.
    interface Horizon {
        long ms(PartitionState state, long leaderMs);
    }

    final long term;
    private final ExpirySchedule schedule;
    private final Horizon horizon;
    private final BackgroundPacer pacer;
    private final UnfinishedRecords unfinished = new UnfinishedRecords();
    private volatile List<TransactionId> abandoned = List.of();

    /// Null between scans.
    private @Nullable KeyRange unscanned = Maintenance.tokens();

    private CompletableFuture<Boolean> deleting = CompletableFuture.completedFuture(true);

    TokenSweep(long term, ExpirySchedule schedule, Horizon horizon, BackgroundPacer pacer) {
        this.term = term;
        this.schedule = schedule;
        this.horizon = horizon;
        this.pacer = pacer;
    }

    /// Called on the apply thread.
    void onWritten(Bytes key, Bytes value, long expiresAtMs) {
        if (!track(key, value, expiresAtMs)) {
            unfinished.remove(key);
        }
    }

    /// @return whether the record is an unfinished transaction's
    private boolean track(Bytes key, Bytes value, long dueMs) {
        schedule.add(key, key.length() + value.length(), dueMs);
        TransactionRecord record = Maintenance.unfinished(key, value);
        if (record != null) {
            unfinished.add(key, record);
        }
        return record != null;
    }

    List<TransactionId> abandoned() {
        return abandoned;
    }

    void close() {
        schedule.close();
    }

    void run(TokenLeader leader) {
        if (deleting.isDone()) {
            long horizonMs = horizon.ms(leader.state(), leader.nowMs());
            if (unscanned == null && (unfinished.takeOverflow() || schedule.isScanDue(horizonMs))) {
                schedule.clear();
                unscanned = Maintenance.tokens();
            }
            if (unscanned == null) {
                delete(leader, stored(leader, schedule.takeDue(horizonMs)), true);
            } else {
                scan(leader, horizonMs);
            }
        }
        abandoned = unfinished.abandoned(leader.store(), leader.nowMs());
    }

    /// Also loads the records into the cache, so that the proposer does not wait for the disk.
    private List<Bytes> stored(TokenLeader leader, List<Bytes> keys) {
        BackgroundPacer.Task task = pacer.begin(Priority.NORMAL);
        return keys.stream()
                .sorted()
                .distinct()
                .filter(key ->
                        task.pause() && leader.store().head(key, Tier.DISK) instanceof Lookup.Found)
                .toList();
    }

    /// Scans one piece. Continues without pauses while most records have expired, or tokens could
    /// fill the disk.
    private void scan(TokenLeader leader, long horizonMs) {
        for (int pieces = 0; pieces < PIECES_PER_RUN_MAX && unscanned != null; pieces++) {
            boolean isPaced = pieces == 0;
            BackgroundPacer.Task task = pacer.begin(Priority.NORMAL);
            Piece piece = new Piece(leader.nowMs(), horizonMs);
            KeyRange range = unscanned;
            leader.store()
                    .scan(
                            range,
                            Direction.FORWARD,
                            Tier.DISK,
                            (key, value) -> piece.visit(key, value) && (!isPaced || task.pause()));
            unscanned = piece.fullAt == null ? null : range.behind(piece.fullAt, false);
            delete(leader, piece.expired, isPaced);
            if (unscanned == null
                    || piece.expired.size() <= piece.keys / 2
                    || !DeletionBatches.isDone(deleting.copy())) {
                return;
            }
        }
    }

    /// Proposes one entry after another, so that client writes can interleave. Does not block.
    private void delete(TokenLeader leader, List<Bytes> due, boolean isPaced) {
        CompletableFuture<Boolean> deleted = CompletableFuture.completedFuture(true);
        int each =
                Math.clamp(
                        due.size() / ENTRIES_PER_PIECE,
                        DELETIONS_PER_ENTRY_MIN,
                        DeletionBatches.KEYS_MAX);
        for (List<Bytes> keys : DeletionBatches.of(due, each)) {
            deleted =
                    deleted.thenCompose(succeeded ->
                                    succeeded
                                            ? propose(leader, keys, isPaced)
                                            : CompletableFuture.completedFuture(false))
                            .thenApply(succeeded -> {
                                if (!succeeded) {
                                    keys.forEach(
                                            key -> schedule.add(key, key.length(), leader.nowMs()));
                                }
                                return succeeded;
                            });
        }
        deleting = deleted;
    }

    private CompletableFuture<Boolean> propose(
            TokenLeader leader, List<Bytes> keys, boolean isPaced) {
        BackgroundPacer.Task task = pacer.begin(Priority.NORMAL);
        CompletableFuture<Boolean> entry = leader.proposer().apply(expiry(keys));
        return isPaced ? entry.thenCompose(task::end) : entry;
    }

    /// The only check that a record's retention depends on: the schedule is just a hint.
    private SystemCommand expiry(List<Bytes> keys) {
        return (state, nowMs, view) -> {
            long horizonMs = horizon.ms(state, nowMs);
            List<Mutation> deletions = new ArrayList<>();
            for (Bytes key : keys) {
                Bytes value = view.apply(key);
                if (value == null) {
                    continue;
                }
                long expiresAtMs = Maintenance.expiresAtMs(key, value);
                if (expiresAtMs <= horizonMs) {
                    deletions.add(new Mutation.Delete(key));
                } else {
                    schedule.add(key, key.length() + value.length(), expiresAtMs);
                }
            }
            return deletions;
        };
    }

    /// A bounded part of a scan.
    private final class Piece {
        private final long nowMs;
        private final long horizonMs;
        private final List<Bytes> expired = new ArrayList<>();
        private @Nullable Bytes fullAt;
        private int keys;
        private long bytes;

        Piece(long nowMs, long horizonMs) {
            this.nowMs = nowMs;
            this.horizonMs = horizonMs;
        }

        boolean visit(Bytes key, Bytes value) {
            long expiresAtMs = Maintenance.expiresAtMs(key, value);
            if (expiresAtMs <= horizonMs) {
                expired.add(key);
            } else {
                // Schedule overdue records for now. By their own expiry times, months of old
                // records would each take a bucket of the schedule.
                var _ = track(key, value, Math.max(expiresAtMs, nowMs));
            }
            bytes += value.length();
            if (++keys == PIECE_KEYS_MAX || bytes >= PIECE_BYTES_MAX) {
                fullAt = key;
            }
            return fullAt == null;
        }
    }
}
