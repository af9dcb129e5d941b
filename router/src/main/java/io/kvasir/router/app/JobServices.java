package io.kvasir.router.app;

import com.google.common.collect.Sets;
import io.grpc.BindableService;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.cache.ChangeLists;
import io.kvasir.jobs.CommonLevel;
import io.kvasir.jobs.FailingJobs;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobClock;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.TableJobStore;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.jobs.backup.MountedDirectory;
import io.kvasir.jobs.backup.Rewinds;
import io.kvasir.jobs.bulk.AbandonedUpdates;
import io.kvasir.jobs.bulk.BulkContext;
import io.kvasir.jobs.bulk.BulkJobs;
import io.kvasir.jobs.bulk.BulkRights;
import io.kvasir.jobs.bulk.RewindJobs;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.HeldBackupSetup;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.BulkAccess;
import io.kvasir.router.cache.RouterCache;
import io.kvasir.router.config.ArchiveConfirmation;
import io.kvasir.router.config.BackupSetupEditor;
import io.kvasir.router.config.HeldArchive;
import io.kvasir.router.config.PrivateFiles;
import io.kvasir.router.dynamodb.ApiOperations;
import io.kvasir.router.dynamodb.Features;
import io.kvasir.router.dynamodb.operation.TableEncryption;
import io.kvasir.router.grpc.BackupAdminService;
import io.kvasir.router.grpc.BackupsService;
import io.kvasir.router.grpc.BulkOperationsService;
import io.kvasir.router.grpc.CallDispatcher;
import io.kvasir.router.grpc.RegionsService;
import io.kvasir.router.region.MultiRegion;
import io.kvasir.router.strong.StrongTables;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.TableAdmin;
import io.kvasir.runtime.config.ClusterSecrets;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.settings.SettingsException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The wiring of the features that run as jobs: backups, exports, imports, bulk operations and
/// global tables.
final class JobServices {
    /// The two sources of archives: the setting `archives`, and the setup of `kvasir backup setup`.
    /// Each is followed by the paths that its archives must not use.
    private record Sources(
            List<String> setting,
            PrivateFiles excluded,
            HeldBackupSetup held,
            PrivateFiles privateFiles) {}

    private final RoutingCore core;
    private final Jobs jobs;
    private final String name;
    private final MeterRegistry registry;
    private final Backups backups;
    private final Transfers transfers;
    private final BulkJobs bulk;
    private final RewindJobs rewinds;
    private final JobRunner runner;
    private final Set<String> measured = new HashSet<>();
    private final MultiRegion regions;
    private final StrongTables strong;
    private final TableAdmin tables;
    private final String region;
    private volatile Archives opened = Archives.NONE;

    /// The archives for exports, imports and bulk jobs. They exclude that of a copy's original.
    private volatile Archives own = Archives.NONE;

    private volatile Sources sources =
            new Sources(
                    List.of(),
                    PrivateFiles.NONE,
                    HeldBackupSetup.getDefaultInstance(),
                    PrivateFiles.NONE);
    private Optional<BackupSetupEditor> setupEditor = Optional.empty();
    private volatile Optional<ArchiveConfirmation> confirmation = Optional.empty();
    private volatile Optional<AccessControl> access = Optional.empty();
    private boolean runsArchiveJobs;
    private volatile Set<String> backupKinds = Set.of();

    /// `parts` receives what must be closed.
    JobServices(
            RouterConfig config,
            RoutingCore core,
            RouterCache cache,
            MeterRegistry registry,
            Closing parts) {
        DataPlane data = AccessSetup.guarded(config, cache.data());
        JobClock clock = new JobClock(System::currentTimeMillis, System::nanoTime);
        name = config.name();
        this.registry = registry;
        this.core = core;
        jobs =
                new Jobs(
                        new TableJobStore(core.data(), core.tables(), new ChangeLists(core)::list),
                        clock,
                        new CommonLevel(core.controlPlane()));
        Archives archives = Archives.following(() -> own);
        parts.add(() -> opened.close());
        backups = parts.add(new Backups(core, data, jobs, clock));
        runner = new JobRunner(jobs);
        backups.useSchedule(config.jobs().backupSchedule());
        backups.measure(registry);
        transfers = new Transfers(core, jobs, archives, backups, backups::parts);
        bulk =
                new BulkJobs(
                        BulkContext.of(
                                core, jobs, cache.dataWithExpired(), cache.data(), archives));
        rewinds = new RewindJobs(bulk, backups);
        tables = core.tables();
        region = config.dynamodb().region();
        strong = new StrongTables(core);
        regions =
                parts.add(
                        new MultiRegion(
                                region,
                                config.jobs().regions(),
                                core,
                                jobs,
                                runner,
                                registry,
                                this::measureJobs));
        try {
            useArchives(config.jobs().archives(), PrivateFiles.NONE);
        } catch (InvalidArgumentException e) {
            throw new SettingsException(String.valueOf(e.getMessage()));
        }
    }

    /// Applies the setting `archives`. A router takes no jobs on archives before it has one.
    ///
    /// @throws InvalidArgumentException if one is unusable; nothing is changed
    synchronized void useArchives(List<String> setting, PrivateFiles excluded) {
        use(new Sources(setting, excluded, sources.held(), sources.privateFiles()));
    }

    /// Returns the receiver of the cluster's secret `backup`, and serves its changes from now on.
    synchronized HeldArchive holdArchive(ClusterSecrets secrets, PrivateFiles privateFiles) {
        HeldArchive archive =
                new HeldArchive(
                        held -> useHeld(held, privateFiles),
                        archives -> guard(archives, privateFiles),
                        () -> core.map().cluster());
        setupEditor =
                Optional.of(
                        new BackupSetupEditor(
                                secrets, archive, backups, core, () -> sources.setting()));
        return archive;
    }

