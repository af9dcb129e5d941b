package io.kvasir.replication.ratis.transport;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.age.AgeFiles;
import io.kvasir.replication.age.AgeLedger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/// Channels for a test that calls servers without being one.
public final class TestChannels {
    private TestChannels() {}

    public static PeerChannels plain() {
        try {
            AgeFiles none = new AgeFiles(Path.of("never-written"));
            return new PeerChannels(null, new AgeLedger(ReplicaId.parse("test.a"), none, () -> 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
