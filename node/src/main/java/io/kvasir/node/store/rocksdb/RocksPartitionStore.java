package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreException;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.StoreReader.Visitor;
import io.kvasir.node.store.StoreScrub;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.ExportImportFilesMetaData;
import org.rocksdb.FlushOptions;
import org.rocksdb.Holder;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.PerfLevel;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `PartitionStore` on one RocksDB column family.
final class RocksPartitionStore implements PartitionStore {
    private static final Logger LOG = LoggerFactory.getLogger(RocksPartitionStore.class);
    private static final int BATCH_OVERHEAD_BYTES = 32;

    /// An artificial delay of lookups that miss the cache, with which benchmarks imitate a network
    /// volume.
    private static final long MISS_DELAY_NANOS =
            TimeUnit.MICROSECONDS.toNanos(Long.getLong("kvasir.bench.cache-miss-micros", 0));

    private final PartitionId partition;
    private final RocksDB database;
    private final Executor flushes;
    private final CorruptSstLog corruptSsts;
    private final BackgroundErrors errors;
    private final CopyTarget copies;
    private final AccessOptions access;
    private volatile @Nullable Generation current;

    /// A measure of the deletions since the last `compact`. Those of earlier runs are unknown.
    final AtomicLong deletions = new AtomicLong(1);

    /// A factory of staging areas for incoming snapshots.
    interface CopyTarget {
        StagedSnapshot stage(RocksPartitionStore store);
    }

    RocksPartitionStore(
            PartitionId partition,
            RocksDB database,
            Generation current,
            AccessOptions access,
            Executor flushes,
            CopyTarget copies,
            CorruptSstLog corruptSsts,
            BackgroundErrors errors) {
        this.partition = partition;
        this.database = database;
        this.current = current;
        this.access = access;
        this.flushes = flushes;
        this.copies = copies;
        this.corruptSsts = corruptSsts;
        this.errors = errors;
    }

    @Override
    public PartitionId partition() {
        return partition;
    }

    @Override
    public Lookup get(Bytes key, Tier tier) {
        if (SimulatedDisk.IS_ON && Space.ITEM.holds(key) && !SimulatedDisk.isCached(key)) {
            if (tier == Tier.CACHE) {
                return Lookup.NotCached.INSTANCE;
            }
            SimulatedDisk.read(key);
        }
        delayMiss(key, tier);
        Generation generation = acquire();
        try {
            return tier == Tier.CACHE
                    ? cached(generation, key, access.cacheOnly())
                    : stored(generation, key, access.anyTier());
        } finally {
            generation.release();
        }
    }

    /// Avoids copying the whole value, which costs more than finding it.
    @Override
    public Lookup head(Bytes key, Tier tier) {
        delayMiss(key, tier);
        Generation generation = acquire();
        try {
            return tier == Tier.CACHE
                    ? unlessEmpty(
                            HeadBuffers.ofThread()
                                    .cached(database, generation.handle(), access, key))
                    : storedHead(generation, key);
        } catch (RocksDBException e) {
            return notCached(e);
        } finally {
            generation.release();
        }
    }

    private void delayMiss(Bytes key, Tier tier) {
        if (MISS_DELAY_NANOS > 0
                && tier != Tier.CACHE
                && head(key, Tier.CACHE) instanceof Lookup.NotCached) {
            LockSupport.parkNanos(MISS_DELAY_NANOS);
        }
    }

    private Lookup storedHead(Generation generation, Bytes key) throws RocksDBException {
        byte[] head = new byte[HEAD_BYTES];
        int length = database.get(generation.handle(), access.anyTier(), key.array(), head);
        if (length == RocksDB.NOT_FOUND) {
            return Lookup.Absent.INSTANCE;
        }
        return new Lookup.Found(
                Bytes.ofOwned(length < HEAD_BYTES ? Arrays.copyOf(head, length) : head));
    }

