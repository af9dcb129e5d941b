package io.kvasir.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/// A record of the mount points above a separate server's data directory.
///
/// Nodes and control planes that all start on the mount points of missing disks would create a
/// second, empty cluster. They cannot reject every empty directory, because repairs and recoveries
/// begin with one. They reject it only if it has been on a disk that is not mounted now.
///
/// @param state the directory of the records, which is on another disk
record DataMounts(Path state, Path data) {
    DataMounts {
        data = data.toAbsolutePath().normalize();
    }

    /// Records the present mount points, and checks the earlier ones.
    ///
    /// @throws IOException if a disk is missing; a service manager then tries again
    void check() throws IOException {
        for (Path path = data; path.getParent() != null; path = path.getParent()) {
            String name = "mount-" + UUID.nameUUIDFromBytes((data + "\n" + path).getBytes(UTF_8));
            Path file = state.resolve(name);
            boolean isMounted =
                    Files.exists(path) && !device(path).equals(device(path.getParent()));
            if (isMounted && !Files.exists(file)) {
                store(file, data + " has been on a disk that was mounted at " + path + ".\n");
            } else if (!isMounted && Files.exists(file) && isEmpty()) {
                throw new IOException(
                        "%s is empty, and the disk that held it is not mounted at %s; mount it. To start without that data, delete %s"
                                .formatted(data, path, file));
            }
        }
    }

    /// A full system disk must not keep a server from starting.
    private void store(Path file, String text) {
        try {
            Files.createDirectories(state);
            DurableFiles.replace(file, ByteBuffer.wrap(text.getBytes(UTF_8)));
        } catch (IOException e) {
            LoggerFactory.getLogger(DataMounts.class)
                    .warn("Cannot record the data disk in {}: {}", state, e.toString());
        }
    }

    private static Object device(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }

    private boolean isEmpty() throws IOException {
        if (!Files.isDirectory(data)) {
            return true;
        }
        try (Stream<Path> entries = Files.list(data)) {
            return entries.findAny().isEmpty();
        }
    }
}
