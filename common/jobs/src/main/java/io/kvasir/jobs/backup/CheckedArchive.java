package io.kvasir.jobs.backup;

import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.Heartbeats;
import io.kvasir.archive.store.NoSuchBucketException;
import io.kvasir.proto.internal.v1.ArchiveView;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.v1.BackupSetup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One archive of a router, which the router writes to only if the [ArchiveMarks] allow it.
///
/// The marks are read before the first write, and then at growing intervals of up to 30 seconds. A
/// store that fails changes no verdict, because its jobs fail by themselves. The archive of `kvasir
/// backup setup` got its identity from that command, so a router that finds none there has the
/// wrong directory. A check of the default archive also writes its [Heartbeats], and keeps what a
/// rebuild needs up to date. While nothing changes, routers take [ArchiveTurns] to check a bucket.
final class CheckedArchive {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedArchive.class);
    private static final long PAUSE_NANOS_MIN = Duration.ofSeconds(1).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(30).toNanos();
    private static final long BLOCKED_PAUSE_NANOS_MAX = Duration.ofSeconds(4).toNanos();

    /// How long jobs wait for the first check, so that a hanging store still shows in their errors.
    private static final long FIRST_CHECK_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    private static final int FAILURES_REPORTED_MIN = 4;

    private final BackupStore unguarded;
    private final BackupStore guarded;
    private final Optional<BackupSetup> setup;
    private final boolean isDefault;
    private final LongSupplier cluster;
    private final Optional<ArchiveTurns> turns;
    private final LongSupplier nanoTime;
    private final long openedNanos;
    private volatile Optional<ArchiveMarks.Listing> latest = Optional.empty();
    private volatile ArchiveView view;
    private volatile boolean wasTried;
    private volatile boolean isClaimed;
    private long dueNanos;
    private long pauseNanos = PAUSE_NANOS_MIN;
    private int failures;
    private Optional<List<String>> storedNames = Optional.empty();

    /// The router's part of the default archive's marks. Methods may call the control plane.
    interface Writer {
        Heartbeats.Beat beat();

        /// Empty if they cannot be read now.
        Optional<List<String>> sharedNames();

        /// Whether the cluster's level lets a rebuild rely on heartbeats alone.
        boolean reliesOnHeartbeats();
    }

    /// @param setup present if the cluster holds this archive's key
    /// @param cluster 0 while it is unknown
    /// @param turns empty if this router makes all its checks
    CheckedArchive(
            String name,
            BackupStore store,
            Optional<BackupSetup> setup,
            boolean isDefault,
            LongSupplier cluster,
            Optional<ArchiveTurns> turns,
            LongSupplier nanoTime) {
        this.turns = turns;
        this.nanoTime = nanoTime;
        this.openedNanos = nanoTime.getAsLong();
        this.dueNanos = openedNanos;
        this.unguarded = store;
        this.guarded = store.guardedBy(this::requireUsable);
        this.setup = setup;
        this.isDefault = isDefault;
        this.cluster = cluster;
        view =
                ArchiveView.newBuilder()
                        .setName(name)
                        .setIsHeld(setup.isPresent())
                        .addAllKeyIds(store.keyIds().stream().sorted().distinct().toList())
                        .build();
    }

    /// Its writes fail unless this router has the right archive and key.
    BackupStore store() {
        return guarded;
    }

    ArchiveView view() {
        return view;
    }

    /// The marks as of about a minute ago; empty unless the last check has passed.
    Optional<ArchiveMarks.Listing> latest() {
        return latest;
    }

    boolean allowsJobs() {
        return view.getMismatch().isEmpty()
                && (wasTried || nanoTime.getAsLong() - openedNanos > FIRST_CHECK_NANOS_MAX);
    }

    /// @throws UncheckedIOException if this router must not write to the archive
    void requireUsable() {
        if (!isOriginal()
                && !isClaimed
                && view.getMismatch().isEmpty()
                && cluster.getAsLong() != 0) {
            var _ = check(true);
        }
        String mismatch = view.getMismatch();
        if (!mismatch.isEmpty()) {
            String message =
                    "this router cannot use the archive " + view.getName() + ": " + mismatch;
            throw new UncheckedIOException(message, new IOException(message));
        }
    }

    /// Checks the archive if that is due. Called by one thread. Only the default archive is marked
    /// unasked, because another may be a source of imports.
    void poll(Writer writer) {
        boolean isUnused = !isDefault && !isClaimed && !unguarded.isEncrypted();
        if (isOriginal() || (isUnused && view.getMismatch().isEmpty())) {
            wasTried = true;
            return;
        }
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - dueNanos < 0 || cluster.getAsLong() == 0) {
            return;
        }
        Optional<ArchiveTurns> shared =
                turns.filter(_ -> pauseNanos == PAUSE_NANOS_MAX && latest.isPresent());
        if (shared.isPresent() && shared.get().isTaken(() -> writer.beat().hasLeader())) {
            dueNanos = nowNanos + pauseNanos;
            return;
        }
        ArchiveView before = view;
        try {
            ArchiveMarks.Listing listing = check(isDefault || isClaimed);
            wasTried = true;
            latest = Optional.of(listing).filter(_ -> view.getMismatch().isEmpty());
            if (view.getMismatch().isEmpty()) {
                long coveredAtMs = isDefault ? write(listing, writer) : writer.beat().atMs();
                shared.ifPresent(each -> each.share(listing, coveredAtMs));
            }
            failures = 0;
            view = view.toBuilder().clearError().build();
        } catch (RuntimeException e) {
            wasTried = true;
            latest = Optional.empty();
            LOG.debug("Cannot check the archive {}: {}", view.getName(), e.getMessage());
            if (++failures >= FAILURES_REPORTED_MIN && setup.isPresent()) {
                view = view.toBuilder().setError(String.valueOf(e.getMessage())).build();
            }
        }
        boolean isWell = view.getMismatch().isEmpty() && (failures == 0 || setup.isEmpty());
        pauseNanos =
                view.equals(before)
                        ? Math.min(
                                2 * pauseNanos, isWell ? PAUSE_NANOS_MAX : BLOCKED_PAUSE_NANOS_MAX)
                        : PAUSE_NANOS_MIN;
        dueNanos = nanoTime.getAsLong() + pauseNanos;
    }

    /// A copy has no marks in the archive of its original.
    private boolean isOriginal() {
        return setup.filter(held -> held.getRebuild().getIsCopy()).isPresent();
    }

    private ArchiveMarks marks() {
        return new ArchiveMarks(unguarded, cluster.getAsLong());
    }

    private ArchiveMarks.Listing check(boolean writes) {
        ArchiveMarks marks = marks();
        ArchiveMarks.Listing listing = list(marks);
        String mismatch =
                marks.missingKey(listing)
                        .map(key ->
                                "it lacks the key "
                                        + key
                                        + " that "
                                        + marks.directory()
                                        + " requires")
                        .orElse("");
        if (setup.isPresent() && listing.identity().isEmpty()) {
            mismatch = "it does not find what `kvasir backup setup` wrote to " + marks.directory();
        }
        if (mismatch.isEmpty() && writes) {
            Optional<ArchiveMarks.Listing> claimed = marks.claim(marks.identify(listing));
            listing = claimed.orElse(listing);
            mismatch = claimed.isEmpty() ? "another router has claimed a different key" : "";
        }
        if (!mismatch.isEmpty() && !mismatch.equals(view.getMismatch())) {
            LOG.warn("This router takes no jobs on the archive {}: {}", view.getName(), mismatch);
        }
        view =
                view.toBuilder()
                        .setIdentity(listing.identity())
                        .setMismatch(mismatch)
                        .clearSuccessors()
                        .addAllSuccessors(listing.successors())
                        .build();
        isClaimed = mismatch.isEmpty() && writes;
        return listing;
    }

    /// A missing bucket has no marks. Some stores create it with the first write, and the others
    /// reject that write.
    private ArchiveMarks.Listing list(ArchiveMarks marks) {
        try {
            return marks.list();
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof NoSuchBucketException && setup.isEmpty()) {
                return new ArchiveMarks.Listing(List.of());
            }
            throw e;
        }
    }

    /// @return see [Heartbeats#coveredAtMs]
    long write(ArchiveMarks.Listing listing, Writer writer) {
        Heartbeats.Beat beat = writer.beat();
        boolean isDue = Heartbeats.isDue(listing, beat);
        // A router that has missed a rotation would lock the new recovery file out. One that has
        // missed a move would replace the revision by which readers notice it.
        boolean mayHaveMissedMove = !beat.hasLeader() && listing.hasMoved();
        if (setup.isPresent() && !mayHaveMissedMove && !marks().encryptsWithOldKey(listing)) {
            Optional<List<String>> names = writer.sharedNames();
            boolean rewrites =
                    storedNames.isEmpty() || !listing.hasSetup() || !writer.reliesOnHeartbeats();
            if (rewrites || isDue || (names.isPresent() && !names.equals(storedNames))) {
                writeSetup(setup.get(), listing, names, beat.atMs(), rewrites);
            }
        }
        if (isDue) {
            new Heartbeats(marks()).write(listing, beat);
        }
        return Heartbeats.coveredAtMs(listing, beat);
    }

    /// Leaves an equal object alone, because each write adds a version in a versioned bucket.
    private void writeSetup(
            BackupSetup held,
            ArchiveMarks.Listing listing,
            Optional<List<String>> names,
            long nowMs,
            boolean rewrites) {
        List<String> shared =
                names.orElseGet(() ->
                        listing.hasSetup()
                                ? marks().findCurrentSetup()
                                        .orElse(ArchivedSetup.getDefaultInstance())
                                        .getSharedNamesList()
                                : List.of());
        ArchivedSetup next =
                ArchivedSetup.newBuilder()
                        .setSetup(held)
                        .setWrittenAtMs(nowMs)
                        .addAllSharedNames(shared)
                        .build();
        if (rewrites || !marks().holdsSetup(next)) {
            marks().writeSetup(next);
        }
        storedNames = Optional.of(shared);
    }
}
