package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreException;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreScrub;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;

/// The `StoreScrub` on an iterator, which unlike a snapshot retains only one column family's data.
final class RocksScrub implements StoreScrub {
    private final RocksDB database;
    private final Generation generation;
    private final ReadOptions options = AccessOptions.newReadOptions(StoreReader.Tier.BULK);
    private final RocksIterator records;

    /// @param generation acquired; released by `close`
    RocksScrub(RocksDB database, Generation generation) {
        this.database = database;
        this.generation = generation;
        this.records = database.newIterator(generation.handle(), options);
    }

    @Override
    public void scan(Bytes from, StoreReader.Visitor visitor) {
        records.seek(from.array());
        while (records.isValid()
                && visitor.visit(Bytes.ofOwned(records.key()), Bytes.ofOwned(records.value()))) {
            records.next();
        }
        try {
            records.status();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void verifyFiles(KeyRange range, BooleanSupplier pause) {
        for (var level : database.getColumnFamilyMetaData(generation.handle()).levels()) {
            for (var file : level.files()) {
                if (range.contains(Bytes.ofOwned(file.smallestKey())) && pause.getAsBoolean()) {
                    verify(Path.of(file.path(), file.fileName()), true);
                }
            }
        }
    }

    static boolean isIntact(Path file) {
        try {
            verify(file, true);
            return true;
        } catch (CorruptionException e) {
            return false;
        }
    }

    /// Verifies a file's checksums. If direct I/O fails for another reason than corruption, this
    /// retries without it, because some file systems lack it. A failure is ignored if a compaction
    /// has deleted the file meanwhile.
    private static void verify(Path file, boolean direct) {
        try (Options reading = new Options().setUseDirectReads(direct);
                SstFileReader reader = new SstFileReader(reading)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            if (direct && !isCorruption(e)) {
                verify(file, false);
            } else if (Files.exists(file)) {
                throw failure(e);
            }
        }
    }

    static boolean isCorruption(RocksDBException e) {
        return CorruptSstLog.isCorruption(e) || e.toString().contains("Input/output error");
    }

    private static RuntimeException failure(RocksDBException e) {
        return isCorruption(e)
                ? new CorruptionException(e.toString(), e)
                : new StoreException(e.toString(), e);
    }

    @Override
    public void close() {
        records.close();
        options.close();
        generation.release();
    }
}
