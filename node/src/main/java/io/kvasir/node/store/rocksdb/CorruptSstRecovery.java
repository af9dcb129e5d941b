package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The startup recovery from corrupt SST files. One unreadable file prevents the whole database
/// from opening, and with it every replica on the node. The partitions that own such files are
/// dropped, so that the others can serve. Each is left with a log but no store, which marks a lost
/// replica.
final class CorruptSstRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptSstRecovery.class);

    private CorruptSstRecovery() {}

    static boolean isCorruption(RocksDBException failure) {
        return failure.getStatus() != null
                && failure.getStatus().getCode() == Status.Code.Corruption;
    }

    /// @param recorded the names of SST files found corrupt earlier
    /// @return the remaining column families, in the given order
    /// @throws RocksDBException if the database cannot be opened even without the corrupt files
    static List<ColumnFamilyDescriptor> drop(
            Path database,
            DBOptions options,
            List<ColumnFamilyDescriptor> families,
            Set<String> recorded)
            throws RocksDBException {
        List<ColumnFamilyDescriptor> intact = new ArrayList<>();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        // Disable the paranoid checks just long enough to identify the corrupt files.
        try (DBOptions lenient = new DBOptions(options).setParanoidChecks(false);
                Options reading = new Options(options, families.getFirst().getOptions());
                RocksDB opened = RocksDB.open(lenient, database.toString(), families, handles)) {
            Set<Bytes> owners = ownersOfCorruptFiles(opened, reading, recorded);
            for (int i = 0; i < families.size(); i++) {
                if (!owners.contains(Bytes.ofOwned(families.get(i).getName()))) {
                    intact.add(families.get(i));
                } else {
                    LOG.error(
                            "the store of {} holds a damaged table and is dropped",
                            ColumnFamilyName.parse(families.get(i).getName()));
                    opened.dropColumnFamily(handles.get(i));
                }
            }
            handles.forEach(ColumnFamilyHandle::close);
        }
        return intact;
    }

    /// @return the names of column families
    private static Set<Bytes> ownersOfCorruptFiles(
            RocksDB database, Options reading, Set<String> recorded) throws RocksDBException {
        database.disableFileDeletions(); // Compactions are running.
        Set<Bytes> names = new HashSet<>();
        for (LiveFileMetaData file : database.getLiveFilesMetaData()) {
            if (recorded.contains(file.fileName().replaceFirst("^/", ""))
                    || !opens(Path.of(file.path(), file.fileName()), reading)) {
                names.add(Bytes.ofOwned(file.columnFamilyName()));
            }
        }
        return names;
    }

    /// With the database's options, this reads the same blocks as its start: the footer, the
    /// properties, the range deletions, the index and the filter.
    private static boolean opens(Path file, Options reading) throws RocksDBException {
        try (SstFileReader reader = new SstFileReader(reading)) {
            reader.open(file.toString());
            return true;
        } catch (RocksDBException e) {
            if (isCorruption(e)) {
                return false;
            }
            throw e;
        }
    }
}
