package io.kvasir.files;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/// The creation of files and directories that other accounts cannot read, whatever the umask. A
/// file system without POSIX permissions applies its defaults instead.
public final class OwnerOnly {
    private static final int OTHERS = 0007;
    private static final int GROUP = 0070;
    private static final int STICKY = 01000;
    private static final int SET_GROUP_ID = 02000;
    private static final int MODE = 07777;

    private OwnerOnly() {}

    /// Creates an empty file, and returns it.
    ///
    /// @throws FileAlreadyExistsException if it exists
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, mode(file, "rw-------"));
    }

    /// Creates a directory, or closes an existing one that every account can access.
    ///
    /// A directory that only its group can access is left alone, because no usual umask gives that
    /// mode. The group also keeps a set-group-ID directory: Kubernetes gives a volume to a pod's
    /// `fsGroup` that way, and changes all its files again if the root's group bits are gone.
    ///
    /// @return false if it stays open, because it is another account's, or is shared like `/tmp`
    public static boolean directory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(requireNonNull(directory.toAbsolutePath().getParent()));
            Files.createDirectories(directory, mode(directory, "rwx------"));
        }
        if (!hasModes(directory)) {
            return true;
        }
        int mode = (int) Files.getAttribute(directory, "unix:mode") & MODE;
        if ((mode & OTHERS) == 0 || (mode & STICKY) != 0) {
            return (mode & OTHERS) == 0;
        }
        int removed = (mode & SET_GROUP_ID) == 0 ? GROUP | OTHERS : OTHERS;
        try {
            Files.setAttribute(directory, "unix:mode", mode & ~removed);
            return true;
        } catch (FileSystemException e) {
            return false;
        }
    }

    /// Like [#directory], for one that must not stay open.
    ///
    /// @throws IllegalStateException with the remedy
    public static void requireDirectory(Path directory) throws IOException {
        if (!directory(directory)) {
            throw new IllegalStateException(
                    "every account can read "
                            + directory
                            + "; give it to the server's user, with mode 0700");
        }
    }

    private static FileAttribute<?>[] mode(Path path, String mode) {
        return hasModes(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
