package io.kvasir.node.store.rocksdb;

import com.sun.management.UnixOperatingSystemMXBean;
import io.kvasir.model.cluster.DiskReserve;
import io.kvasir.node.store.StoreException;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksObject;
import org.rocksdb.SstFileManager;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBufferManager;

/// The configuration of the node's RocksDB, with the native objects that all column families share.
/// Prefix filters are not used: they save a query only 10%, and each scan would have to declare
/// whether it stays within an item collection. Nor are blob files: for values of 16 KB they halve
/// the bytes written, but save no CPU time, slow scans by half, and are invisible to size estimates
/// by range.
final class RocksOptions implements AutoCloseable {
    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final long BLOCK_BYTES = 8 * 1024;
    private static final double CACHE_SHARE_FOR_INDEXES = 0.25;
    private static final int CACHE_SHARD_BITS = 4;

    /// A smaller memtable makes inserts cheaper, but flushes more expensive by the same amount.
    private static final long MEMTABLE_BYTES_MAX = 32L << 20;

    private static final int MEMTABLES_MAX = 3;

    /// The write buffer memory that a partition's first write allocates. With RocksDB's default of
    /// 1 MB, a hundred partitions would fill the buffers and every write would trigger a flush.
    private static final long MEMTABLE_BYTES_MIN = 64L << 10;

    private static final long SST_BYTES = 64L << 20;

    /// RocksDB's default, 3, takes 25% to 50% more CPU for 1.5% less disk space.
    private static final int ZSTD_LEVEL = 1;

