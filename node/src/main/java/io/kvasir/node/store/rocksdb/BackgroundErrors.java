package io.kvasir.node.store.rocksdb;

import io.kvasir.node.store.StoreException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The handler of failed flushes and compactions. It replaces RocksDB's `paranoid_checks`, under
/// which one corrupt file stops the writes of all partitions. It reads RocksDB's log, because
/// RocksJava's event listener cannot decode the errors of a database without a WAL.
final class BackgroundErrors extends org.rocksdb.Logger {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundErrors.class);
    private static final Pattern ERROR =
            Pattern.compile("Background IO error (.*), reason (\\d+)", Pattern.DOTALL);
    private static final String COMPACTION = "1";

    private final CorruptSstLog corruptSsts;
    private volatile @Nullable RocksDBException failure;

    BackgroundErrors(CorruptSstLog corruptSsts) {
        super(InfoLogLevel.WARN_LEVEL);
        this.corruptSsts = corruptSsts;
    }

    /// May run under the database's mutex, so it must not call the database.
    @Override
    protected void log(InfoLogLevel level, String message) {
        Matcher error = ERROR.matcher(message);
        if (!error.find()) {
            LOG.debug("{}", message);
            return;
        }
        RocksDBException cause = new RocksDBException(error.group(1));
        boolean survivable =
                error.group(2).equals(COMPACTION)
                        && (message.contains("No space left")
                                || (CorruptSstLog.isCorruption(cause) && corruptSsts.note(cause)));
        if (!survivable && failure == null) {
            failure = cause;
        }
        // Log last. If logging threw, RocksDB would swallow the exception, and the failure would
        // never be recorded.
        LOG.warn("a flush or compaction failed: {}", error.group(1));
    }

    boolean hasFailed() {
        return failure != null;
    }

    /// @throws StoreException if the database can no longer make writes durable
    void requireNone() {
        RocksDBException cause = failure;
        if (cause != null) {
            throw new StoreException("the store has failed: " + cause.getMessage(), cause);
        }
    }
}
