package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThatIOException;

import com.dynatrace.hash4j.hashing.Hashing;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaHeader;
import io.kvasir.proto.internal.v1.ReplicaRecords;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ReplicaImportTest {
    @Test
    void stopsOnceTheLeaderHasPurgedTheEntriesAfterTheSnapshot() throws IOException {
        long ofNothing = Hashing.xxh3_64().hashStream().getAsLong();
        ReplicaChunk empty =
                ReplicaChunk.newBuilder()
                        .setRecords(ReplicaRecords.newBuilder().setChecksum(ofNothing))
                        .build();
        ReplicaImport incoming = new ReplicaImport(null);
        incoming.accept(
                ReplicaChunk.newBuilder()
                        .setHeader(ReplicaHeader.newBuilder().setTerm(1).setIndex(10))
                        .build());

        incoming.requireIndex(10);
        incoming.accept(empty);
        incoming.requireIndex(11);

        assertThatIOException()
                .isThrownBy(() -> incoming.accept(empty))
                .withMessageContaining("outdated");
    }
}
