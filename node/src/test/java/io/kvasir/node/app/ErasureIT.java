package io.kvasir.node.app;

import static io.kvasir.node.store.rocksdb.FileSearch.holding;
import static io.kvasir.node.store.rocksdb.FileSearch.secret;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.v1.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A search of three nodes' files for the values of deleted and overwritten items.
class ErasureIT {
    private static final PartitionId PARTITION = new PartitionId(7);
    private static final KeyspaceId KEYSPACE = KeyspaceId.ofCounter(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final Bytes LIVE = secret(0, 9000);
    private static final Bytes DELETED = secret(1, 9000);
    private static final Bytes OVERWRITTEN = secret(2, 9000);
    private static final Bytes LATEST = secret(3, 9000);

    @TempDir Path directory;

    @Test
    void erasesAnIdlePartitionOnEveryReplica() {
        try (TestNodes nodes = new TestNodes(directory)) {
            ALL.forEach(nodes::start);
            nodes.bootstrap(PARTITION, "n1", "n2", "n3");
            write(nodes, put("deleted", DELETED));
            write(nodes, put("kept", OVERWRITTEN));
            ALL.forEach(name -> nodes.replicaOf(name, PARTITION).store().flush().join());
            write(nodes, delete("deleted"));
            write(nodes, put("kept", LIVE));
            for (String name : ALL) {
                for (Bytes value : List.of(DELETED, OVERWRITTEN)) {
                    assertThat(String.join(" ", holding(directory.resolve(name), value)))
                            .contains(".sst", "log_inprogress", "journal");
                }
            }

            nodes.erasePeriod = Duration.ofSeconds(3);
            restart(nodes);
            // A start empties the journal and begins a segment, so this value tests both without
            // one.
            write(nodes, put("latest", LATEST));
            write(nodes, delete("latest"));

            await().atMost(TestNodes.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(List.of(DELETED, OVERWRITTEN, LATEST))
                                    .flatMap(value -> holding(directory, value))
                                    .isEmpty());
            ALL.forEach(name ->
                    assertThat(holding(directory.resolve(name), LIVE))
                            .singleElement()
                            .asString()
                            .endsWith(".sst"));

            // Logs of a single boundary open, elect a leader and replicate.
            restart(nodes);
            write(nodes, put("later", LATEST));
            var read =
                    ReadRequest.newBuilder()
                            .setConsistency(Consistency.STRONG)
                            .setKeys(
                                    KeysRead.newBuilder()
                                            .addKeys(key("kept"))
                                            .addKeys(key("deleted")));
            assertThat(nodes.readLeader(PARTITION, read.build()).getItemsList())
                    .extracting(item -> item.getFound())
                    .containsExactly(true, false);
        }
    }

    private static void restart(TestNodes nodes) {
        nodes.stop(Set.copyOf(ALL));
        ALL.forEach(nodes::start);
        nodes.assign(PARTITION, "n1", "n2", "n3");
    }

    private static void write(TestNodes nodes, WriteOperation operation) {
        assertThat(nodes.write(PARTITION, operation).hasError()).isFalse();
        ALL.forEach(name -> nodes.awaitReplicaCaughtUp(PARTITION, name));
    }

    private static ByteString key(String name) {
        return ItemCodec.toWire(GlobalKey.of(KEYSPACE, Bytes.utf8(name), Bytes.EMPTY));
    }

    private static WriteOperation put(String name, Bytes value) {
        Item item =
                Item.of("pk", AttributeValue.of(name))
                        .with("value", new AttributeValue.BinaryValue(value));
        return WriteOperation.newBuilder()
                .setKey(key(name))
                .setPut(
                        Put.newBuilder()
                                .setItem(ItemCodec.toBytes(item))
                                .setSizeBytes((int) ItemSize.of(item)))
                .build();
    }

    private static WriteOperation delete(String name) {
        WriteOperation.Builder operation = WriteOperation.newBuilder().setKey(key(name));
        var _ = operation.getDeleteBuilder();
        return operation.build();
    }
}
