package io.kvasir.jobs;

import com.google.common.base.Ascii;
import com.google.protobuf.Message;
import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.StoredJob;
import io.kvasir.routing.Caller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The right of one router to run a job for a limited time. Thread-safe.
///
/// Any router may run a job, and another must take over if that router dies. But a router that
/// seems dead may only be paused, and continue later as if it still had the job. The job's item in
/// the job table settles this. It holds the id of the current lease and the time at which the job
/// is due again, and every change to it is a conditional write. A lease is in one of these states:
///
/// - *Active*: each renewal or checkpoint makes the job due 12 s later. [JobRunner] renews it every
///   2 s.
/// - *Idle*: the handler waits under the router's [SharedLease], and this lease is not renewed.
/// - *Stopped*: the job was taken over, changed or deleted, or the router is closing. The handler's
///   next check or checkpoint throws [LeaseLostException].
///
/// When the handler ends, [#run] stores its result and releases the lease. After an exception the
/// job is due again in 0.5 s, which doubles with each further failure, up to 32 s.
///
/// Invariants:
///
/// - Once another router has acquired the job, the former holder can record no checkpoint and no
///   result. This does not depend on any clock.
/// - Requests made with [#caller] have a deadline 2 s before the lease ends. They expire before a
///   successor starts, as long as the routers' clocks differ by less than that.
/// - A successor starts from the last checkpoint, so a handler's work after it must be safe to
///   repeat.
///
/// Example: router A renews its lease at second 10, which makes the job due at second 22, and then
/// freezes. Its requests in flight expire by second 20. From second 22 on, router B can acquire the
/// job under a new lease id. At second 30, A wakes up and tries to write a checkpoint. The
/// condition fails, so A reads the job, finds B's lease id, and stops its handler.
public final class Lease {
    public static final Duration DURATION = Duration.ofSeconds(12);

    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
    private static final long CLOCK_SKEW_MILLIS_MAX = 2000;
    private static final long RETRY_MILLIS_MIN = 500;
    private static final int RETRY_DOUBLINGS_MAX = 6;
    private static final int ERROR_CHARS_MAX = 2000;

    private final JobStore store;
    private final InstantSource clock;
    private final Job acquired;
    private final long acquiredMillis;
    private volatile Job job;
    private volatile boolean isStopped;

    /// A latch that blocks renewals: its count is 1 while the handler is idle, and otherwise 0.
    private volatile CountDownLatch active = new CountDownLatch(0);

    private volatile long resumedMillis;

    Lease(JobStore store, InstantSource clock, Job job) {
        this.store = store;
        this.clock = clock;
        this.acquired = job;
        this.acquiredMillis = clock.millis();
        this.job = job;
    }

    /// The job as of its last checkpoint.
    public Job job() {
        return job;
    }

    /// Makes no remote call unless the lease is about to expire.
    ///
    /// @throws LeaseLostException if the handler must stop
    public void check() {
        if (isStopped || millisLeft() <= 0) {
            renew();
        }
    }

    /// A caller for one request, whose deadline passes before another router can take the job.
    public Caller caller() {
        check();
        return Caller.anonymous(job.kind(), Deadline.after(millisLeft(), TimeUnit.MILLISECONDS));
    }

    private long millisLeft() {
        Job current = job;
        long endMillis = current.stored().getDueMillis();
        if (current.isIdle()) {
            endMillis = Math.min(endMillis, resumedMillis + DURATION.toMillis());
        }
        return endMillis - CLOCK_SKEW_MILLIS_MAX - clock.millis();
    }

    public void checkpoint(Message state) {
        checkpoint(state, job.done(), job.total());
    }

    /// Records the state from which the job resumes, and extends the lease.
    ///
    /// @param total the expected final value of `done`; 0 if it is unknown
    /// @throws LeaseLostException if the handler must stop
    public void checkpoint(Message state, long done, long total) {
        long now = clock.millis();
        extend(next -> {
            if (done > next.getDone()) {
                next.clearError()
                        .clearFailedAttempts()
                        .setDonePerSecond(
                                (done - acquired.done())
                                        * 1000.0
                                        / Math.max(1, now - acquiredMillis));
            } else if (now - acquiredMillis > DURATION.toMillis()) {
                next.clearError().clearFailedAttempts();
            }
            return next.setState(state.toByteString())
                    .setUpdatedMillis(now)
                    .setDone(done)
                    .setTotal(total);
        });
    }

