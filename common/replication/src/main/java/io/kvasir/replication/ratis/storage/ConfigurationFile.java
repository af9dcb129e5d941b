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

/// Ratis's copy of a group's last applied configuration, and the only one once the log is purged.
/// Ratis ignores failures to write or read it, and would restart with earlier members.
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

    /// Makes the entry durable. Usually Ratis has written it, but has not synced its rename.
    public synchronized void save(LogEntryProto entry) {
        try {
            if (read().equals(Optional.of(entry))) {
                DurableFiles.syncDirectory(path.resolveSibling("."));
            } else {
                DurableFiles.replace(path, ByteBuffer.wrap(entry.toByteArray()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path, e);
        }
    }
}
