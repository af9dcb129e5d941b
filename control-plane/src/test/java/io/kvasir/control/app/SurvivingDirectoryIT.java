package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.log.ControlStateMachine;
import io.kvasir.control.log.StateSource;
import io.kvasir.control.log.StoredState;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.ratis.storage.StoredLog;
import io.kvasir.routing.ControlPlaneCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of reading the tables from the directory of a control plane that is gone.
class SurvivingDirectoryIT {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir Path directory;
    private final List<String> warnings = new ArrayList<>();

    @Test
    void readsTheSnapshotTheLogAndTheJournal() throws Exception {
        Path data = directory.resolve("data");
        Path crashed = directory.resolve("crashed");
        try (ControlPlane control = ControlPlane.start(ControlPlaneConfigs.single(data, 1, 1))) {
            create(control, "first");
        }
        assertThat(tables(data)).containsExactly("first");

        Files.createDirectory(crashed);
        try (ControlStateMachine machine =
                ControlStateMachine.open(
                        crashed, (_, _) -> StateSource.Copy.withoutMembership(new byte[0]))) {
            StoredLog.read(data.resolve("raft"), GroupId.CONTROL_PLANE, 0, machine::apply);
            machine.flush().join();
        }
        assertThat(tables(crashed)).containsExactly("first");

        try (ControlPlane control = ControlPlane.start(ControlPlaneConfigs.single(data, 1, 1))) {
            create(control, "second");

            copy(data, crashed, "raft/log");
            assertThat(tables(crashed)).containsExactly("first", "second");

            // A power loss keeps only the journal's copy of an entry.
            create(control, "third");
            copy(data, crashed, "raft/journal");
        }
        assertThat(tables(crashed)).containsExactly("first", "second", "third");
        assertThat(warnings).isEmpty();

        Files.write(crashed.resolve("state.snapshot"), new byte[100]);
        assertThat(tables(crashed)).containsExactly("first", "second", "third");
        assertThat(warnings).singleElement().asString().contains("using the log alone");
    }

    private Stream<String> tables(Path data) throws IOException {
        return StoredState.read(data, warnings::add).tables().keySet().stream()
                .map(TableName::value);
    }

    private static void create(ControlPlane control, String table) {
        try (ControlPlaneCalls calls = new ControlPlaneCalls(List.of(control.grpcAddress()))) {
            calls.repeat(
                    TablesGrpc.getCreateTableMethod(),
                    CreateTableRequest.newBuilder()
                            .setTable(table)
                            .setClientRequestToken(table)
                            .setKeySchema(ClusterCodec.toWire(KeySchema.of("id", KeyType.S)))
                            .build(),
                    WAIT);
        }
    }

    private static void copy(Path from, Path to, String part) throws IOException {
        try (Stream<Path> files = Files.walk(from.resolve(part))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
    }
}
