package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.archive.format.PinsOnlyStore;
import io.kvasir.archive.store.Archives;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobClock;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Parts;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.jobs.schedule.ScheduleHealth;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.HeldBackupSetup;
import io.kvasir.proto.internal.v1.RecoveryGap;
import io.kvasir.proto.internal.v1.RecoveryJobState;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.CreateBackupRequest;
import io.kvasir.proto.v1.CreateBackupResponse;
import io.kvasir.proto.v1.DeleteBackupRequest;
import io.kvasir.proto.v1.DescribeBackupRequest;
import io.kvasir.proto.v1.DescribeRecoveryRequest;
import io.kvasir.proto.v1.DescribeRestoreRequest;
import io.kvasir.proto.v1.DescribeScheduleRequest;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListBackupsResponse;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.ListRecoverableTablesResponse;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreItemsRequest;
import io.kvasir.proto.v1.RestoreItemsResponse;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.RestoreTableRequest;
import io.kvasir.proto.v1.ScheduleStatus;
import io.kvasir.proto.v1.SealRequest;
import io.kvasir.proto.v1.SealStatus;
import io.kvasir.proto.v1.UpdateRecoveryRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.TableAdmin;
import io.kvasir.routing.map.ClusterMap;
import io.micrometer.core.instrument.MeterRegistry;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The facade of backups and point-in-time recovery, with one method per call of
/// `kvasir.v1.Backups`. Methods block until the caller's deadline at most, and throw
/// `RequestFailedException`.
public final class Backups implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration COMPLETION_WAIT = Duration.ofSeconds(2);
    private static final Duration FIRST_BASE_WAIT = Duration.ofSeconds(5);
    private static final Duration CHECK_PAUSE = Duration.ofMillis(200);
    private static final int DAYS_MAX = 35;
    private static final Pattern NAME = Pattern.compile("[\\w.-]{3,255}");
    static final DateTimeFormatter DEFAULT_NAME =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /// Limits per router. A writer needs about 20 MB of heap, and a reader 40 MB.
    private static final int WRITERS_MAX = 3;

    private static final int READERS_MAX = 2;
    private static final int PARENTS_MAX = 8;

    private static final long PART_BYTES_MIN = 8L << 20;
    private static final long PART_BYTES_MAX = 16L << 30;
    private static final int PARTS_USEFUL_MIN = 6;

    private final RoutingCore core;
    private final DataPlane data;
    private final JobClock clock;
    private final ManagedTables managed;
    private final BackupContext context;
    private final OnDemandBackups onDemand;
    private final RestorePoints points;
    private final RestoreJob restores;
    private final Rewinds rewinds;
    private final ScheduleWatcher schedules;
    private final StateCopier copier;
    private final BackupThreads threads = new BackupThreads();
    private final Semaphore itemRestores = new Semaphore(1, true);
    private long clockUpdatedNanos;
    private volatile Optional<Schedule> schedule = Optional.empty();
    private volatile OpenArchives open = OpenArchives.NONE;
    private final OptedOutTables optedOut = new OptedOutTables();
    private volatile Supplier<ClusterConfig> config = ClusterConfig::getDefaultInstance;
    private volatile List<RecoveryGap> gaps = List.of();
    private volatile Supplier<List<HealthProblem>> problems = List::of;

    /// @param data enforces the callers' policies, for [#restoreItems]
    /// @param clock that of `jobs`, which this object keeps up to date
    public Backups(RoutingCore core, DataPlane data, Jobs jobs, JobClock clock) {
        this.clock = clock;
        this.core = core;
        this.data = data;
        this.managed = new ManagedTables(core);
        this.context =
                new BackupContext(
                        new ClusterTables(managed, core::map, clock),
                        core.bulk(),
                        jobs,
                        () -> open.stores(),
                        new SecureRandom(),
                        INTERVAL,
                        this::parts);
        this.onDemand = new OnDemandBackups(context);
        this.points = new RestorePoints(context);
        this.restores = new RestoreJob(context, managed, points);
        this.rewinds = new Rewinds(context);
        this.schedules = new ScheduleWatcher(context, () -> schedule, this::userTables);
        this.copier =
                new StateCopier(
                        context,
                        archived ->
                                managed.markState(archived, Deadline.after(10, TimeUnit.SECONDS)),
                        () -> open.defaultMarks());
    }

    /// @param wanted empty if the schedule is off
    public void useSchedule(Optional<Schedule> wanted) {
        schedule = wanted;
    }

    private List<io.kvasir.model.table.Table> userTables() {
        ClusterMap map = core.map();
        if (!map.isComplete()) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE, "the router has no partition map yet");
        }
        return map.tables().stream()
                .filter(table -> !SystemTableNames.contains(table.name().value()))
                .toList();
    }

    /// Replaces the archives. Running jobs continue in the archive of the same name.
    ///
    /// @param held if it has an active setup, that describes the first archive
    /// @throws InvalidArgumentException if a key file is unusable; nothing is changed
    public void use(Archives archives, HeldBackupSetup held) {
        open = OpenArchives.of(archives, held, () -> core.map().cluster(), context.jobs());
    }

    /// Whether `kvasir backup setup` was used.
    public boolean isSetUp() {
        return open.setup().isPresent();
    }

    /// Whether this router has the right archive and key for a job.
    public boolean allows(Job job) {
        return open.allows(job);
    }

    public void check(SelfCheck.Builder check) {
        open.checked().forEach(each -> check.addArchives(each.view()));
        check.addAllRecoveryGaps(gaps);
    }

    public boolean hasArchives() {
        return !open.archives().isEmpty();
    }

    /// The id of the key that encrypts in the default archive, if there is one.
    public Optional<String> defaultKeyId() {
        return open.stores().values().stream()
                .limit(1)
                .flatMap(store -> store.keyIds().stream())
                .findFirst();
    }

    /// Keeps a copy of the cluster's users and settings in the default archive, if that is
    /// encrypted.
    public void archiveConfig(Supplier<ClusterConfig> source) {
        config = source;
    }

    /// The number of jobs for so many bytes. More than the cluster can run at once would gain
    /// nothing, and each reads the archived changes that are not split by range.
    public int parts(long bytes) {
        long useful = Math.max(PARTS_USEFUL_MIN, 2L * core.map().nodes().size());
        long wanted = Math.min(Math.ceilDiv(bytes, PART_BYTES_MIN), useful);
        return Math.clamp(
                Math.max(wanted, Math.ceilDiv(bytes, PART_BYTES_MAX)), 1, Parts.COUNT_MAX);
    }

    /// Starts to report the age of backups, and how far recovery is behind.
    public void measure(MeterRegistry registry) {
        BackupAges ages = new BackupAges(context, core::map, registry);
        problems = ages::problems;
        threads.repeat(
                "read the progress of recovery", Duration.ofSeconds(3), ages::refreshContinuous);
        threads.repeat("list backups", INTERVAL, ages::refreshOnDemand);
        schedules.measure(registry);
        threads.repeat("check the backup schedule", Duration.ofSeconds(3), schedules::check);
    }

    /// Starts the background work. Call it once, when there is an archive.
    ///
    /// @param router this router's id
    public void start(JobRunner runner, String router) {
        runner.register(BackupJob.KIND, WRITERS_MAX, new BackupJob(context));
        runner.register(RecoveryJob.KIND, WRITERS_MAX, new RecoveryJob(context));
        runner.register(IdleRecoveryJob.KIND, PARENTS_MAX, new IdleRecoveryJob(context));
        runner.register(RestoreJob.KIND, PARENTS_MAX, restores);
        runner.register(
                ScheduleJob.KIND, 1, new ScheduleJob(context, () -> schedule, this::userTables));
        runner.register(
                HistoryJob.KIND,
                READERS_MAX,
                new HistoryJob(context, () -> schedule, this::isBeingRead));
        runner.register(ArchiveSeal.KIND, 1, lease -> open.seal(lease));
        CaptureJobs captures = new CaptureJobs(context);
        RangeRestore ranges = new RangeRestore(context);
        runner.register(CaptureJobs.SCAN_KIND, WRITERS_MAX, captures);
        runner.register(CaptureJobs.LOG_KIND, WRITERS_MAX, captures);
        runner.register(RangeRestore.KIND, READERS_MAX, ranges);
        threads.repeat(
                "delete abandoned jobs",
                INTERVAL,
                () -> Parts.deleteOrphans(context.jobs(), runner.kinds()));
        BackupWatcher watcher = new BackupWatcher(context, core::map);
        threads.repeat("read the cluster time", Duration.ofSeconds(1), this::updateClock);
        threads.repeat("start recovery jobs", Duration.ofMillis(200), watcher::wakeJobs);
        threads.repeat("check backup jobs", INTERVAL, watcher::repairJobs);
        threads.repeat(
                "resume stranded jobs",
                BackupWatcher.STRANDED_PAUSE,
                () -> watcher.resumeStrandedJobs(clusterTimeMs()));
        threads.repeat(
                "archive the partition map, users and settings",
                Duration.ofSeconds(1),
                () -> {
                    if (!open.isOriginal("")) {
                        copier.copy(core.map(), config.get(), () -> open.rereadDefault());
                    }
                });
        startChecks(new MarkWriter(router, core, context));
    }

    private void startChecks(MarkWriter writer) {
        threads.repeat(
                "check the default archive",
                CHECK_PAUSE,
                () -> open.checked().stream().limit(1).forEach(each -> each.poll(writer)));
        threads.repeat(
                "check the other archives",
                CHECK_PAUSE,
                () -> open.checked().stream().skip(1).forEach(each -> each.poll(writer)));
        threads.repeat(
                "seal archives that have got a key", Duration.ofSeconds(2), () -> open.pollSeals());
        DefaultRecovery recovery = new DefaultRecovery(managed, context.random());
        threads.repeat(
                "switch recovery on for new tables",
                Duration.ofMillis(500),
                () -> open.setup().ifPresent(setup -> recovery.enable(core.map(), setup)));
        threads.repeat("find gaps in recovery", Duration.ofSeconds(10), this::findGaps);
    }

    private void findGaps() {
        var tables =
                core.map().tables().stream()
                        .filter(table -> table.managed().recovery().isPresent())
                        .toList();
        gaps =
                tables.isEmpty()
                        ? List.of()
                        : RecoveryGaps.of(tables, context.jobs().upcoming(), context.nowMs());
    }

    /// A slow response fails, because it would set the time back.
    private long clusterTimeMs() {
        return managed.clusterTimeMs(Deadline.after(1, TimeUnit.SECONDS));
    }

    private void updateClock() {
        long now = System.nanoTime();
        if (clock.skewMs().isEmpty() || now - clockUpdatedNanos > INTERVAL.toNanos()) {
            clock.update(clusterTimeMs());
            clockUpdatedNanos = now;
        }
    }

    /// Why tables are not being archived, and what has gone back, as of a few seconds ago.
    public List<HealthProblem> problems() {
        return Stream.of(
                        problems.get().stream(),
                        copier.problem().stream(),
                        open.sealProblem().stream())
                .flatMap(each -> each)
                .toList();
    }

    /// The age of the newest restorable state and the schedule's warnings, as of a few seconds ago.
    public List<HealthProblem> scheduleProblems() {
        return ScheduleHealth.of(schedules.status(), isSetUp());
    }

    /// The warning of tables that have opted out of recovery, if there are any.
    public Optional<HealthProblem> optOutProblem() {
        return OptedOutTables.problem(optedOut());
    }

    private List<String> optedOut() {
        return open.setup().map(setup -> optedOut.of(core.map(), setup)).orElse(List.of());
    }

    public ScheduleStatus describeSchedule(DescribeScheduleRequest request, Caller caller) {
        return read(caller, schedules::describe);
    }

    public SealStatus sealArchive(SealRequest request, Caller caller) {
        requireOwn(request.getArchive());
        return write(
                caller,
                () -> {
                    ArchiveSeal seal = open.seal(context.archive(request.getArchive()));
                    seal.request();
                    return seal.describe();
                });
    }

    public SealStatus describeSeal(SealRequest request, Caller caller) {
        return read(caller, () -> open.seal(context.archive(request.getArchive())).describe());
    }

    public RestorePoints points() {
        return points;
    }

    public Rewinds rewinds() {
        return rewinds;
    }

    private boolean isBeingRead(String backupId) {
        return restores.isReading(backupId) || rewinds.isReading(backupId);
    }

    public RestorePoint resolve(RestoreSource source, Caller caller) {
        return read(caller, () -> points.resolve(source, caller.deadline()));
    }

    /// The store would reject a job's writes too, but the job would keep trying.
    public void requireOwn(String archive) {
        if (open.isOriginal(archive)) {
            throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, PinsOnlyStore.REASON);
        }
    }

    public CreateBackupResponse createBackup(CreateBackupRequest request, Caller caller) {
        requireOwn(request.getArchive());
        List<Backup> started =
                write(
                        caller,
                        () -> {
                            String name =
                                    request.getName().isEmpty()
                                            ? DEFAULT_NAME.format(context.jobs().now())
                                            : request.getName();
                            if (!NAME.matcher(name).matches()) {
                                throw new InvalidArgumentException(
                                        "the backup name '"
                                                + name
                                                + "' must be 3 to 255 letters, digits, '_', '-' and '.'");
                            }
                            return onDemand.start(
                                    tables(request, caller), name, request.getArchive(), caller);
                        });
        Predicate<Backup> isRunning = backup -> backup.getState() == Backup.State.CREATING;
        return CreateBackupResponse.newBuilder()
                .addAllBackups(
                        threads.awaitBriefly(
                                caller,
                                COMPLETION_WAIT,
                                started,
                                all ->
                                        all.stream()
                                                .map(backup ->
                                                        isRunning.test(backup)
                                                                ? onDemand.describe(backup.getId())
                                                                : backup)
                                                .toList(),
                                all -> all.stream().noneMatch(isRunning)))
                .build();
    }

    private List<LiveTable> tables(CreateBackupRequest request, Caller caller) {
        if (request.getAllTables() == (request.getTablesCount() > 0)) {
            throw new InvalidArgumentException("a backup needs either tables or all_tables");
        }
        if (!request.getAllTables()) {
            return request.getTablesList().stream()
                    .distinct()
                    .map(name -> context.existing(name, caller))
                    .toList();
        }
        List<LiveTable> all = new ArrayList<>();
        Optional<TableName> after = Optional.empty();
        do {
            TableAdmin.TablePage page = DataPlane.await(core.tables().list(after, 100, caller));
            page.tables()
                    .forEach(name ->
                            context.tables()
                                    .describe(name.value(), caller)
                                    .filter(table ->
                                            table.isServing()
                                                    && !SystemTableNames.contains(table.name()))
                                    .ifPresent(all::add));
            after = page.lastEvaluatedTable();
        } while (after.isPresent());
        return all;
    }

    public Backup describeBackup(DescribeBackupRequest request, Caller caller) {
        return read(caller, () -> onDemand.describe(request.getId()));
    }

    public ListBackupsResponse listBackups(ListBackupsRequest request, Caller caller) {
        return read(caller, new BackupPage(context, request, halfTime(caller))::read);
    }

    /// Returns a test whether half of the time that the caller has now has passed.
    private static BooleanSupplier halfTime(Caller caller) {
        long leftNanos = caller.deadline().timeRemaining(TimeUnit.NANOSECONDS);
        return caller.deadline().offset(-leftNanos / 2, TimeUnit.NANOSECONDS)::isExpired;
    }

    public Backup deleteBackup(DeleteBackupRequest request, Caller caller) {
        Backup deleted =
                write(
                        caller,
                        () -> {
                            Backup backup = onDemand.describe(request.getId());
                            requireOwn(backup.getArchive());
                            onDemand.requireKey(backup);
                            if (!request.getOfOtherCluster()) {
                                onDemand.requireOwn(backup, open.predecessor());
                            }
                            if (isBeingRead(backup.getId())) {
                                throw new RequestFailedException(
                                        ErrorCode.BACKUP_IN_USE,
                                        "backup "
                                                + backup.getId()
                                                + " is being restored, or a rewind needs it");
                            }
                            if (backup.getScheduled()) {
                                HistoryJob.forget(context.jobs(), backup);
                            }
                            return onDemand.delete(backup, caller);
                        });
        threads.awaitBriefly(
                caller,
                COMPLETION_WAIT,
                false,
                _ -> context.jobs().get(BackupJob.KIND, deleted.getId()).isEmpty(),
                isGone -> isGone);
        return deleted;
    }

    public RecoveryStatus updateRecovery(UpdateRecoveryRequest request, Caller caller) {
        var table = write(caller, () -> switchRecovery(request, caller));
        LiveTable live = ClusterTables.live(table);
        long enabledAtMs =
                table.managed()
                        .recovery()
                        .map(recovery -> recovery.enabledAt().toEpochMilli())
                        .orElse(0L);
        return threads.awaitBriefly(
                caller,
                FIRST_BASE_WAIT,
                RecoveryJob.settings(live).build(),
                _ -> status(live),
                status ->
                        !status.getEnabled()
                                || !status.getError().isEmpty()
                                || status.getWindowsList().stream()
                                        .anyMatch(window -> window.getToMs() >= enabledAtMs));
    }

    private io.kvasir.model.table.Table switchRecovery(
            UpdateRecoveryRequest request, Caller caller) {
        if (request.getDays() < 0 || request.getDays() > DAYS_MAX) {
            throw new InvalidArgumentException(
                    "the recovery period is "
                            + request.getDays()
                            + " days; it must be from 1 to "
                            + DAYS_MAX);
        }
        LiveTable live = context.existing(request.getTable(), caller);
        var table = ClusterCodec.fromWire(live.definition());
        if (!request.getEnabled()) {
            return live.hasRecovery() || isSetUp() ? managed.disableRecovery(table, caller) : table;
        }
        String archive =
                context.archive(
                        request.getArchive().isEmpty() ? live.archive() : request.getArchive());
        requireOwn(archive);
        int unchanged = live.hasRecovery() ? live.days() : DAYS_MAX;
        var enabled =
                managed.enableRecovery(
                        table,
                        request.getDays() == 0 ? unchanged : request.getDays(),
                        archive,
                        caller);
        if (!live.hasRecovery()) {
            // The log may have no gap if recovery was off only briefly.
            RecoveryJob.renewBase(context.jobs(), ClusterTables.live(enabled));
        }
        return enabled;
    }

    /// Does not access the archive, so it also reports on one that is down.
    public RecoveryStatus describeRecovery(DescribeRecoveryRequest request, Caller caller) {
        return read(caller, () -> status(context.existing(request.getTable(), caller)));
    }

    private RecoveryStatus status(LiveTable table) {
        RecoveryStatus.Builder status = RecoveryJob.settings(table);
        if (table.hasRecovery()) {
            Optional<Job> shared = context.jobs().get(IdleRecoveryJob.KIND, table.archive());
            context.jobs()
                    .get(RecoveryJob.KIND, RecoveryJob.id(table))
                    .ifPresent(job -> {
                        RecoveryJobState state = RecoveryJob.state(job);
                        status.addAllWindows(
                                        RecoveryJob.windows(
                                                state.getStatus(), IdleRecoveryJob.spans(shared)))
                                .setDeleted(state.getStatus().getDeleted())
                                .setError(
                                        state.hasIdle() && job.error().isEmpty()
                                                ? shared.map(Job::error).orElse("")
                                                : job.error());
                        if (state.getStatus().hasHistoryFromMs()) {
                            status.setHistoryFromMs(state.getStatus().getHistoryFromMs());
                        }
                        if (state.hasScan()) {
                            status.setScan(state.getScan().getProgress());
                        }
                    });
            if (!context.stores().containsKey(table.archive())) {
                status.setError(
                        "this router's setting archives lacks the archive " + table.archive());
            }
        }
        return status.build();
    }

    public ListRecoverableTablesResponse listRecoverableTables(
            ListRecoverableTablesRequest request, Caller caller) {
        BooleanSupplier isLate = request.getPaged() ? halfTime(caller) : () -> false;
        return read(caller, () -> points.recoverable(request, isLate)).toBuilder()
                .addAllTablesWithoutRecovery(
                        optedOut().stream()
                                .filter(name ->
                                        request.getTable().isEmpty()
                                                || request.getTable().equals(name))
                                .toList())
                .build();
    }

    public Restore restoreTable(RestoreTableRequest request, Caller caller) {
        return write(caller, () -> restores.start(request, caller));
    }

    public Restore describeRestore(DescribeRestoreRequest request, Caller caller) {
        return read(caller, () -> restores.describe(request.getTargetTable()));
    }

    public RestoreItemsResponse restoreItems(RestoreItemsRequest request, Caller caller) {
        RestoreSource.Builder source = request.getSource().toBuilder();
        if (source.getBackupId().isEmpty() && source.getTable().isEmpty()) {
            source.setTable(request.getTable());
        }
        Callable<RestoreItemsResponse> restore =
                () -> {
                    var table =
                            DataPlane.await(
                                    core.tables()
                                            .serving(new TableName(request.getTable()), caller));
                    return new ItemRestore(data, table, caller)
                            .run(
                                    request,
                                    points,
                                    points.resolve(source.build(), caller.deadline()));
                };
        return threads.call(
                caller,
                request.getApply() ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.DEADLINE_EXCEEDED,
                () -> BackupThreads.limited(itemRestores, caller, restore));
    }

    /// Reads archives within the caller's deadline, and reports their failures as a request's.
    public <T> T read(Caller caller, Callable<T> work) {
        return threads.call(caller, ErrorCode.DEADLINE_EXCEEDED, work);
    }

    /// Like [#read], for work that changes something.
    public <T> T write(Caller caller, Callable<T> work) {
        return threads.call(caller, ErrorCode.OUTCOME_UNKNOWN, work);
    }

    @Override
    public void close() {
        threads.close();
    }
}
