package io.kvasir.jobs;

import com.google.protobuf.Message;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.StoredJob;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The jobs of a cluster. Methods block and fail like those of [JobStore].
public final class Jobs {
    static final int CONFLICTS_MAX = 20;
    static final String NOTE_KIND = "note";

    private static final Duration STRANDED_AFTER = Duration.ofMinutes(15);

    /// Longer than any job waits for its next step, even an idle one.
    private static final Duration WAIT_MAX = Duration.ofHours(2);

    private final JobStore store;
    private final InstantSource clock;
    private final Supplier<Level> level;
    private volatile Runnable onDue = () -> {};

    /// Jobs whose servers all run this build.
    public Jobs(JobStore store, InstantSource clock) {
        this(store, clock, () -> Level.OF_BUILD);
    }

    /// @param level returns the level that the cluster and all its routers support
    public Jobs(JobStore store, InstantSource clock, Supplier<Level> level) {
        this.level = level;
        this.store = store;
        this.clock = clock;
    }

    /// Adds a job that is due at once.
    ///
    /// @return false if the job exists; it is then unchanged
    public boolean create(String kind, String id, Message state) {
        long now = clock.millis();
        boolean isNew =
                store.put(
                        Job.revised(
                                StoredJob.newBuilder()
                                        .setKind(kind)
                                        .setId(id)
                                        .setState(state.toByteString())
                                        .setCreatedMillis(now)
                                        .setUpdatedMillis(now)
                                        .setDueMillis(now)),
                        "");
        if (isNew) {
            onDue.run();
        }
        return isNew;
    }

    /// Stores a fact as a job that has ended, unless it exists.
    public void record(String kind, String id, Message state) {
        store.put(
                Job.revised(
                        StoredJob.newBuilder()
                                .setKind(kind)
                                .setId(id)
                                .setState(state.toByteString())
                                .setCreatedMillis(clock.millis())),
                "");
    }

    /// Returns a note, which is a value that routers share. It is stored as a job that has ended.
    public Optional<Job> note(String id) {
        return store.get(NOTE_KIND, id);
    }

    /// Replaces a note, unless another router does so during this call. Either way, it gets a new
    /// revision.
    public void writeNote(String id, Message state) {
        store.put(
                Job.revised(
                        StoredJob.newBuilder()
                                .setKind(NOTE_KIND)
                                .setId(id)
                                .setState(state.toByteString())
                                .setCreatedMillis(clock.millis())),
                note(id).map(old -> old.stored().getRevision()).orElse(""));
    }

    public Optional<Job> get(String kind, String id) {
        return store.get(kind, id);
    }

    /// The jobs of a kind whose ids start with a prefix, ordered by id.
    public List<Job> list(String kind, String idPrefix) {
        return store.list(kind, idPrefix);
    }

    /// Replaces a job's state atomically and runs the job again, even if it has ended. A handler
    /// that is running can write no further checkpoint, and stops before the next one starts.
    ///
    /// @param change may be called more than once
    /// @return the changed job; empty if it does not exist
    public Optional<Job> update(String kind, String id, Function<Job, ? extends Message> change) {
        for (int i = 0; i < CONFLICTS_MAX; i++) {
            Optional<Job> seen = store.get(kind, id);
            if (seen.isEmpty()) {
                return seen;
            }
            StoredJob.Builder next =
                    seen.get().stored().toBuilder()
                            .setState(change.apply(seen.get()).toByteString())
                            .clearFailed();
            Job changed =
                    Job.revised(
                            next.getLease().isEmpty()
                                    ? next.setDueMillis(clock.millis())
                                    : next.setRevoked(true));
            if (store.put(changed, seen.get().stored().getRevision())) {
                onDue.run();
                return Optional.of(changed);
            }
        }
        throw contended(kind, id);
    }

    /// Like [#update], but creates the job with the state `first` if it does not exist.
    ///
    /// @return whether the job existed
    public boolean upsert(
            String kind, String id, Message first, Function<Job, ? extends Message> change) {
        for (int i = 0; i < CONFLICTS_MAX; i++) {
            if (update(kind, id, change).isPresent()) {
                return true;
            }
            if (create(kind, id, first)) {
                return false;
            }
        }
        throw contended(kind, id);
    }

    /// Makes a job due at once, unless it has changed since it was read. That ends its lease.
    public void resume(Job job) {
        StoredJob.Builder next =
                job.stored().toBuilder().clearLease().clearRevoked().setDueMillis(clock.millis());
        if (store.put(Job.revised(next), job.stored().getRevision())) {
            onDue.run();
        }
    }

    /// Resumes a job that is due more than 15 minutes from now. For a job that never waits so long,
    /// this means that a clock that was ahead has set its due time.
    public void resumeIfStranded(Job job) {
        if (job.status() == Job.Status.RUNNING && !job.isDueAt(now().plus(STRANDED_AFTER))) {
            resume(job);
        }
    }

    /// Resumes all jobs that are due in more than two hours. A clock that was ahead has set their
    /// due times, and they would wait until the correct time has caught up.
    ///
    /// @param clusterTime a fresh reading, because by a clock that is behind, every job looks
    ///   stranded
    /// @param isResult tests for a job that has ended its work, and waits for days to be deleted
    public void resumeAllStranded(Instant clusterTime, Predicate<Job> isResult) {
        for (Job job : store.running()) {
            if (!job.isDueAt(clusterTime.plus(WAIT_MAX)) && !isResult.test(job)) {
                resume(job);
            }
        }
    }

    /// Removes a job, if it exists. A handler that is running can write no further checkpoint.
    public void delete(String kind, String id) {
        for (int i = 0; i < CONFLICTS_MAX; i++) {
            if (store.get(kind, id).map(store::delete).orElse(true)) {
                return;
            }
        }
        throw contended(kind, id);
    }

    /// Whether the cluster and all its running routers have a level.
    public boolean supports(Level needed) {
        return level.get().has(needed);
    }

    /// See [JobStore#upcoming]. Reads only the jobs that have changed.
    public Map<Job.Key, Job> upcoming() {
        return store.upcoming(clock.instant());
    }

    /// The jobs that can be acquired, those that have waited longest first.
    public List<Job> due() {
        return due(upcoming().values());
    }

    List<Job> due(Collection<Job> upcoming) {
        Instant now = clock.instant();
        return upcoming.stream()
                .filter(job -> job.isDueAt(now))
                .sorted(Comparator.comparingLong(job -> job.stored().getDueMillis()))
                .toList();
    }

    /// Leases a job; empty if it is not due or has changed since it was read.
    public Optional<Lease> acquire(Job job) {
        Instant now = clock.instant();
        Job leased =
                Job.revised(
                        job.stored().toBuilder()
                                .setLease(UUID.randomUUID().toString())
                                .clearRevoked()
                                .clearSharedLease()
                                .setDueMillis(now.plus(Lease.DURATION).toEpochMilli()));
        return job.isDueAt(now) && store.put(leased, job.stored().getRevision())
                ? Optional.of(new Lease(store, clock, leased))
                : Optional.empty();
    }

    public Instant now() {
        return clock.instant();
    }

    JobStore store() {
        return store;
    }

    void onDue(Runnable listener) {
        onDue = listener;
    }

    static RequestFailedException contended(String kind, String id) {
        return new RequestFailedException(
                ErrorCode.REJECTED,
                "job " + kind + " " + id + " is being changed concurrently; retry");
    }
}
