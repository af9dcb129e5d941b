package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.PlainObjects;
import io.kvasir.jobs.Job;
import io.kvasir.model.Versions;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.BackupJobState;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.v1.Backup;
import io.kvasir.routing.Caller;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The on-demand backups of all archives. A backup has a job while it is being created or deleted,
/// or has failed; otherwise only its archive knows it.
public final class OnDemandBackups {
    private static final Logger LOG = LoggerFactory.getLogger(OnDemandBackups.class);
    private static final int RELEASE_SECONDS = 1;

    private final BackupContext context;

    public OnDemandBackups(BackupContext context) {
        this.context = context;
    }

    /// Fixes one version for all tables, and starts a job for each.
    public List<Backup> start(List<LiveTable> tables, String name, String archive, Caller caller) {
        return start(tables, plan(tables, name, archive), caller);
    }

    /// Chooses the ids of new backups, without any effect.
    List<Backup> plan(List<LiveTable> tables, String name, String archive) {
        Backup template =
                Backup.newBuilder()
                        .setName(name)
                        .setArchive(context.archive(archive))
                        .setState(Backup.State.CREATING)
                        .build();
        return tables.stream()
                .map(table ->
                        template.toBuilder()
                                .setId(BackupCatalog.newId(context.nowMs(), context.random()))
                                .setTable(table.definition())
                                .build())
                .toList();
    }

