package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.grpc.Server;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.archive.store.StoreAuthorities;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.v1.BackupAdminGrpc;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.ConfigurationGrpc;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.runtime.config.ConfigFile;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands that take the recovery file of cluster 1, against a scripted router of cluster 2.
class BackupSetupCommandTest {
    private static final ByteString KEY = ArchiveKeys.generate();

    @TempDir Path directory;
    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> changes = new CopyOnWriteArrayList<>();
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
                                (method, request) -> {
                                    if (method.matches(
                                            "ChangeBackupSetup|RestoreTable|UpdateTable")) {
                                        changes.add(request.toString());
                                    }
                                    requests.add(request.toString());
                                    calls.add(method);
                                    return responses.getOrDefault(method, "");
                                })
                        .serving(
                                List.of(
                                        BackupAdminGrpc.getServiceDescriptor(),
                                        BackupsGrpc.getServiceDescriptor(),
                                        TablesGrpc.getServiceDescriptor(),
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

    @ParameterizedTest
    @CsvSource({
        "stage:STARTED, backup rebuild --common, without --common",
        "stage:COMPLETE, backup rebuild --common, without --common",
        "stage:COMPLETE, backup rebuild --copy, without --copy",
        "stage:COMPLETE is_copy:true, backup rebuild, with --copy",
        "is_copy:true, backup rebuild --copy --users, without --users",
        "is_copy:true at_ms:1000, backup rebuild --copy --at 15m, with --at 1970-01-01T00:00:01Z",
        "is_copy:true tables:\"Orders\", backup rebuild --copy, with --table Orders",
        "stage:CONFIGURED at_common:true, backup rebuild, with --common"
    })
    void aRepeatedRebuildCannotChangeItsOptions(String rebuild, String command, String begun)
            throws IOException {
        archive("Orders");
        restores("Orders");
        describe("rebuild{source_cluster:1 %s}".formatted(rebuild));
        responses.put("ListTables", "tables:'Orders'");

        assertThat(run(command)).as("%s", output).isEqualTo(2);

        assertThat(output.toString(StandardCharsets.UTF_8)).contains(begun, "new cluster");
        assertThat(calls).isSubsetOf("DescribeBackupSetup", "ListTables");
    }

    @Test
    void aRebuildThatHasRestoredNothingCanDropCommon() throws IOException {
        archive("Orders");
        restores("Orders");
        describe("rebuild{source_cluster:1 at_common:true}");

        assertThat(run("backup rebuild")).as("%s", output).isZero();

        assertThat(changes.getFirst()).contains("source_cluster").doesNotContain("at_common");
    }

    @Test
    void aRebuildOfAChosenClusterSaysHowToUpdateTheFile() throws IOException {
        archive();
        describe("rebuild{source_cluster:1}");

        assertThat(run("backup rebuild --cluster " + new ClusterId(1))).isZero();

        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("backup setup --recovery-file " + file);
    }

    @Test
    void aRebuildRecordsItsOptions() throws IOException {
        archive();
        describe("rebuild{source_cluster:1}");
        responses.put("DescribeBackupSetup", "cluster:2 accepts_copy:true");

        assertThat(run("backup rebuild --common --copy")).as("%s", output).isZero();

        assertThat(changes.getFirst())
                .contains("at_common: true", "is_copy: true")
                .doesNotContain("lacks_data");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyTakesNoArchiveAndUsersOnlyOnRequestAndThenForgetsTheOriginal(boolean withUsers)
            throws IOException {
        archive("Orders");
        restores("Orders");
        try (ObjectStore objects = Archive.of(access).store()) {
            ConfigCopies.write(
                    new BackupStore(objects, ArchiveKeys.of(List.of(KEY))),
                    0,
                    TextFormat.parse(
                            """
                            cluster:1 users{version:1 text:'a-secret'}
                            settings{version:1 values{key:'archives' value:'a=file:/a'}
                              values{key:'encrypted-volumes' value:'true'} values{key:'audit' value:'all'}}
                            """,
                            ClusterConfig.class));
        }
        describe("rebuild{source_cluster:1 is_copy:true with_users:%s}".formatted(withUsers));

        assertThat(run("backup rebuild --copy" + (withUsers ? " --users" : "")))
                .as("%s", output)
                .isZero();

        String all = String.join("", requests);
        assertThat(all).contains("audit").doesNotContain("archives", "encrypted-volumes");
        assertThat(all.contains("a-secret")).isEqualTo(withUsers);
        assertThat(changes.getLast()).contains("forget_original: true");
    }

    @Test
    void aCopyRestoresTheChosenTablesToTheChosenTime() throws IOException {
        archive("Orders", "Other");
        restores("Orders");
        describe("rebuild{source_cluster:1 is_copy:true tables:'Orders' at_ms:1}");

        assertThat(run("backup rebuild --copy --table Orders --at 0000000000001"))
                .as("%s", output)
                .isZero();

        assertThat(changes.getFirst()).contains("Orders", "time_ms: 1");
        assertThat(String.join("", changes)).doesNotContain("Other");
    }

    @Test
    void aCopyKeepsTheArchiveForAFailedTableAndSaysSo() throws IOException {
        archive("Done", "Failed");
        restores("Done");
        describe("rebuild{source_cluster:1 is_copy:true}");

        assertThat(run("backup rebuild --copy")).isEqualTo(1);

        assertThat(String.join("", changes)).doesNotContain("forget_original");
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("kvasir backup forget");
    }

    @ParameterizedTest
    @CsvSource({
        "accepts_copy:true, --copy --table Typo, Typo",
        "accepts_copy:true, --copy --at 15m --common, either",
        "accepts_copy:true, --table Orders, need --copy",
        "accepts_copy:false, --copy, level 12"
    })
    void aCopyThatCannotWorkChangesNothing(String status, String options, String reason)
            throws IOException {
        archive("Orders");
        responses.put("DescribeBackupSetup", "cluster:2 " + status);

        assertThat(run("backup rebuild " + options)).isEqualTo(2);

        assertThat(output.toString(StandardCharsets.UTF_8)).contains(reason);
        assertThat(changes).isEmpty();
    }

    @Test
    void aRebuildFromAnUnfinishedRebuildNamesItsSourceAndIsALoss() throws IOException {
        access =
                access.toBuilder()
                        .setRebuild(BackupSetup.Rebuild.newBuilder().setSourceCluster(7))
                        .build();
        archive();
        describe("rebuild{source_cluster:1 lacks_data:true}");
        responses.put("DescribeBackupSetup", "cluster:2");

        assertThat(run("backup rebuild")).as("%s", output).isEqualTo(1);

        assertThat(changes.getFirst()).contains("lacks_data: true");
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("--cluster " + new ClusterId(7));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void movingTheArchiveOutdatesEarlierFiles(boolean isRepeat) throws IOException {
        describe("rebuild{source_cluster:1}");
        if (isRepeat) {
            new RecoveryFile(new ClusterId(2), access.toBuilder().setLocation("file:/old").build())
                    .write(file);
        } else {
            responses.compute(
                    "DescribeBackupSetup", (_, status) -> status.replace("/archive/'", "/old/'"));
        }

        assertThat(run("backup setup " + access.getLocation() + " --recovery-file")).isZero();

        assertThat(output.toString(StandardCharsets.UTF_8)).contains("replace every copy");
    }

    @Test
    void aSuccessorThatLostItsSetupLearnsHowToUseItsFile() {
        describe("");
        responses.put("DescribeBackupSetup", "cluster:2");
        assertThat(run("backup setup --recovery-file")).isEqualTo(2);
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("--key-file " + file, "A copy must not take that cluster's keys");

        String advised =
                "backup setup %s --recovery-file %s --key-file"
                        .formatted(access.getLocation(), directory.resolve("new"));
        assertThat(run(advised)).isZero();
    }

    @Test
    void remembersThatTheScheduleWasSkipped() {
        describe("rebuild{source_cluster:1} skips_schedule:true");
        responses.compute(
                "DescribeBackupSetup", (_, status) -> status.replace("skips_schedule:true", ""));
        assertThat(run("backup setup --no-schedule --recovery-file")).isZero();
        assertThat(changes.getLast()).contains("skips_schedule: true");

        describe("skips_schedule:true");
        assertThat(run("backup setup --rotate-key --recovery-file")).isZero();

        assertThat(changes.getLast()).contains("skips_schedule: true");
        assertThat(calls).doesNotContain("ChangeSettings");
    }

    @Test
    void startsNoScheduleIfOnlyTheArchiveRemembersThatItWasSkipped() throws IOException {
        new RecoveryFile(new ClusterId(2), access).write(file);
        describe("skips_schedule:true");
        responses.put("DescribeBackupSetup", "cluster:2");

        assertThat(run("backup setup --recovery-file")).as("%s", output).isZero();

        assertThat(calls).doesNotContain("ChangeSettings");
    }

    @Test
    void anOlderFileDoesNotBringItsCredentialsBack() throws IOException {
        access =
                access.toBuilder()
                        .setLocation("s3://b/p?endpoint=http://localhost:" + router.getPort())
                        .setAccessKeyId("id")
                        .setSecretAccessKey("current")
                        .build();
        describe("");
        new RecoveryFile(new ClusterId(2), access.toBuilder().setSecretAccessKey("old").build())
                .write(file);

        assertThat(run("backup setup --recovery-file")).isEqualTo(2);
        assertThat(run("backup setup --rotate-key --recovery-file")).isEqualTo(2);
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("--new-credentials");
        assertThat(changes).isEmpty();

        Path credentials =
                Files.writeString(
                        directory.resolve("credentials"),
                        "[default]\naws_access_key_id = id\naws_secret_access_key = current\n");
        assertThat(run("backup setup --credentials-file " + credentials + " --recovery-file"))
                .isZero();
        assertThat(run("backup setup --recovery-file")).isZero();
        assertThat(RecoveryFile.read(file).access().getSecretAccessKey()).isEqualTo("current");
    }

    @Test
    void theStoresAuthorityIsKeptUntilTheArchiveMovesToAnotherStore() throws IOException {
        String endpoint = "?endpoint=https://localhost:" + router.getPort();
        access =
                access.toBuilder()
                        .setLocation("s3://b/p" + endpoint)
                        .setAccessKeyId("id")
                        .setSecretAccessKey("secret")
                        .build();
        describe("");
        new RecoveryFile(new ClusterId(2), access).write(file);
        Path authority = CertificateAuthority.create(directory.resolve("ca")).certificate();
        List<ByteString> certificates = StoreAuthorities.read("test", authority);

        assertThat(run("backup setup --ca-file " + file + " --recovery-file")).isEqualTo(2);
        assertThat(run("backup setup --ca-file " + authority + " --recovery-file")).isZero();
        assertThat(changes.getLast()).contains("authorities:");
        assertThat(RecoveryFile.read(file).access().getAuthoritiesList())
                .hasSize(1)
                .isEqualTo(certificates);

        describe("authorities:'" + TextFormat.escapeBytes(certificates.getFirst()) + "'");
        assertThat(run("backup setup --rotate-key --recovery-file")).isZero();
        assertThat(RecoveryFile.read(file).access().getAuthoritiesList()).isEqualTo(certificates);

        assertThat(run("backup setup " + directory.resolve("archive") + " --recovery-file"))
                .isZero();
        assertThat(RecoveryFile.read(file).access().getAuthoritiesList()).isEmpty();
    }

    @Test
    void aSetupSealsAndConfirmsOnlyForANewKey() throws IOException {
        describe("");
        responses.put("DescribeBackupSetup", "cluster:2 accepts_authorities:true");
        String setup = "backup setup " + access.getLocation();
        assertThat(run(setup + " --recovery-file " + directory.resolve("new") + " --key-file"))
                .isZero();
        assertThat(calls).doesNotContain("SealArchive", "ConfirmArchive");

        Files.delete(file);
        assertThat(run(setup + " --recovery-file")).isZero();
        assertThat(calls).containsOnlyOnce("SealArchive");
        assertThat(RecoveryFile.read(file).isSealed()).isFalse();

        responses.put("DescribeSeal", "state:SEALED");
        assertThat(run(setup + " --recovery-file")).isZero();
        responses.put("DescribeSeal", "");
        assertThat(run(setup + " --recovery-file")).isZero();
        assertThat(calls).containsOnlyOnce("SealArchive", "ConfirmArchive");
        assertThat(RecoveryFile.read(file).isSealed()).isTrue();
    }

    @Test
    void aFirstKeyDoesNotRelyOnTheSealOfAKeyThatWasGivenUp() throws IOException {
        describe("");
        responses.put("DescribeBackupSetup", "cluster:2 accepts_authorities:true");
        responses.put("DescribeSeal", "state:SEALED");
        Files.delete(file);

        assertThat(run("backup setup " + access.getLocation() + " --recovery-file")).isZero();

        assertThat(calls).containsOnlyOnce("SealArchive");
    }

    @Test
    void aRebuildAcceptsUnencryptedObjectsOnlyOnRequestAndWithoutASeal() throws IOException {
        archive();
        describe("rebuild{source_cluster:1}");
        assertThat(run("backup rebuild")).isZero();
        assertThat(changes).noneMatch(each -> each.contains("accepts_unencrypted"));

        assertThat(run("backup rebuild --accept-unencrypted")).isZero();
        assertThat(changes).anyMatch(each -> each.contains("accepts_unencrypted: true"));

        new RecoveryFile(new ClusterId(1), access, true).write(file);
        assertThat(run("backup rebuild --accept-unencrypted")).isEqualTo(2);
    }

    @Test
    void aRebuildRejectsAnUnencryptedMap() throws IOException {
        try (ObjectStore objects = Archive.of(access).store()) {
            new ArchiveMarks(new BackupStore(objects, ArchiveKeys.of(List.of(KEY))), 1)
                    .writeSetup(ArchivedSetup.newBuilder().setSetup(access).build());
            MapCopies.write(
                    new BackupStore(objects, ArchiveKeys.NONE),
                    0,
                    MapUpdate.newBuilder().setCluster(1).setVersion(9).build());
        }
        describe("rebuild{source_cluster:1}");

        assertThat(run("backup rebuild")).isEqualTo(1);

        assertThat(output.toString(StandardCharsets.UTF_8)).contains("may be forged");
        assertThat(calls).containsOnly("DescribeBackupSetup");
    }

    @Test
    void aRebuildTakesNamesAndTagsFromTheMap() throws IOException {
        String table =
                "name:'Orders' id:'t1' keyspace:9 state:ACTIVE key_schema{partition_key{name:'id' type:S}} settings{on_demand{} tags{key:'%s' value:'x'}}";
        try (ObjectStore objects = Archive.of(access).store()) {
            BackupStore store = new BackupStore(objects, ArchiveKeys.of(List.of(KEY)));
            new ArchiveMarks(store, 1)
                    .writeSetup(ArchivedSetup.newBuilder().setSetup(access).build());
            MapCopies.write(
                    store,
                    0,
                    TextFormat.parse(
                            "cluster:1 tables{" + table.formatted("secret") + "}",
                            MapUpdate.class));
        }
        describe("rebuild{source_cluster:1}");
        responses.put(
                "ListRecoverableTables",
                """
                tables{table:'Orders' table_id:'t1' windows{from_ms:1 to_ms:2}}
                tables{table:'Forged' table_id:'t1' windows{from_ms:1 to_ms:2}}
                """);
        String restored = "table{" + table.formatted("forged") + "}";
        List.of("RestoreTable", "DescribeRestore")
                .forEach(each ->
                        responses.put(each, "state:COMPLETED source{table_id:'t1'} " + restored));
        List.of("DescribeTable", "UpdateTable").forEach(each -> responses.put(each, restored));

        assertThat(run("backup rebuild")).as("%s", output).isZero();

        assertThat(String.join("", changes))
                .contains("target_table: \"Orders\"", "key: \"secret\"", "tags_removed: \"forged\"")
                .doesNotContain("Forged");
    }

    @Test
    void aRebuildReportsATableOfWhichOnlyTheDeletedSourceIsArchived() throws IOException {
        try (ObjectStore objects = Archive.of(access).store()) {
            BackupStore store = new BackupStore(objects, ArchiveKeys.of(List.of(KEY)));
            new ArchiveMarks(store, 1)
                    .writeSetup(ArchivedSetup.newBuilder().setSetup(access).build());
            MapCopies.write(
                    store,
                    0,
                    TextFormat.parse(
                            """
                            cluster:1 tables{name:'Orders' id:'t2' keyspace:9 state:ACTIVE
                              key_schema{partition_key{name:'id' type:S}} settings{on_demand{}}
                              managed{restore_summary{source_table:'Orders' source_table_id:'t1'}}}
                            """,
                            MapUpdate.class));
        }
        describe("rebuild{source_cluster:1}");
        responses.put(
                "ListRecoverableTables",
                "tables{table:'Orders' table_id:'t1' deleted:true windows{from_ms:1 to_ms:2}}");

        assertThat(run("backup rebuild")).as("%s", output).isEqualTo(1);

        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("table Orders is not in the archive");
        assertThat(changes.getLast()).contains("lacks_data: true");
    }

    @Test
    void aRebuildRecordsItsTablesBeforeItLetsClientsIn() throws IOException {
        archive("Done", "Failed");
        restores("Done");
        describe("rebuild{source_cluster:1}");

        assertThat(run("backup rebuild")).as("%s", output).isEqualTo(1);

        assertThat(calls.subList(calls.indexOf("ChangeBackupSetup"), calls.size()))
                .anyMatch(call -> call.endsWith("Settings"))
                .doesNotContain("RestoreTable", "UpdateTable");
        assertThat(changes.get(changes.size() - 2))
                .contains("TABLES_TRIED", "unfinished_tables: \"Failed\"");
        assertThat(changes.getLast())
                .contains("CONFIGURED", "unfinished_tables: \"Failed\"")
                .doesNotContain("Done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TABLES_TRIED", "CONFIGURED"})
    void aRepeatedRebuildDoesNotRestoreADeletedTable(String stage) throws IOException {
        archive("Deleted", "Failed");
        restores("Failed");
        describe("rebuild{source_cluster:1 stage:%s unfinished_tables:'Failed'}".formatted(stage));

        assertThat(run("backup rebuild")).as("%s", output).isZero();

        assertThat(String.join("", changes))
                .contains("target_table: \"Failed\"", "expires")
                .doesNotContain("Deleted");
        assertThat(changes.getLast()).contains("COMPLETE").doesNotContain("unfinished_tables");
        assertThat(calls.stream().anyMatch(call -> call.endsWith("Settings")))
                .isEqualTo(stage.equals("TABLES_TRIED"));
    }

    @Test
    void aRepeatedRebuildKeepsAFinishedTableAndRemembersALoss() throws IOException {
        archive("Done");
        restores("Done");
        describe("rebuild{source_cluster:1 stage:TABLES_TRIED lacks_data:true}");

        assertThat(run("backup rebuild")).as("%s", output).isEqualTo(1);

        assertThat(calls).doesNotContain("RestoreTable", "UpdateTable");
        assertThat(changes.getLast()).contains("COMPLETE", "lacks_data: true");
    }

    @Test
    void aRebuildLetsNoClientInIfItCannotRecordAllFailures() throws IOException {
        archive(IntStream.rangeClosed(0, 1000).mapToObj(n -> "Table" + n).toArray(String[]::new));
        restores("Other");
        describe("rebuild{source_cluster:1}");

        assertThat(run("backup rebuild")).isEqualTo(1);

        assertThat(calls.stream().distinct())
                .contains("RestoreTable")
                .noneMatch(call -> call.endsWith("Settings") || call.equals("ChangeBackupSetup"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"key_ids:'", "credentials_digest:'", "location:'"})
    void aRepeatedRebuildRejectsAnOutdatedFileBeforeAnyChange(String field) throws IOException {
        archive("Failed");
        restores("Failed");
        describe("rebuild{source_cluster:1 stage:CONFIGURED unfinished_tables:'Failed'}");
        responses.compute("DescribeBackupSetup", (_, status) -> status.replace(field, field + "0"));

        assertThat(run("backup rebuild")).as("%s", output).isEqualTo(2);

        assertThat(output.toString(StandardCharsets.UTF_8)).contains("outdated");
        assertThat(calls).containsOnly("DescribeBackupSetup");
    }

    @Test
    void aRebuildContinuesWithTheFileOfALaterRotation() throws IOException {
        archive("Failed");
        restores("Failed");
        describe("rebuild{source_cluster:1 stage:CONFIGURED unfinished_tables:'Failed'}");
        assertThat(run("backup rebuild")).as("%s", output).isZero();
        ByteString digest =
                TextFormat.parse(
                                changes.getLast()
                                        .lines()
                                        .filter(line -> line.contains("source_digest"))
                                        .findFirst()
                                        .orElseThrow(),
                                BackupSetup.Rebuild.class)
                        .getSourceDigest();
        ByteString rotated = ArchiveKeys.generate();
        access = access.toBuilder().setKeys(0, rotated).build();
        try (ObjectStore objects = Archive.of(access).store()) {
            new ArchiveMarks(new BackupStore(objects, ArchiveKeys.of(List.of(rotated))), 2)
                    .writeSetup(
                            ArchivedSetup.newBuilder()
                                    .setSetup(
                                            access.toBuilder()
                                                    .addKeys(KEY)
                                                    .setRebuild(
                                                            BackupSetup.Rebuild.newBuilder()
                                                                    .setSourceCluster(1)
                                                                    .setSourceDigest(digest)))
                                    .build());
        }
        new RecoveryFile(new ClusterId(2), access).write(file);
        describe("rebuild{source_cluster:1 stage:CONFIGURED unfinished_tables:'Failed'}");

        assertThat(run("backup rebuild")).as("%s", output).isZero();
        assertThat(changes.getLast()).contains("COMPLETE");

        describe("rebuild{source_cluster:1 stage:COMPLETE}");
        assertThat(run("backup rebuild")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSourceThatStandsInIsALossUnlessTheTableOptedOut(boolean optedOut) throws IOException {
        archiveMap(
                """
                tables{name:'Orders' id:'t2' keyspace:9 state:ACTIVE
                  key_schema{partition_key{name:'id' type:S}} settings{on_demand{}}
                  managed{declines_recovery:%s
                    restore_summary{source_table:'Orders' source_table_id:'Orders'}}}
                """
                        .formatted(optedOut));
        responses.put(
                "ListRecoverableTables",
                "tables{table:'Orders' table_id:'Orders' windows{from_ms:1 to_ms:2}}");
        restores("Orders");
        describe("rebuild{source_cluster:1}");

        assertThat(run("backup rebuild")).as("%s", output).isEqualTo(optedOut ? 0 : 1);

        assertThat(output.toString(StandardCharsets.UTF_8)).contains("lacks the writes since");
        assertThat(changes.getLast()).contains("COMPLETE");
        assertThat(changes.getLast().contains("lacks_data: true")).isEqualTo(!optedOut);
    }

    @Test
    void aRebuildConfirmsItsArchiveAfterItHasReplacedTheAdministrators() throws IOException {
        archive();
        archiveConfig("users{version:1 text:'{}'}");
        describe("rebuild{source_cluster:1}");
        responses.put("PutUsers", "withholds_secrets:true kept_user:'ann'");

        assertThat(run("backup rebuild")).as("%s", output).isZero();
        assertThat(calls).containsSubsequence("PutUsers", "ConfirmArchive", "ChangeBackupSetup");
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("user ann keeps your key");
    }

    @Test
    void aRestoreOfTheSettingsLeavesOutTheOldDisksEncryption() throws IOException {
        archiveConfig(
                "settings{version:1 values{key:'encrypted-volumes' value:'true'} values{key:'audit' value:'all'}}");

        assertThat(
                        runWithoutFile(
                                "cluster restore-config --apply --archive "
                                        + access.getLocation()
                                        + "?key-file="
                                        + file))
                .as("%s", output)
                .isZero();
        assertThat(String.join("", requests)).contains("audit").doesNotContain("encrypted-volumes");
    }

    @Test
    void aRestoreFromAServersCopyKeepsItsWithholding() throws IOException {
        Path copy = directory.resolve("map.config");
        new ConfigFile(copy)
                .write(
                        TextFormat.parse(
                                "cluster:1 users{version:1 text:'{\"users\":{}}' withholding{}}",
                                ClusterConfig.class));
        responses.put("PutUsers", "withholds_secrets:true");

        assertThat(runWithoutFile("cluster restore-config --apply --copy " + copy))
                .as("%s", output)
                .isZero();
        assertThat(requests.getLast()).contains("withholds_secrets: true");
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("kvasir backup confirm");
    }

    @Test
    void aRecoveryTakesNoMapFromARetiredKey() throws IOException {
        archive();
        new RecoveryFile(
                        new ClusterId(1),
                        access.toBuilder().setKeys(0, ArchiveKeys.generate()).addKeys(KEY).build())
                .write(file);

        assertThat(
                        runWithoutFile(
                                "cluster recover --archive "
                                        + access.getLocation()
                                        + "?key-file="
                                        + file))
                .isOne();
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("retired key");
    }

    @Test
    void deletesAnotherClustersBackupOnlyOnRequest() {
        assertThat(runWithoutFile("backup delete 01700000000000-0123abcd"))
                .as("%s", output)
                .isZero();
        assertThat(requests.getLast()).doesNotContain("of_other_cluster");
        assertThat(runWithoutFile("backup delete 01700000000000-0123abcd --of-other-cluster"))
                .isZero();
        assertThat(requests.getLast()).contains("of_other_cluster: true");
    }

    @Test
    void theListNamesTheTablesWithoutRecovery() {
        responses.put("ListRecoverableTables", "tables_without_recovery:['Carts','Sessions']");
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);

        Kvasir.run(
                Screen.plain(stream, stream),
                "backup",
                "list",
                "-e",
                "localhost:" + router.getPort());

        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("recovery is off for Carts, Sessions");
    }

    private void archiveConfig(String documents) throws IOException {
        try (ObjectStore objects = Archive.of(access).store()) {
            ConfigCopies.write(
                    new BackupStore(objects, ArchiveKeys.of(List.of(KEY))),
                    0,
                    TextFormat.parse("cluster:1 " + documents, ClusterConfig.class));
        }
    }

    /// Archives cluster 1 with these tables. Each has its name as its id, and a TTL.
    private void archive(String... names) throws IOException {
        StringBuilder tables = new StringBuilder();
        StringBuilder recoverable = new StringBuilder();
        for (String name : names) {
            tables.append("tables{%s}".formatted(table(name, "time_to_live_attribute:'expires'")));
            recoverable.append(
                    "tables{table:'%s' table_id:'%1$s' windows{from_ms:1 to_ms:2}}"
                            .formatted(name));
        }
        archiveMap(tables.toString());
        responses.put("ListRecoverableTables", recoverable.toString());
    }

    private void archiveMap(String tables) throws IOException {
        try (ObjectStore objects = Archive.of(access).store()) {
            BackupStore store = new BackupStore(objects, ArchiveKeys.of(List.of(KEY)));
            new ArchiveMarks(store, 1)
                    .writeSetup(ArchivedSetup.newBuilder().setSetup(access).build());
            MapCopies.write(store, 0, TextFormat.parse("cluster:1 " + tables, MapUpdate.class));
        }
    }

    private static String table(String name, String settings) {
        return "name:'%s' id:'%1$s' keyspace:9 state:ACTIVE key_schema{partition_key{name:'id' type:S}} settings{on_demand{} %s}"
                .formatted(name, settings);
    }

    /// Lets the restore of this table succeed, and that of every other table fail.
    private void restores(String name) {
        String table = "table{" + table(name, "") + "}";
        String restore = "state:COMPLETED source{table_id:'%s'} %s".formatted(name, table);
        List.of("RestoreTable", "DescribeRestore").forEach(each -> responses.put(each, restore));
        List.of("DescribeTable", "UpdateTable").forEach(each -> responses.put(each, table));
    }

    private void describe(String rebuild) {
        String status =
                "cluster:2 accepts_copy:true credentials_digest:'%s' key_ids:'%s' setup{archive:'backups' location:'%s' %s}"
                        .formatted(
                                RecoveryFile.credentialsDigest(access, access.getKeys(0)),
                                ArchiveKeys.of(access.getKeysList()).ids().getFirst(),
                                access.getLocation(),
                                rebuild);
        responses.put("DescribeBackupSetup", status);
        responses.put("ChangeBackupSetup", status);
    }

    private int run(String line) {
        return runWithoutFile(line + " " + file);
    }

    private int runWithoutFile(String line) {
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        return Kvasir.run(
                Screen.plain(stream, stream),
                (line + " -e localhost:" + router.getPort()).split(" ", -1));
    }
}
