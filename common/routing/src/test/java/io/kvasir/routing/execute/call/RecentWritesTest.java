package io.kvasir.routing.execute.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.LoadRequest;
import io.kvasir.proto.internal.v1.LockedKey;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResolve;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.routing.map.ClusterMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentWritesTest {
    private static final PartitionId PARTITION = new PartitionId(1);
    private static final KeyspaceId TABLE = KeyspaceId.ofCounter(1);
    private static final KeyspaceId OTHER_TABLE = KeyspaceId.ofCounter(2);

    private final RecentWrites recent = new RecentWrites(() -> ClusterMap.EMPTY, () -> 0);

    @Test
    void fewUnwrittenKeysShareAMark() {
        IntStream.range(0, 2_000).forEach(this::write);
        assertThat(affected(PARTITION, TABLE, 0)).isEqualTo(1_000);
        assertThat(affected(PARTITION, TABLE, -1_000)).isLessThan(100);
    }

    @Test
    void anOverflowAffectsTheWholeTableInThatPartitionAndNothingElse() {
        IntStream.range(0, 500_000).forEach(this::write);
        assertThat(affected(PARTITION, TABLE, 0)).isEqualTo(1_000);
        assertThat(affected(PARTITION, TABLE, -1_000)).isEqualTo(1_000);
        assertThat(affected(new PartitionId(2), TABLE, -1_000)).isZero();
        assertThat(affected(PARTITION, OTHER_TABLE, -1_000)).isZero();
    }

    @Test
    void loadsAndResolvedLocksAreWrites() {
        recent.add(
                PARTITION,
                LoadRequest.newBuilder()
                        .addRecords(ItemRecord.newBuilder().setKey(key(TABLE, 1)))
                        .build());
        recent.add(
                PARTITION,
                TransactRequest.newBuilder()
                        .setResolve(
                                TransactResolve.newBuilder()
                                        .addLocks(LockedKey.newBuilder().setKey(key(TABLE, 2))))
                        .build());
        assertThat(IntStream.range(0, 4).filter(i -> recent.affect(get(PARTITION, TABLE, i))))
                .containsExactly(1, 2);
    }

    @Test
    void aWriteAffectsTheStreamOfItsTable() {
        write(1);
        var read = ReadChangesRequest.newBuilder().setPartition(ref(PARTITION));
        assertThat(recent.affect(read.setKeyspace(TABLE.value()).build())).isTrue();
        assertThat(recent.affect(read.setKeyspace(OTHER_TABLE.value()).build())).isFalse();
    }

    private void write(int number) {
        recent.add(
                PARTITION,
                WriteRequest.newBuilder()
                        .addOperations(WriteOperation.newBuilder().setKey(key(TABLE, number)))
                        .build());
    }

    /// The number of affected keys among a thousand.
    private long affected(PartitionId partition, KeyspaceId table, int first) {
        return IntStream.range(first, first + 1_000)
                .filter(number -> recent.affect(get(partition, table, number)))
                .count();
    }

    private static ReadRequest get(PartitionId partition, KeyspaceId table, int number) {
        return ReadRequest.newBuilder()
                .setPartition(ref(partition))
                .setKeys(KeysRead.newBuilder().addKeys(key(table, number)))
                .build();
    }

    private static PartitionRef ref(PartitionId partition) {
        return PartitionRef.newBuilder().setId(partition.value()).build();
    }

    private static ByteString key(KeyspaceId table, int number) {
        return ItemCodec.toWire(GlobalKey.of(table, Bytes.utf8("k" + number), Bytes.EMPTY));
    }
}
