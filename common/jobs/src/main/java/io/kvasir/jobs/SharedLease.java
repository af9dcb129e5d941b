package io.kvasir.jobs;

import com.google.protobuf.Message;
import io.kvasir.proto.internal.v1.StoredJob;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One lease that stands in for those of all idle jobs of a router (decision 52). Thread-safe.
///
/// Some jobs never end, such as the replication of a global table, and most of the time they only
/// wait for a write. Renewing a [Lease] for each would cost a write every 2 s per job. Releasing
/// them would make the next write wait until a router has leased the job again. Instead, an idle
/// job keeps its handler and points to the router's shared lease, and only that is renewed. The
/// shared lease is itself stored as a job, of a kind that nothing runs.
///
/// A job that uses it is in one of these states:
///
/// - *Active*: it renews its own lease.
/// - *Idle*: its handler is blocked in [#idle], and it writes nothing. It becomes active again when
///   its time is over, at most after an hour, or at one of the events in [Until].
/// - *Abandoned*: it is stored as idle, but its shared lease has expired or is gone, or its handler
///   has ended. Any router that runs this kind of job makes it due, so that it can be acquired
///   again.
///
/// Invariants:
///
/// - Checkpoints remain conditional writes to each job, so sharing the lease never lets a former
///   holder record one.
/// - A router that finds its own shared lease expired stops all handlers that are idle under it.
/// - An expired shared lease is deleted only when no idle job is seen to point to it.
///
/// Example: a router has 1,000 idle jobs, and renews them with one write every 2 s instead of
/// 1,000. It crashes, and within 12 s its shared lease expires. The other routers notice that in
/// their next poll. Each makes up to 256 of the jobs due per poll, and they acquire them as usual.
public final class SharedLease {
    /// The longest idle time. It is short enough for idle jobs to be listed by [Jobs#upcoming],
    /// which is where routers look for abandoned ones.
    public static final Duration IDLE_MAX = Duration.ofHours(1);

    private static final String KIND = "shared-lease";

    /// The most abandoned jobs that one poll makes due. It bounds the writes in flight, because
    /// they are all sent at once.
    private static final int RELEASES_PER_POLL_MAX = 256;

    private final Jobs jobs;
    private final Map<Lease, Waiter> waiters = new ConcurrentHashMap<>();

    /// The ids of the leases whose handlers have been idle and still run.
    private final Set<String> held = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Lease own;

    /// The events that end a handler's idle time.
    ///
    /// @param signal ends it at once
    /// @param condition tested about once a second; must not block
    /// @param others jobs that must stay idle too
    public record Until(CountDownLatch signal, BooleanSupplier condition, List<Job.Key> others) {}

    private record Waiter(Lease lease, Job suspended, Lease shared, Until until) {
        void stop() {
            lease.stop();
            until.signal.countDown();
        }
    }

    SharedLease(Jobs jobs) {
        this.jobs = jobs;
    }

