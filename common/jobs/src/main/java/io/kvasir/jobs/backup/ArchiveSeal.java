package io.kvasir.jobs.backup;

import com.google.common.hash.Hashing;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.format.PlainObjects;
import io.kvasir.archive.format.Seal;
import io.kvasir.archive.store.Archive;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.SealState;
import io.kvasir.proto.internal.v1.SealState.Stage;
import io.kvasir.proto.v1.SealStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;

/// The cluster's record of whether an archive's unencrypted objects can be trusted, and the job
/// that writes its [Seal] (decision 42). Thread-safe.
///
/// The archive cannot say when to seal: a writer could delete the seal and every encrypted object,
/// and so have its own objects sealed. The job table says it, for each location and name:
///
/// - `UNKNOWN`: this cluster has not used it without a key, or only under release 0.6.0. Routers
///   with a key record that, and accept only sealed objects. Only an operator starts the job.
/// - `PLAIN`: a router without a key has written to it, or has found backups there, before any had
///   a key. The first router that has one starts the job.
/// - `SEALING`: routers without a key fail their writes. The job waits until they have noticed
///   that, and then lists the archive.
/// - `SEALED`: routers accept only sealed objects. Only an operator starts the job again.
///
/// A router without a key never changes what one with a key has recorded. It may only lack its key
/// file, and a writer of the archive can delete the claim that would stop it.
///
/// A location that is first used with a key is `PLAIN` only if no location of that name has had a
/// key, and it has the identity of one, and so was copied from there.
///
/// While `PLAIN` and `SEALING`, all objects are accepted, as they were before the key. Invariant:
/// every write without a key that has succeeded is sealed, because it is checked again afterwards.
/// The exception is a write long after the key, which was then given up.
final class ArchiveSeal implements PlainObjects {
    static final String KIND = "seal";

    private static final Duration CACHE_AGE_MAX = Duration.ofSeconds(1);
    private static final Duration WRITERS_WAIT = CACHE_AGE_MAX.multipliedBy(3);

    /// Longer than a router takes to see the key's claim, which stops its writes from then on.
    private static final Duration WRITERS_FENCED = Duration.ofMinutes(15);

    private record Read(SealState state, long atNanos) {}

    private final String archive;
    private final String id;
    private final BackupStore store;
    private final LongSupplier cluster;
    private final Jobs jobs;
    private final boolean isWaived;
    private final LongSupplier nanoTime;
    private volatile Optional<Read> cached = Optional.empty();

    private volatile boolean hasWritten;

    /// Whether the cluster had the level of seals when [#poll] last looked for backups.
    private Optional<Boolean> searchedWithSeals = Optional.empty();

    /// @param store the archive with this router's keys
    /// @param cluster 0 while it is unknown
    /// @param isWaived whether an operator has accepted all unencrypted objects for now
    ArchiveSeal(
            Archive archive,
            BackupStore store,
            LongSupplier cluster,
            Jobs jobs,
            boolean isWaived,
            LongSupplier nanoTime) {
        this.store = store;
        this.cluster = cluster;
        this.archive = archive.name();
        this.id =
                Hashing.sha256().hashString(archive.store().toString(), StandardCharsets.UTF_8)
                        + "/"
                        + archive.name();
        this.jobs = jobs;
        this.isWaived = isWaived;
        this.nanoTime = nanoTime;
    }

    boolean owns(Job job) {
        return job.id().equals(id);
    }

    private SealState state() {
        long nowNanos = nanoTime.getAsLong();
        Read read =
                cached.filter(last -> nowNanos - last.atNanos < CACHE_AGE_MAX.toNanos())
                        .orElseGet(() -> new Read(state(jobs.get(KIND, id)), nowNanos));
        cached = Optional.of(read);
        return read.state;
    }

    private static SealState state(Optional<Job> job) {
        return job.map(each -> each.state(SealState.parser()))
                .orElse(SealState.getDefaultInstance());
    }

    @Override
    public boolean acceptsUnsealed() {
        return isWaived || isOpen(keyedState());
    }

    /// Like [#acceptsUnsealed], as of the last read of the job table.
    boolean acceptedUnsealed() {
        return isWaived || cached.filter(last -> isOpen(last.state)).isPresent();
    }

    private static boolean isOpen(SealState state) {
        return state.getStage() == Stage.PLAIN || state.getStage() == Stage.SEALING;
    }

    /// The maps serve to recover from the loss of the job table, and so must not depend on it.
    /// Routers rewrite them with the key.
    @Override
    public void checkWrite(String name) {
        if (name.startsWith(MapCopies.ROOT)) {
            return;
        }
        if (lacksRecord()) {
            ArchiveMarks.Listing marks = marks().list();
            requireNoKey(marks().showKey(marks));
            record(Stage.PLAIN, marks.identity());
        } else if (!hasWritten
                && state().getStage() == Stage.PLAIN
                && state().getIdentity().isEmpty()) {
            // The archive may have got its identity only for this write.
            replace(Stage.PLAIN);
        }
        hasWritten = true;
        requireNoKey(state().getStage() != Stage.PLAIN && isFenced());
    }

    private void requireNoKey(boolean hasKey) {
        if (hasKey) {
            String message = "the archive " + archive + " now has a key, which this write lacks";
            throw new UncheckedIOException(message, new IOException(message));
        }
    }

