package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.kvasir.archive.format.ArchiveVerifier;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.schedule.Retention;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.model.table.Table;
import io.kvasir.proto.internal.v1.BackupHistory;
import io.kvasir.proto.internal.v1.BackupHistory.Entry;
import io.kvasir.proto.internal.v1.BackupHistory.Entry.State;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.v1.Backup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Four months of a schedule, with routers that crash and freeze throughout, and a random series of
/// other faults. The checks use the true time and the archive's real contents. Replay a seed with
/// `-Dkvasir.schedule.seed=N`.
@Tag("long")
class ScheduleSimulationTest {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();
    private static final long DAY_MS = 24 * HOUR_MS;
    private static final List<String> SCHEDULES =
            List.of(
                    "daily=3,weekly=2,monthly=2",
                    "daily=7,weekly=4,at=03:30",
                    "daily=1",
                    "daily=2,monthly=1");

    private final Map<String, Long> startedMs = new HashMap<>();
    private final Set<String> kept = new TreeSet<>();
    private final Set<String> foreign = new TreeSet<>();
    private final Map<String, List<Long>> goodMs = new HashMap<>();

    /// The times at which a clock or the schedule changed.
    private final List<Long> disturbedMs = new ArrayList<>();

    private ScheduledCluster cluster;
    private Random random;
    private int expired;

    static LongStream seeds() {
        Long seed = Long.getLong("kvasir.schedule.seed");
        return seed == null ? LongStream.of(1, 7436949093612799741L) : LongStream.of(seed);
    }

    static LongStream freshSeeds() {
        return new Random().longs(Long.getLong("kvasir.schedule.seeds", 50));
    }

    @Tag("soak")
    @ParameterizedTest(name = "-Dkvasir.schedule.seed={0}")
    @MethodSource("freshSeeds")
    void keepsItsPromisesWithFreshSeeds(long seed) {
        assertThatCode(() -> keepsItsPromises(seed))
                .as("-Dkvasir.schedule.seed=%d", seed)
                .doesNotThrowAnyException();
    }

    @ParameterizedTest(name = "-Dkvasir.schedule.seed={0}")
    @MethodSource("seeds")
    void keepsItsPromises(long seed) {
        random = new Random(seed);
        cluster = new ScheduledCluster(seed, "2027-01-04T15:00:00Z");
        cluster.onWrite = this::check;
        cluster.faultRate = 0.01;
        List.of("Orders", "Users").forEach(cluster::createTable);
        addForeignBackups();
        changeSchedule();
        long endMs = cluster.nowMs + 120 * DAY_MS;
        while (cluster.nowMs < endMs) {
            injectFault();
            cluster.run(Duration.ofMinutes(random.nextInt(10, 20 * 60)));
            if (random.nextInt(3) == 0) {
                checkRecovered();
            }
        }
        checkRecovered();
        cluster.faultRate = 0;
        cluster.schedule = Schedule.parse("daily=1");
        disturb(Duration.ofDays(3));
        checkArchive();
        assertThat(expired).as("expired backups").isGreaterThan(50);
        assertThat(cluster.faults).as("crashes and freezes").isGreaterThan(500);
    }

    private void injectFault() {
        switch (random.nextInt(12)) {
            case 0 -> outage(isDown -> cluster.isArchiveDown = isDown);
            case 1 -> outage(isFull -> cluster.isArchiveFull = isFull);
            case 2 -> outage(isDown -> cluster.isControlPlaneDown = isDown);
            case 3 -> {
                // All routers are down.
                cluster.nowMs += random.nextLong(9 * DAY_MS);
            }
            case 4, 5 -> jumpClocks();
            case 6 -> misleadRouter();
            case 7 -> corruptNewest();
            case 8 -> replaceTable();
            case 9 -> changeSchedule();
            case 10 -> {
                cluster.schedule = Optional.empty();
                cluster.run(Duration.ofHours(random.nextInt(1, 72)));
                changeSchedule();
            }
            default -> addForeignBackups();
        }
    }

    private void outage(Consumer<Boolean> fault) {
        int hours = random.nextInt(4) == 0 ? random.nextInt(36, 60) : random.nextInt(1, 12);
        fault.accept(true);
        cluster.run(Duration.ofHours(hours));
        if (hours >= 36) {
            assertThat(cluster.health()).as("health in an outage").contains("backup-missed");
        }
        fault.accept(false);
    }

    /// The clocks jump several times in an hour, and stay wrong or are corrected.
    private void jumpClocks() {
        for (int i = random.nextInt(1, 6); i > 0; i--) {
            cluster.jumpMs += random.nextLong(-100 * DAY_MS, 400 * DAY_MS);
            disturb(Duration.ofMinutes(12));
        }
        if (random.nextBoolean()) {
            cluster.jumpMs = 0;
            disturb(Duration.ZERO);
        }
    }

    private void misleadRouter() {
        ScheduledCluster.Router router = cluster.routers.get(random.nextInt(3));
        router.offsetMs = random.nextLong(-400 * DAY_MS, 400 * DAY_MS);
        router.hasClusterTime = random.nextBoolean();
        disturb(Duration.ofSeconds(30));
        disturbedMs.add(cluster.nowMs);
        router.offsetMs = 0;
        router.hasClusterTime = true;
    }

    private void disturb(Duration time) {
        disturbedMs.add(cluster.nowMs);
        cluster.run(time);
    }

