package io.kvasir.control.app;

import io.kvasir.files.DurableFiles;
import io.kvasir.files.OwnerOnly;
import io.kvasir.model.cluster.StorageId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/// The storage id of a data directory, generated on first use and lost with its contents. A member
/// that lost its directory is a new member and never votes under its old identity.
final class StorageIdentity {
    private StorageIdentity() {}

    static StorageId of(Path data, RandomGenerator random) throws IOException {
        if (!OwnerOnly.directory(data)) {
            closeContent(data);
        }
        DurableFiles.syncDirectory(data);
        Path file = data.resolve("identity");
        if (!Files.exists(file)) {
            String id = HexFormat.of().toHexDigits(random.nextLong()) + "\n";
            DurableFiles.replace(file, StandardCharsets.US_ASCII.encode(id));
        }
        return new StorageId(Files.readString(file).strip());
    }

    /// Protects the state in a directory that cannot be closed, such as the root of a volume. New
    /// snapshots are private by themselves.
    private static void closeContent(Path data) throws IOException {
        OwnerOnly.requireDirectory(data.resolve("raft"));
        for (String name : List.of(DiskWatch.REVERTED, DiskWatch.FORKED)) {
            if (Files.exists(data.resolve(name))) {
                OwnerOnly.requireDirectory(data.resolve(name));
            }
        }
        Path snapshot = data.resolve("state.snapshot");
        if (Files.exists(snapshot)) {
            Files.setPosixFilePermissions(snapshot, PosixFilePermissions.fromString("rw-------"));
        }
    }
}
