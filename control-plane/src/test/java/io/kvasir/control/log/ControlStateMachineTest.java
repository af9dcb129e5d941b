package io.kvasir.control.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.control.state.ClusterMark;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.StateCodec;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.SnapshotMembers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlStateMachineTest {
    private static final Member OTHER =
            new Member(new ReplicaId(new NodeId("cp2"), new StorageId("s")), "h:1");

    @TempDir Path directory;

    @Test
    void ignoresEntryWithWrongTermOrSequenceNumber() throws IOException {
        try (ControlStateMachine machine = open(directory)) {
            assertThat(machine.apply(new LogPosition(2, 1), entry(2, 1, "n1")))
                    .isInstanceOf(Outcome.Applied.class);
            for (Bytes misplaced :
                    new Bytes[] {entry(1, 2, "n2"), entry(2, 1, "n2"), entry(2, 3, "n2")}) {
                assertThat(machine.apply(new LogPosition(2, 2), misplaced))
                        .isInstanceOf(Outcome.Ignored.class);
            }
            assertThat(machine.apply(new LogPosition(3, 3), entry(3, 1, "n3")))
                    .isInstanceOf(Outcome.Applied.class);

            assertThat(machine.state().nodes().keySet())
                    .containsExactly(new NodeId("n1"), new NodeId("n3"));
            assertThat(machine.state().version()).isEqualTo(2);
            assertThat(machine.state().lastEntry()).isEqualTo(new EntryStamp(3, 1));
        }
    }

    @Test
    void flushedStateSurvivesRestart() throws IOException {
        Applied before;
        try (ControlStateMachine machine = open(directory)) {
            machine.apply(new LogPosition(1, 1), entry(1, 1, "n1"));
            machine.skip(new LogPosition(1, 2));
            assertThat(machine.flush().join()).isEqualTo(new LogPosition(1, 2));
            before = machine.applied();
            machine.apply(new LogPosition(1, 3), entry(1, 2, "n2"));
        }
        try (ControlStateMachine machine = open(directory)) {
            assertThat(machine.durablePosition()).isEqualTo(new LogPosition(1, 2));
            assertThat(machine.applied()).isEqualTo(before);
        }
    }

    @Test
    void detectsEveryCorruptSnapshotByte() throws IOException {
        try (ControlStateMachine machine = open(directory)) {
            machine.apply(new LogPosition(1, 1), entry(1, 1, "n1"));
            machine.flush().join();
        }
        Path file = directory.resolve("state.snapshot");
        byte[] good = Files.readAllBytes(file);
        for (int i = 0; i < good.length; i++) {
            byte[] corrupt = good.clone();
            corrupt[i] ^= 1;
            Files.write(file, corrupt);
            assertThatThrownBy(() -> open(directory)).isInstanceOf(CorruptSnapshotException.class);
        }
        for (int length = 0; length < good.length; length += 7) {
            Files.write(file, java.util.Arrays.copyOf(good, length));
            assertThatThrownBy(() -> open(directory)).isInstanceOf(CorruptSnapshotException.class);
        }
    }

    @Test
    void installedSnapshotReplacesStateAndSurvivesRestart(@TempDir Path other) throws IOException {
        StateSource.Copy copy;
        List<String> saved = new ArrayList<>();
        try (ControlStateMachine source = open(other)) {
            source.apply(new LogPosition(1, 1), entry(1, 1, "n1"));
            source.skip(new LogPosition(4, 9));
            copy = source.copy(index -> Bytes.utf8("members at " + index));
        }
        try (ControlStateMachine machine =
                ControlStateMachine.open(directory, (source, atLeast) -> copy)) {
            SnapshotMembers members =
                    (_, membership) ->
                            saved.add(
                                    new String(membership.array(), UTF_8)
                                            + ", state at "
                                            + machine.durablePosition().index());
            assertThat(machine.install(OTHER, new LogPosition(4, 9), members))
                    .isEqualTo(new LogPosition(4, 9));
            assertThat(saved).containsExactly("members at 9, state at 0");
            assertThat(machine.state().nodes()).containsOnlyKeys(new NodeId("n1"));
            assertThatThrownBy(() -> machine.install(OTHER, new LogPosition(4, 10), members))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("at least 10");
        }
        try (ControlStateMachine machine = open(directory)) {
            assertThat(machine.durablePosition()).isEqualTo(new LogPosition(4, 9));
        }
    }

    /// A build from before there were levels reads format 1 and drops what it does not know.
    @Test
    void raisedLevelIsStoredInFormatThatFirstReleaseRejects() throws IOException {
        Path file = directory.resolve("state.snapshot");
        ClusterMark mark = new ClusterMark(Level.OF_BUILD, new ClusterId(7));
        try (ControlStateMachine machine = open(directory)) {
            machine.apply(new LogPosition(1, 1), entry(1, 1, "n1"));

            machine.apply(
                    new LogPosition(1, 2),
                    Bytes.ofOwned(
                            StateCodec.entry(
                                    new EntryStamp(1, 2),
                                    List.of(new StateRecord.ClusterPut(mark)))));
            machine.flush().join();
            assertThat(ByteBuffer.wrap(Files.readAllBytes(file)).getInt(4)).isEqualTo(2);
        }
        try (ControlStateMachine machine = open(directory)) {
            assertThat(machine.state().level()).isEqualTo(mark.level());
            assertThat(machine.state().id()).isEqualTo(Optional.of(mark.id()));
        }
    }

    @Test
    void entryAboveBuildLevelIsFatal() {
        ClusterMark mark = new ClusterMark(new Level(Level.OF_BUILD.value() + 1), new ClusterId(7));
        byte[] entry =
                StateCodec.entry(new EntryStamp(1, 1), List.of(new StateRecord.ClusterPut(mark)));
        assertThatThrownBy(() -> StateCodec.entry(Bytes.ofOwned(entry)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("start a newer version");
    }

    private static ControlStateMachine open(Path directory) throws IOException {
        return ControlStateMachine.open(
                directory,
                (source, atLeast) -> {
                    throw new IOException("nothing to install");
                });
    }

    private static Bytes entry(long term, long number, String node) {
        Node registered =
                new Node(new NodeId(node), new StorageId("s"), node + ":1", node + ":2", "");
        return Bytes.ofOwned(
                StateCodec.entry(
                        new EntryStamp(term, number),
                        Evaluator.evaluate(
                                        io.kvasir.control.state.ClusterState.EMPTY,
                                        new Command.RegisterNode(registered))
                                .records()));
    }
}
