package io.kvasir.replication.disk;

import io.kvasir.replication.probe.DiskProbe;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Atomic file operations that survive a power failure immediately after the call returns.
///
/// A file's content and its name become durable separately: the content by syncing the file, the
/// name by syncing its directory. These methods always sync the content first, so a name never
/// refers to unsynced content. The name itself may be unsynced: a server killed between the two
/// steps leaves it in the page cache only, where the next start sees it. Code that reads such files
/// at startup must therefore first sync their directory ([#syncDirectory]).
public final class DurableFiles {
    /// A prefix rather than a suffix, because log segments are recognized by how their names begin.
    private static final String TEMPORARY_PREFIX = "new-";

    private DurableFiles() {}

    /// Creates or replaces a file. After a power failure it has either the old or the new content.
    public static void replace(Path file, ByteBuffer content) throws IOException {
        Path temporary = file.resolveSibling(TEMPORARY_PREFIX + file.getFileName());
        DiskProbe.CHANGING.reached(temporary);
        try (FileChannel channel =
                FileChannel.open(
                        temporary,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            while (content.hasRemaining()) {
                channel.write(content);
            }
            channel.force(true);
        }
        rename(temporary, file);
    }

    /// Durably renames a file whose content is already durable, replacing the target.
    public static void rename(Path file, Path name) throws IOException {
        DiskProbe.CHANGING.reached(name);
        Files.move(file, name, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncDirectory(directory(name));
    }

    /// Makes the directory's entries durable.
    public static void syncDirectory(Path directory) throws IOException {
        DiskProbe.SYNCING.reached(directory);
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
        DiskProbe.SYNCED.reached(directory);
    }

    private static Path directory(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IllegalArgumentException(file + " has no parent directory");
        }
        return directory;
    }
}