    /// Uses `keyMayExist`, because `get` throws on a cache miss, which costs more than a read.
    private Lookup cached(Generation generation, Bytes key, ReadOptions options) {
        if (Space.TOKEN.holds(key) || Space.TXN.holds(key) || Space.UPDATE_MARK.holds(key)) {
            // Nearly all such records are absent or recent, so one lookup in memory settles it.
            return unlessEmpty(stored(generation, key, options));
        }
        Holder<byte[]> value = new Holder<>();
        if (!database.keyMayExist(generation.handle(), options, key.array(), value)) {
            // `keyMayExist` also returns false for corrupt data, so confirm with `get`.
            return unlessEmpty(stored(generation, key, options));
        }
        return value.getValue() == null
                ? Lookup.NotCached.INSTANCE
                : unlessEmpty(new Lookup.Found(Bytes.ofOwned(value.getValue())));
    }

    /// If a file's index block is not cached, RocksDB reports an empty value instead of a cache
    /// miss, even for a key that does not exist. Only a read that may use the disk can tell.
    private static Lookup unlessEmpty(Lookup cached) {
        return cached instanceof Lookup.Found(Bytes value) && value.length() == 0
                ? Lookup.NotCached.INSTANCE
                : cached;
    }

    private Lookup stored(Generation generation, Bytes key, ReadOptions options) {
        try {
            byte[] value = database.get(generation.handle(), options, key.array());
            return value == null ? Lookup.Absent.INSTANCE : new Lookup.Found(Bytes.ofOwned(value));
        } catch (RocksDBException e) {
            return notCached(e);
        }
    }

    private Lookup notCached(RocksDBException e) {
        if (AccessOptions.isIncomplete(e)) {
            return Lookup.NotCached.INSTANCE;
        }
        throw failure("read", e);
    }

