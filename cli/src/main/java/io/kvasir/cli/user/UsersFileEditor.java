package io.kvasir.cli.user;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.IneffectiveDeny;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.access.user.UsersFile;
import io.kvasir.files.DurableFiles;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Consumer;

/// Atomic edits of a users file.
record UsersFileEditor(Path file) {

    Users read() {
        return StrictJson.within("users file " + file, () -> Users.parse(UsersFile.read(file)));
    }

    /// Replaces the file if the result is valid. The new content is written to a lock file, which
    /// is then renamed. Only one command can create that file, so a concurrent edit cannot
    /// overwrite this one and bring back a removed key.
    ///
    /// @param accounts the routers' regions and account, in which a new Deny must be able to apply
    void edit(List<Account> accounts, Consumer<ObjectNode> change) throws IOException {
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        Path lock = Path.of(target + ".lock");
        try {
            Files.createFile(
                    lock,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            throw new InvalidArgumentException(
                    "another command is editing " + file + "; if none is running, delete " + lock);
        } catch (NoSuchFileException e) {
            throw new InvalidArgumentException("the directory of " + file + " does not exist");
        }
        try {
            boolean exists = Files.exists(target);
            String content =
                    StrictJson.within(
                            "users file " + file,
                            () -> changed(exists ? UsersFile.read(target) : "", accounts, change));
            DurableFiles.write(lock, StandardCharsets.UTF_8.encode(content));
            if (exists) {
                copyOwnership(target, lock);
            }
            Files.move(lock, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(lock);
            throw e;
        }
        // This is outside the try block, whose handler deletes the lock file. After the rename, a
        // file of that name would belong to another command.
        DurableFiles.syncDirectory(target.resolveSibling("."));
    }

    private static String changed(
            String before, List<Account> accounts, Consumer<ObjectNode> change) {
        ObjectNode root = UsersDocument.parse(before);
        change.accept(root);
        String after = root.toPrettyString() + "\n";
        if (after.getBytes(StandardCharsets.UTF_8).length > UsersFile.BYTES_MAX) {
            throw new InvalidArgumentException(
                    "would exceed the limit of " + UsersFile.BYTES_MAX + " bytes");
        }
        Users next = Users.parse(after);
        Users earlier = Users.parseOrEmpty(before);
        IneffectiveDeny.requireNoneAdded(
                earlier.ineffectiveDenies(List.of()), next.ineffectiveDenies(List.of()));
        List<IneffectiveDeny> foreign =
                IneffectiveDeny.added(
                        earlier.ineffectiveDenies(accounts), next.ineffectiveDenies(accounts));
        if (!foreign.isEmpty()) {
            throw new InvalidArgumentException(
                    foreign.getFirst().message()
                            + "; if the routers have other ones, pass --region and --account");
        }
        return after;
    }

    /// Servers must still be able to read a file that root has edited.
    private static void copyOwnership(Path from, Path to) throws IOException {
        PosixFileAttributes before = Files.readAttributes(from, PosixFileAttributes.class);
        PosixFileAttributeView after = Files.getFileAttributeView(to, PosixFileAttributeView.class);
        if (before.permissions().contains(PosixFilePermission.GROUP_READ)
                && !before.permissions().contains(PosixFilePermission.OTHERS_READ)) {
            after.setGroup(before.group());
            after.setPermissions(PosixFilePermissions.fromString("rw-r-----"));
        }
        after.setOwner(before.owner());
    }
}