    synchronized void renew() {
        if (active.getCount() == 0) {
            extend(next -> next);
        }
    }

    /// Records a checkpoint, and suspends renewals until [#resume].
    synchronized void suspend(Message state, String sharedLease, Duration timeMax) {
        extend(next ->
                next.setState(state.toByteString())
                        .setUpdatedMillis(clock.millis())
                        .clearError()
                        .clearFailedAttempts()
                        .setSharedLease(sharedLease)
                        .setDueMillis(next.getDueMillis() + timeMax.toMillis()));
        active = new CountDownLatch(1);
    }

    void resume() {
        resumedMillis = clock.millis();
        active.countDown();
    }

    void awaitResumed() throws InterruptedException {
        active.await();
    }

    /// Makes the handler's next call throw.
    void stop() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    private synchronized void extend(UnaryOperator<StoredJob.Builder> change) {
        if (isStopped
                || !write(seen ->
                        seen.stored().getRevoked() || put(seen, change.apply(extended(seen))))
                || job.stored().getRevoked()) {
            isStopped = true;
            throw new LeaseLostException(job);
        }
    }

    private StoredJob.Builder extended(Job seen) {
        long now = clock.millis();
        StoredJob.Builder next = seen.stored().toBuilder().setDueMillis(now + DURATION.toMillis());
        return seen.isIdle() ? next.clearSharedLease().setUpdatedMillis(now) : next;
    }

    /// Runs a handler on this thread, records its result and releases the lease.
    public void run(JobHandler handler) {
        JobResult result;
        String error = "";
        try {
            result = handler.run(this);
        } catch (IOException | InterruptedException | RuntimeException e) {
            long delayMillis = 0;
            if (!isStopped) {
                error = Objects.requireNonNullElse(e.getMessage(), e.toString());
                delayMillis =
                        RETRY_MILLIS_MIN
                                << Math.min(job.stored().getFailedAttempts(), RETRY_DOUBLINGS_MAX);
                boolean isExpected =
                        e instanceof IOException
                                || e instanceof UncheckedIOException
                                || e instanceof RequestFailedException;
                LOG.atWarn()
                        .setCause(isExpected ? null : e)
                        .log("Job {} is retried in {} ms: {}", job, delayMillis, error);
            }
            result = JobResult.again(Duration.ofMillis(delayMillis));
        }
        // An interrupt is meant for the handler, and would keep the lease from being released.
        var _ = Thread.interrupted();
        release(result, error);
    }

    private synchronized void release(JobResult result, String error) {
        isStopped = true;
        var _ =
                write(seen -> {
                    long now = clock.millis();
                    StoredJob.Builder next =
                            seen.stored().toBuilder()
                                    .clearLease()
                                    .clearSharedLease()
                                    .clearRevoked()
                                    .clearDueMillis()
                                    .setUpdatedMillis(now)
                                    .setError(shortened(error));
                    next.setFailedAttempts(error.isEmpty() ? 0 : next.getFailedAttempts() + 1);
                    return switch (seen.stored().getRevoked()
                            ? JobResult.again(Duration.ZERO)
                            : result) {
                        case JobResult.Succeeded _ -> put(seen, next);
                        case JobResult.Deleted _ -> store.delete(seen);
                        case JobResult.Failed(String reason) ->
                                put(seen, next.setFailed(true).setError(shortened(reason)));
                        case JobResult.Again(Duration delay) ->
                                put(seen, next.setDueMillis(now + delay.toMillis()));
                    };
                });
    }

    /// Repeats a conditional write while the stored job has this lease. A conflict alone does not
    /// end the lease, because it can come from an earlier write whose outcome was unknown.
    private boolean write(Predicate<Job> attempt) {
        for (int i = 0; i < Jobs.CONFLICTS_MAX; i++) {
            if (attempt.test(job)) {
                return true;
            }
            Optional<Job> current = store.get(job.kind(), job.id());
            if (current.isEmpty()
                    || !current.get().stored().getLease().equals(acquired.stored().getLease())) {
                return false;
            }
            job = current.get();
        }
        throw Jobs.contended(job.kind(), job.id());
    }

    private boolean put(Job seen, StoredJob.Builder next) {
        Job revised = Job.revised(next);
        boolean isWritten = store.put(revised, seen.stored().getRevision());
        if (isWritten) {
            job = revised;
        }
        return isWritten;
    }

    private static String shortened(String error) {
        return Ascii.truncate(error, ERROR_CHARS_MAX, "...");
    }
}
