package io.kvasir.router.app;

import io.grpc.BindableService;
import io.kvasir.archive.store.Archives;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobClock;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.TableJobStore;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.jobs.backup.MountedDirectory;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.router.dynamodb.ApiOperations;
import io.kvasir.router.dynamodb.Features;
import io.kvasir.router.grpc.BackupsService;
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
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The wiring of the features that run as jobs: backups, exports, imports and global tables.
final class JobServices {
    private final Archives archives;
    private final Backups backups;
    private final Transfers transfers;
    private final JobRunner runner;
    private final MultiRegion regions;
    private final StrongTables strong;
    private final TableAdmin tables;
    private final String region;

    /// Starts the jobs. `parts` receives what must be closed.
    ///
    /// @param data enforces the callers' policies
    JobServices(
            RouterConfig config,
            RoutingCore core,
            DataPlane data,
            MeterRegistry registry,
            Closing parts) {
        JobClock clock = new JobClock(System::currentTimeMillis, System::nanoTime);
        Jobs jobs = new Jobs(new TableJobStore(core.data(), core.tables()), clock);
        try {
            archives =
                    parts.add(
                            MountedDirectory.guard(Archives.parse(config.jobs().archives()), jobs));
            backups = parts.add(new Backups(core, data, archives, jobs, clock));
        } catch (InvalidArgumentException e) {
            throw new SettingsException(String.valueOf(e.getMessage()));
        }
        runner = new JobRunner(jobs);
        backups.start(runner, registry);
        transfers = new Transfers(core, jobs, archives, backups, backups::parts);
        transfers.register(runner);
        tables = core.tables();
        region = config.dynamodb().region();
        strong = new StrongTables(core);
        regions =
                parts.add(
                        new MultiRegion(
                                region, config.jobs().regions(), core, jobs, runner, registry));
        for (String kind : runner.kinds()) {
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
        // Closed first, so that no job outlives what it uses.
        parts.add(runner).start();
    }

    /// @param operations executes the DynamoDB calls that other regions forward
    Stream<BindableService> grpc(CallDispatcher dispatcher, ApiOperations operations) {
        return Stream.of(
                new BackupsService(backups, dispatcher),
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
        return new Features(
                Optional.of(backups).filter(_ -> !archives.isEmpty()), transfers, regions, strong);
    }
}