    /// Only between runs, because nothing can protect a backup that is lost while it is checked.
    private void corruptNewest() {
        if (cluster.store.upcoming(null).size() == 1) {
            cluster.store.list(HistoryJob.KIND, "").stream()
                    .map(job -> Retention.inState(HistoryJob.state(job), State.GOOD))
                    .filter(good -> !good.isEmpty() && random.nextBoolean())
                    .forEach(good -> cluster.corrupt(good.getLast().getBackupId()));
        }
    }

    private void replaceTable() {
        String name = "Table" + random.nextInt(2);
        cluster.deleteTable(name);
        if (random.nextBoolean()) {
            cluster.createTable(name);
        }
    }

    private void changeSchedule() {
        cluster.schedule = Schedule.parse(SCHEDULES.get(random.nextInt(SCHEDULES.size())));
        disturb(Duration.ZERO);
    }

    /// A user's backup with a name like a scheduled one, and a scheduled one of another cluster.
    private void addForeignBackups() {
        foreign.add(cluster.backUp("Orders", "scheduled-20270104-150000"));
        cluster.run(Duration.ofMinutes(10));
        Backup.Builder other =
                Backup.newBuilder()
                        .setId(BackupCatalog.newId(cluster.nowMs, random))
                        .setName("scheduled-20270104-150000")
                        .setScheduled(true);
        other.getTableBuilder().setName("Orders").setId("of-another-cluster");
        new BackupCatalog(cluster.archive)
                .commit(BackupManifest.newBuilder().setBackup(other).build());
        foreign.add(other.getId());
    }

    private void check(Optional<Job> before, Job job) {
        if (job.kind().equals(BackupJob.KIND)) {
            startedMs.putIfAbsent(job.id(), cluster.nowMs);
        }
        if (!job.kind().equals(HistoryJob.KIND) || before.isEmpty()) {
            return;
        }
        BackupHistory history = HistoryJob.state(job);
        for (Entry entry : history.getEntriesList()) {
            if (entry.getState() == State.GOOD && kept.add(entry.getBackupId())) {
                checkRunsOnce(job.id(), startedMs.get(entry.getBackupId()));
            } else if (entry.getState() == State.EXPIRED && kept.remove(entry.getBackupId())) {
                checkExpiry(HistoryJob.state(before.get()), history, entry.getBackupId());
            }
        }
    }

    /// A late run can be followed closely by a regular one, but not by two. A disturbance starts
    /// the count again, because it can move the time of day of regular runs. One backup that was
    /// planned before it may still start.
    private void checkRunsOnce(String tableId, long timeMs) {
        List<Long> times = goodMs.computeIfAbsent(tableId, _ -> new ArrayList<>());
        times.add(timeMs);
        long windowMs = timeMs - 20 * HOUR_MS;
        long fromMs =
                disturbedMs.stream().filter(each -> each <= timeMs).reduce(windowMs, Math::max);
        assertThat(times.stream().filter(each -> each >= fromMs && each <= timeMs).count())
                .as("backups of %s since %d", tableId, fromMs)
                .isLessThanOrEqualTo(fromMs == windowMs ? 2 : 3);
    }

    private void checkExpiry(BackupHistory before, BackupHistory after, String id) {
        expired++;
        assertThat(cluster.schedule).as("the schedule that deletes").isPresent();
        List<Schedule.Tier> tiers = cluster.schedule.get().tiers();
        int index = before.getEntriesList().stream().map(Entry::getBackupId).toList().indexOf(id);
        List<Entry> newer =
                after.getEntriesList().subList(index + 1, after.getEntriesCount()).stream()
                        .filter(each -> each.getState() != State.EXPIRED)
                        .toList();
        assertThat(newer)
                .as("successors of %s", id)
                .hasSizeGreaterThanOrEqualTo(tiers.getFirst().count())
                .anyMatch(each -> isIntact(each.getBackupId()));
        // The oldest backup is the first of its day, its week and its month.
        for (Schedule.Tier tier : index == 0 ? tiers : tiers.subList(0, 1)) {
            assertThat(cluster.nowMs - startedMs.get(id))
                    .as("the age of %s in the tier %s", id, tier.name())
                    .isGreaterThan(tier.count() * tier.periodMs() - tier.periodMs() / 2 - HOUR_MS);
        }
    }

    private boolean isIntact(String id) {
        return ArchiveVerifier.verify(cluster.archive, Optional.of(id), _ -> {})
                .problems()
                .isEmpty();
    }

    private void checkRecovered() {
        cluster.run(Duration.ofHours(30));
        for (Table table : cluster.tables()) {
            assertThat(goodMs.getOrDefault(table.id(), List.of()))
                    .as("the backups of %s", table.name())
                    .anyMatch(timeMs -> timeMs > cluster.nowMs - 29 * HOUR_MS);
        }
        assertThat(cluster.health()).contains("backup-age").doesNotContain("backup-missed");
    }

    /// Nothing else is deleted, nothing is left behind, and every table keeps a backup.
    private void checkArchive() {
        List<Backup> stored = cluster.backups("");
        Set<String> expected = new TreeSet<>(foreign);
        expected.addAll(kept);
        assertThat(stored).map(Backup::getId).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(stored).map(backup -> backup.getTable().getId()).containsAll(goodMs.keySet());
        assertThat(cluster.backups("Users")).as("the backups of daily=1").hasSizeBetween(1, 2);
    }
}
