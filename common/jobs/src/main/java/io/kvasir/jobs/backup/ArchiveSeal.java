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
///   with a key accept only sealed objects. Only an operator starts the job.
/// - `PLAIN`: a router without a key has written to it, or has found backups there. The first
///   router that has a key starts the job.
/// - `SEALING`: routers without a key fail their writes. The job waits until they have noticed
///   that, and then lists the archive.
/// - `SEALED`: routers accept only sealed objects. Only an operator starts the job again. If the
///   key is given up, and its claim is deleted, the archive becomes `PLAIN` again.
///
/// A location that is first used with a key is `PLAIN` only if it has the identity of a `PLAIN`
/// archive of the same name, and so was copied from that one. This is decided once.
///
/// While `PLAIN` and `SEALING`, all objects are accepted, as they were before the key. Invariant:
/// every write without a key that has succeeded is sealed, because it is checked again afterwards.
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
    private volatile boolean isMoveDecided;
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
        if (state().getStage() != Stage.PLAIN) {
            ArchiveMarks.Listing marks = marks().list();
            if (isFenced() || marks().missingKey(marks).isPresent()) {
                String message =
                        "the archive " + archive + " now has a key, which this write lacks";
                throw new UncheckedIOException(message, new IOException(message));
            }
            recordPlain(marks);
            checkWrite(name);
        } else if (!hasWritten) {
            // The archive may have got its identity only for this write.
            if (state().getIdentity().isEmpty()) {
                recordPlain(marks().list());
            }
            hasWritten = true;
        }
    }

    private boolean isFenced() {
        return jobs.now().toEpochMilli() - state().getStartedAtMs() < WRITERS_FENCED.toMillis();
    }

    private ArchiveMarks marks() {
        return new ArchiveMarks(store, cluster.getAsLong());
    }

    /// Replaces the record instead of updating it, which would make a job due that only routers
    /// with a key can run.
    private void recordPlain(ArchiveMarks.Listing marks) {
        cached = Optional.empty();
        boolean isRecorded =
                state().getStage() == Stage.PLAIN && state().getIdentity().equals(marks.identity());
        if (!isRecorded && !isFenced()) {
            jobs.delete(KIND, id);
        }
        record(Stage.PLAIN, marks.identity());
    }

    private void record(Stage stage, String identity) {
        jobs.record(KIND, id, SealState.newBuilder().setStage(stage).setIdentity(identity).build());
        cached = Optional.empty();
    }

    /// Returns the state after deciding whether a new location continues a `PLAIN` archive. A seal
    /// at any location ends that for all of them, because their records stay.
    private SealState keyedState() {
        if (isMoveDecided || state().getStage() != Stage.UNKNOWN || cluster.getAsLong() == 0) {
            return state();
        }
        List<SealState> others =
                jobs.list(KIND, "").stream()
                        .filter(job -> job.id().endsWith("/" + archive))
                        .map(job -> job.state(SealState.parser()))
                        .toList();
        if (!others.isEmpty()) {
            String identity = marks().list().identity();
            List<Stage> stages =
                    others.stream()
                            .filter(other ->
                                    !identity.isEmpty() && other.getIdentity().equals(identity))
                            .map(SealState::getStage)
                            .distinct()
                            .toList();
            record(stages.equals(List.of(Stage.PLAIN)) ? Stage.PLAIN : Stage.UNKNOWN, identity);
        }
        isMoveDecided = true;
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
            if (isFenced()) {
                return;
            }
            recordPlain(marks().list());
        }
        searchedWithSeals = hasSeals;
    }

    /// Starts the job on an operator's request, or as soon as the cluster's level allows it.
    void request() {
        if (jobs.supports(Level.SEALED_ARCHIVES)) {
            begin(true);
        } else {
            recordPlain(marks().list());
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
                            ? begun.setAwaitsWriters(isPlain)
                                    .setIdentity(state.getIdentity())
                                    .build()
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
