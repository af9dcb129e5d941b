package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.v1.BackupAdminGrpc;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.ConfigurationGrpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands that take the recovery file of cluster 1, against a scripted router of cluster 2.
class BackupSetupCommandTest {
    private static final ByteString KEY = ArchiveKeys.generate();

    @TempDir Path directory;
    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private BackupSetup access;
    private Path file;
    private Server router;

    @BeforeEach
    void start() throws IOException {
        access =
                BackupSetup.newBuilder()
                        .setArchive("backups")
                        .setLocation(
                                ArchiveLocation.of(
                                        Files.createDirectory(directory.resolve("archive"))))
                        .addKeys(KEY)
                        .build();
        file = directory.resolve("recovery.txt");
        new RecoveryFile(new ClusterId(1), access).write(file);
        router =
                new ScriptedRouter(
                                (method, _) -> {
                                    calls.add(method);
                                    return responses.getOrDefault(method, "");
                                })
                        .serving(
                                List.of(
                                        BackupAdminGrpc.getServiceDescriptor(),
                                        BackupsGrpc.getServiceDescriptor(),
                                        ConfigurationGrpc.getServiceDescriptor()))
                        .start();
    }

    @AfterEach
    void stop() {
        router.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rebuild{source_cluster:1 is_copy:true}", ""})
    void aClusterThatOnlySharesTheKeyDoesNotOverwriteTheFile(String rebuild) throws IOException {
        describe(rebuild);

        assertThat(run("backup setup --rotate-key --recovery-file")).isEqualTo(2);

        assertThat(RecoveryFile.read(file).cluster().value()).isEqualTo(1);
        assertThat(calls).doesNotContain("ChangeBackupSetup");
    }

    @Test
    void aSuccessorTakesTheFileOverAndGetsASchedule() throws IOException {
        describe("rebuild{source_cluster:1}");

        assertThat(run("backup setup --recovery-file")).isZero();

        assertThat(RecoveryFile.read(file).cluster().value()).isEqualTo(2);
        assertThat(calls).contains("ChangeSettings");
    }

    @Test
    void keepsAScheduleFromTheRoutersOwnSettings() {
        describe("rebuild{source_cluster:1}");
        responses.put("DescribeSchedule", "schedule:'monthly=12'");

        assertThat(run("backup setup --recovery-file")).isZero();

        assertThat(calls).doesNotContain("ChangeSettings");
    }

    @Test
    void repeatingARebuildThatLostDataDoesNotSucceed() throws IOException {
        try (ObjectStore objects = Archive.of(access).store()) {
            new ArchiveMarks(new BackupStore(objects, ArchiveKeys.of(List.of(KEY))), 1)
                    .writeSetup(ArchivedSetup.newBuilder().setSetup(access).build());
        }
        describe("rebuild{source_cluster:1 stage:COMPLETE}");
        assertThat(run("backup rebuild")).isZero();

        describe("rebuild{source_cluster:1 stage:COMPLETE lacks_data:true}");
        assertThat(run("backup rebuild")).isEqualTo(1);
    }

    private void describe(String rebuild) {
        String status =
                "cluster:2 key_ids:'%s' setup{archive:'backups' location:'%s' %s}"
                        .formatted(
                                ArchiveKeys.of(List.of(KEY)).ids().getFirst(),
                                access.getLocation(),
                                rebuild);
        responses.put("DescribeBackupSetup", status);
        responses.put("ChangeBackupSetup", status);
    }

    private int run(String line) {
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        return Kvasir.run(
                Screen.plain(stream, stream),
                (line + " " + file + " -e localhost:" + router.getPort()).split(" ", -1));
    }
}
