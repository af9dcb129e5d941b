package io.kvasir.chaos.simulation.transaction;

import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.LeaseLostException;
import io.kvasir.jobs.backup.BackupContext;
import io.kvasir.jobs.backup.BackupJob;
import io.kvasir.jobs.backup.CaptureJobs;
import io.kvasir.jobs.backup.IdleRecoveryJob;
import io.kvasir.jobs.backup.RangeRestore;
import io.kvasir.jobs.backup.RecoveryJob;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.Consumer;

/// A router's runner of backup jobs.
///
/// @param violations receives the failures of jobs that no injected fault explains
public record BackupWorker(
        BackupContext context, Simulation simulation, Consumer<String> violations) {

    public JobHandler handler(Job job) {
        return switch (job.kind()) {
            case BackupJob.KIND -> new BackupJob(context);
            case RecoveryJob.KIND -> new RecoveryJob(context, /* startedMs= */ 0);
            case IdleRecoveryJob.KIND -> new IdleRecoveryJob(context);
            case RangeRestore.KIND -> new RangeRestore(context);
            default -> new CaptureJobs(context);
        };
    }

    /// Runs a job once, unless another worker has it.
    public void run(Job job, JobHandler handler) {
        context.jobs().acquire(job).ifPresent(lease -> lease.run(_ -> quietly(handler, lease)));
    }

    /// Retries after injected failures without logging them, and reports all others.
    private JobResult quietly(JobHandler handler, Lease lease)
            throws IOException, InterruptedException {
        try {
            return handler.run(lease);
        } catch (UncheckedIOException | RequestFailedException | LeaseLostException e) {
            simulation.trace("a job is retried");
        } catch (RuntimeException e) {
            violations.accept("job " + lease.job() + " threw " + e);
        }
        return JobResult.again(Duration.ZERO);
    }
}