    /// Records a checkpoint, and blocks.
    ///
    /// @param timeMax at most [#IDLE_MAX]
    /// @return whether all that time has passed
    /// @throws LeaseLostException if the handler must stop
    public boolean idle(Lease lease, Message state, Duration timeMax, Until until)
            throws InterruptedException {
        Lease shared = acquired();
        held.add(lease.job().stored().getLease());
        lease.suspend(state, shared.job().id(), timeMax);
        waiters.put(lease, new Waiter(lease, lease.job(), shared, until));
        boolean isSignaled;
        try {
            isSignaled = until.signal.await(timeMax.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            waiters.remove(lease);
            lease.resume();
        }
        lease.check();
        return !isSignaled;
    }

    private synchronized Lease acquired() {
        Lease lease = own;
        if (lease == null || lease.isStopped()) {
            String id = UUID.randomUUID().toString();
            Job absent =
                    new Job(StoredJob.newBuilder().setKind(KIND).setId(id).setDueMillis(0).build());
            lease = jobs.acquire(absent).orElseThrow(() -> Jobs.contended(KIND, id));
            own = lease;
        }
        return lease;
    }

    /// Must be called after each run of a handler. If the run could not release its lease, the job
    /// is still stored as idle, and this call lets the router recognize it as abandoned.
    void ended(Lease lease) {
        held.remove(lease.job().stored().getLease());
    }

    void renew() {
        Lease lease = own;
        if (lease != null && !lease.isStopped()) {
            lease.renew();
        }
    }

    /// Lets other routers take over at once.
    void release() {
        Lease lease = own;
        if (lease != null && !lease.isStopped()) {
            lease.run(_ -> JobResult.again(Duration.ZERO));
        }
    }

    /// The last time at which a job's checkpoint is known to have been current.
    public static Instant confirmed(Jobs jobs, Job job) {
        return confirmed(
                job,
                job.isIdle() ? jobs.get(KIND, job.stored().getSharedLease()) : Optional.empty());
    }

    private static Instant confirmed(Job job, Optional<Job> shared) {
        return shared.map(lease ->
                        Instant.ofEpochMilli(lease.stored().getDueMillis()).minus(Lease.DURATION))
                .filter(job.updated()::isBefore)
                .orElse(job.updated());
    }

    /// Reads the upcoming jobs, and wakes the handlers whose idle time is over.
    Map<Job.Key, Job> poll() {
        // Copied first, so that the jobs are at least as recent as the waiters.
        List<Waiter> waiting = List.copyOf(waiters.values());
        Instant now = jobs.now();
        for (Waiter waiter : waiting) {
            if (waiter.shared.isStopped() || waiter.shared.job().isDueAt(now)) {
                waiter.shared.stop();
                waiter.stop();
            } else if (waiter.until.condition.getAsBoolean()) {
                waiter.until.signal.countDown();
            }
        }
        Map<Job.Key, Job> upcoming = jobs.upcoming();
        for (Waiter waiter : waiting) {
            Job stored = upcoming.get(waiter.suspended.key());
            if (stored == null
                    || stored.stored().getRevoked()
                    || !stored.stored().getLease().equals(waiter.suspended.stored().getLease())) {
                waiter.stop();
            } else if (waiter.until.others.stream()
                    .anyMatch(key ->
                            Optional.ofNullable(upcoming.get(key)).filter(Job::isIdle).isEmpty())) {
                waiter.until.signal.countDown();
            }
        }
        return upcoming;
    }

    /// Makes some idle jobs due that have lost their handlers, and deletes unused expired leases.
    ///
    /// @param kinds the kinds of jobs that this router runs. It leaves other kinds alone, so that a
    ///   wrong clock here cannot take them from their routers.
    /// @return whether it found such jobs
    boolean releaseAbandoned(Map<Job.Key, Job> upcoming, Set<String> kinds) {
        Instant now = jobs.now();
        List<Job> abandoned = new ArrayList<>();
        List<Job> expired = new ArrayList<>();
        Set<String> used = new HashSet<>();
        for (Job job : upcoming.values()) {
            if (job.isIdle()) {
                String id = job.stored().getSharedLease();
                used.add(id);
                if (kinds.contains(job.kind())
                        && isAbandoned(
                                job,
                                Optional.ofNullable(upcoming.get(new Job.Key(KIND, id))),
                                now)) {
                    abandoned.add(job);
                }
            } else if (job.isDueAt(now) && job.kind().equals(KIND)) {
                expired.add(job);
            }
        }
        expired.stream().filter(lease -> !used.contains(lease.id())).forEach(jobs.store()::delete);
        return !abandoned.isEmpty() && makeDue(abandoned, now);
    }

    private boolean isAbandoned(Job job, Optional<Job> shared, Instant now) {
        Lease mine = own;
        return shared.isEmpty()
                || shared.get().isDueAt(now)
                || (mine != null
                        && mine.job().id().equals(shared.get().id())
                        && !held.contains(job.stored().getLease()));
    }

    private boolean makeDue(List<Job> abandoned, Instant now) {
        // Read each shared lease again. The list of upcoming jobs is not a snapshot, so it may show
        // an idle job without the lease that was created or renewed just before.
        Map<String, Optional<Job>> leases = new HashMap<>();
        List<Callable<Boolean>> releases = new ArrayList<>();
        for (Job job : abandoned.subList(0, Math.min(abandoned.size(), RELEASES_PER_POLL_MAX))) {
            Optional<Job> shared =
                    leases.computeIfAbsent(job.stored().getSharedLease(), id -> jobs.get(KIND, id));
            if (isAbandoned(job, shared, now)) {
                long confirmedMs = confirmed(job, shared).toEpochMilli();
                StoredJob.Builder due =
                        job.stored().toBuilder()
                                .clearLease()
                                .clearSharedLease()
                                .clearRevoked()
                                .setUpdatedMillis(confirmedMs)
                                .setDueMillis(
                                        Math.min(
                                                now.toEpochMilli(),
                                                confirmedMs + Lease.DURATION.toMillis()));
                releases.add(() -> jobs.store().put(Job.revised(due), job.stored().getRevision()));
            }
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            // The next poll repeats those that fail.
            return threads.invokeAll(releases).stream()
                    .anyMatch(release -> release.state() == Future.State.SUCCESS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
