package io.kvasir.control.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.ChangeConfigRequest;
import io.kvasir.proto.internal.v1.ConfigDocument;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigChangesTest {
    private static final ClusterId CLUSTER = new ClusterId(7);

    private ClusterState state = ClusterState.EMPTY;

    /// Passes each entry and state through its stored form.
    private String run(Command command) {
        Evaluation evaluation = Evaluator.evaluate(state, command);
        StateCodec.Entry entry =
                StateCodec.entry(
                        Bytes.copyOf(
                                StateCodec.entry(state.lastEntry().next(1), evaluation.records())));
        state = state.apply(entry.stamp(), entry.records());
        assertThat(StateCodec.snapshot(StateCodec.snapshot(state))).isEqualTo(state);
        assertThat(command + " " + evaluation).doesNotContain("\"secret", "hunter2");
        return evaluation.reply() instanceof Reply.Refused(var failure)
                ? failure.code().name()
                : "done";
    }

    private void form(Level level) {
        run(new Command.RaiseLevel(level, CLUSTER));
        NodeId node = new NodeId("n1");
        run(
                new Command.CreatePartitions(
                        List.of(
                                new Command.NewPartition(
                                        KeyRange.ALL,
                                        List.of(new ReplicaId(node, new StorageId("a1"))),
                                        node)),
                        Instant.EPOCH));
    }

    private void recover() {
        run(new Command.BeginRecovery());
        form(Level.OF_BUILD);
        assertThat(put(0, true)).isEqualTo("UNAVAILABLE");
        run(new Command.FinishRecovery(CLUSTER, 1000));
    }

    private static ConfigDocument users(long version) {
        return ConfigDocument.newBuilder().setVersion(version).setText("secret").build();
    }

    private static ConfigDocument entries(long version) {
        return ConfigDocument.newBuilder()
                .setVersion(version)
                .putEntries("a", ByteString.copyFromUtf8("hunter2"))
                .build();
    }

    private String putEntries(long read) {
        return run(
                new Command.ChangeConfig(
                        ChangeConfigRequest.newBuilder().setSecrets(entries(read)).build(),
                        Instant.EPOCH));
    }

    @Test
    void holdsNamedSecrets() {
        form(Level.MINIMUM);
        assertThat(putEntries(0)).isEqualTo("done");
        assertThat(putEntries(0)).isEqualTo("CONDITION_FAILED");
        assertThat(state.config().secrets().getEntriesMap()).containsOnlyKeys("a");
        assertThat(state.config().settings().getVersion()).isZero();
    }

    private String put(long read, boolean discards) {
        return run(
                new Command.ChangeConfig(
                        ChangeConfigRequest.newBuilder()
                                .setUsers(users(read))
                                .setDiscardCopies(discards)
                                .build(),
                        Instant.EPOCH));
    }

    /// Returns the resulting version.
    private long restore(ClusterId cluster, long version) {
        run(
                new Command.RestoreConfig(
                        cluster,
                        new HeldConfig(
                                users(version),
                                ConfigDocument.getDefaultInstance(),
                                entries(version),
                                0)));
        return state.config().users().getVersion();
    }

    @Test
    void replacesOnlyTheVersionThatWasReadInAFormedCluster() {
        assertThat(put(0, false)).isEqualTo("UNAVAILABLE");
        form(Level.MINIMUM);
        assertThat(put(0, false)).isEqualTo("done");
        assertThat(put(0, false)).isEqualTo("CONDITION_FAILED");
        assertThat(put(state.config().users().getVersion(), false)).isEqualTo("done");
    }

    @Test
    void takesNoCopyWithoutARecovery() {
        form(Level.OF_BUILD);
        assertThat(restore(CLUSTER, 1)).isZero();
    }

    @Test
    void takesTheNewestCopyFromBeforeARecoveryUntilTheNextChange() {
        recover();

        assertThat(restore(new ClusterId(8), 20)).isZero();
        assertThat(restore(CLUSTER, 20)).isEqualTo(20);
        assertThat(restore(CLUSTER, 30)).isEqualTo(30);
        assertThat(restore(CLUSTER, 25)).isEqualTo(30);
        assertThat(state.config().secrets()).isEqualTo(entries(30));
        assertThat(restore(CLUSTER, 1L << 62)).isEqualTo(30);
        assertThat(put(30, false)).isEqualTo("done");
        assertThat(restore(CLUSTER, 40)).isGreaterThan(1000);
        assertThat(put(state.config().users().getVersion(), false)).isEqualTo("done");
        assertThat(state.config().users().getRestoredVersion()).isEqualTo(30);
    }

    @Test
    void anEditDoesNotOverwriteCopiesThatHaveNotReturned() {
        recover();

        assertThat(put(0, false)).isEqualTo("PRECONDITION_FAILED");
        assertThat(put(0, true)).isEqualTo("done");
    }

    @Test
    void aRecoveryAtALowerLevelLeavesNoTrace() {
        run(new Command.BeginRecovery());
        form(new Level(9));
        run(new Command.FinishRecovery(CLUSTER, 1000));
        assertThat(state.config().recoveredVersion()).isZero();

        run(new Command.RaiseLevel(Level.CLUSTER_CONFIG, CLUSTER));
        assertThat(put(0, false)).isEqualTo("done");
    }
}
