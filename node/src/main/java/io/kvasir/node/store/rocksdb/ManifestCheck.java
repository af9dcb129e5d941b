package io.kvasir.node.store.rocksdb;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The comparison of RocksDB's manifest with the SST files, before the database opens and deletes
/// those that it does not list.
final class ManifestCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ManifestCheck.class);

    /// With a limit, RocksDB opens only a few files at its start.
    private static final int OPEN_FILES_MAX = 20;

    private ManifestCheck() {}

    /// Unlisted files are normally left by a crash. If listed ones are missing too, the manifest
    /// may have lost its end, and they may hold the data. They are then moved to `unlisted`, beside
    /// the database.
    ///
    /// @return the listed files that are missing or have the wrong size
    static List<String> run(Path database, List<ColumnFamilyDescriptor> families)
            throws IOException, RocksDBException {
        List<String> damaged = new ArrayList<>();
        Set<String> unlisted = tables(database);
        if (!Files.exists(database.resolve("CURRENT"))) {
            return damaged;
        }
        boolean missing = false;
        try (DBOptions options =
                        new DBOptions()
                                .setParanoidChecks(false)
                                .setSkipStatsUpdateOnDbOpen(true)
                                .setMaxOpenFiles(OPEN_FILES_MAX)
                                .setMaxFileOpeningThreads(1);
                RocksDB listing =
                        RocksDB.openReadOnly(
                                options, database.toString(), families, new ArrayList<>())) {
            for (SstFileMetaData file : listing.getLiveFilesMetaData()) {
                missing |= !unlisted.remove(name(file));
                if (database.resolve(name(file)).toFile().length() != file.size()) {
                    damaged.add(name(file));
                }
            }
        }
        if (missing && !unlisted.isEmpty()) {
            // Use a new directory each time, because RocksDB may reuse these file names.
            Path kept =
                    Files.createTempDirectory(
                            Files.createDirectories(database.resolveSibling("unlisted")), null);
            LOG.error("the manifest may be damaged; the files that it lacks are kept in {}", kept);
            for (String table : unlisted) {
                Files.move(database.resolve(table), kept.resolve(table));
            }
        }
        return damaged;
    }

    static Set<String> tables(Path database) throws IOException {
        Set<String> names = new TreeSet<>();
        if (Files.exists(database)) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(database, "*.sst")) {
                all.forEach(each -> names.add(String.valueOf(each.getFileName())));
            }
        }
        return names;
    }

    static String name(SstFileMetaData file) {
        return file.fileName().substring(file.fileName().lastIndexOf('/') + 1);
    }
}