    private synchronized void useHeld(HeldBackupSetup held, PrivateFiles privateFiles) {
        HeldBackupSetup used = held.hasActive() ? held : HeldBackupSetup.getDefaultInstance();
        use(new Sources(sources.setting(), sources.excluded(), used, privateFiles));
    }

    private Archives guard(Archives archives, PrivateFiles excluded) {
        return MountedDirectory.guard(archives, jobs, excluded::requireApart);
    }

    /// The archive of `kvasir backup setup` comes first, and hides the setting's of the same name.
    private Archives open(Sources from) {
        BackupSetup active = from.held().getActive();
        List<String> others =
                from.setting().stream()
                        .filter(entry ->
                                !from.held().hasActive()
                                        || !Archives.nameOf(entry).equals(active.getArchive()))
                        .toList();
        List<Archive> all = new ArrayList<>(guard(Archives.parse(others), from.excluded()).all());
        if (from.held().hasActive()) {
            all.addAll(0, guard(Archives.of(Archive.of(active)), from.privateFiles()).all());
        }
        return new Archives(all);
    }

    private void use(Sources from) {
        if (from.setting().equals(sources.setting()) && from.held().equals(sources.held())) {
            return;
        }
        Archives next = open(from);
        Archives unused = next;
        try {
            backups.use(next, from.held());
            unused = opened;
            opened = next;
            boolean isCopy = from.held().getActive().getRebuild().getIsCopy();
            own = new Archives(next.all().stream().skip(isCopy ? 1 : 0).toList());
            sources = from;
        } finally {
            unused.close();
        }
        if (!runsArchiveJobs) {
            runsArchiveJobs = true;
            Set<String> others = runner.kinds();
            backups.start(runner, name);
            backupKinds = Set.copyOf(Sets.difference(runner.kinds(), others));
            transfers.register(
                    runner,
                    (owner, archive, key) ->
                            rights(owner).requireObject("GetObject", archive, key));
            runner.register(Rewinds.KIND, Integer.MAX_VALUE, rewinds.handler(this::rights));
            Set<String> onArchives = Set.copyOf(Sets.difference(runner.kinds(), others));
            runner.takeOnly(job -> !onArchives.contains(job.kind()) || backups.allows(job));
            measureJobs();
        }
    }

    void useSchedule(Optional<Schedule> schedule) {
        backups.useSchedule(schedule);
    }

    void archiveConfig(Supplier<ClusterConfig> source) {
        var confirmed = new ArchiveConfirmation(core.controlPlane(), source, this::recipient);
        confirmation = Optional.of(confirmed);
        backups.archiveConfig(confirmed::archivable);
    }

    private Optional<ArchiveConfirmation.Recipient> recipient() {
        Sources from = sources;
        Optional<String> location =
                from.held().hasActive()
                        ? Optional.of(from.held().getActive().getLocation())
                        : from.setting().stream()
                                .findFirst()
                                .map(entry -> entry.split("=", 2)[1].strip());
        return location.flatMap(place ->
                backups.defaultKeyId().map(key -> new ArchiveConfirmation.Recipient(place, key)));
    }

    void start(Optional<AccessControl> access, MeterRegistry registry, Closing parts) {
        this.access = access;
        JobHandler handler = bulk.handler(this::rights);
        BulkJobs.KINDS.forEach(kind -> runner.register(kind, Integer.MAX_VALUE, handler));
        measureJobs();
        parts.add(AbandonedUpdates.watch(bulk, core));
        // Closed first, so that no job outlives what it uses.
        parts.add(runner).start();
    }

    private BulkRights rights(BulkOwner owner) {
        return BulkAccess.rights(access, owner);
    }

    private synchronized void measureJobs() {
        for (String kind : runner.kinds()) {
            if (!measured.add(kind)) {
                continue;
            }
            Gauge.builder(
                            "kvasir.jobs.running",
                            runner,
                            each ->
                                    each.running().stream()
                                            .filter(job -> job.kind().equals(kind))
                                            .count())
                    .tag("kind", kind)
                    .description("Jobs that this router is running")
                    .register(registry);
        }
    }

    /// @param operations executes the DynamoDB calls that other regions forward
    Stream<BindableService> grpc(
            CallDispatcher dispatcher, ApiOperations operations, TableEncryption encryption) {
        return Stream.of(
                new BackupsService(backups, dispatcher, encryption::requireForGrpc),
                new BackupAdminService(setupEditor, confirmation, backups, dispatcher),
                new BulkOperationsService(bulk, rewinds, dispatcher),
                new RegionsService(regions.tables(), strong, tables, region, dispatcher),
                regions.service(operations::handleForwarded));
    }

    void check(SelfCheck.Builder check) {
        backups.check(check);
    }

    List<Job> running() {
        return runner.running();
    }

    List<HealthProblem> problems() {
        return Stream.of(
                        backups.problems().stream(),
                        backups.scheduleProblems().stream(),
                        backups.optOutProblem().stream(),
                        confirmation.flatMap(ArchiveConfirmation::problem).stream(),
                        FailingJobs.problem(
                                runner.upcoming(), backups.isSetUp() ? backupKinds : Set.of())
                                .stream())
                .flatMap(problems -> problems)
                .toList();
    }

    Features features() {
        return new Features(Optional.of(backups), transfers, bulk, regions, strong);
    }
}