    @Override
    public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
        Generation generation = acquire();
        try {
            return new ColumnFamilyScan(database, generation, range, direction, tier, visitor)
                    .run(null);
        } catch (RocksDBException e) {
            throw failure("scan", e);
        } finally {
            generation.release();
        }
    }

    @Override
    public <T> T atOneMoment(Function<StoreReader, T> read) {
        Generation generation = acquire();
        try (GapCache.View view = generation.gaps().open(database, KeyRange.ALL);
                SnapshotReader reader = new SnapshotReader(generation, view)) {
            return read.apply(reader);
        } finally {
            generation.release();
        }
    }

    /// A reader of one RocksDB snapshot.
    private final class SnapshotReader implements StoreReader, AutoCloseable {
        private final Generation generation;
        private final GapCache.View view;
        private final ReadOptions cacheOnly;
        private final ReadOptions anyTier;

        SnapshotReader(Generation generation, GapCache.View view) {
            this.generation = generation;
            this.view = view;
            cacheOnly = AccessOptions.newReadOptions(Tier.CACHE).setSnapshot(view.snapshot);
            anyTier = AccessOptions.newReadOptions(Tier.DISK).setSnapshot(view.snapshot);
        }

        @Override
        public Lookup get(Bytes key, Tier tier) {
            return tier == Tier.CACHE
                    ? cached(generation, key, cacheOnly)
                    : stored(generation, key, anyTier);
        }

        @Override
        public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
            try {
                return new ColumnFamilyScan(database, generation, range, direction, tier, visitor)
                        .run(view);
            } catch (RocksDBException e) {
                throw failure("scan", e);
            }
        }

        @Override
        public void close() {
            cacheOnly.close();
            anyTier.close();
        }
    }

    @Override
    public void write(List<Mutation> mutations) {
        errors.requireNone();
        Generation generation = acquire();
        try (WriteBatch batch = new WriteBatch(bytesOf(mutations))) {
            for (Mutation mutation : mutations) {
                switch (mutation) {
                    case Mutation.Put(Bytes key, Bytes value) ->
                            batch.put(generation.handle(), key.array(), value.array());
                    case Mutation.Delete(Bytes key, _) ->
                            batch.delete(generation.handle(), key.array());
                    case Mutation.DeleteRange(Bytes start, Bytes end) ->
                            batch.deleteRange(generation.handle(), start.array(), end.array());
                }
            }
            generation.gaps().beginWrite(mutations);
            database.write(access.withoutLog(), batch);
            generation.gaps().endWrite();
            requireNotDropped(generation);
            if (batch.hasDelete() || batch.hasDeleteRange()) {
                deletions.addAndGet(batch.hasDeleteRange() ? Integer.MAX_VALUE : batch.count());
            }
        } catch (RocksDBException e) {
            throw failure("write", e);
        } finally {
            generation.release();
        }
    }

    /// A drop does not wait for running calls, so it can overtake one that has acquired the
    /// generation.
    private void requireNotDropped(Generation generation) {
        if (generation.isDropped()) {
            throw new StoreClosedException(partition);
        }
    }

    private static int bytesOf(List<Mutation> mutations) {
        int bytes = BATCH_OVERHEAD_BYTES;
        for (Mutation mutation : mutations) {
            bytes +=
                    BATCH_OVERHEAD_BYTES
                            + switch (mutation) {
                                case Mutation.Put(Bytes key, Bytes value) ->
                                        key.length() + value.length();
                                case Mutation.Delete(Bytes key, _) -> key.length();
                                case Mutation.DeleteRange(Bytes start, Bytes end) ->
                                        start.length() + end.length();
                            };
        }
        return bytes;
    }

    @Override
    public StoreScrub scrub() {
        return new RocksScrub(database, acquire());
    }

    @Override
    public CompletableFuture<Void> flush() {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        flushes.execute(() -> {
            try {
                flushNow();
                flushed.complete(null);
            } catch (RuntimeException e) {
                flushed.completeExceptionally(e);
            }
        });
        return flushed;
    }

    /// A generation that is dropped concurrently needs no flush: either the partition has left this
    /// node, or a durable snapshot has replaced it.
    void flushNow() {
        Generation generation = current;
        if (generation == null || !generation.acquire()) {
            return;
        }
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            database.flush(options, generation.handle());
            errors.requireNone();
            fitBaseLevel(generation);
        } catch (RocksDBException e) {
            if (!generation.isDropped()) {
                throw failure("flush", e);
            }
        } catch (IllegalArgumentException e) {
            // RocksJava does not know the status code of a dropped column family.
            if (!generation.isDropped()) {
                throw e;
            }
        } finally {
            generation.release();
        }
    }

    private void fitBaseLevel(Generation generation) {
        OptionalLong largestFile =
                database
                        .getColumnFamilyMetaData(generation.handle())
                        .levels()
                        .getFirst()
                        .files()
                        .stream()
                        .mapToLong(SstFileMetaData::size)
                        .max();
        OptionalLong bytes =
                largestFile.isEmpty()
                        ? OptionalLong.empty()
                        : generation.baseLevel.afterFlush(
                                largestFile.getAsLong(), System.nanoTime());
        try {
            if (bytes.isPresent()) {
                database.setOptions(
                        generation.handle(),
                        MutableColumnFamilyOptions.builder()
                                .setMaxBytesForLevelBase(bytes.getAsLong())
                                .build());
            }
        } catch (RocksDBException e) {
            // On a full disk, RocksDB cannot save its options file. That is harmless: the flush has
            // succeeded, and nothing reads that file.
            LOG.debug("cannot save the options of partition {}", partition, e);
        }
    }

    @Override
    public long storedBytes() {
        return property("rocksdb.live-sst-files-size")
                + property("rocksdb.cur-size-all-mem-tables");
    }

    @Override
    public long storedBytes(KeyRange range) {
        Generation generation = acquire();
        Bytes end = range.end();
        try (Slice from = new Slice(range.start().array());
                Slice to = new Slice(end == null ? new byte[] {(byte) 0xFF} : end.array())) {
            return database.getApproximateSizes(
                            generation.handle(),
                            List.of(new Range(from, to)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        } finally {
            generation.release();
        }
    }

    @Override
    public void reclaim(KeyRange range) {
        Generation generation = acquire();
        Bytes end = range.end();
        try {
            database.deleteFilesInRanges(
                    generation.handle(),
                    List.of(
                            range.start().array(),
                            end == null ? new byte[] {(byte) 0xFF} : end.array()),
                    /* includeEnd= */ false);
            // A dropped file may have held tombstones, so older records in lower levels can
            // reappear within ranges that are cached as empty.
            generation.gaps().invalidate(range);
        } catch (RocksDBException e) {
            throw failure("reclaim space of", e);
        } catch (IllegalArgumentException e) {
            // RocksJava does not know the status code of a dropped column family.
            requireNotDropped(generation);
            throw e;
        } finally {
            generation.release();
        }
    }

    /// Flushes the store and merges its levels in a range, which drops the deleted records.
    ///
    /// @return false, with no effect, if level 0 has too many files, or one file is corrupt
    boolean compact(KeyRange range, CompactRangeOptions options, int level0FilesMax)
            throws RocksDBException {
        Generation generation = acquire();
        try {
            String files = database.getProperty(generation.handle(), "rocksdb.num-files-at-level0");
            if (generation.damaged || Integer.parseInt(files) > level0FilesMax) {
                return false;
            }
            Bytes end = range.end();
            database.compactRange(
                    generation.handle(),
                    range.start().isEmpty() ? null : range.start().array(),
                    end == null ? null : end.array(),
                    options);
            return true;
        } finally {
            generation.release();
        }
    }

    Stream<SstFileMetaData> files() {
        Generation generation = acquire();
        try {
            return database.getColumnFamilyMetaData(generation.handle()).levels().stream()
                    .flatMap(level -> level.files().stream());
        } finally {
            generation.release();
        }
    }

    /// Stops the store's compactions, which would fail on a corrupt file again and again. That also
    /// exempts it from the write stalls that would hold up all other stores.
    void isolate(int number) throws RocksDBException {
        Generation generation = current;
        if (generation == null
                || generation.number() != number
                || generation.damaged
                || !generation.acquire()) {
            return;
        }
        try {
            generation.damaged = true;
            database.setOptions(
                    generation.handle(),
                    MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build());
        } finally {
            generation.release();
        }
    }

    /// Flushes the store and hard-links its files into a directory, which must not exist.
    ExportImportFilesMetaData export(Path directory) {
        Generation generation = acquire();
        try (Checkpoint checkpoint = Checkpoint.create(database)) {
            return checkpoint.exportColumnFamily(generation.handle(), directory.toString());
        } catch (RocksDBException e) {
            throw failure("export", e);
        } finally {
            generation.release();
        }
    }

    private long property(String name) {
        Generation generation = acquire();
        try {
            return database.getLongProperty(generation.handle(), name);
        } catch (RocksDBException e) {
            throw failure("read " + name + " of", e);
        } finally {
            generation.release();
        }
    }

    @Override
    public StagedSnapshot stage() {
        return copies.stage(this);
    }

    /// Returns the generation in use, or null once the store is closed.
    @Nullable Generation current() {
        return current;
    }

    /// Switches to another generation; null closes the store.
    void replace(@Nullable Generation next) {
        Generation old = current;
        current = next;
        if (old != null) {
            old.retire();
        }
    }

    Generation acquire() {
        while (true) {
            Generation generation = current;
            if (generation == null) {
                throw new StoreClosedException(partition);
            }
            if (generation.acquire()) {
                // Otherwise RocksDB counts every key comparison, which costs 7% of a write. The
                // level is per thread, and a virtual thread may change its carrier between calls.
                database.setPerfLevel(PerfLevel.DISABLE);
                return generation;
            }
        }
    }

    RuntimeException failure(String verb, RocksDBException cause) {
        String message = "cannot " + verb + " the store of partition " + partition + ": " + cause;
        if (!CorruptSstLog.isCorruption(cause)) {
            errors.requireNone();
            return new StoreException(message, cause);
        }
        corruptSsts.note(cause);
        return new CorruptionException(message, cause);
    }
}