    private boolean lacksRecord() {
        return state().equals(SealState.getDefaultInstance());
    }

    private boolean isFenced() {
        return jobs.now().toEpochMilli() - state().getStartedAtMs() < WRITERS_FENCED.toMillis();
    }

    private ArchiveMarks marks() {
        return new ArchiveMarks(store, cluster.getAsLong());
    }

    /// Replaces a record of one stage by a `PLAIN` one. An update would make a job due that only
    /// routers with a key can run.
    private void replace(Stage expected) {
        String identity = marks().list().identity();
        cached = Optional.empty();
        if (state().getStage() == expected) {
            jobs.delete(KIND, id);
            record(Stage.PLAIN, identity);
        }
    }

    /// Does nothing if there is a record.
    private void record(Stage stage, String identity) {
        long startedAtMs = stage == Stage.PLAIN ? 0 : jobs.now().toEpochMilli();
        jobs.record(
                KIND,
                id,
                SealState.newBuilder()
                        .setStage(stage)
                        .setIdentity(identity)
                        .setStartedAtMs(startedAtMs)
                        .build());
        cached = Optional.empty();
    }

    /// Returns the state after recording the first use with a key.
    private SealState keyedState() {
        if (lacksRecord() && cluster.getAsLong() != 0) {
            List<SealState> others =
                    jobs.list(KIND, "").stream()
                            .filter(job -> job.id().endsWith("/" + archive))
                            .map(job -> job.state(SealState.parser()))
                            .toList();
            String identity = others.isEmpty() ? "" : marks().list().identity();
            boolean isMoved =
                    !identity.isEmpty()
                            && others.stream().allMatch(other -> other.getStage() == Stage.PLAIN)
                            && others.stream()
                                    .anyMatch(other -> other.getIdentity().equals(identity));
            record(isMoved ? Stage.PLAIN : Stage.UNKNOWN, identity);
        }
        return state();
    }

    /// With a key, starts the job if it is due. Called by one thread.
    void poll() {
        if (!store.isEncrypted()) {
            noteBackups();
        } else if (keyedState().getStage() == Stage.PLAIN && jobs.supports(Level.SEALED_ARCHIVES)) {
            begin(false);
        }
    }

    /// Records that the cluster trusts what it has not written itself, such as the backups of
    /// release 0.6.0. It looks once, and again when no router of that release is left.
    private void noteBackups() {
        Optional<Boolean> hasSeals = Optional.of(jobs.supports(Level.SEALED_ARCHIVES));
        if (searchedWithSeals.equals(hasSeals) || cluster.getAsLong() == 0) {
            return;
        }
        if (Seal.hasBackupsAndNoKey(store)) {
            record(Stage.PLAIN, marks().list().identity());
        }
        searchedWithSeals = hasSeals;
    }

    /// Starts the job on an operator's request, or as soon as the cluster's level allows it.
    void request() {
        if (jobs.supports(Level.SEALED_ARCHIVES)) {
            begin(true);
        } else {
            replace(Stage.UNKNOWN);
        }
    }

    private void begin(boolean isRequested) {
        SealState.Builder begun =
                SealState.newBuilder()
                        .setStage(Stage.SEALING)
                        .setId(UUID.randomUUID().toString())
                        .setStartedAtMs(jobs.now().toEpochMilli());
        jobs.upsert(
                KIND,
                id,
                begun.setAwaitsWriters(!isRequested).build(),
                job -> {
                    SealState state = job.state(SealState.parser());
                    boolean isPlain = state.getStage() == Stage.PLAIN;
                    return isPlain || (isRequested && state.getStage() != Stage.SEALING)
                            ? begun.setAwaitsWriters(isPlain).build()

                            // An update makes the job due at once, so its wait starts anew.
                            : state.toBuilder()
                                    .setAwaitsWriters(state.getStage() == Stage.SEALING)
                                    .build();
                });
        cached = Optional.empty();
    }

    JobResult run(Lease lease, BackupStore store) {
        SealState.Builder state = lease.job().state(SealState.parser()).toBuilder();
        if (state.getAwaitsWriters()) {
            lease.checkpoint(state.clearAwaitsWriters().build());
            return JobResult.again(WRITERS_WAIT);
        }
        while (state.getStage() == Stage.SEALING) {
            Seal.extend(store, state.getId(), state.getAfter())
                    .ifPresentOrElse(
                            step ->
                                    state.setAfter(step.last())
                                            .setObjects(state.getObjects() + step.objects()),
                            () -> state.setStage(Stage.SEALED));
            lease.checkpoint(state.build(), state.getObjects(), 0);
        }
        return JobResult.SUCCEEDED;
    }

    SealStatus describe() {
        Optional<Job> job = jobs.get(KIND, id);
        SealState state = state(job);
        return SealStatus.newBuilder()
                .setState(
                        switch (state.getStage()) {
                            case UNKNOWN, UNRECOGNIZED -> SealStatus.State.UNSEALED;
                            case PLAIN ->
                                    jobs.supports(Level.SEALED_ARCHIVES)
                                            ? SealStatus.State.SEALING
                                            : SealStatus.State.WAITING;
                            case SEALING -> SealStatus.State.SEALING;
                            case SEALED -> SealStatus.State.SEALED;
                        })
                .setObjects(state.getObjects())
                .setError(job.map(Job::error).orElse(""))
                .build();
    }
}
