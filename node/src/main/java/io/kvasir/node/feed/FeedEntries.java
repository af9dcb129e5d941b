package io.kvasir.node.feed;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.FeedSession;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.index.IndexedTtl;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Mutation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The proposer of one feed's entries in its partition's log: sessions, checkpoints, rewinds and
/// refreshes. Must not be called concurrently.
final class FeedEntries {
    private static final Logger LOG = LoggerFactory.getLogger(FeedEntries.class);

    /// A checkpoint costs a log entry; a new leader repeats the work since the last one.
    private static final long CHECKPOINT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Replica replica;
    private final KeyspaceId table;
    private final KeyspaceId index;
    private long checkpointedNanos;

    FeedEntries(Replica replica, KeyspaceId table, KeyspaceId index, long nowNanos) {
        this.replica = replica;
        this.table = table;
        this.index = index;
        this.checkpointedNanos = nowNanos - CHECKPOINT_INTERVAL_NANOS;
    }

    /// Opens a session for the range of a state.
    ///
    /// @return empty if the entry took no effect
    CompletableFuture<Optional<FeedSession>> open(PartitionState state) {
        Opening opening = new Opening(state.epoch(), IndexFeeds.nextSession(state));
        return replica.proposer()
                .submit(opening)
                .thenApply(done ->
                        done && opening.opened.get()
                                ? Optional.of(new FeedSession(state.range(), opening.id))
                                : Optional.empty());
    }

    private record Opening(Epoch epoch, long id, AtomicBoolean opened) implements SystemCommand {
        Opening(Epoch epoch, long id) {
            this(epoch, id, new AtomicBoolean());
        }

        @Override
        public List<Mutation> evaluate(
                PartitionState state, long nowMs, Function<Bytes, @Nullable Bytes> view) {
            List<Mutation> mutations = IndexFeeds.open(state, epoch);
            opened.set(!mutations.isEmpty());
            return mutations;
        }

        @Override
        public long hybridTimeMin() {
            return id;
        }
    }

    /// Replaces a stored position that is ahead of the partition, and may have skipped changes.
    ///
    /// @return whether that took effect
    CompletableFuture<Boolean> rewind() {
        LOG.warn(
                "partition {}: an earlier release moved the feed of index keyspace {} ahead of the"
                        + " table's writes. The retained changes are sent again; run `kvasir index"
                        + " check --repair` for older ones",
                replica.partition(),
                index);
        return replica.proposer().submit((state, _, view) -> IndexFeeds.rewind(state, table, view));
    }

    /// Starts the refreshes that copy the TTL attribute into the table's indexes.
    ///
    /// @return whether that took effect
    CompletableFuture<Boolean> refresh(Level level) {
        return replica.proposer()
                .submit(
                        SystemCommand.exclusive(
                                (state, _, _) -> IndexedTtl.refresh(state, table, level)));
    }

    /// The progress of the last checkpoint; empty if the index is gone.
    Optional<FeedProgress> stored() {
        return replica.state().tables().rules(table).flatMap(rules -> rules.feed(index));
    }

    /// The time until the next checkpoint is due.
    long untilCheckpointNanos(long nowNanos) {
        return checkpointedNanos + CHECKPOINT_INTERVAL_NANOS - nowNanos;
    }

    /// Stores new progress if a checkpoint is due, or if it completes the backfill.
    ///
    /// @param epoch the epoch in which the progress was made
    CompletableFuture<?> checkpoint(Epoch epoch, FeedProgress progress, long nowNanos) {
        Optional<FeedProgress> stored = stored();
        boolean endsBackfill =
                stored.flatMap(FeedProgress::backfillFrom).isPresent()
                        && progress.backfillFrom().isEmpty();
        boolean isDue = endsBackfill || untilCheckpointNanos(nowNanos) <= 0;
        if (!isDue || stored.equals(Optional.of(progress))) {
            return CompletableFuture.completedFuture(false);
        }
        checkpointedNanos = nowNanos;
        return replica.proposer()
                .submit((state, _, view) ->
                        IndexFeeds.advance(state, epoch, table, progress, view));
    }
}
