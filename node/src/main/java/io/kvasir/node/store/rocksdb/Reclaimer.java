package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Compactor;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreException;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manual compactions that free the space of deleted data. RocksDB by itself compacts only as new
/// data arrives, and a full disk accepts none.
public final class Reclaimer implements Compactor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);

    /// Each attempt flushes a file to level 0, and RocksDB stalls writes if there are 20.
    private static final int LEVEL_0_FILES_MAX = 12;

    private static final long SNAPSHOT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RocksNodeStore stores;
    private final CompactRangeOptions options = new CompactRangeOptions().setAllowWriteStall(true);

    /// Also rewrites the files of the last level that nothing is merged into.
    private final CompactRangeOptions rewriting =
            new CompactRangeOptions()
                    .setAllowWriteStall(true)
                    .setBottommostLevelCompaction(
                            CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);

    public Reclaimer(RocksNodeStore stores) {
        this.stores = stores;
        // RocksJava allocates the cancellation flag when it is first set. It must exist before a
        // compaction starts, or `close` could not cancel that compaction.
        options.setCanceled(false);
        rewriting.setCanceled(false);
    }

    public long unflushedBytes() {
        try {
            return stores.rocks().getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
        } catch (RocksDBException e) {
            throw new StoreException("cannot read the size of the write buffers", e);
        }
    }

    /// Compacts the partition with the most deletions since its last turn, if there is one. Blocks.
    public synchronized void compactNext() {
        stores.stores().stream()
                .max(Comparator.comparingLong(store -> store.deletions.get()))
                .filter(store -> options.isOwningHandle() && store.deletions.getAndSet(0) > 0)
                .filter(store -> !isCompacted(store))
                .ifPresent(store -> store.deletions.incrementAndGet());
    }

    private boolean isCompacted(RocksPartitionStore store) {
        try {
            stores.reclaiming = true;
            stores.limitCompactions();
            return isCompacted(store, KeyRange.ALL, options);
        } finally {
            stores.reclaiming = false;
        }
    }

    /// First waits for the readers of earlier snapshots, in any partition, for which RocksDB would
    /// keep the deleted records.
    @Override
    public synchronized boolean compact(PartitionId partition, KeyRange range) {
        if (!options.isOwningHandle()) {
            return false;
        }
        long deleted = stores.rocks().getLatestSequenceNumber();
        while (!options.canceled() && hasSnapshotBefore(deleted)) {
            LockSupport.parkNanos(SNAPSHOT_POLL_NANOS);
        }
        return stores.stores().stream()
                .anyMatch(store ->
                        store.partition().equals(partition) && isCompacted(store, range, options));
    }

    /// Removes all records that are deleted or overwritten by now from a store's files. It rewrites
    /// only files that overlap newer ones, or that may hold such records themselves.
    ///
    /// @return false if that must be tried again; true also for a store that is gone or corrupt
    public synchronized boolean erase(PartitionId partition) {
        Optional<RocksPartitionStore> store =
                stores.stores().stream()
                        .filter(each -> each.partition().equals(partition))
                        .findAny();
        if (!options.isOwningHandle() || store.isEmpty() || stores.isDamaged(partition)) {
            return options.isOwningHandle();
        }
        try {
            store.get().flushNow();
            Set<String> before =
                    store.get().files().map(SstFileMetaData::fileName).collect(Collectors.toSet());
            return compact(partition, KeyRange.ALL)
                    && store.get()
                            .files()
                            .filter(file -> mayHoldObsolete(file, before))
                            .allMatch(file -> isCompacted(store.get(), keys(file), rewriting));
        } catch (StoreException | StoreClosedException | CorruptionException e) {
            LOG.debug("partition {} was not erased", partition, e);
            return false;
        }
    }

    /// RocksDB moves a file that overlaps nothing to the last level unchanged. It then still has
    /// its tombstones, and the versions that a reader once needed. A rewrite there drops both, and
    /// sets the sequence numbers to zero.
    ///
    /// @param before the files from before the compaction; later ones hold later writes
    private static boolean mayHoldObsolete(SstFileMetaData file, Set<String> before) {
        return before.contains(file.fileName()) && file.largestSeqno() != 0;
    }

    private static KeyRange keys(SstFileMetaData file) {
        return new KeyRange(
                Bytes.ofOwned(file.smallestKey()), Bytes.ofOwned(file.largestKey()).successor());
    }

    private boolean hasSnapshotBefore(long sequence) {
        try {
            long oldest = stores.rocks().getLongProperty("rocksdb.oldest-snapshot-sequence");
            return oldest != 0 && oldest < sequence;
        } catch (RocksDBException e) {
            throw new StoreException("cannot find the oldest snapshot", e);
        }
    }

    private boolean isCompacted(
            RocksPartitionStore store, KeyRange range, CompactRangeOptions how) {
        try {
            return store.compact(range, how, LEVEL_0_FILES_MAX);
        } catch (RocksDBException | StoreClosedException | IllegalArgumentException e) {
            // RocksJava throws IllegalArgumentException if the compaction does not fit on the disk.
            LOG.debug("partition {} was not compacted", store.partition(), e);
            return false;
        }
    }

    /// Cancels the running compaction, and waits for it.
    @Override
    public void close() {
        options.setCanceled(true);
        rewriting.setCanceled(true);
        synchronized (this) {
            options.close();
            rewriting.close();
        }
    }
}
