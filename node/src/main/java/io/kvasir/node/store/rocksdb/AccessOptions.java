package io.kvasir.node.store.rocksdb;

import io.kvasir.node.store.StoreReader.Tier;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

/// The RocksDB read and write options that all partitions share. Never modified after construction.
///
/// @param withoutLog lets RocksDB skip a write to a dropped column family, which would otherwise
///   fail the whole database. The writer must therefore check for a drop afterwards. All writes
///   need these options, because RocksDB applies concurrent ones with those of the first.
record AccessOptions(ReadOptions cacheOnly, ReadOptions anyTier, WriteOptions withoutLog)
        implements AutoCloseable {
    private static final long BULK_READAHEAD_BYTES = 2L << 20;

    AccessOptions() {
        this(
                newReadOptions(Tier.CACHE),
                newReadOptions(Tier.DISK),
                new WriteOptions().setDisableWAL(true).setIgnoreMissingColumnFamilies(true));
    }

    static ReadOptions newReadOptions(Tier tier) {
        return switch (tier) {
            case CACHE -> new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
            case DISK -> new ReadOptions();
            case ONCE -> new ReadOptions().setFillCache(false);
            case BULK ->
                    new ReadOptions().setFillCache(false).setReadaheadSize(BULK_READAHEAD_BYTES);
        };
    }

    /// Whether a read failed only because its options forbid the necessary work.
    static boolean isIncomplete(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
    }

    @Override
    public void close() {
        cacheOnly.close();
        anyTier.close();
        withoutLog.close();
    }
}
