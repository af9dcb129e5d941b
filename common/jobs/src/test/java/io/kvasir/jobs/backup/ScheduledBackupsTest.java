package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.archive.format.Span;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.jobs.schedule.ScheduleHealth;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport.Verdict;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ScheduleStatus;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.Caller;
import io.kvasir.routing.map.ClusterMap;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Scenarios of [ScheduleJob], [HistoryJob] and [ScheduleWatcher], from a Monday afternoon on.
class ScheduledBackupsTest {
    private final ScheduledCluster cluster = new ScheduledCluster(1, "2027-01-04T15:00:00Z");
    private final ScheduledCluster.Router router = cluster.routers.getFirst();

    @BeforeEach
    void createTable() {
        cluster.createTable("Orders");
    }

    @Test
    void keepsTheFirstBackupsOfDaysWeeksAndMonths() {
        run("daily=3,weekly=2,monthly=2,at=03:00", 73);

        assertThat(days("Orders"))
                .containsExactly("02-01", "03-01", "03-07", "03-14", "03-16", "03-17", "03-18");
        assertThat(cluster.backups("Orders").getLast().getName())
                .isEqualTo("scheduled-20270318-030000");
        assertThat(Instant.ofEpochMilli(status().getNextRunMs())).isEqualTo("2027-03-19T03:00:00Z");
        assertThat(ScheduleHealth.of(status(), true))
                .map(each -> each.getVerdict() + " " + each.getReason())
                .containsExactly(
                        "HEALTHY backups: the newest restorable state is at most 12 h old (table Orders)");
    }

    @Test
    void runsOnceAfterAnOutageAndDeletesOne() {
        run("daily=3", 5);
        cluster.nowMs += Duration.ofDays(20).toMillis();
        assertThat(cluster.health()).contains("backup-missed");
        cluster.run(Duration.ofHours(1));

        assertThat(days("Orders")).containsExactly("01-08", "01-09", "01-29");
        assertThat(cluster.health()).containsExactly("backup-age");
    }

    @Test
    void finishesJobsThatWereCreatedWhileTheClockWasAhead() {
        Caller caller = Caller.anonymous("test", Deadline.after(1, TimeUnit.MINUTES));
        cluster.backUp("Orders", "old");
        cluster.run(Duration.ofMinutes(1));
        cluster.jumpMs = Duration.ofDays(365).toMillis();
        var _ =
                new OnDemandBackups(router.context)
                        .delete(cluster.backups("Orders").getFirst(), caller);
        cluster.backUp("Orders", "new");
        cluster.jumpMs = 0;

        cluster.run(Duration.ofMinutes(30));

        assertThat(cluster.backups("Orders")).map(Backup::getName).containsExactly("new");
    }

    @Test
    void routerWhoseClockIsBehindTakesNoJobForStranded() {
        run("daily=3", 1);
        List<Job> before = cluster.store.running();
        router.offsetMs = -Duration.ofDays(365).toMillis();
        BackupWatcher watcher = new BackupWatcher(router.context, () -> ClusterMap.EMPTY);

        watcher.resumeStrandedJobs(0);
        watcher.resumeStrandedJobs(cluster.nowMs);

        assertThat(cluster.store.running()).isNotEmpty().isEqualTo(before);
    }

    @Test
    void leavesADeletedTableItsNewestBackup() {
        run("daily=3", 5);
        cluster.deleteTable("Orders");
        cluster.run(Duration.ofDays(1));
        assertThat(days("Orders")).containsExactly("01-08", "01-09");

        cluster.run(Duration.ofDays(9));
        assertThat(days("Orders")).containsExactly("01-09");
        assertThat(cluster.store.list(HistoryJob.KIND, "")).isEmpty();
    }

    @Test
    void appliesASmallerCountWithTheNextBackupAndNothingWhenOff() {
        run("daily=5", 6);
        cluster.schedule = Schedule.parse("daily=1");
        cluster.run(Duration.ofHours(2));
        assertThat(days("Orders")).hasSize(5);

        run("off", 3);
        assertThat(days("Orders")).hasSize(5);
        assertThat(cluster.health()).isEmpty();

        run("daily=1", 1);
        assertThat(days("Orders")).containsExactly("01-13", "01-14");
    }

    @Test
    void freesAFullArchiveByASmallerCount() {
        run("daily=5", 6);
        cluster.isArchiveFull = true;
        run("daily=5", 3);
        assertThat(days("Orders")).hasSize(5);
        assertThat(cluster.store.list(BackupJob.KIND, "")).hasSizeLessThanOrEqualTo(3);
        assertThat(ScheduleHealth.of(status(), true).getFirst())
                .returns(Verdict.DEGRADED, HealthProblem::getVerdict)
                .matches(problem -> problem.getReason().contains("no space left"));
        assertThat(ScheduleHealth.of(status(), false).getFirst().getVerdict())
                .isEqualTo(Verdict.HEALTHY);

        run("daily=2", 1);
        assertThat(days("Orders")).containsExactly("01-09", "01-10");
    }

