package io.kvasir.node.feed;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.feed.IndexPartitions.StepResult;
import io.kvasir.node.partition.FeedSession;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.index.IndexEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The sender of one feed session's updates to the index partitions. Partitions are sent to in
/// parallel, but each gets its steps sequentially, because order matters there. Reports a result
/// per partition.
final class Delivery {
    private static final int ENTRIES_PER_STEP_MAX = 500;

    /// Half the log entry limit. A single larger item still fits in an entry of its own.
    private static final long BYTES_PER_STEP_MAX = 512 << 10;

    private final IndexPartitions partitions;
    private final KeyspaceId index;
    private final FeedSession session;
    private final LongSupplier nanoTime;
    private final AtomicLong number = new AtomicLong();

    /// @param nanoTime the monotonic clock
    Delivery(
            IndexPartitions partitions,
            KeyspaceId index,
            FeedSession session,
            LongSupplier nanoTime) {
        this.partitions = partitions;
        this.index = index;
        this.session = session;
        this.nanoTime = nanoTime;
    }

    /// The delivery result for one partition.
    ///
    /// @param keys the partition's key range
    /// @param result TAKEN if it accepted every step
    record Arrival(KeyRange keys, StepResult result, long nanos) {
        /// The result when no partition is known for a key.
        private static final Arrival NOWHERE = new Arrival(KeyRange.ALL, StepResult.FAILED, 0);
    }

    /// The steps queued for one partition.
    private record PartitionQueue(Partition partition, Deque<Piece> pieces) {}

    /// A partition in one epoch. The map may be refreshed between two entries, and keys that the
    /// partition holds in the new map must not count as part of its old range.
    private record Holder(PartitionId partition, Epoch epoch) {
        static Holder of(Partition partition) {
            return new Holder(partition.id(), partition.epoch());
        }
    }

    private static final class Piece {
        private final List<IndexEntry> puts = new ArrayList<>();
        private final List<Bytes> deletes = new ArrayList<>();
        private long bytes;

        boolean hasCapacityFor(long more) {
            int entries = puts.size() + deletes.size();
            return entries == 0
                    || (entries < ENTRIES_PER_STEP_MAX && bytes + more <= BYTES_PER_STEP_MAX);
        }
    }

    CompletableFuture<List<Arrival>> put(List<IndexEntry> entries) {
        SequencedMap<Holder, PartitionQueue> ways = new LinkedHashMap<>();
        for (IndexEntry entry : entries) {
            long bytes = (long) entry.key().length() + entry.attributes().length();
            Optional<Piece> piece = piece(ways, entry.key(), bytes);
            if (piece.isEmpty()) {
                return CompletableFuture.completedFuture(List.of(Arrival.NOWHERE));
            }
            piece.get().puts.add(entry);
        }
        return send(ways);
    }

    CompletableFuture<List<Arrival>> delete(List<Bytes> entries) {
        SequencedMap<Holder, PartitionQueue> ways = new LinkedHashMap<>();
        for (Bytes entry : entries) {
            Optional<Piece> piece = piece(ways, entry, entry.length());
            if (piece.isEmpty()) {
                return CompletableFuture.completedFuture(List.of(Arrival.NOWHERE));
            }
            piece.get().deletes.add(entry);
        }
        return send(ways);
    }

    private Optional<Piece> piece(
            SequencedMap<Holder, PartitionQueue> ways, Bytes key, long bytes) {
        return partitions
                .at(key)
                .map(partition -> {
                    PartitionQueue way =
                            ways.computeIfAbsent(
                                    Holder.of(partition),
                                    _ -> new PartitionQueue(partition, new ArrayDeque<>()));
                    if (way.pieces.isEmpty() || !way.pieces.getLast().hasCapacityFor(bytes)) {
                        way.pieces.addLast(new Piece());
                    }
                    Piece piece = way.pieces.getLast();
                    piece.bytes += bytes;
                    return piece;
                });
    }

    private CompletableFuture<List<Arrival>> send(SequencedMap<Holder, PartitionQueue> ways) {
        CompletableFuture<List<Arrival>> all = CompletableFuture.completedFuture(List.of());
        long start = nanoTime.getAsLong();
        for (PartitionQueue way : ways.values()) {
            all =
                    all.thenCombine(
                            send(way)
                                    .thenApply(result ->
                                            new Arrival(
                                                    way.partition.range(),
                                                    result,
                                                    nanoTime.getAsLong() - start)),
                            Delivery::with);
        }
        return all;
    }

    private static List<Arrival> with(List<Arrival> arrivals, Arrival more) {
        List<Arrival> all = new ArrayList<>(arrivals);
        all.add(more);
        return all;
    }

    private CompletableFuture<StepResult> send(PartitionQueue way) {
        Piece piece = way.pieces.poll();
        if (piece == null) {
            return CompletableFuture.completedFuture(StepResult.TAKEN);
        }
        return partitions
                .send(
                        way.partition,
                        new FeedStep(
                                index,
                                session,
                                number.incrementAndGet(),
                                piece.puts,
                                piece.deletes))
                .thenCompose(result ->
                        result == StepResult.TAKEN
                                ? send(way)
                                : CompletableFuture.completedFuture(result));
    }
}
