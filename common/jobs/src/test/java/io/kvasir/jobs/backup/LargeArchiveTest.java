package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.format.Span;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListBackupsResponse;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.Table;
import io.kvasir.routing.map.ClusterMap;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The pages of archives that one request to the store cannot list.
class LargeArchiveTest {
    private final CountedBucket bucket = new CountedBucket();
    private final BackupContext context =
            new BackupContext(
                    new MapTables(() -> ClusterMap.EMPTY),
                    null,
                    new Jobs(new MemoryJobStore(), () -> Instant.EPOCH),
                    new TreeMap<>(
                            Map.of(
                                    "main", new BackupStore(bucket, ArchiveKeys.NONE),
                                    "other",
                                            new BackupStore(
                                                    new CountedBucket(), ArchiveKeys.NONE))),
                    new Random(1),
                    Duration.ofSeconds(30),
                    _ -> 1);

    @Test
    void aPageCostsOneRequestForEachOfItsBackupsAndTwoListings() {
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 1500; i++) {
            ids.add(backUp("main", i, "Orders"));
            bucket.put("backup-data/" + ids.getLast() + "/items", new byte[0]);
        }
        bucket.resetCounts();

        assertThat(list(ListBackupsRequest.newBuilder().setIncludeUnreadable(true), false))
                .map(Backup::getId)
                .isEqualTo(ids);
        assertThat(bucket.requests).isLessThanOrEqualTo(15 * (101 + 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pagesOmitAndRepeatNoBackup(boolean isLate) {
        List<String> all = new ArrayList<>();
        List<String> rare = new ArrayList<>();
        for (int i = 0; i < 1200; i++) {
            String id =
                    backUp(
                            i % 3 == 0 ? "other" : "main",
                            2L * i,
                            i % 500 == 499 ? "Rare" : "Orders");
            if (i % 3 == 1) {
                // What a stale worker leaves below a tombstone.
                bucket.put("backups/" + id + "/deleted-0000000000000000", new byte[0]);
            } else {
                all.add(id);
                if (i % 500 == 499) {
                    rare.add(id);
                }
            }
            if (i % 400 == 7) {
                all.add(BackupCatalog.newId(2L * i + 1, context.random()));
                for (int object = 0; object < 1100; object++) {
                    bucket.put("backup-data/" + all.getLast() + "/" + object, new byte[0]);
                }
            }
        }

        assertThat(list(ListBackupsRequest.newBuilder().setIncludeUnreadable(true), isLate))
                .map(Backup::getId)
                .isEqualTo(all);
        assertThat(list(ListBackupsRequest.newBuilder().setTable("Rare"), isLate))
                .map(Backup::getId)
                .isEqualTo(rare)
                .isNotEmpty();
    }

    @Test
    void onlyABackupWithAnotherClustersKeyIsProtectedFromDeletion() {
        String foreign = BackupCatalog.newId(1, context.random());
        new BackupCatalog(new BackupStore(bucket, ArchiveKeys.of(List.of(ArchiveKeys.generate()))))
                .commit(
                        BackupManifest.newBuilder()
                                .setBackup(Backup.newBuilder().setId(foreign))
                                .build());
        String damaged = backUp("main", 2, "Orders");
        bucket.put("backups/" + damaged + "/manifest", new byte[1]);
        OnDemandBackups backups = new OnDemandBackups(context);

        backups.requireKey(backups.describe(damaged));
        assertThatThrownBy(() -> backups.requireKey(backups.describe(foreign)))
                .hasMessageContaining("which this cluster lacks");
    }

    @Test
    void aLatePageEndsBeforeItHasFoundAnything() {
        for (int i = 0; i < 400; i++) {
            backUp("main", i, "Orders");
        }
        for (var filter :
                List.of(
                        ListBackupsRequest.newBuilder().setTable("Rare"),
                        ListBackupsRequest.newBuilder().setScheduled(true))) {
            ListBackupsResponse page = new BackupPage(context, filter.build(), () -> true).read();

            assertThat(page.getBackupsList()).isEmpty();
            assertThat(page.getLastEvaluatedId()).isNotEmpty();
        }
    }

    @Test
    void aLatePageOfRecoverableTablesEndsAfterATable() {
        for (String place : List.of("main/b", "main/a", "other/a")) {
            String[] parts = place.split("/", 2);
            TableArchive table = context.tableArchive(parts[0], parts[1]);
            var manifest =
                    RecoveryManifest.newBuilder()
                            .setTable(Table.newBuilder().setName("Orders"))
                            .build();
            table.commit(new Span(Span.Kind.LOG, 1, 2), manifest);
        }
        RestorePoints points = new RestorePoints(context);
        var request = ListRecoverableTablesRequest.newBuilder();

        var first = points.recoverable(request.build(), () -> true);
        var last =
                points.recoverable(
                        request.setExclusiveStartId(first.getLastEvaluatedId()).build(),
                        () -> true);

        assertThat(first.getTablesList()).map(RecoveryStatus::getTableId).containsExactly("a", "a");
        assertThat(last.getTablesList()).map(RecoveryStatus::getTableId).containsExactly("b");
        assertThat(last.getLastEvaluatedId()).isEmpty();
    }

    private String backUp(String archive, long timeMs, String table) {
        String id = BackupCatalog.newId(timeMs, context.random());
        var backup = Backup.newBuilder().setId(id).setTable(Table.newBuilder().setName(table));
        context.catalog(archive).commit(BackupManifest.newBuilder().setBackup(backup).build());
        return id;
    }

    private List<Backup> list(ListBackupsRequest.Builder request, boolean isLate) {
        List<Backup> found = new ArrayList<>();
        do {
            ListBackupsResponse page =
                    new BackupPage(context, request.build(), () -> isLate).read();
            found.addAll(page.getBackupsList());
            request.setExclusiveStartId(page.getLastEvaluatedId());
        } while (!request.getExclusiveStartId().isEmpty());
        return found;
    }

    @Test
    void aBackupOfAnotherClusterIsProtectedUnlessThisOneHasReplacedIt() {
        BackupStore plain = context.store("main");
        BackupManifest.Builder manifest = BackupManifest.newBuilder();
        String foreign = BackupCatalog.newId(1, context.random());
        manifest.getBackupBuilder()
                .setId(foreign)
                .getTableBuilder()
                .setId("theirs")
                .setName("Orders");
        new BackupCatalog(plain).commit(manifest.setCluster(7).build());
        String released = BackupCatalog.newId(2, context.random());
        manifest.getBackupBuilder().setId(released);
        new BackupCatalog(plain).commit(manifest.clearCluster().build());
        OnDemandBackups backups = new OnDemandBackups(context);
        backups.requireOwn(backups.describe(released), 8);
        MapCopies.write(plain, 0, MapUpdate.newBuilder().setCluster(7).build());

        for (String id : List.of(foreign, released)) {
            assertThatThrownBy(() -> backups.requireOwn(backups.describe(id), 8))
                    .hasMessageContainingAll("cluster 0000000000000007", "--of-other-cluster");
            backups.requireOwn(backups.describe(id), 7);
        }
    }

    @Test
    void aClusterOwnsTheBackupsOfAllThatItHasReplaced() {
        var store = new BackupStore(bucket, ArchiveKeys.of(List.of(ArchiveKeys.generate())));
        var backups =
                new OnDemandBackups(
                        new BackupContext(
                                context.tables(),
                                null,
                                context.jobs(),
                                new TreeMap<>(Map.of("main", store)),
                                context.random(),
                                context.interval(),
                                _ -> 1));
        BackupManifest.Builder manifest = BackupManifest.newBuilder().setCluster(7);
        String id = BackupCatalog.newId(1, context.random());
        manifest.getBackupBuilder().setId(id);
        new BackupCatalog(store).commit(manifest.build());
        ArchivedSetup.Builder second = ArchivedSetup.newBuilder();
        var rebuild = second.getSetupBuilder().getRebuildBuilder().setSourceCluster(7);
        new ArchiveMarks(store, 8).writeSetup(second.build());

        backups.requireOwn(backups.describe(id), 8);

        rebuild.setIsCopy(true);
        new ArchiveMarks(store, 8).writeSetup(second.build());
        assertThatThrownBy(() -> backups.requireOwn(backups.describe(id), 8))
                .hasMessageContaining("--of-other-cluster");
    }
}
