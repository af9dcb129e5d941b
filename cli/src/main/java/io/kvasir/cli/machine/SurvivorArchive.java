package io.kvasir.cli.machine;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Heartbeats;
import io.kvasir.archive.format.HistoryMarks;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineSettings;
import io.kvasir.machine.takeover.ArchiveState;
import io.kvasir.machine.takeover.UsersCopy;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.HeldBackupSetup;
import io.kvasir.router.config.HeldArchive;
import io.kvasir.router.config.Withholdings;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A take-over's reader of the default archive, which it finds as the machine's router does.
final class SurvivorArchive {
    private static final long READ_SECONDS_MAX = 30;

    private final MachineDirectory directory;
    private final ClusterConfig own;
    private final long cluster;
    private final Consumer<String> warnings;
    private volatile ClusterConfig archived = ClusterConfig.getDefaultInstance();

    /// @param own the machine's copy of the cluster's configuration
    SurvivorArchive(
            MachineDirectory directory,
            ClusterConfig own,
            long cluster,
            Consumer<String> warnings) {
        this.directory = directory;
        this.own = own;
        this.cluster = cluster;
        this.warnings = warnings;
    }

    /// Reads the heartbeats and the users.
    ArchiveState read() {
        return read(true);
    }

    ArchiveState readHeartbeats() {
        return read(false);
    }

    /// The users that [#read] has found, as a copy to hand to the control plane.
    ///
    /// @param surviving the newest users of any survivor, which may have secrets that were withheld
    ClusterConfig users(long version, ConfigDocument surviving) {
        ConfigDocument users = Withholdings.completed(completed(), surviving);
        if (users.getWithholding().getWithheldCount() > 0) {
            warnings.accept(ConfigCopies.WITHHELD_WARNING);
        }
        return ClusterConfig.newBuilder()
                .setCluster(cluster)
                .setUsers(users.toBuilder().setVersion(version))
                .build();
    }

    private ConfigDocument completed() {
        return Withholdings.completed(archived.getUsers(), own.getUsers());
    }

    /// Uses a platform thread, because a file system can hang.
    private ArchiveState read(boolean withUsers) {
        return CompletableFuture.supplyAsync(
                        () -> open(withUsers),
                        Thread.ofPlatform().daemon().name("kvasir-archive-read")::start)
                .exceptionally(e ->
                        new ArchiveState.Unreadable(String.valueOf(Errors.cause(e).getMessage())))
                .completeOnTimeout(
                        new ArchiveState.Unreadable(
                                "no response within " + READ_SECONDS_MAX + " s"),
                        READ_SECONDS_MAX,
                        TimeUnit.SECONDS)
                .join();
    }

    private ArchiveState open(boolean withUsers) {
        HeldBackupSetup held = HeldArchive.parse(own.getSecrets().getEntriesMap());
        try (Archives opened =
                held.hasActive()
                        ? Archives.of(Archive.of(held.getActive()))
                        : Archives.parse(
                                MachineSettings.stored(directory)
                                        .archives(own.getSettings().getValuesMap()))) {
            if (opened.isEmpty()) {
                return new ArchiveState.None();
            }
            BackupStore store = BackupStore.of(opened.get(""));
            if (held.hasActive()) {
                store = store.withKeys(ArchiveKeys.of(held.getActive().getKeysList()));
            }
            ArchiveMarks marks = new ArchiveMarks(store, cluster);
            ArchiveMarks.Listing listing = marks.list();
            // An unmounted directory, or a location that the cluster has left, proves nothing.
            if (listing.identity().isEmpty()
                    || hasLeft(marks, listing, held.getActive().getRevision())) {
                return new ArchiveState.Unreadable(
                        opened.get("").store() + " is not the cluster's present archive");
            }
            List<UsersCopy> abandoned =
                    withUsers && store.isEncrypted() ? readUsers(marks, listing) : List.of();
            return new ArchiveState.Read(
                    heartbeats(listing),
                    UsersCopy.of(archived.getUsers()),
                    abandoned,
                    listing.successors().stream().map(id -> new ClusterId(id).toString()).toList(),
                    HistoryMarks.existIn(listing));
        }
    }

    /// The setup may have changed after this machine's revision, and before the move.
    private static boolean hasLeft(ArchiveMarks marks, ArchiveMarks.Listing listing, String own) {
        try {
            return listing.hasMoved()
                    && (listing.hasMovedSince(own)
                            || listing.hasMovedSince(marks.readSetup().getSetup().getRevision()));
        } catch (CorruptArchiveException | InvalidArgumentException unreadable) {
            return true;
        }
    }

    /// Keeps the newest users, and returns the last of each abandoned history.
    private List<UsersCopy> readUsers(ArchiveMarks marks, ArchiveMarks.Listing listing) {
        if (marks.missingKey(listing).isPresent()) {
            warnings.accept(
                    "this machine lacks the archive's newest key, and cannot read its users");
            return List.of();
        }
        try {
            ConfigCopies.newest(marks.archive(), cluster).ifPresent(copy -> archived = copy);
            if (archived.getUsers().getVersion() > own.getUsers().getVersion()
                    && completed().getWithholding().getWithheldCount() > 0) {
                warnings.accept(ConfigCopies.WITHHELD_WARNING);
            }
            return ConfigCopies.abandoned(marks.archive(), cluster).stream()
                    .map(copy -> UsersCopy.of(copy.getUsers()))
                    .toList();
        } catch (CorruptArchiveException | InvalidArgumentException e) {
            warnings.accept("cannot read the archive's users: " + e.getMessage());
            return List.of();
        }
    }

    private static List<ArchiveState.Heartbeat> heartbeats(ArchiveMarks.Listing listing) {
        return Heartbeats.in(listing).stream()
                .map(each ->
                        new ArchiveState.Heartbeat(
                                each.writer(), Instant.ofEpochMilli(each.atMs())))
                .toList();
    }
}
