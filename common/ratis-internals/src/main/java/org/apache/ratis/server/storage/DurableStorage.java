package org.apache.ratis.server.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.files.DurableFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.SizeInBytes;

/// A replica's storage, whose term, vote and members survive a failed write. Ratis renames its
/// temporary file into place even if writing it has failed, so a full disk would empty the record.
/// It also does not sync the rename, so a replica could vote twice across a power failure.
public final class DurableStorage extends RaftStorageImpl {
    private final RaftStorageImpl opened;
    private final VoteFile vote;

    /// @param opened Ratis's initialized storage, which holds the directory's lock
    public DurableStorage(RaftStorageImpl opened) throws IOException {
        super(
                opened.getStorageDir().getRoot(),
                SizeInBytes.ZERO,
                StartupOption.RECOVER,
                opened.getLogCorruptionPolicy());
        this.opened = opened;
        this.vote =
                new VoteFile(
                        opened.getStorageDir().getMetaFile().toPath(),
                        opened.getMetadataFile().getMetadata());
    }

    @Override
    public RaftStorageMetadataFile getMetadataFile() {
        return vote;
    }

    /// Does nothing. Kvasir saves the members itself, and can act on a failure.
    @Override
    public void writeRaftConfiguration(LogEntryProto configuration) {}

    @Override
    public void close() throws IOException {
        opened.close();
    }

    /// The term and vote, in Ratis's format.
    private static final class VoteFile implements RaftStorageMetadataFile {
        private final Path path;
        private volatile RaftStorageMetadata saved;

        VoteFile(Path path, RaftStorageMetadata saved) {
            this.path = path;
            this.saved = saved;
        }

        @Override
        public RaftStorageMetadata getMetadata() {
            return saved;
        }

        @Override
        public synchronized void persist(RaftStorageMetadata metadata) throws IOException {
            if (metadata.equals(saved)) {
                return;
            }
            Properties properties = new Properties();
            properties.setProperty("term", Long.toString(metadata.getTerm()));
            properties.setProperty("votedFor", metadata.getVotedFor().toString());
            StringWriter text = new StringWriter();
            properties.store(text, "");
            DurableFiles.replace(path, UTF_8.encode(text.toString()));
            saved = metadata;
        }
    }
}