    /// More concurrent compactions than processors would only take CPU from requests. From 8 jobs,
    /// RocksDB would run two flushes at once, which is not known to be safe without
    /// `paranoid_checks`.
    private static final int BACKGROUND_JOBS =
            Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 4);

    private static final int OPEN_FILES_MIN = 2048;

    /// Enough for 6 TB. RocksDB keeps some memory for each open file.
    private static final int OPEN_FILES_MAX = 100_000;

    /// Every flush adds to the manifest, and a start replays it. RocksDB's default is 1 GB; it
    /// raises this limit by itself for a store with many files.
    private static final long MANIFEST_BYTES = 32L << 20;

    private static final long SYNC_EVERY_BYTES = 1L << 20;

    /// The deletion rate of obsolete files. On a file system with online discard, deleting a few
    /// large files at once stalls Raft log syncs for 100 ms.
    private static final long DELETED_BYTES_PER_SECOND = 64L << 20;

    private static final long DELETED_TOGETHER_BYTES = 8L << 20;

    /// If pending deletions exceed this share of the store, files are deleted immediately.
    private static final double WAITING_TO_BE_DELETED_MAX = 0.5;

    /// A new file is compacted if it has this many tombstones among twice as many consecutive
    /// entries. Fewer do not justify rewriting the files below it.
    static final int TOMBSTONES_FOR_COMPACTION = 32_768;

    private static final long SPACE_BYTES_MAX = 1L << 60;

    static {
        NativeLibrary.load();
        // Compactions use only the CPU that requests leave. If that is too little for long, RocksDB
        // slows down writes, which frees more.
        var _ = Env.getDefault().lowerThreadPoolCPUPriority(Priority.LOW);
    }

    final Cache cache;
    final Statistics statistics;
    final DBOptions database;
    final ColumnFamilyOptions columnFamily;
    final BackgroundRateLimiter rateLimiter = new BackgroundRateLimiter();
    private final SstFileManager files = deletingSlowly();
    private final List<RocksObject> owned;

    /// @param cacheBytes the block cache size; write buffers are charged to it
    /// @param writeBufferBytes the total for the memtables of all partitions
    /// @param reserve bounds the sizes of files and compactions, which must fit into it
    RocksOptions(long cacheBytes, long writeBufferBytes, DiskReserve reserve) {
        long sstBytes =
                reserve.bytes() == 0 ? SST_BYTES : Math.min(reserve.bytes() / 16, SST_BYTES);
        long memtableBytes = Math.min(MEMTABLE_BYTES_MAX, writeBufferBytes / 2);
        cache = new LRUCache(cacheBytes, CACHE_SHARD_BITS, false, CACHE_SHARE_FOR_INDEXES);
        statistics = new Statistics();
        statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
        WriteBufferManager writeBuffers = new WriteBufferManager(writeBufferBytes, cache);
        BloomFilter bloom = new BloomFilter(BLOOM_BITS_PER_KEY, false);
        CompressionOptions zstd = new CompressionOptions().setEnabled(true).setLevel(ZSTD_LEVEL);
        database =
                new DBOptions()

                        // See BackgroundErrors.
                        .setParanoidChecks(false)
                        .setWriteBufferManager(writeBuffers)
                        .setStatistics(statistics)
                        .setMaxBackgroundJobs(BACKGROUND_JOBS)
                        .setMaxOpenFiles(openFilesMax())
                        .setBytesPerSync(SYNC_EVERY_BYTES)
                        // Otherwise the disk queue fills up and delays Raft log syncs.
                        .setStrictBytesPerSync(true)
                        .setRateLimiter(rateLimiter.limiter())
                        .setSstFileManager(files)
                        .setManifestPreallocationSize(0)
                        .setMaxManifestFileSize(MANIFEST_BYTES)
                        // Otherwise the last reader of obsolete files or memtables frees them, and
                        // that may be a thread that others wait for.
                        .setAvoidUnnecessaryBlockingIO(true)
                        .setAvoidFlushDuringShutdown(true)
                        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
        columnFamily =
                compactingOnDeletion()
                        .setTableFormatConfig(tables(bloom))
                        .setCompressionType(CompressionType.LZ4_COMPRESSION)
                        // 25% less disk space than LZ4, for a third more compaction CPU.
                        .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)
                        .setBottommostCompressionOptions(zstd)
                        .setWriteBufferSize(Math.min(memtableBytes, sstBytes))
                        .setArenaBlockSize(MEMTABLE_BYTES_MIN)
                        .setMaxWriteBufferNumber(MEMTABLES_MAX)
                        .setLevelCompactionDynamicLevelBytes(true)
                        .setMaxBytesForLevelBase(4 * sstBytes)
                        .setMaxCompactionBytes(Math.max(4 * sstBytes, reserve.bytes() / 4))
                        .setTargetFileSizeBase(sstBytes);
        owned =
                List.of(
                        columnFamily,
                        zstd,
                        database,
                        files,
                        writeBuffers,
                        bloom,
                        statistics,
                        cache);
    }

    /// Postpones compactions while their inputs together exceed a size. RocksDB's space limit
    /// cannot be used directly, because reaching it fails flushes too. So that limit is set out of
    /// reach, and the buffer that compactions must leave below it takes up all but `bytes`.
    void limitCompactions(long bytes) {
        files.setMaxAllowedSpaceUsage(SPACE_BYTES_MAX);
        files.setCompactionBufferSize(SPACE_BYTES_MAX - files.getTotalSize() - bytes);
    }

    /// Half of the process's limit, so that reads of a large store need not reopen files.
    private static int openFilesMax() {
        long limit =
                ManagementFactory.getOperatingSystemMXBean()
                                instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount()
                        : 0;
        return Math.clamp(limit / 2, OPEN_FILES_MIN, OPEN_FILES_MAX);
    }

    /// RocksJava has the collector's setter only on `Options`.
    private static ColumnFamilyOptions compactingOnDeletion() {
        try (Options options = new Options();
                TablePropertiesCollectorFactory collector =
                        TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                                2L * TOMBSTONES_FOR_COMPACTION, TOMBSTONES_FOR_COMPACTION, 0)) {
            options.setTablePropertiesCollectorFactory(List.of(collector));
            return new ColumnFamilyOptions(options);
        }
    }

    private static SstFileManager deletingSlowly() {
        try {
            return new SstFileManager(
                    Env.getDefault(),
                    null,
                    DELETED_BYTES_PER_SECOND,
                    WAITING_TO_BE_DELETED_MAX,
                    DELETED_TOGETHER_BYTES);
        } catch (RocksDBException e) {
            throw new StoreException("cannot set up the deletion of files", e);
        }
    }

    private BlockBasedTableConfig tables(BloomFilter bloom) {
        return new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setFilterPolicy(bloom)
                .setWholeKeyFiltering(true)
                .setBlockSize(BLOCK_BYTES)
                // A miss then loads 4 KB of a file's index and filter instead of all 250 KB.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setPinTopLevelIndexAndFilter(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                .setOptimizeFiltersForMemory(true);
    }

    @Override
    public void close() {
        owned.forEach(RocksObject::close);
        rateLimiter.close();
    }
}
