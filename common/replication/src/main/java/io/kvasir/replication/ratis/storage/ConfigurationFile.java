package io.kvasir.replication.ratis.storage;

import io.kvasir.files.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `raft-meta.conf` with a group's recent committed configurations. It has the only copy
/// of them once the log is purged.
///
/// Ratis and releases up to 0.5.0 read the file as one protobuf log entry, which is the newest
/// configuration. Two fields that they ignore precede it: a CRC-32C of all that follows, and the
/// earlier configurations. Those releases therefore open the file, and replace it with a plain
/// entry when the members change.
public final class ConfigurationFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);

    /// The tag of field 70 with the type `fixed32`, in little-endian order.
    private static final short CHECKSUM_TAG = 0x04b5;

    private static final int CHECKSUM_BYTES = Short.BYTES + Integer.BYTES;
    private static final int EARLIER_FIELD = 71;

    /// @param entries in ascending order of their indexes; never empty
    /// @param plain whether a release up to 0.5.0 wrote the file. Its one entry has no checksum,
    ///   and may be later than the state
    public record Content(List<LogEntryProto> entries, boolean plain) {}

    private final Path path;

    public ConfigurationFile(Path logDirectory) {
        path = logDirectory.resolve("current").resolve("raft-meta.conf");
    }

    /// Empty if the file is missing or corrupt.
    public Optional<Content> read() {
        try {
            return Optional.of(decode(Files.readAllBytes(path)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (FileSystemException e) {
            throw new UncheckedIOException("cannot open " + path, e);
        } catch (IOException e) {
            LOG.debug("{} cannot be read", path, e);
            return Optional.empty();
        }
    }

    /// Durably replaces the content. Without entries, it deletes the file.
    public void write(List<LogEntryProto> entries) {
        try {
            if (!entries.isEmpty()) {
                DurableFiles.replace(path, ByteBuffer.wrap(encode(entries)));
            } else if (Files.deleteIfExists(path)) {
                DurableFiles.syncDirectory(path.resolveSibling(""));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path, e);
        }
    }

    /// The file's format, which snapshots use too.
    public static byte[] encode(List<LogEntryProto> entries) {
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(new byte[CHECKSUM_BYTES]);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            for (LogEntryProto earlier : entries.subList(0, entries.size() - 1)) {
                out.writeMessage(EARLIER_FIELD, earlier);
            }
            entries.getLast().writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new IllegalStateException("a write to memory has failed", e);
        }
        byte[] all = bytes.toByteArray();
        header(all).putShort(CHECKSUM_TAG).putInt(checksum(all));
        return all;
    }

    /// @throws IOException if the bytes are corrupt
    public static Content decode(byte[] bytes) throws IOException {
        LogEntryProto newest = LogEntryProto.parseFrom(bytes);
        UnknownFieldSet added = newest.getUnknownFields();
        boolean plain = added.asMap().isEmpty();
        if (newest.getConfigurationEntry().getPeersCount() == 0 || !(plain || isIntact(bytes))) {
            throw new IOException("the record of the group's members is corrupt");
        }
        List<LogEntryProto> entries = new ArrayList<>();
        for (ByteString earlier : added.getField(EARLIER_FIELD).getLengthDelimitedList()) {
            entries.add(LogEntryProto.parseFrom(earlier));
        }
        entries.add(
                newest.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()).build());
        return new Content(entries, plain);
    }

    private static boolean isIntact(byte[] bytes) {
        ByteBuffer header = header(bytes);
        return bytes.length >= CHECKSUM_BYTES
                && header.getShort() == CHECKSUM_TAG
                && header.getInt() == checksum(bytes);
    }

    private static ByteBuffer header(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, CHECKSUM_BYTES, bytes.length - CHECKSUM_BYTES);
        return (int) checksum.getValue();
    }
}
