package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.Checksum;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.Status;

/// A cursor over the values in one SST file that skips what is unreadable, and records where. It
/// starts at the file's smallest key, without a value, and keeps the file open only while it is
/// within it.
final class SalvageCursor implements AutoCloseable {
    private static final int BLOCK_BYTES_MIN = 4096;
    private static final int RECORD_BYTES_ASSUMED = 100;

    private final SstFileMetaData file;
    private final Options options;
    private final ReadOptions reading;
    private final List<KeyRange> gaps = new ArrayList<>();
    private @Nullable SstFileReader reader;
    private @Nullable SstFileReaderIterator records;
    private Bytes key;
    private @Nullable Bytes value;
    private long read;

    /// The number of values in the file; a guess until it opens.
    private long values;

    SalvageCursor(SstFileMetaData file, Options options, ReadOptions reading) {
        this.file = file;
        this.options = options;
        this.reading = reading;
        this.key = Bytes.ofOwned(file.smallestKey());
        this.values = file.size() / RECORD_BYTES_ASSUMED;
    }

    Bytes key() {
        return key;
    }

    /// Null unless the file has an intact value under the key.
    @Nullable Bytes value() {
        return value;
    }

    List<KeyRange> gaps() {
        return gaps;
    }

    long lostRecords() {
        return gaps.isEmpty() ? 0 : Math.max(1, values - read);
    }

    /// Records the file's whole key range as a gap if the database cannot open it. The database
    /// then cannot see the file's deletions, so deleted records in that range may reappear.
    void requireOpens(Options ofDatabase) throws RocksDBException {
        try (SstFileReader trial = new SstFileReader(ofDatabase)) {
            trial.open(path());
            if (Path.of(path()).toFile().length() != file.size()) {
                gaps.add(new KeyRange(key, end()));
            }
        } catch (RocksDBException e) {
            requireCorruption(e);
            gaps.add(new KeyRange(key, end()));
        }
    }

    /// @return false at the end of the file
    boolean next() throws RocksDBException {
        Bytes from = records == null ? key : key.successor();
        if (records != null) {
            records.next();
        } else {
            records = open();
        }
        if (records == null || (!records.isValid() && error(records) != null)) {
            skip();
            Bytes to = records != null && records.isValid() ? Bytes.ofOwned(records.key()) : end();
            gaps.add(new KeyRange(from.compareTo(to) < 0 ? from : key, to));
        }
        SstFileReaderIterator at = records;
        if (at == null || !at.isValid()) {
            close();
            return false;
        }
        key = Bytes.ofOwned(at.key());
        value = Bytes.ofOwned(at.value());
        if (Checksum.isIntact(key, value)) {
            read++;
        } else {
            value = null;
            gaps.add(new KeyRange(key, key.successor()));
        }
        return true;
    }

    private @Nullable SstFileReaderIterator open() throws RocksDBException {
        reader = new SstFileReader(options);
        try {
            reader.open(path());
            var properties = reader.getTableProperties();
            values = properties.getNumEntries() - properties.getNumDeletions();
        } catch (RocksDBException e) {
            requireCorruption(e);
            return null;
        }
        SstFileReaderIterator first = reader.newIterator(reading);
        first.seekToFirst();
        return first;
    }

    /// Seeks past adjacent unreadable blocks. RocksJava does not expose a file's index, but an
    /// error names its block, so this bisects the keys for the first with another outcome.
    private void skip() throws RocksDBException {
        int width = Math.max(key.length(), file.largestKey().length) + Long.BYTES;
        BigInteger last = number(file.largestKey(), width);
        BigInteger low = number(key.array(), width);
        String error = seek(low);
        for (long block = 0;
                error != null && low.compareTo(last) < 0 && block < file.size();
                block += BLOCK_BYTES_MIN) {
            BigInteger high = last;
            while (high.subtract(low).compareTo(BigInteger.ONE) > 0) {
                BigInteger middle = high.add(low).shiftRight(1);
                if (error.equals(seek(middle))) {
                    low = middle;
                } else {
                    high = middle;
                }
            }
            low = high;
            error = seek(low);
        }
    }

    /// Converts a key to a number for bisection. A 1 bit is set above its `width` bytes, so that
    /// leading zero bytes survive the conversion back to a key.
    private static BigInteger number(byte[] key, int width) {
        return new BigInteger(1, Arrays.copyOf(key, width)).setBit(Byte.SIZE * width);
    }

    /// Takes a new iterator, because one that has failed repeats its error for an intact block.
    ///
    /// @return the error; null also if the file did not open
    private @Nullable String seek(BigInteger number) throws RocksDBException {
        if (reader == null || records == null) {
            return null;
        }
        byte[] bytes = number.toByteArray();
        records.close();
        records = reader.newIterator(reading);
        records.seek(Arrays.copyOfRange(bytes, 1, bytes.length));
        return error(records);
    }

    private static @Nullable String error(SstFileReaderIterator at) throws RocksDBException {
        try {
            at.status();
            return null;
        } catch (RocksDBException e) {
            requireCorruption(e);
            return e.toString();
        }
    }

    /// Other I/O errors, such as too many open files, are no reason to give up data.
    static void requireCorruption(RocksDBException e) throws RocksDBException {
        boolean io = e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError;
        if (io && !RocksScrub.isCorruption(e) && !e.toString().contains("No such file")) {
            throw e;
        }
    }

    private String path() {
        return Path.of(file.path(), file.fileName()).toString();
    }

    private Bytes end() {
        return Bytes.ofOwned(file.largestKey()).successor();
    }

    @Override
    public void close() {
        if (records != null) {
            records.close();
        }
        if (reader != null) {
            reader.close();
        }
    }
}
