package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.ChangeRecord.IndexChange;
import io.kvasir.node.partition.stream.LoggedChange;
import io.kvasir.node.partition.stream.StreamedChange;
import io.kvasir.node.partition.stream.StreamedChange.Kind;
import io.kvasir.node.store.Mutation;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaRecords;
import io.kvasir.testkit.history.ReplicaChecksum;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicaDigestTest {
    private static final Bytes KEY = GlobalKey.of(new KeyspaceId(7), Bytes.utf8("k"), Bytes.EMPTY);
    private static final List<IndexChange> INDEXED =
            List.of(new IndexChange(new KeyspaceId(8), Bytes.EMPTY));

    @Test
    void omitsAChangeThatOnlyAnIndexConsumes() {
        assertThat(digest(new ChangeRecord(KEY, 1, INDEXED))).isEqualTo(digest());
    }

    @Test
    void includesAChangeOfAStream() {
        var change =
                new StreamedChange(
                        1, Kind.REMOVE, false, Bytes.EMPTY, Optional.empty(), Optional.empty());

        assertThat(digest(new ChangeRecord(KEY, 1, INDEXED, Optional.of(change))))
                .isNotEqualTo(digest());
    }

    @Test
    void includesAChangeOfALog() {
        var change =
                new LoggedChange(
                        KeyState.deleted(new Stamp(1, 0, false)), 1, false, Optional.empty());

        assertThat(digest(new ChangeRecord(KEY, 1, INDEXED, Optional.empty(), Optional.of(change))))
                .isNotEqualTo(digest());
    }

    private static ReplicaChecksum digest(ChangeRecord... changes) {
        ReplicaRecords.Builder records = ReplicaRecords.newBuilder();
        for (ChangeRecord change : changes) {
            Mutation.Put stored = change.mutation();
            records.addKeys(ItemCodec.toWire(stored.key()));
            records.addValues(ItemCodec.toWire(stored.value()));
        }
        ReplicaDigest digest = new ReplicaDigest();
        digest.add(ReplicaChunk.newBuilder().setRecords(records).build());
        return digest.done(new PartitionId(1), "n1");
    }
}