    @Test
    void findsCorruptAndLostBackups() {
        run("daily=4,monthly=2", 3);
        List<Backup> backups = cluster.backups("Orders");
        cluster.corrupt(backups.getFirst().getId());
        run("daily=4,monthly=2", 4);
        assertThat(cluster.health()).contains("backup-damaged");
        assertThat(status().getFindings(0)).contains(backups.getFirst().getId(), "corrupt");

        delete(backups.getFirst());
        run("daily=4,monthly=2", 1);
        assertThat(cluster.health()).containsExactly("backup-age");

        cluster.backups("Orders")
                .forEach(lost -> router.context.catalog("").delete(lost.getId(), 0));
        run("daily=4,monthly=2", 1);
        assertThat(status().getFindings(0)).endsWith("is no longer in the archive");
        assertThat(status().getBackups()).isEqualTo(1);
    }

    @Test
    void findsLostObjectsOfPointInTimeRecovery() {
        cluster.enableRecovery("Orders");
        TableArchive table = router.context.tableArchive("main", "id-1");
        var manifest = RecoveryManifest.newBuilder();
        manifest.addFilesBuilder().setName("recovery/id-1/data/lost");
        table.commit(new Span(Span.Kind.BASE, 1, 2), manifest.build());
        run("daily=1", 1);

        assertThat(status().getFindings(0)).startsWith("point-in-time recovery: ");
    }

    @Test
    void keepsABackupThatIsBeingRestored() {
        run("daily=1", 1);
        cluster.restoring.add(cluster.backups("Orders").getLast().getId());
        run("daily=1", 2);
        assertThat(days("Orders")).containsExactly("01-05", "01-07");

        cluster.restoring.clear();
        run("daily=1", 1);
        assertThat(days("Orders")).containsExactly("01-08");
    }

    @Test
    void backsUpTheOtherTablesWhileOneIsUnavailable() {
        cluster.createTable("Users");
        cluster.unavailableTables.add("Orders");
        cluster.schedule = Schedule.parse("daily=3");
        cluster.run(Duration.ofMinutes(5));

        assertThat(days("Users")).hasSize(1);
        assertThat(status().getMissed().getNamesList()).containsExactly("Orders");
        assertThat(status().getUnprotected().getNamesList()).containsExactly("Orders");
    }

    @Test
    void backsUpATableThatWasBeingRestoredDuringTheRun() {
        cluster.setState("Orders", TableState.CREATING);
        cluster.schedule = Schedule.parse("daily=3");
        cluster.run(Duration.ofHours(3));
        assertThat(cluster.health()).isEmpty();

        cluster.setState("Orders", TableState.ACTIVE);
        cluster.run(Duration.ofHours(2));
        assertThat(days("Orders")).containsExactly("01-04");
    }

    @Test
    void warnsIfNoRouterTakesTheJob() {
        cluster.schedule = Schedule.parse("daily=3");
        for (int minute = 0; minute < 20; minute++) {
            router.watcher.check();
            cluster.nowMs += Duration.ofMinutes(1).toMillis();
        }

        assertThat(cluster.health()).contains("backup-missed");
    }

    @Test
    void aCompletedBackupIsAnnouncedToTheOtherRouters() {
        cluster.backUp("Orders", "own");
        assertThat(router.context.jobs().list("note", "")).isEmpty();
        cluster.run(Duration.ofMinutes(1));

        assertThat(router.context.jobs().list("note", "")).hasSize(1);
    }

    @Test
    void listsScheduledBackupsApart() {
        run("daily=3", 1);
        String own = cluster.backUp("Orders", "own");
        var request = ListBackupsRequest.newBuilder();

        assertThat(list(request)).hasSize(3);
        assertThat(list(request.setScheduled(true))).hasSize(2);
        assertThat(list(request.setScheduled(false))).map(Backup::getId).containsExactly(own);
    }

    @Test
    void backsUpManyTablesInBatchesWithoutListingTheArchive() {
        int tables = Integer.getInteger("kvasir.schedule.tables", 250);
        for (int i = 1; i < tables; i++) {
            cluster.createTable("Table" + i);
        }
        Set<String> running = new HashSet<>();
        cluster.onWrite =
                (before, job) -> {
                    if (job.kind().equals(BackupJob.KIND) && before.isEmpty()) {
                        running.removeIf(id -> cluster.store.get(BackupJob.KIND, id).isEmpty());
                        if (BackupJob.state(job).hasScan()) {
                            running.add(job.id());
                        }
                        assertThat(running.size()).isLessThanOrEqualTo(100);
                    }
                };
        run("daily=1", 2);

        List<Backup> backups = cluster.backups("");
        assertThat(backups).hasSize(tables);
        assertThat(backups.stream().map(Backup::getTimeMs).distinct())
                .hasSize(Math.ceilDiv(tables, 100));
        assertThat(cluster.archiveListings).isLessThan(tables / 25);
    }

    private List<Backup> list(ListBackupsRequest.Builder request) {
        return new BackupPage(router.context, request.build(), () -> false).read().getBackupsList();
    }

    private void run(String schedule, int days) {
        cluster.schedule = Schedule.parse(schedule);
        cluster.run(Duration.ofDays(days));
    }

    private void delete(Backup backup) {
        HistoryJob.forget(router.context.jobs(), backup);
        router.context.catalog("").delete(backup.getId(), 0);
    }

    private ScheduleStatus status() {
        return router.watcher.describe();
    }

    private List<String> days(String table) {
        return cluster.backups(table).stream()
                .map(each -> Instant.ofEpochMilli(each.getTimeMs()).toString().substring(5, 10))
                .toList();
    }
}
