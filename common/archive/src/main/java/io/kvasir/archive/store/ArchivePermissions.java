package io.kvasir.archive.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.kvasir.files.OwnerOnly;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/// The creation of a directory archive's files, which exports and plain backups make confidential.
///
/// Only the owner can access them, unless the archive's root is *shared*: writable by its group, or
/// set-group-ID, like a Kubernetes volume with `fsGroup`. They then get the root's group and its
/// permissions, so that servers of several accounts can use each other's objects. The superuser
/// gives its files to the root's owner, whose servers could not read or expire them otherwise.
record ArchivePermissions(Path root) {
    private static final int FILE = 0660;
    private static final int DIRECTORY = 02770;
    private static final int OWNER = 0700;
    private static final int SHARED = 02020;

    void createFile(Path file) throws IOException {
        OwnerOnly.createFile(file);
        inherit(file, FILE);
    }

    void createDirectory(Path directory) throws IOException {
        if (!hasModes()) {
            Files.createDirectory(directory);
            return;
        }
        Files.createDirectory(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        inherit(directory, DIRECTORY);
    }

    private void inherit(Path created, int modeMax) throws IOException {
        if (!hasModes()) {
            return;
        }
        Map<String, Object> top = Files.readAttributes(root, "unix:mode,uid,gid");
        int mode = (int) top.getOrDefault("mode", 0);
        try {
            if ((mode & SHARED) != 0) {
                Files.setAttribute(created, "unix:gid", top.get("gid"), NOFOLLOW_LINKS);
                Files.setAttribute(created, "unix:mode", (mode | OWNER) & modeMax, NOFOLLOW_LINKS);
            }
            if (Files.getAttribute(created, "unix:uid", NOFOLLOW_LINKS).equals(0)) {
                Files.setAttribute(created, "unix:uid", top.get("uid"), NOFOLLOW_LINKS);
            }
        } catch (FileSystemException _) {
            // This account is not in the group, or the file system has fixed owners and modes.
        }
    }

    private boolean hasModes() {
        return root.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
