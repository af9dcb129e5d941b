package io.kvasir.node.store.rocksdb;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// The target size of one column family's base level, which follows the size of its flushes.
///
/// RocksDB flushes files to level 0, and the *base level* is the first level in use below that. It
/// merges every four flushed files into the base level, and rewrites all of that level to do so.
/// This is efficient if the files are large. But a busy partition flushes small files if it keeps
/// overwriting the same items, or shares the write buffers with many others. Idempotency tokens
/// suffer most: they are never overwritten, so they fill the base level, and would be compressed
/// again every few seconds for the ten minutes of their life. A small base level holds only the
/// recent tokens. Older ones move to the next level in large batches, and are rewritten far less
/// often.
///
/// A small base level would cost a bulk load an additional level, so the size is not fixed. It aims
/// at 8 to 16 times the largest file in level 0, between 16 MB and the size that the column family
/// was opened with. Changing it makes RocksDB rewrite the options of all column families, so it
/// changes only by a factor of four or more. It grows after one large flush. It shrinks only after
/// three small ones in a row, each within two minutes of the one before.
///
/// Example: updates of 5 MB of carts flush files of 3 MB, and their tokens take 60 MB. Each
/// compaction rewrites all tokens to add 2 MB. After three flushes the target falls from 256 MB to
/// 32 MB, and most compactions rewrite only the recent tokens. When an import begins to flush files
/// of 20 MB, the target returns to 256 MB.
final class BaseLevelSize {
    private static final long BYTES_MIN = 16L << 20;

    /// The base level holds about two compactions' worth of flushed files.
    private static final int FILES_PER_LEVEL = 8;

    /// A partition that flushes less often compacts too rarely to matter.
    private static final long BUSY_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final int CHANGE_FACTOR_MIN = 4;

    /// The number of small flushes before the target shrinks. A single one proves little: it may
    /// hold just the few writes that followed the flush of a full memtable.
    private static final int SMALL_FLUSHES_MIN = 3;

    private final long bytesMax;
    private long bytes;
    private int smallFlushes;
    private long lastFlushNanos;

    /// @param bytesMax the size that the column family was opened with
    BaseLevelSize(long bytesMax) {
        this.bytesMax = bytesMax;
        this.bytes = bytesMax;
    }

    /// @param fileBytes the size of the largest file in level 0
    /// @return the new target, if it should change
    synchronized OptionalLong afterFlush(long fileBytes, long nowNanos) {
        long fitting = Long.highestOneBit(2 * FILES_PER_LEVEL * fileBytes);
        long wanted = Math.min(bytesMax, Math.max(BYTES_MIN, fitting));
        boolean isBusy = nowNanos - lastFlushNanos < BUSY_INTERVAL_NANOS;
        lastFlushNanos = nowNanos;
        smallFlushes = wanted * CHANGE_FACTOR_MIN > bytes ? 0 : isBusy ? smallFlushes + 1 : 1;
        if (smallFlushes < SMALL_FLUSHES_MIN && wanted < bytes * CHANGE_FACTOR_MIN) {
            return OptionalLong.empty();
        }
        smallFlushes = 0;
        bytes = wanted;
        return OptionalLong.of(wanted);
    }
}
