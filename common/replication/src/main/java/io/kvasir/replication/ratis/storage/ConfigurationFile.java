package io.kvasir.replication.ratis.storage;

import io.kvasir.replication.disk.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A copy of a group's last applied configuration, and the only one once the log is purged. Ratis
/// reads it at startup, and would continue with earlier members if that failed.
public final class ConfigurationFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);

    private final Path path;

    public ConfigurationFile(Path logDirectory) {
        path = logDirectory.resolve("current").resolve("raft-meta.conf");
    }

    /// Empty if the file is missing or unparsable. It has no checksum.
    public Optional<LogEntryProto> read() {
        try {
            return Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(path)))
                    .filter(entry -> entry.getConfigurationEntry().getPeersCount() > 0);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (FileSystemException e) {
            throw new UncheckedIOException("cannot open " + path, e);
        } catch (IOException e) {
            LOG.debug("{} cannot be read", path, e);
            return Optional.empty();
        }
    }

    /// Makes the entry durable. Writes nothing if the file has it, so that repeated snapshot
    /// notifications cannot stop a node whose disk is full.
    public synchronized void save(LogEntryProto entry) {
        if (read().map(ConfigurationFile::withoutTerm).equals(Optional.of(withoutTerm(entry)))) {
            return;
        }
        try {
            DurableFiles.replace(path, ByteBuffer.wrap(entry.toByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path, e);
        }
    }

    /// Notifications carry no term, and Ratis reads none.
    private static LogEntryProto withoutTerm(LogEntryProto entry) {
        return entry.toBuilder().clearTerm().build();
    }
}
