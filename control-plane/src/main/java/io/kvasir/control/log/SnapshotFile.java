package io.kvasir.control.log;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.kvasir.control.state.StateCodec;
import io.kvasir.files.DurableFiles;
import io.kvasir.replication.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// The file with the latest snapshot: magic, format, term, index, state, and an xxh3_64 checksum
/// over all of them. It is replaced atomically, so a crash leaves the previous snapshot.
final class SnapshotFile implements SnapshotStore {
    static final String NAME = "state.snapshot";
    static final int MAGIC = 0x4B564353;
    private static final int FIRST_FORMAT = 1;

    /// The same content as the first format. A build that predates levels rejects this format
    /// instead of silently dropping state that it does not know.
    private static final int FORMAT = 2;

    private static final int HEADER_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;
    private static final Hasher64 HASH = Hashing.xxh3_64();

    private final Path directory;
    private final Path file;

    SnapshotFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
    }

    /// Reads the snapshot at startup. Syncs the directory first: the log will be truncated up to
    /// this snapshot, so a power loss must not bring back an older one.
    ///
    /// @throws CorruptSnapshotException if the file is corrupt
    @Override
    public Applied read() throws IOException {
        if (!Files.exists(file)) {
            return Applied.NOTHING;
        }
        DurableFiles.syncDirectory(directory);
        try {
            return decode(Files.readAllBytes(file));
        } catch (CorruptSnapshotException corruption) {
            throw new CorruptSnapshotException(
                    file
                            + ": "
                            + corruption.getMessage()
                            + ". If other control planes are running, empty this one's data directory and "
                            + "it is rebuilt from them");
        }
    }

    @Override
    public void write(Applied applied) throws IOException {
        DurableFiles.replace(file, ByteBuffer.wrap(encode(applied)), DurableFiles.Readers.OWNER);
    }

    static byte[] encode(Applied applied) {
        byte[] state = StateCodec.snapshot(applied.state());
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + state.length + Long.BYTES);
        bytes.putInt(MAGIC)
                .putInt(FORMAT)
                .putLong(applied.position().term())
                .putLong(applied.position().index())
                .put(state);
        bytes.putLong(HASH.hashBytesToLong(bytes.array(), 0, bytes.position()));
        return bytes.array();
    }

    /// @throws CorruptSnapshotException if the bytes are corrupt
    static Applied decode(byte[] bytes) throws IOException {
        if (bytes.length < HEADER_BYTES + Long.BYTES) {
            throw new CorruptSnapshotException(
                    "the snapshot is truncated: it has only " + bytes.length + " bytes");
        }
        int end = bytes.length - Long.BYTES;
        ByteBuffer read = ByteBuffer.wrap(bytes);
        int magic = read.getInt();
        int format = read.getInt();
        long checksum = read.getLong(end);
        if (magic != MAGIC || checksum != HASH.hashBytesToLong(bytes, 0, end)) {
            throw new CorruptSnapshotException("the snapshot is damaged: its checksum is wrong");
        }
        if (format < FIRST_FORMAT || format > FORMAT) {
            throw new IOException(
                    "the snapshot has format "
                            + format
                            + ", and this version reads up to "
                            + FORMAT
                            + "; start a newer version");
        }
        LogPosition position = new LogPosition(read.getLong(), read.getLong());
        byte[] state = Arrays.copyOfRange(bytes, HEADER_BYTES, end);
        return new Applied(position, StateCodec.snapshot(state));
    }
}
