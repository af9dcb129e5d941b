package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreSalvage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.SstFileMetaData;

/// The `StoreSalvage` of a column family. RocksDB's iterator stops at a corrupt block, and cannot
/// read the other files within that block's key range, which in level 0 may be everything. So each
/// file is read alone, and the database is asked for each key found, because it knows the
/// deletions. Where it fails, the newest file's value is taken.
record RocksSalvage(
        RocksDB database, RocksOptions options, RocksPartitionStore store, BooleanSupplier pause)
        implements StoreSalvage {

    private interface Work {
        void run(Pass pass) throws RocksDBException, IOException;
    }

    @Override
    public Loss survey() {
        try {
            return run(KeyRange.ALL, Pass::survey);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Loss read(KeyRange range, Sink sink) throws IOException {
        return run(range, pass -> pass.merge(range, sink));
    }

    private Loss run(KeyRange range, Work work) throws IOException {
        try (Pass pass = new Pass()) {
            store.flushNow();
            pass.open(range);
            work.run(pass);
            return new Loss(
                    pass.cursors.stream().flatMap(each -> each.gaps().stream()).toList(),
                    pass.cursors.stream().mapToLong(SalvageCursor::lostRecords).sum());
        } catch (RocksDBException e) {
            throw new IOException("cannot read the store of " + store.partition() + ": " + e, e);
        }
    }

    /// One reading of the files, as of a snapshot.
    private final class Pass implements AutoCloseable {
        private final Generation generation = store.acquire();
        private final Snapshot snapshot = database.getSnapshot();
        private final ReadOptions ofSnapshot = new ReadOptions().setSnapshot(snapshot);
        private final ReadOptions ofFile = new ReadOptions();

        /// Without a cache or a filter, a file opens even if parts of its index are corrupt.
        private final Options plain =
                new Options()
                        .setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));

        /// The newest file first.
        private final List<SalvageCursor> cursors = new ArrayList<>();

        /// Also keeps compactions from deleting the files.
        private RocksIterator merged = database.newIterator(generation.handle(), ofSnapshot);

        void open(KeyRange range) throws RocksDBException {
            List<SstFileMetaData> files;
            do {
                files = files();
                merged.close();
                merged = database.newIterator(generation.handle(), ofSnapshot);
            } while (!names(files).equals(names(files())));
            try (Options ofDatabase = new Options(options.database, options.columnFamily)) {
                for (SstFileMetaData file : files) {
                    if (range.overlaps(
                            new KeyRange(
                                    Bytes.ofOwned(file.smallestKey()),
                                    Bytes.ofOwned(file.largestKey()).successor()))) {
                        cursors.add(new SalvageCursor(file, plain, ofFile));
                        cursors.getLast().requireOpens(ofDatabase);
                    }
                }
            }
        }

        private List<SstFileMetaData> files() {
            return database.getColumnFamilyMetaData(generation.handle()).levels().stream()
                    .flatMap(level -> level.files().stream())
                    .toList();
        }

        private static List<String> names(List<SstFileMetaData> files) {
            return files.stream().map(SstFileMetaData::fileName).toList();
        }

        void survey() throws RocksDBException {
            for (SalvageCursor cursor : cursors) {
                while (cursor.next()) {
                    proceed();
                }
            }
        }

        void merge(KeyRange range, Sink sink) throws RocksDBException, IOException {
            PriorityQueue<Integer> queue =
                    new PriorityQueue<>(
                            Comparator.comparing((Integer each) -> cursors.get(each).key())
                                    .thenComparing(each -> each));
            IntStream.range(0, cursors.size()).forEach(queue::add);
            Bytes end = range.end();
            Bytes done = null;
            while (!queue.isEmpty()) {
                int first = queue.remove();
                SalvageCursor cursor = cursors.get(first);
                Bytes key = cursor.key();
                Bytes value = cursor.value();
                if (end != null && key.compareTo(end) >= 0) {
                    return;
                }
                if (value != null && !key.equals(done) && range.contains(key)) {
                    emit(key, value, sink);
                    done = key;
                }
                if (cursor.next()) {
                    queue.add(first);
                }
                proceed();
            }
        }

        private void emit(Bytes key, Bytes newestReadable, Sink sink)
                throws RocksDBException, IOException {
            try {
                byte[] current = current(key.array());
                if (current == null) {
                    return;
                }
                if (Checksum.isIntact(key, Bytes.ofOwned(current))) {
                    sink.accept(key, Bytes.ofOwned(current), true);
                    return;
                }
            } catch (RocksDBException e) {
                SalvageCursor.requireCorruption(e);
            }
            sink.accept(key, newestReadable, false);
        }

        /// Returns a key's current value by a lookup or, if that fails, by a seek. They fail on
        /// different corruption: a lookup skips most corrupt data blocks by its filters, and a seek
        /// reads no filter.
        private byte @Nullable [] current(byte[] key) throws RocksDBException {
            try {
                return database.get(generation.handle(), ofSnapshot, key);
            } catch (RocksDBException e) {
                merged.seek(key);
                merged.status();
                return merged.isValid() && Arrays.equals(merged.key(), key) ? merged.value() : null;
            }
        }

        private void proceed() {
            if (generation.isDropped() || !pause.getAsBoolean()) {
                throw new StoreClosedException(store.partition());
            }
        }

        @Override
        public void close() {
            cursors.forEach(SalvageCursor::close);
            merged.close();
            plain.close();
            ofFile.close();
            ofSnapshot.close();
            database.releaseSnapshot(snapshot);
            generation.release();
        }
    }
}
