package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.node.store.FakeDisk;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Delete;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.LockedKey;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.TransactPrepare;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResolve;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.v1.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes whose disks report the free space that the test sets.
class FullDiskIT {
    private static final PartitionId PARTITION = new PartitionId(7);
    private static final KeyspaceId TABLE = KeyspaceId.ofCounter(1);
    private static final KeyspaceId JOBS = KeyspaceId.ofCounter(2);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final Map<String, FakeDisk> disks =
            Map.of("n1", new FakeDisk(), "n2", new FakeDisk(), "n3", new FakeDisk());

    @TempDir Path directory;
    private TestNodes nodes;

    @BeforeEach
    void start() {
        nodes = new TestNodes(directory);
        nodes.disks.putAll(disks);
        ALL.forEach(nodes::start);
        nodes.bootstrap(PARTITION, "n1", "n2", "n3");
        nodes.name(TABLE, "Music");
        nodes.name(JOBS, SystemTableNames.JOBS.value());
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void fullFollowersRejectOnlyNewData() {
        String leader = nodes.leader(PARTITION);
        List<String> followers = ALL.stream().filter(each -> !each.equals(leader)).toList();
        TransactResponse prepared = prepare(put(TABLE, "prepared"));
        followers.forEach(each -> disks.get(each).setFreeMegabytes(20));
        followers.forEach(each -> awaitReported(each, DiskPressure.LOW));

        StorageError rejection = write(put(TABLE, "a"));
        assertThat(rejection.getCode()).isEqualTo(ErrorCode.LIMIT_EXCEEDED.number());
        assertThat(rejection.getMessage())
                .contains(followers)
                .contains("delete items")
                .doesNotContain(leader);
        assertThat(prepare(put(TABLE, "b")).getError()).isEqualTo(rejection);
        assertThat(prepare(delete("c")).getAccepted()).isTrue();
        assertThat(write(delete("a")).getCode()).isZero();
        assertThat(write(put(JOBS, "backup")).getCode()).isZero();
        var lock =
                LockedKey.newBuilder()
                        .setKey(key(TABLE, "prepared"))
                        .setVersion(prepared.getActions(0).getLockVersion());
        step(
                lock.getKey(),
                TransactRequest.newBuilder()
                        .setResolve(TransactResolve.newBuilder().setCommit(true).addLocks(lock)));
        assertThat(List.of("a", "prepared")).map(this::exists).containsExactly(false, true);

        disks.get(followers.getFirst()).setFreeMegabytes(80);
        until(() -> write(put(TABLE, "a")).getCode() == 0);
    }

    @Test
    void fullLeaderHandsOverAndReceivesNothingUntilItHasSpace() {
        String full = nodes.leader(PARTITION);
        Path ballast = directory.resolve(full).resolve("ballast");
        until(() -> ballast.toFile().length() == 50L << 18);
        disks.get(full).setFreeMegabytes(0);
        until(() -> !nodes.leader(PARTITION).equals(full));
        awaitReported(full, DiskPressure.EXHAUSTED);
        until(() -> ballast.toFile().length() == 25L << 18);

        long written = nodes.writeAll(PARTITION, List.of(put(TABLE, "a"))).getAppliedIndex();
        assertThat(exists("a")).isTrue();
        await().during(Duration.ofMillis(300))
                .until(() ->
                        nodes.replicaOf(full, PARTITION).log().lastPosition().index() < written);

        nodes.stop(full);
        nodes.start(full);
        assertThat(ballast).isEmptyFile();
        disks.get(full).setFreeMegabytes(200);
        nodes.awaitCaughtUp(PARTITION, full);
    }

    private void awaitReported(String follower, DiskPressure pressure) {
        until(() ->
                nodes.replicaOf(nodes.leader(PARTITION), PARTITION)
                                .status()
                                .disk(nodes.node(follower).self())
                        == pressure);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(TestNodes.TIMEOUT).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    private StorageError write(WriteOperation operation) {
        return nodes.write(PARTITION, operation).getError();
    }

    private TransactResponse prepare(WriteOperation operation) {
        var action = TransactAction.newBuilder().setOperation(operation);
        return step(
                operation.getKey(),
                TransactRequest.newBuilder()
                        .setPrepare(TransactPrepare.newBuilder().addActions(action)));
    }

    private TransactResponse step(ByteString home, TransactRequest.Builder step) {
        step.setPartition(TestNodes.reference(PARTITION, 1))
                .setTransaction(
                        TransactionId.newBuilder()
                                .setHome(home)
                                .setName(home)
                                .setAttempt(ByteString.copyFromUtf8("attempt")));
        return nodes.stub(nodes.leader(PARTITION)).transact(step.build());
    }

    private boolean exists(String name) {
        var read =
                ReadRequest.newBuilder()
                        .setConsistency(Consistency.STRONG)
                        .setKeys(KeysRead.newBuilder().addKeys(key(TABLE, name)));
        return nodes.readLeader(PARTITION, read.build()).getItems(0).getFound();
    }

    private static WriteOperation put(KeyspaceId table, String name) {
        ByteString item = ItemCodec.toBytes(Item.of("pk", AttributeValue.of(name)));
        return WriteOperation.newBuilder()
                .setKey(key(table, name))
                .setPut(Put.newBuilder().setItem(item).setSizeBytes(2 + name.length()))
                .build();
    }

    private static WriteOperation delete(String name) {
        return WriteOperation.newBuilder()
                .setKey(key(TABLE, name))
                .setDelete(Delete.getDefaultInstance())
                .build();
    }

    private static ByteString key(KeyspaceId table, String name) {
        return ItemCodec.toWire(GlobalKey.of(table, Bytes.utf8(name), Bytes.EMPTY));
    }
}
