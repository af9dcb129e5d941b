package io.kvasir.router.app;

import io.grpc.BindableService;
import io.kvasir.archive.store.Archives;
import io.kvasir.cache.ChangeLists;
import io.kvasir.jobs.CommonLevel;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobClock;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.TableJobStore;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.jobs.backup.MountedDirectory;
import io.kvasir.jobs.bulk.BulkContext;
import io.kvasir.jobs.bulk.BulkJobs;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.BulkAccess;
import io.kvasir.router.cache.RouterCache;
import io.kvasir.router.config.PrivateFiles;
import io.kvasir.router.dynamodb.ApiOperations;
import io.kvasir.router.dynamodb.Features;
import io.kvasir.router.grpc.BackupsService;
import io.kvasir.router.grpc.BulkOperationsService;
import io.kvasir.router.grpc.CallDispatcher;
import io.kvasir.router.grpc.RegionsService;
import io.kvasir.router.region.MultiRegion;
import io.kvasir.router.strong.StrongTables;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.TableAdmin;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.settings.SettingsException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The wiring of the features that run as jobs: backups, exports, imports, bulk operations and
/// global tables.
final class JobServices {
    private final Jobs jobs;
    private final MeterRegistry registry;
    private final Backups backups;
    private final Transfers transfers;
    private final BulkJobs bulk;
    private final JobRunner runner;
    private final Set<String> measured = new HashSet<>();
    private final MultiRegion regions;
    private final StrongTables strong;
    private final TableAdmin tables;
    private final String region;
    private volatile Archives opened = Archives.NONE;
    private List<String> locations = List.of();
    private boolean runsArchiveJobs;

    /// `parts` receives what must be closed.
    JobServices(
            RouterConfig config,
            RoutingCore core,
            RouterCache cache,
            MeterRegistry registry,
            Closing parts) {
        DataPlane data = Router.guarded(config, cache.data());
        JobClock clock = new JobClock(System::currentTimeMillis, System::nanoTime);
        this.registry = registry;
        jobs =
                new Jobs(
                        new TableJobStore(core.data(), core.tables(), new ChangeLists(core)::list),
                        clock,
                        new CommonLevel(core.controlPlane()));
        Archives archives = parts.add(Archives.following(() -> opened));
        backups = parts.add(new Backups(core, data, jobs, clock));
        runner = new JobRunner(jobs);
        backups.measure(registry);
        transfers = new Transfers(core, jobs, archives, backups, backups::parts);
        bulk = new BulkJobs(BulkContext.of(core, jobs, cache.dataWithExpired(), archives));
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
        if (setting.equals(locations)) {
            return;
        }
        Archives next =
                MountedDirectory.guard(Archives.parse(setting), jobs, excluded::requireApart);
        Archives unused = next;
        try {
            backups.use(next);
            unused = opened;
            opened = next;
            locations = setting;
        } finally {
            unused.close();
        }
        if (!runsArchiveJobs) {
            runsArchiveJobs = true;
            backups.start(runner);
            transfers.register(runner);
            measureJobs();
        }
    }

    void archiveConfig(Supplier<ClusterConfig> source) {
        backups.archiveConfig(source);
    }

    void start(Optional<AccessControl> access, MeterRegistry registry, Closing parts) {
        runner.register(
                BulkJobs.KIND,
                Integer.MAX_VALUE,
                bulk.handler(owner -> BulkAccess.rights(access, owner)));
        measureJobs();
        // Closed first, so that no job outlives what it uses.
        parts.add(runner).start();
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
    Stream<BindableService> grpc(CallDispatcher dispatcher, ApiOperations operations) {
        return Stream.of(
                new BackupsService(backups, dispatcher),
                new BulkOperationsService(bulk, dispatcher),
                new RegionsService(regions.tables(), strong, tables, region, dispatcher),
                regions.service(operations::handleForwarded));
    }

    List<Job> running() {
        return runner.running();
    }

    List<HealthProblem> problems() {
        return backups.problems();
    }

    Features features() {
        return new Features(Optional.of(backups), transfers, bulk, regions, strong);
    }
}
