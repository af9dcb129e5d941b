package io.kvasir.control.app;

import io.kvasir.files.DurableFiles;
import io.kvasir.files.OwnerOnly;
import io.kvasir.model.cluster.StorageId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import org.slf4j.LoggerFactory;

/// The storage id of a data directory, generated on first use and lost with its contents. A member
/// that lost its directory is a new member and never votes under its old identity.
final class StorageIdentity {
    private StorageIdentity() {}

    static StorageId of(Path data, RandomGenerator random) throws IOException {
        if (!OwnerOnly.directory(data)) {
            LoggerFactory.getLogger(StorageIdentity.class)
                    .warn("Every account can read {}; use a directory of the server's own", data);
        }
        DurableFiles.syncDirectory(data);
        Path file = data.resolve("identity");
        if (!Files.exists(file)) {
            String id = HexFormat.of().toHexDigits(random.nextLong()) + "\n";
            DurableFiles.replace(file, StandardCharsets.US_ASCII.encode(id));
        }
        return new StorageId(Files.readString(file).strip());
    }
}
