package io.kvasir.jobs;

import java.time.Duration;

/// The result of one run of a handler. The job keeps the state of its last checkpoint.
public sealed interface JobResult {
    JobResult SUCCEEDED = new Succeeded();
    JobResult DELETED = new Deleted();

    record Succeeded() implements JobResult {}

    /// The job is removed from the table.
    record Deleted() implements JobResult {}

    /// The job is not retried.
    record Failed(String reason) implements JobResult {}

    /// The job runs again after a delay, on any router. A delay of over two hours may be cut short
    /// by [Jobs#resumeAllStranded].
    record Again(Duration delay) implements JobResult {}

    static JobResult failed(String reason) {
        return new Failed(reason);
    }

    static JobResult again(Duration delay) {
        return new Again(delay);
    }
}
