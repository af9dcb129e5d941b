package io.kvasir.runtime.config;

import io.kvasir.files.DurableFiles;
import io.kvasir.files.DurableFiles.Readers;
import io.kvasir.proto.internal.v1.ClusterConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;

/// A server's copy of the configuration on disk: `KCFG ‖ CRC32C ‖ ClusterConfig`. Only its owner
/// can read it.
public record ConfigFile(Path path) {
    private static final int MAGIC = 0x4B434647;
    private static final int HEADER_BYTES = 8;
    private static final int BYTES_MAX = 4 << 20;

    /// @return empty if there is no file
    /// @throws IOException if it is unreadable or corrupt
    public Optional<ClusterConfig> read() throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            ByteBuffer header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
            byte[] body = in.readNBytes(BYTES_MAX);
            if (header.remaining() < HEADER_BYTES
                    || header.getInt() != MAGIC
                    || header.getInt() != checksum(body)) {
                throw new IOException(
                        path + " is corrupt, or no copy of a cluster's configuration");
            }
            return Optional.of(ClusterConfig.parseFrom(body));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /// Replaces the file atomically and durably, so that a power failure revives no removed key.
    public void write(ClusterConfig config) throws IOException {
        byte[] body = config.toByteArray();
        ByteBuffer bytes =
                ByteBuffer.allocate(HEADER_BYTES + body.length)
                        .putInt(MAGIC)
                        .putInt(checksum(body))
                        .put(body);
        Files.createDirectories(Objects.requireNonNull(path.toAbsolutePath().getParent()));
        DurableFiles.replace(path, bytes.flip(), Readers.OWNER);
    }

    private static int checksum(byte[] body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        return (int) checksum.getValue();
    }
}