    /// Starts planned backups. No job is created unless it succeeds or fails with OUTCOME_UNKNOWN.
    List<Backup> start(List<LiveTable> tables, List<Backup> backups, Caller caller) {
        long version = fixVersion(backups, caller);
        List<Backup> started =
                backups.stream()
                        .map(backup ->
                                backup.toBuilder().setTimeMs(Versions.millis(version)).build())
                        .toList();
        try {
            for (int i = 0; i < started.size(); i++) {
                BackupJobState.Builder state =
                        BackupJobState.newBuilder().setBackup(started.get(i)).setUndoTo(version);
                state.getScanBuilder()
                        .setFrom(version)
                        .setParts(context.parts().applyAsInt(tables.get(i).bytes()))
                        .setStartedAtMs(context.nowMs());
                context.jobs().create(BackupJob.KIND, started.get(i).getId(), state.build());
            }
        } catch (RequestFailedException e) {
            throw new RequestFailedException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "backup "
                            + started.getFirst().getName()
                            + " may have started; list the backups: "
                            + e.getMessage());
        }
        return started;
    }

    private long fixVersion(List<Backup> backups, Caller caller) {
        try {
            List<TableCapture> captures =
                    backups.stream()
                            .map(backup ->
                                    new TableCapture(
                                            context,
                                            context.tables()
                                                    .hold(
                                                            backup.getTable(),
                                                            backup.getId(),
                                                            caller),
                                            caller::deadline))
                            .toList();
            long version = captures.stream().mapToLong(TableCapture::present).max().orElse(0);
            captures.forEach(capture -> capture.cut(version));
            return version;
        } catch (RequestFailedException e) {
            releaseHolds(backups, caller);
            throw e;
        }
    }

    /// Failures are harmless, because `BackupWatcher` releases abandoned holds.
    private void releaseHolds(List<Backup> backups, Caller caller) {
        Caller cleanUp = caller.withDeadline(Deadline.after(RELEASE_SECONDS, TimeUnit.SECONDS));
        try {
            backups.forEach(backup ->
                    context.tables().releaseHold(backup.getTable(), backup.getId(), cleanUp));
        } catch (RequestFailedException e) {
            LOG.debug("A backup's hold is released later: {}", e.getMessage());
        }
    }

    public Backup describe(String id) {
        if (!BackupCatalog.isId(id)) {
            throw notFound(id);
        }
        return context.jobs()
                .get(BackupJob.KIND, id)
                .map(OnDemandBackups::ofJob)
                .or(() -> stored(id))
                .filter(backup -> backup.getState() != Backup.State.DELETED)
                .orElseThrow(() -> notFound(id));
    }

    private static RequestFailedException notFound(String id) {
        return new RequestFailedException(ErrorCode.BACKUP_NOT_FOUND, "Backup not found: " + id);
    }

    static Backup ofJob(Job job) {
        Backup backup = BackupJob.state(job).getBackup();
        return backup.getError().isEmpty()
                ? backup.toBuilder().setError(job.error()).build()
                : backup;
    }

    /// An unreachable archive matters only if no other has the backup.
    private Optional<Backup> stored(String id) {
        UncheckedIOException unreachable = null;
        for (String archive : context.archives("")) {
            try {
                Optional<Backup> found = stored(archive, id);
                if (found.isPresent()) {
                    return found;
                }
            } catch (UncheckedIOException e) {
                unreachable = e;
            }
        }
        if (unreachable != null) {
            throw unreachable;
        }
        return Optional.empty();
    }

    Optional<Backup> stored(String archive, String id) {
        return read(archive, id, context.catalog(archive)::describe);
    }

    /// Like `stored`, for a backup that a listing has just shown.
    Optional<Backup> listed(String archive, String id) {
        return read(archive, id, context.catalog(archive)::describeListed);
    }

    private static Optional<Backup> read(
            String archive, String id, Function<String, Optional<Backup>> reader) {
        try {
            return reader.apply(id).map(backup -> backup.toBuilder().setArchive(archive).build());
        } catch (CorruptArchiveException e) {
            return Optional.of(
                    Backup.newBuilder()
                            .setId(id)
                            .setArchive(archive)
                            .setTimeMs(BackupCatalog.createdAtMs(id))
                            .setState(Backup.State.FAILED)
                            .setError(String.valueOf(e.getMessage()))
                            .build());
        }
    }

    /// The backups of a cluster with another key look damaged, which invites their deletion.
    void requireKey(Backup backup) {
        if (!backup.hasTable()) {
            context.catalog(backup.getArchive())
                    .missingKey(backup.getId())
                    .ifPresent(key -> {
                        throw new RequestFailedException(
                                ErrorCode.PRECONDITION_FAILED,
                                "backup %s is encrypted with the key %s, which this cluster lacks, so it may be another's; if not, delete backups/%1$s/ and backup-data/%1$s/ in the archive"
                                        .formatted(backup.getId(), key));
                    });
        }
    }

    /// Rejects the deletion of a backup that another cluster has put into a shared archive.
    ///
    /// @param predecessor the cluster from which this one was rebuilt, or 0
    void requireOwn(Backup backup, long predecessor) {
        if (context.jobs().get(BackupJob.KIND, backup.getId()).isPresent()) {
            return;
        }
        // The other cluster may use the archive without a key.
        possibleOwners(context.store(backup.getArchive()).with(PlainObjects.ALL), backup.getId())
                .stream()
                .filter(owner ->
                        owner != context.tables().cluster()
                                && !lineage(predecessor).contains(owner))
                .findFirst()
                .ifPresent(owner -> {
                    throw new RequestFailedException(
                            ErrorCode.PRECONDITION_FAILED,
                            "backup %s may belong to cluster %s, which shares the archive; delete it there, or with `kvasir backup delete %1$s --of-other-cluster`"
                                    .formatted(backup.getId(), new ClusterId(owner)));
                });
    }

    /// Returns a cluster, the one that it has replaced, and so on.
    private Set<Long> lineage(long newest) {
        Set<Long> clusters = new HashSet<>();
        Optional<Long> next = Optional.of(newest).filter(cluster -> cluster != 0);
        while (next.isPresent() && clusters.add(next.get())) {
            next = new ArchiveMarks(context.store(""), next.get()).predecessor();
        }
        return clusters;
    }

    /// Release 0.6.0 recorded no owner, so its backups may be any cluster's unless the table is
    /// here.
    private List<Long> possibleOwners(BackupStore store, String id) {
        BackupManifest manifest;
        try {
            manifest =
                    new BackupCatalog(store).find(id).orElse(BackupManifest.getDefaultInstance());
        } catch (CorruptArchiveException uselessToAll) {
            return List.of();
        }
        if (manifest.getCluster() != 0) {
            return List.of(manifest.getCluster());
        }
        var table = manifest.getBackup().getTable();
        return table.getName().isEmpty()
                        || context.tables()
                                .cached(table.getName())
                                .filter(live -> live.id().equals(table.getId()))
                                .isPresent()
                ? List.of()
                : ArchiveMarks.all(store).stream().map(ArchiveMarks::cluster).toList();
    }

    Backup delete(Backup backup, Caller caller) {
        BackupJobState deleted =
                BackupJobState.newBuilder()
                        .setBackup(backup.toBuilder().setState(Backup.State.DELETED))
                        .build();
        if (context.jobs().upsert(BackupJob.KIND, backup.getId(), deleted, _ -> deleted)) {
            releaseHolds(List.of(backup), caller);
        }
        return deleted.getBackup();
    }
}
