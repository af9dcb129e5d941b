package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.BackupJobState;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.Caller;
import io.kvasir.routing.map.ClusterMap;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests of [BackupAges] and [BackupWatcher].
class PeriodicChecksTest {
    private static final String AGE = "kvasir.backup.age";
    private static final String ON_DEMAND_AGE = "kvasir.backup.on.demand.age";

    private Instant now = Instant.ofEpochSecond(1_000_000);
    private final Table.Builder orders = table("Orders", 1);
    private final List<String> released = new ArrayList<>();
    private final Jobs jobs = new Jobs(new MemoryJobStore(), () -> now);
    private final ObjectStore objects = new MemoryObjectStore();
    private final BackupContext context =
            new BackupContext(
                    new Releases(released),
                    null,
                    jobs,
                    new TreeMap<>(Map.of("main", new BackupStore(objects, ArchiveKeys.NONE))),
                    new Random(1),
                    Duration.ofSeconds(30),
                    _ -> 1);
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final BackupAges ages = new BackupAges(context, this::map, meters);
    private final BackupWatcher watcher = new BackupWatcher(context, this::map);

    @Test
    void recoveryAgeGrowsUntilTheArchiveAdvances() {
        orders.getManagedBuilder()
                .getRecoveryBuilder()
                .setDays(1)
                .setArchive("main")
                .setEnabledAtMs(context.nowMs());
        ages.refreshContinuous();
        now = now.plusSeconds(100);
        assertThat(seconds(AGE)).isEqualTo(100);

        watcher.repairJobs();
        jobs.update(
                RecoveryJob.KIND,
                orders.getId() + "/main",
                job -> {
                    var state = RecoveryJob.state(job).toBuilder();
                    state.getStatusBuilder().addWindowsBuilder().setToMs(context.nowMs() - 7000);
                    return state.build();
                });
        ages.refreshContinuous();
        assertThat(seconds(AGE)).isEqualTo(7);

        orders.clearManaged();
        ages.refreshContinuous();
        assertThat(meters.find(AGE).gauges()).isEmpty();
    }

    @Test
    void stalledOrUnconfiguredArchivingIsAProblem() {
        var recovery =
                orders.getManagedBuilder()
                        .getRecoveryBuilder()
                        .setDays(1)
                        .setArchive("main")
                        .setEnabledAtMs(context.nowMs());
        watcher.repairJobs();
        assertThat(problems()).isEmpty();
        now = now.plus(Duration.ofMinutes(6));
        assertThat(problems()).containsExactly("archiving-stalled");

        jobs.update(
                RecoveryJob.KIND,
                orders.getId() + "/main",
                job -> RecoveryJob.state(job).toBuilder().setArchivedAtMs(context.nowMs()).build());
        assertThat(problems()).isEmpty();
        for (int i = 0; i < 4; i++) {
            now = now.plusSeconds(10);
            jobs.acquire(jobs.due().getFirst())
                    .orElseThrow()
                    .run(_ -> {
                        throw new IOException("S3 is down");
                    });
        }
        assertThat(problems()).containsExactly("archiving-stalled");

        recovery.setArchive("unknown");
        assertThat(problems()).containsExactly("archive-not-configured");
        assertThat(seconds(AGE)).isEqualTo(400);
    }

    private List<String> problems() {
        ages.refreshContinuous();
        return ages.problems().stream().map(HealthProblem::getCode).toList();
    }

    @Test
    void listingByTableSkipsTheManifestsOfOthers() throws IOException {
        String other = backUp();
        orders.setName("Wanted");
        String wanted = backUp();
        objects.put("backups/" + other + "/manifest", new byte[1]);
        assertThat(context.catalog("").ids("Wanted", "")).containsExactly(wanted);
        assertThat(context.catalog("").ids("Wanted", "nightly")).isEmpty();

        // Backups of earlier releases have no label.
        objects.delete(objects.list("backups/" + other + "/of-").getFirst().key());
        assertThat(context.catalog("").ids("Wanted", "")).containsExactlyInAnyOrder(other, wanted);
    }

    @Test
    void onDemandAgeIsThatOfTheNewestBackupOfTheSameTable() {
        backUp();
        now = now.plusSeconds(60);
        String newest = backUp();
        now = now.plusSeconds(5);
        ages.refreshOnDemand();
        assertThat(seconds(ON_DEMAND_AGE)).isEqualTo(5);

        context.catalog("").delete(newest, context.nowMs());
        BackupAges.announceChange(jobs);
        ages.refreshOnDemand();
        assertThat(seconds(ON_DEMAND_AGE)).isEqualTo(65);

        orders.setId("created-again");
        ages.refreshOnDemand();
        assertThat(meters.find(ON_DEMAND_AGE).gauges()).isEmpty();
    }

    @Test
    void releasesOnlyOldHoldsWithoutARunningJob() {
        String abandoned = newId();
        String running = newId();
        jobs.create(BackupJob.KIND, running, BackupJobState.getDefaultInstance());
        now = now.plus(Duration.ofMinutes(3));
        orders.getManagedBuilder().addAllBackupHolds(List.of(abandoned, running, newId()));

        watcher.repairJobs();

        assertThat(released).containsExactly(abandoned);
    }

    private static Table.Builder table(String name, int keyspace) {
        return Table.newBuilder()
                .setName(name)
                .setId("id-" + keyspace)
                .setKeyspace(keyspace)
                .setState(TableState.ACTIVE)
                .setKeySchema(ClusterCodec.toWire(KeySchema.of("id", KeyType.S)));
    }

    private ClusterMap map() {
        return ClusterMap.EMPTY
                .with(ClusterCodec.fromWire(orders.build()))
                .with(ClusterCodec.fromWire(table(SystemTableNames.JOBS.value(), 2).build()));
    }

    private String newId() {
        return BackupCatalog.newId(context.nowMs(), context.random());
    }

    private String backUp() {
        var backup = Backup.newBuilder().setId(newId()).setTable(orders).setTimeMs(context.nowMs());
        context.catalog("").commit(BackupManifest.newBuilder().setBackup(backup).build());
        return backup.getId();
    }

    private double seconds(String gauge) {
        return meters.get(gauge).tag("table", "Orders").gauge().value();
    }

    /// A control plane that only records released holds.
    private record Releases(List<String> ids) implements SourceTables {
        @Override
        public void releaseHold(Table table, String backupId, Caller caller) {
            ids.add(backupId);
        }

        @Override
        public Optional<LiveTable> find(String name) {
            throw new AssertionError();
        }

        @Override
        public Optional<LiveTable> describe(String name, Caller caller) {
            throw new AssertionError();
        }

        @Override
        public LiveTable hold(Table table, String backupId, Caller caller) {
            throw new AssertionError();
        }

        @Override
        public void releaseDeleted(Table table, Caller caller) {
            throw new AssertionError();
        }
    }
}
