package io.kvasir.router.app;

import io.grpc.BindableService;
import io.kvasir.archive.store.Archives;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.TableJobStore;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.router.dynamodb.Features;
import io.kvasir.router.grpc.BackupsService;
import io.kvasir.router.grpc.CallDispatcher;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.settings.SettingsException;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;

/// The wiring of the features that run as jobs: backups, exports, imports and global tables.
final class JobServices {
    private final Archives archives;
    private final Backups backups;
    private final Transfers transfers;

    /// Starts the jobs. `parts` receives what must be closed.
    ///
    /// @param data enforces the callers' policies
    JobServices(
            RouterConfig config,
            RoutingCore core,
            DataPlane data,
            MeterRegistry registry,
            Closing parts) {
        Jobs jobs = new Jobs(new TableJobStore(core.data(), core.tables()), InstantSource.system());
        try {
            archives = parts.add(Archives.parse(config.jobs().archives()));
            backups = parts.add(new Backups(core, data, archives, jobs));
        } catch (InvalidArgumentException e) {
            throw new SettingsException(String.valueOf(e.getMessage()));
        }
        JobRunner runner = parts.add(new JobRunner(jobs));
        backups.start(runner, registry);
        transfers = new Transfers(core, jobs, archives, backups.points());
        transfers.register(runner);
        runner.start();
    }

    Stream<BindableService> grpc(CallDispatcher dispatcher) {
        return Stream.of(new BackupsService(backups, dispatcher));
    }

    Features features() {
        return new Features(Optional.of(backups).filter(_ -> !archives.isEmpty()), transfers);
    }
}
