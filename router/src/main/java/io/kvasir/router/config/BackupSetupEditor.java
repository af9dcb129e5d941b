package io.kvasir.router.config;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.PinsOnlyStore;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.StoreProbe;
import io.kvasir.jobs.CommonLevel;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.Recovery;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.internal.v1.HeldBackupSetup;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupSetupStatus;
import io.kvasir.proto.v1.ServerProgress;
import io.kvasir.proto.v1.ServerProgress.Delay;
import io.kvasir.routing.Caller;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.config.ClusterSecrets;
import io.kvasir.runtime.config.Progress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The editor of the cluster's *backup setup*: the archive's location, keys and credentials. It
/// serves `kvasir backup setup` (decision 58).
///
/// A setup that one router cannot use would fail its jobs, and a key that one router lacks would
/// fail its restores. So a change has two steps, each a compare-and-set of the secret `backup`:
///
/// 1. *Propose.* This router checks the archive, and writes a [StoreProbe] to it. It stores the new
///    setup beside the active one. Every router then tests that it can use the archive and sees the
///    probe. From then on, it can also decrypt with the proposed key.
/// 2. *Activate*, once all reachable routers have passed their test. The proposal becomes the
///    active setup. If a test fails or takes too long, the proposal is withdrawn instead.
///
/// Invariants: a key that has been active is never dropped, and nothing is encrypted with a key
/// that is only proposed. A proposal whose router died is therefore harmless, and the next change
/// replaces it.
///
/// A *copy* of another cluster takes the same steps, but they only read the archive. Its setup
/// never becomes an ordinary one, which would write with the original's keys, and is deleted once
/// the tables are restored.
///
/// Example: two operators rotate the key at once. The second proposal replaces the first, whose
/// activation then fails. Only the second operator is told that the new recovery file is valid.
///
/// @param setting the entries of the setting `archives`
public record BackupSetupEditor(
        ClusterSecrets secrets,
        HeldArchive archive,
        Backups backups,
        RoutingCore core,
        Supplier<List<String>> setting) {
    private static final Logger LOG = LoggerFactory.getLogger(BackupSetupEditor.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(12);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final int KEYS_MAX = 1000;
    private static final int TEXT_CHARS_MAX = 2048;

    public BackupSetupStatus describe() {
        return status(HeldArchive.parse(secrets.read(CALL_TIMEOUT))).toBuilder()
                .setAcceptsAuthorities(acceptsAuthorities())
                .setAcceptsCopy(
                        new CommonLevel(core.controlPlane()).get().has(Level.READ_ONLY_COPIES))
                .build();
    }

    private boolean acceptsAuthorities() {
        return new CommonLevel(core.controlPlane()).get().has(Level.STORE_AUTHORITIES);
    }

    private BackupSetupStatus status(HeldBackupSetup held) {
        var status = BackupSetupStatus.newBuilder().setCluster(core.map().cluster());
        if (status.getCluster() == 0) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE, "the cluster is still starting");
        }
        if (held.hasActive()) {
            status.addAllKeyIds(ArchiveKeys.of(held.getActive().getKeysList()).ids())
                    .setCredentialsDigest(
                            RecoveryFile.credentialsDigest(
                                    held.getActive(), held.getActive().getKeys(0)))
                    .setSetup(
                            held.getActive().toBuilder()
                                    .clearKeys()
                                    .clearAccessKeyId()
                                    .clearSecretAccessKey());
        }
        return status.build();
    }

    /// @param audit receives the change without its secrets, once it is known to be valid
    public BackupSetupStatus change(
            BackupSetup wanted, Caller caller, Consumer<Map<String, ?>> audit) {
        HeldBackupSetup before = HeldArchive.parse(secrets.read(CALL_TIMEOUT));
        var _ = status(before);
        BackupSetup valid = validated(wanted, before.getActive());
        require(
                valid.getAuthoritiesList().equals(before.getActive().getAuthoritiesList())
                        || valid.getAuthoritiesCount() == 0
                        || acceptsAuthorities(),
                "a certificate authority for the store needs cluster level "
                        + Level.STORE_AUTHORITIES
                        + "; finish the upgrade first");
        try (Archives opened = archive.open(valid)) {
            audit.accept(
                    Map.of(
                            "archive", valid.getArchive(),
                            "location", valid.getLocation(),
                            "keyId", ArchiveKeys.of(valid.getKeysList()).ids().getFirst(),
                            "recoveryDays", valid.getRecoveryDays()));
            if (valid.getRebuild().getIsCopy()) {
                return changeCopy(before, valid, caller);
            }
            boolean isInPlace = isInPlace(valid, before.getActive(), setting.get());
            BackupSetup next =
                    before.hasActive()
                            ? valid
                            : within(caller, () -> resumed(archive.marks(opened, valid), valid));
            ArchiveMarks marks = archive.marks(opened, next);
            StoreProbe probe = archive.probe(opened, next);
            within(caller, () -> requireAccess(marks, next, isInPlace));
            perform(caller, probe::write);
            HeldBackupSetup proposal = before.toBuilder().setProposed(next).build();
            try {
                var _ = replace(before, proposal);
                requirePassed(share(caller.deadline(), 2));
                within(caller, () -> marks.identify(marks.list()));
            } catch (RuntimeException e) {
                quietly(() -> replace(proposal, before.toBuilder().clearProposed().build()));
                throw e;
            } finally {
                quietly(() -> perform(caller, probe::delete));
            }
            return activate(proposal, marks, caller);
        }
    }

    private BackupSetupStatus changeCopy(HeldBackupSetup before, BackupSetup next, Caller caller) {
        require(
                setting.get().stream().noneMatch(entry -> hasLocation(entry, next)),
                "the setting archives names the original's archive, which a copy must not change; remove that entry");
        HeldBackupSetup proposal = before.toBuilder().setProposed(next).build();
        try {
            var _ = replace(before, proposal);
            requirePassed(share(caller.deadline(), 2));
        } catch (RuntimeException e) {
            quietly(() -> replace(proposal, before.toBuilder().clearProposed().build()));
            throw e;
        }
        return commit(proposal, HeldBackupSetup.newBuilder().setActive(next).build());
    }

    /// Deletes the setup of a copy, or the proposal that an interrupted one has left.
    public BackupSetupStatus forgetOriginal(Consumer<Map<String, ?>> audit) {
        HeldBackupSetup before = HeldArchive.parse(secrets.read(CALL_TIMEOUT));
        BackupSetupStatus status = status(before);
        if (entry(before).isEmpty()) {
            return status;
        }
        BackupSetup setup = before.hasActive() ? before.getActive() : before.getProposed();
        require(setup.getRebuild().getIsCopy(), "this cluster is no copy; its backups are its own");
        audit.accept(Map.of("forgets", setup.getLocation()));
        return commit(before, HeldBackupSetup.getDefaultInstance());
    }

    private BackupSetupStatus commit(HeldBackupSetup before, HeldBackupSetup after) {
        return status(after).toBuilder().addAllRouters(replace(before, after)).build();
    }

    /// Keeps an earlier recovery file from rebuilding the old data unnoticed. This may fail,
    /// because a broken store is a reason to move.
    private boolean markMoved(BackupSetup old) {
        try (Archives opened = archive.open(old)) {
            archive.marks(opened, old).markMoved(old.getRevision());
        }
        return true;
    }

    static BackupSetup validated(BackupSetup wanted, BackupSetup active) {
        if (!wanted.getRevision().equals(active.getRevision())) {
            throw new RequestFailedException(
                    ErrorCode.CONDITION_FAILED,
                    "another change of the backup setup came first; repeat the command");
        }
        boolean isCopy = active.getRebuild().getIsCopy();
        require(
                active.getKeysCount() == 0 || wanted.getRebuild().getIsCopy() == isCopy,
                isCopy ? PinsOnlyStore.REASON : "a cluster with backups cannot become a copy");
        List<ByteString> keys =
                Stream.concat(wanted.getKeysList().stream(), active.getKeysList().stream())
                        .distinct()
                        .toList();
        require(
                wanted.getKeysCount() > 0 && keys.size() <= KEYS_MAX,
                "the setup has "
                        + keys.size()
                        + " keys; it needs one, and holds at most "
                        + KEYS_MAX);
        var _ = ArchiveKeys.of(keys);
        require(
                wanted.getArchive().matches(Archives.NAME_FORM),
                "the archive's name must be up to 63 letters, digits, '_', '.' and '-'");
        require(
                active.getArchive().isEmpty() || active.getArchive().equals(wanted.getArchive()),
                "the archive is named " + active.getArchive() + ", which cannot be changed");
        require(
                wanted.getRecoveryDays() >= 0 && wanted.getRecoveryDays() <= Recovery.DAYS_MAX,
                "the recovery period is %d days; it must be from 0 to %d"
                        .formatted(wanted.getRecoveryDays(), Recovery.DAYS_MAX));
        require(
                Stream.of(
                                wanted.getLocation(),
                                wanted.getAccessKeyId(),
                                wanted.getSecretAccessKey())
                        .allMatch(text -> text.length() <= TEXT_CHARS_MAX),
                "the location and each credential must have at most "
                        + TEXT_CHARS_MAX
                        + " characters");
        return wanted.toBuilder()
                .clearKeys()
                .addAllKeys(keys)
                .setRevision(UUID.randomUUID().toString())
                .build();
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new InvalidArgumentException(rule);
        }
    }

    /// Whether the routers already know this directory or bucket under this name.
    static boolean isInPlace(BackupSetup next, BackupSetup active, List<String> setting) {
        if (active.getLocation().equals(next.getLocation())) {
            return true;
        }
        // Reject a location that the setting `archives` lists under another name. That entry would
        // lack the new key, so point-in-time recovery would stop for the tables that use it.
        for (String entry : setting) {
            String name = Archives.nameOf(entry);
            require(
                    name.equals(next.getArchive()) || !hasLocation(entry, next),
                    "the setting archives has this location as %s; take it over with --name %s, or remove that entry"
                            .formatted(name, name));
        }
        if (!active.getLocation().isEmpty()) {
            return false;
        }
        Optional<String> named =
                setting.stream()
                        .filter(entry -> Archives.nameOf(entry).equals(next.getArchive()))
                        .findFirst();
        require(
                named.map(entry -> hasLocation(entry, next)).orElse(true),
                "the setting archives has another location for the name "
                        + next.getArchive()
                        + "; pass that location, or choose another name with --name");
        return named.isPresent();
    }

    private static boolean hasLocation(String entry, BackupSetup setup) {
        return place(entry.split("=", 2)[1]).equals(place(setup.getLocation()));
    }

    /// The directory, or the bucket with its prefix and store.
    static List<String> place(String location) {
        return Stream.of(location.strip().split("[?&]", -1))
                .filter(part -> part.matches("(file:|s3:|endpoint=).*"))
                .map(part -> part.replaceAll("/+", "/").replaceAll("/$", ""))
                .toList();
    }

    /// Adds the keys, the progress of a rebuild and the choice to skip the schedule from the setup
    /// that is stored in the archive. After a recovery that has lost the cluster's secrets, only
    /// the archive has them. A setup under a retired key may be forged, and yields only its keys,
    /// which vouch for no more than that one does.
    static BackupSetup resumed(ArchiveMarks marks, BackupSetup next) {
        ArchiveMarks.Listing listing = marks.list();
        if (!listing.hasSetup() || marks.missingKey(listing).isPresent()) {
            return next;
        }
        BackupSetup archived = marks.readSetup().getSetup();
        BackupSetup.Builder all = next.toBuilder();

        archived.getKeysList().stream()
                .filter(key -> !next.getKeysList().contains(key))
                .forEach(all::addKeys);
        BackupSetup current =
                marks.findCurrentSetup().orElse(ArchivedSetup.getDefaultInstance()).getSetup();
        all.setSkipsSchedule(next.getSkipsSchedule() || current.getSkipsSchedule());
        boolean isSuccessor = current.hasRebuild() && !current.getRebuild().getIsCopy();
        return (isSuccessor ? all.setRebuild(current.getRebuild()) : all).build();
    }

    /// Rejects a setup that would lose access to backups.
    private boolean requireAccess(ArchiveMarks marks, BackupSetup next, boolean isInPlace) {
        String remedy = "; pass its key file with --key-file, or the newest recovery file";
        ArchiveMarks.Listing listing = marks.list();
        marks.missingKey(listing)
                .ifPresent(key ->
                        require(false, "the archive is encrypted with the key " + key + remedy));
        require(
                !marks.encryptsWithOldKey(listing),
                "the first key has been replaced; put the newest first");
        List<Table> tables =
                core.map().tables().stream()
                        .filter(table ->
                                table.managed()
                                        .recovery()
                                        .filter(recovery ->
                                                recovery.archive().equals(next.getArchive()))
                                        .isPresent())
                        .toList();
        try {
            boolean hasHistory =
                    tables.stream()
                            .map(table -> new TableArchive(marks.archive(), table.id()))
                            .anyMatch(
                                    table -> table.withTimeline(table::newestManifest).isPresent());
            require(
                    hasHistory || isInPlace || tables.isEmpty(),
                    "the new location lacks the tables' point-in-time recovery; copy the archive there first");
        } catch (CorruptArchiveException e) {
            // Damage must not prevent the rotation of a key that the cluster already holds.
            require(isInPlace && !archive.name().isEmpty(), e.getMessage() + remedy);
        }
        return true;
    }

    /// Waits until all routers have passed their test of the proposed setup. Unreachable routers
    /// are ignored, because the loss of a machine is a reason to rotate the key, and must not
    /// prevent it.
    private void requirePassed(Deadline end) {
        while (true) {
            List<ServerProgress> failing =
                    secrets.progress(CALL_TIMEOUT).stream()
                            .filter(each ->
                                    !each.getProblem().isEmpty()
                                            && Progress.delay(each) != Delay.UNREACHED)
                            .toList();
            if (failing.isEmpty()) {
                return;
            }
            Optional<ServerProgress> failed =
                    failing.stream().filter(each -> Progress.delay(each) == Delay.NONE).findFirst();
            if (failed.isPresent() || end.isExpired() || Thread.currentThread().isInterrupted()) {
                ServerProgress router = failed.orElse(failing.getFirst());
                throw new RequestFailedException(
                        ErrorCode.PRECONDITION_FAILED,
                        "nothing was changed, because router %s (%s) %s%s"
                                .formatted(
                                        router.getId(),
                                        router.getAddress(),
                                        router.getProblem(),
                                        failed.isPresent()
                                                ? ""
                                                : "; it needs access to the store"));
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /// Succeeds only once the new key alone opens the archive.
    private BackupSetupStatus activate(
            HeldBackupSetup proposal, ArchiveMarks marks, Caller caller) {
        HeldBackupSetup after =
                HeldBackupSetup.newBuilder().setActive(proposal.getProposed()).build();
        try {
            List<ServerProgress> routers = replace(proposal, after);
            BackupSetup old = proposal.getActive();
            if (proposal.hasActive()
                    && !old.getLocation().equals(after.getActive().getLocation())) {
                quietly(() -> within(caller, () -> markMoved(old)));
            }
            Deadline end = share(caller.deadline(), 2);
            while (!within(caller, () -> isArchived(marks, after.getActive()))) {
                if (end.isExpired()) {
                    throw new IllegalStateException("no router has written it to the archive yet");
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
            if (proposal.hasActive() && !old.getKeys(0).equals(after.getActive().getKeys(0))) {
                quietly(() -> awaitCopies(marks, caller));
            }
            return status(after).toBuilder().addAllRouters(routers).build();
        } catch (RuntimeException e) {
            throw e instanceof RequestFailedException failed
                            && failed.code() == ErrorCode.CONDITION_FAILED
                    ? failed
                    : new RequestFailedException(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "the new setup may be active; repeat the command: " + e.getMessage());
        }
    }

    /// Waits until the map and the users are rewritten with the new key, which alone vouches for
    /// them. A forged copy never is, and must not prevent the rotation.
    private void awaitCopies(ArchiveMarks marks, Caller caller) {
        Deadline end = share(caller.deadline(), 3);
        while (!within(caller, () -> marks.copiesProblem().isEmpty()) && !end.isExpired()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static boolean isArchived(ArchiveMarks marks, BackupSetup setup) {
        return marks.list().hasSetup()
                && marks.findCurrentSetup()
                        .filter(found -> found.getSetup().getRevision().equals(setup.getRevision()))
                        .isPresent();
    }

    /// Replaces the cluster's secret `backup`, even if a recovery has marked the secrets as lost.
    /// That is safe here, because the keys have been checked against the archive.
    private List<ServerProgress> replace(HeldBackupSetup expected, HeldBackupSetup next) {
        return secrets.replaceLost(
                ClusterSecrets.BACKUP, entry(expected), entry(next), CALL_TIMEOUT);
    }

    private static Optional<ByteString> entry(HeldBackupSetup held) {
        return Optional.of(held.toByteString()).filter(bytes -> !bytes.isEmpty());
    }

    private interface Write {
        void run() throws IOException;
    }

    private void perform(Caller caller, Write write) {
        within(
                caller,
                () -> {
                    try {
                        write.run();
                        return true;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e.getMessage(), e);
                    }
                });
    }

    /// Accesses the archive for at most a third of the caller's remaining time.
    private <T> T within(Caller caller, Callable<T> access) {
        try {
            return backups.read(caller.withDeadline(share(caller.deadline(), 3)), access);
        } catch (RequestFailedException e) {
            // Make the error final. A client retries these codes until its deadline, although the
            // archive's store would fail in the same way each time.
            throw e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.DEADLINE_EXCEEDED
                    ? new RequestFailedException(
                            ErrorCode.PRECONDITION_FAILED,
                            "the router cannot use the archive: " + e.failure().message())
                    : e;
        }
    }

    private static Deadline share(Deadline deadline, int parts) {
        return Deadline.after(
                deadline.timeRemaining(TimeUnit.MILLISECONDS) / parts, TimeUnit.MILLISECONDS);
    }

    private static void quietly(Runnable cleanup) {
        try {
            cleanup.run();
        } catch (RuntimeException e) {
            LOG.info("Cannot clean up after a change of the backup setup: {}", e.getMessage());
        }
    }
}
