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
    private final AtomicLong sequence = new AtomicLong();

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
    /// @param result ACCEPTED if it accepted every step
    record PartitionResult(KeyRange keys, StepResult result, long nanos) {
        /// The result when no partition is known for a key.
        private static final PartitionResult UNROUTABLE =
                new PartitionResult(KeyRange.ALL, StepResult.FAILED, 0);
    }

    /// The steps queued for one partition.
    private record PartitionQueue(Partition partition, Deque<Batch> batches) {}

    /// A partition in one epoch. The map may be refreshed between two entries, and keys that the
    /// partition holds in the new map must not count as part of its old range.
    private record PartitionEpoch(PartitionId partition, Epoch epoch) {
        static PartitionEpoch of(Partition partition) {
            return new PartitionEpoch(partition.id(), partition.epoch());
        }
    }

    private static final class Batch {
        private final List<IndexEntry> puts = new ArrayList<>();
        private final List<Bytes> deletes = new ArrayList<>();
        private long bytes;

        boolean hasCapacityFor(long more) {
            int entries = puts.size() + deletes.size();
            return entries == 0
                    || (entries < ENTRIES_PER_STEP_MAX && bytes + more <= BYTES_PER_STEP_MAX);
        }
    }

    CompletableFuture<List<PartitionResult>> put(List<IndexEntry> entries) {
        SequencedMap<PartitionEpoch, PartitionQueue> queues = new LinkedHashMap<>();
        for (IndexEntry entry : entries) {
            long bytes = (long) entry.key().length() + entry.attributes().length();
            Optional<Batch> batch = batch(queues, entry.key(), bytes);
            if (batch.isEmpty()) {
                return CompletableFuture.completedFuture(List.of(PartitionResult.UNROUTABLE));
            }
            batch.get().puts.add(entry);
        }
        return send(queues);
    }

    CompletableFuture<List<PartitionResult>> delete(List<Bytes> entries) {
        SequencedMap<PartitionEpoch, PartitionQueue> queues = new LinkedHashMap<>();
        for (Bytes entry : entries) {
            Optional<Batch> batch = batch(queues, entry, entry.length());
            if (batch.isEmpty()) {
                return CompletableFuture.completedFuture(List.of(PartitionResult.UNROUTABLE));
            }
            batch.get().deletes.add(entry);
        }
        return send(queues);
    }

    private Optional<Batch> batch(
            SequencedMap<PartitionEpoch, PartitionQueue> queues, Bytes key, long bytes) {
        return partitions
                .at(key)
                .map(partition -> {
                    PartitionQueue queue =
                            queues.computeIfAbsent(
                                    PartitionEpoch.of(partition),
                                    _ -> new PartitionQueue(partition, new ArrayDeque<>()));
                    if (queue.batches.isEmpty() || !queue.batches.getLast().hasCapacityFor(bytes)) {
                        queue.batches.addLast(new Batch());
                    }
                    Batch batch = queue.batches.getLast();
                    batch.bytes += bytes;
                    return batch;
                });
    }

    private CompletableFuture<List<PartitionResult>> send(
            SequencedMap<PartitionEpoch, PartitionQueue> queues) {
        CompletableFuture<List<PartitionResult>> all = CompletableFuture.completedFuture(List.of());
        long start = nanoTime.getAsLong();
        for (PartitionQueue queue : queues.values()) {
            all =
                    all.thenCombine(
                            send(queue)
                                    .thenApply(result ->
                                            new PartitionResult(
                                                    queue.partition.range(),
                                                    result,
                                                    nanoTime.getAsLong() - start)),
                            Delivery::with);
        }
        return all;
    }

    private static List<PartitionResult> with(List<PartitionResult> results, PartitionResult more) {
        List<PartitionResult> all = new ArrayList<>(results);
        all.add(more);
        return all;
    }

    private CompletableFuture<StepResult> send(PartitionQueue queue) {
        Batch batch = queue.batches.poll();
        if (batch == null) {
            return CompletableFuture.completedFuture(StepResult.ACCEPTED);
        }
        return partitions
                .send(
                        queue.partition,
                        new FeedStep(
                                index,
                                session,
                                sequence.incrementAndGet(),
                                batch.puts,
                                batch.deletes))
                .thenCompose(result ->
                        result == StepResult.ACCEPTED
                                ? send(queue)
                                : CompletableFuture.completedFuture(result));
    }
}
