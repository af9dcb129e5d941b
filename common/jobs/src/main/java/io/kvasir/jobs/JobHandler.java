package io.kvasir.jobs;

import java.io.IOException;

/// The logic of one kind of job. It continues from the last checkpoint, so all work after a
/// checkpoint must be safe to repeat. If it throws, the job is retried with backoff.
@FunctionalInterface
public interface JobHandler {
    JobResult run(Lease lease) throws IOException, InterruptedException;
}
