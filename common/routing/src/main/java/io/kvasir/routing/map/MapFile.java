package io.kvasir.routing.map;

import io.kvasir.files.DurableFiles;
import io.kvasir.proto.v1.MapUpdate;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The on-disk cache of the last map, which lets a restarted router serve without a control plane.
/// A corrupt file is treated like a missing one.
public final class MapFile {
    private static final Logger LOG = LoggerFactory.getLogger(MapFile.class);
    private static final int MAGIC = 0x4B4D4150;
    private static final int HEADER_BYTES = 12;
    private static final long FILE_BYTES_MAX = 1L << 30;

    private final Path path;

    public MapFile(Path path) {
        this.path = path;
    }

    /// Replaces the file atomically and durably.
    public void write(ClusterMap map) throws IOException {
        byte[] body = map.toUpdate().toByteArray();
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + body.length);
        bytes.putInt(MAGIC).putLong(checksum.getValue()).put(body).flip();
        Path directory = path.toAbsolutePath().getParent();
        if (directory != null) {
            Files.createDirectories(directory);
        }
        DurableFiles.replace(path, bytes, DurableFiles.Readers.OWNER);
    }

    /// Reads the map; empty if the file is missing or unusable. The latter is logged.
    public Optional<MapUpdate> read() {
        try (InputStream file = Files.newInputStream(path)) {
            if (Files.size(path) > FILE_BYTES_MAX) {
                throw new IOException("more than " + FILE_BYTES_MAX + " bytes");
            }
            DataInputStream data = new DataInputStream(file);
            int magic = data.readInt();
            long expected = data.readLong();
            byte[] body = data.readAllBytes();
            CRC32C checksum = new CRC32C();
            checksum.update(body);
            if (magic != MAGIC || checksum.getValue() != expected) {
                throw new IOException("checksum mismatch");
            }
            return Optional.of(MapUpdate.parseFrom(body));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("The cached map in {} cannot be used: {}", path, e.getMessage());
            return Optional.empty();
        }
    }
}
