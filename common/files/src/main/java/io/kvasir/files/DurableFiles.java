package io.kvasir.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/// Atomic file operations that survive a power failure immediately after the call returns.
///
/// A file's content and its name become durable separately: the content by syncing the file, the
/// name by syncing its directory. These methods always sync the content first, so a name never
/// refers to unsynced content. The name itself may be unsynced: a server killed between the two
/// steps leaves it in the page cache only, where the next start sees it. Code that reads such files
/// at startup must therefore first sync their directory ([#syncDirectory]).
///
/// A file is replaced by way of a temporary one beside it, whose name is fixed so that crashes do
/// not pile them up. Only one writer may therefore replace a file at a time. Concurrent writers
/// each [#write] a file of their own, and [#rename] it.
public final class DurableFiles {
    /// A prefix rather than a suffix, because log segments are recognized by how their names begin.
    private static final String TEMPORARY_PREFIX = "new-";

    /// The JDK keeps a direct buffer of the largest write's size for each thread.
    private static final int WRITE_BYTES_MAX = 256 * 1024;

    /// The users who can read a file, whatever the umask. Only its owner can write it.
    public enum Readers {
        OWNER("rw-------"),
        EVERYONE("rw-r--r--");

        private final String mode;

        Readers(String mode) {
            this.mode = mode;
        }
    }

    private DurableFiles() {}

    /// Creates or replaces a file. After a power failure it has either the old or the new content.
    public static void replace(Path file, ByteBuffer content) throws IOException {
        Path temporary = file.resolveSibling(TEMPORARY_PREFIX + file.getFileName());
        write(temporary, content);
        rename(temporary, file);
    }

    /// Like [#replace(Path, ByteBuffer)], but the file has its mode before its first byte. A file
    /// system without POSIX permissions applies its defaults instead.
    public static void replace(Path file, ByteBuffer content, Readers readers) throws IOException {
        // Users name certificates freely, so `new-a.key` may be a key of its own beside `a.key`.
        Path temporary = file.resolveSibling("." + file.getFileName() + ".part");
        // One that a crash has left may have another mode, and may be open in another process.
        Files.deleteIfExists(temporary);
        if (isPosix(file)) {
            var mode = PosixFilePermissions.fromString(readers.mode);
            Files.createFile(temporary, PosixFilePermissions.asFileAttribute(mode));
            // The umask may have removed permissions.
            Files.setPosixFilePermissions(temporary, mode);
        }
        try {
            write(temporary, content);
            rename(temporary, file);
        } catch (IOException e) {
            // It may hold a secret.
            Files.deleteIfExists(temporary);
            throw e;
        }
    }

    /// Writes a file in place and syncs its content, but not its name. This is not atomic.
    public static void write(Path file, ByteBuffer content) throws IOException {
        DiskProbe.CHANGING.reached(file);
        try (FileChannel channel = FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE)) {
            while (content.hasRemaining()) {
                int bytes = Math.min(content.remaining(), WRITE_BYTES_MAX);
                int written = channel.write(content.slice(content.position(), bytes));
                content.position(content.position() + written);
            }
            sync(file, channel);
        }
    }

    private static void sync(Path path, FileChannel channel) throws IOException {
        DiskProbe.SYNCING.reached(path);
        channel.force(true);
        DiskProbe.SYNCED.reached(path);
    }

    /// Durably renames a file whose content is already durable, replacing the target.
    public static void rename(Path file, Path name) throws IOException {
        DiskProbe.CHANGING.reached(name);
        Files.move(file, name, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncDirectory(directory(name));
    }

    /// Makes the directory's entries durable. Does nothing on Windows, where Java cannot open a
    /// directory.
    public static void syncDirectory(Path directory) throws IOException {
        if (isPosix(directory)) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                sync(directory, channel);
            }
        }
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static Path directory(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IllegalArgumentException(file + " has no parent directory");
        }
        return directory;
    }
}
