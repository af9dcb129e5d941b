package io.kvasir.jobs;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.kvasir.model.error.RequestFailedException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A router's worker, which leases due jobs of the registered kinds, runs each on a virtual thread,
/// and renews their leases. It interrupts a handler that has lost its lease.
public final class JobRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration RENEWAL = Duration.ofSeconds(2);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private static final int PROMPT_JOBS = 3;
    private static final long HANDICAP_MILLIS_PER_JOB = 500;
    private static final long HANDICAP_MILLIS_MAX = 3000;
    private static final long FAILURE_HANDICAP_MILLIS = 2 * POLL.toMillis();
    private static final int FAILURES_MAX = 1000;

    private record Kind(JobHandler handler, int concurrencyMax, Semaphore slots) {
        /// A busy router leaves a due job to the others for this long, which spreads endless jobs.
        long handicapMillis() {
            int running = concurrencyMax - slots.availablePermits();
            return Math.clamp(
                    (running - PROMPT_JOBS) * HANDICAP_MILLIS_PER_JOB, 0, HANDICAP_MILLIS_MAX);
        }
    }

    private final Jobs jobs;
    private final SharedLease shared;
    private final Map<String, Kind> kinds = new ConcurrentHashMap<>();
    private final Set<Lease> leases = ConcurrentHashMap.newKeySet();

    /// The revisions with which jobs last failed here.
    private final Cache<String, String> failed =
            CacheBuilder.newBuilder().maximumSize(FAILURES_MAX).build();

    private final Semaphore wakeUps = new Semaphore(0);
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("kvasir-job-", 0).factory());

    private volatile Predicate<Job> filter = _ -> true;
    private volatile Map<Job.Key, Job> polled = Map.of();

    public JobRunner(Jobs jobs) {
        this.jobs = jobs;
        this.shared = new SharedLease(jobs);
        jobs.onDue(wakeUps::release);
    }

    /// @param concurrencyMax the number of jobs of this kind that this router runs at a time
    public void register(String kind, int concurrencyMax, JobHandler handler) {
        kinds.put(kind, new Kind(handler, concurrencyMax, new Semaphore(concurrencyMax)));
    }

    /// Leaves the jobs that the filter rejects to other routers. Running ones continue.
    public void takeOnly(Predicate<Job> filter) {
        this.filter = filter;
    }

    public Set<String> kinds() {
        return Set.copyOf(kinds.keySet());
    }

    public SharedLease sharedLease() {
        return shared;
    }

    public void start() {
        threads.execute(this::renewShared);
        threads.execute(this::poll);
    }

    /// The jobs that this router is running.
    public List<Job> running() {
        return leases.stream().map(Lease::job).toList();
    }

    /// The upcoming jobs of all routers, as of the last poll.
    public Collection<Job> upcoming() {
        return polled.values();
    }

    private void poll() {
        try {
            while (!threads.isShutdown()) {
                if (!kinds.isEmpty()) {
                    logFailure("find due jobs", this::offerDue);
                }
                var _ = wakeUps.tryAcquire(POLL.toMillis(), TimeUnit.MILLISECONDS);
                wakeUps.drainPermits();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void offerDue() {
        Map<Job.Key, Job> upcoming = shared.poll();
        polled = upcoming;
        jobs.due(upcoming.values()).forEach(this::offer);
        if (shared.releaseAbandoned(upcoming, kinds.keySet())) {
            wakeUps.release();
        }
    }

    private void offer(Job job) {
        Kind kind = kinds.get(job.kind());
        if (kind == null
                || !filter.test(job)
                || !job.isDueAt(
                        jobs.now().minusMillis(kind.handicapMillis() + failureHandicapMillis(job)))
                || !kind.slots.tryAcquire()) {
            return;
        }
        threads.execute(() -> {
            try {
                logFailure(
                        "run job " + job,
                        () -> jobs.acquire(job).ifPresent(lease -> run(lease, kind.handler)));
            } finally {
                kind.slots.release();
            }
        });
    }

    /// The cause of a failure may lie in this router, so the others get the job first.
    private long failureHandicapMillis(Job job) {
        return job.stored().getFailedAttempts() > 1
                        && job.stored().getRevision().equals(failed.getIfPresent(job.toString()))
                ? FAILURE_HANDICAP_MILLIS
                : 0;
    }

    private void run(Lease lease, JobHandler handler) {
        Thread worker = Thread.currentThread();
        Future<?> renewals = threads.submit(() -> renew(lease, worker));
        leases.add(lease);
        try {
            lease.run(handler);
        } finally {
            renewals.cancel(true);
            leases.remove(lease);
            shared.ended(lease);
        }
        if (!lease.job().error().isEmpty()) {
            failed.put(lease.job().toString(), lease.job().stored().getRevision());
        }
        // The job itself may be due before the next poll, or another may be waiting for its slot.
        long delayMillis = lease.job().stored().getDueMillis() - jobs.now().toEpochMilli();
        CompletableFuture.delayedExecutor(
                        delayMillis < POLL.toMillis() ? Math.max(0, delayMillis) + 1 : 1,
                        TimeUnit.MILLISECONDS,
                        Runnable::run)
                .execute(wakeUps::release);
    }

    private void renew(Lease lease, Thread worker) {
        try {
            while (!lease.isStopped()) {
                lease.awaitResumed();
                Thread.sleep(RENEWAL);
                logFailure("renew the lease on job " + lease.job(), lease::renew);
            }
            worker.interrupt();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void renewShared() {
        try {
            while (!threads.isShutdown()) {
                Thread.sleep(RENEWAL);
                logFailure("renew the shared lease", shared::renew);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        logFailure("release the shared lease", shared::release);
    }

    private void logFailure(String action, Runnable step) {
        try {
            step.run();
        } catch (RequestFailedException | LeaseLostException e) {
            LOG.debug("Cannot {}: {}", action, e.getMessage());
        } catch (RuntimeException e) {
            if (!threads.isShutdown()) {
                LOG.warn("Cannot {}", action, e);
            }
        }
    }

    /// Stops the handlers and releases their leases, so that other routers continue at once.
    @Override
    public void close() {
        leases.forEach(Lease::stop);
        threads.shutdownNow();
        try {
            var _ = threads.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
