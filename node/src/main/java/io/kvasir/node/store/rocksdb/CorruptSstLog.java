package io.kvasir.node.store.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file beside the database that lists the SST files found corrupt at run time, one name per
/// line. Their partitions stay quarantined after a restart, and are not compacted.
final class CorruptSstLog {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptSstLog.class);

    /// RocksDB identifies the corrupt file by its path in the error message.
    private static final Pattern TABLE = Pattern.compile("(\\d+\\.sst)");

    private static final Pattern MISSING = Pattern.compile("random read: .*\\.sst: No such file");

    private final Path file;
    private final Path database;
    private final Set<String> tables = new HashSet<>();

    /// @param database the directory of the SST files
    CorruptSstLog(Path file, Path database) throws IOException {
        this.file = file;
        this.database = database;
        if (Files.exists(file)) {
            // Verify each listed file again, and forget the intact ones. The fault may have been in
            // memory, or an operator may have restored the file.
            TABLE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .filter(table -> !RocksScrub.isIntact(database.resolve(table)))
                    .forEach(tables::add);
            // Rewrite the list, so that the next start need not verify those again. A failed write
            // is tolerable: a corrupt file whose name is lost is detected again.
            try {
                Files.write(file, tables);
            } catch (IOException e) {
                LOG.warn("cannot rewrite {}", file, e);
            }
        }
    }

    /// Whether an error means that a file is corrupt or missing.
    static boolean isCorruption(RocksDBException failure) {
        String message = String.valueOf(failure.getMessage());
        return (failure.getStatus() == null
                        ? message.startsWith("Corruption")
                        : failure.getStatus().getCode() == Status.Code.Corruption)
                || MISSING.matcher(message).find();
    }

    /// Durably records the file that the error names.
    ///
    /// @return false if it names none
    boolean note(RocksDBException corruption) {
        Matcher name = TABLE.matcher(String.valueOf(corruption.getMessage()));
        boolean named = name.find();
        if (named) {
            note(name.group(1));
        }
        return named;
    }

    synchronized void note(String table) {
        if (tables.contains(table)) {
            return;
        }
        Set<String> corrupt = namesOf(table);
        tables.addAll(corrupt);
        LOG.error("damaged SST files: {}; their partitions are quarantined", corrupt);
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            ByteBuffer lines = StandardCharsets.UTF_8.encode(String.join("\n", corrupt) + "\n");
            while (lines.hasRemaining()) {
                channel.write(lines);
            }
            channel.force(true);
        } catch (IOException e) {
            LOG.error("cannot record the damaged SST files in {}", file, e);
        }
    }

    /// Finds all hard links to a file, because both halves of a split initially share their files.
    private Set<String> namesOf(String table) {
        Set<String> names = new TreeSet<>(Set.of(table));
        Path corrupt = database.resolve(table);
        try (DirectoryStream<Path> all = Files.newDirectoryStream(database, "*.sst")) {
            for (Path each : all) {
                if (isSame(each, corrupt)) {
                    names.add(String.valueOf(each.getFileName()));
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("cannot search for hard links to {}", corrupt, e);
        }
        return names;
    }

    private static boolean isSame(Path one, Path other) throws IOException {
        try {
            return Files.isSameFile(one, other);
        } catch (NoSuchFileException e) {
            return false; // compactions delete tables meanwhile
        }
    }

    synchronized Set<String> tables() {
        return Set.copyOf(tables);
    }

    /// Forgets files that are gone from the database.
    synchronized void forget(Set<String> gone) {
        try {
            if (tables.removeAll(gone) && tables.isEmpty()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.warn("cannot delete {}", file, e);
        }
    }
}
