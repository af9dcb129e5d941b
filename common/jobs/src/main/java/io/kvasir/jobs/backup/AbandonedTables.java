package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Span;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.format.Timeline;
import io.kvasir.model.Versions;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.Recovery;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.routing.Caller;
import io.kvasir.routing.map.ClusterMap;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The queue of tables whose archives may belong to a history that the control plane has abandoned
/// (decision 62).
///
/// A [RecoveryJob] notices a revert only if its table has had recovery all the time. The archives
/// of other tables would pass for their newest states, and without jobs they would never expire.
///
/// - A table that no longer exists is marked as deleted.
/// - A table whose recovery was enabled only in the abandoned history gets a gap that begins a new
///   history, as if its job had noticed the revert.
///
/// Both get a job. Every router does this after each start, so each step can be repeated.
final class AbandonedTables {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedTables.class);
    private static final int CALL_SECONDS = 10;
    private static final int BATCH_TABLES_MAX = 16;

    /// @param recovery the table's setting in the last abandoned map that has the table
    private record Candidate(Table table, Optional<Recovery> recovery) {}

    private final BackupContext context;
    private final long beganAtMs;
    private final Queue<Candidate> candidates = new ArrayDeque<>();

    /// @param abandoned the last map of each earlier history, newest first
    /// @param map a map of the history that began at `beganAtMs`
    AbandonedTables(
            BackupContext context, List<MapUpdate> abandoned, ClusterMap map, long beganAtMs) {
        this.context = context;
        this.beganAtMs = beganAtMs;
        Map<String, Candidate> all = new LinkedHashMap<>();
        abandoned.stream()
                .flatMap(each -> each.getTablesList().stream())
                .map(ClusterCodec::fromWire)
                .forEach(table ->
                        all.putIfAbsent(
                                table.id(), new Candidate(table, table.managed().recovery())));
        // The abandoned history may have archived a table, and then deleted it.
        map.tables()
                .forEach(table ->
                        all.putIfAbsent(table.id(), new Candidate(table, Optional.empty())));
        all.values().stream().filter(each -> !hasKeptRecovery(each, map)).forEach(candidates::add);
    }

    /// Handles a few tables, so that the router's copies of the map and the users wait little. A
    /// table that fails is tried again after the others.
    void adoptNext(ClusterMap map) {
        for (int left = Math.min(BATCH_TABLES_MAX, candidates.size()); left > 0; left--) {
            Candidate candidate = candidates.remove();
            try {
                adopt(candidate, map);
            } catch (RuntimeException e) {
                candidates.add(candidate);
                throw e;
            }
        }
    }

    private static boolean hasKeptRecovery(Candidate candidate, ClusterMap map) {
        return candidate.recovery.isPresent()
                && survivor(candidate.table, map)
                        .filter(own -> own.managed().recovery().equals(candidate.recovery))
                        .isPresent();
    }

    private static Optional<Table> survivor(Table table, ClusterMap map) {
        return map.table(table.name()).filter(own -> own.id().equals(table.id()));
    }

    private void adopt(Candidate candidate, ClusterMap map) {
        Optional<Table> own = survivor(candidate.table, map);
        if (own.isEmpty() && isLost(candidate.table)) {
            context.archives("").forEach(archive -> adoptLost(candidate.table, archive));
        } else if (own.isPresent() && own.get().state() != Table.State.DELETING) {
            context.archives("")
                    .forEach(archive -> adoptSurvivor(own.get(), candidate.recovery, archive));
        }
    }

    /// The router's map may be behind, so the control plane has the last word.
    private boolean isLost(Table table) {
        Caller caller = Caller.anonymous("Backups", Deadline.after(CALL_SECONDS, TimeUnit.SECONDS));
        return context.tables()
                .describe(table.name().value(), caller)
                .filter(own -> own.id().equals(table.id()))
                .isEmpty();
    }

    private void adoptLost(Table table, String archiveName) {
        context.tableArchive(archiveName, table.id())
                .commitDeletion()
                .ifPresent(last -> {
                    if (!last.getDeleted()) {
                        LOG.warn(
                                "Table {} exists only in the archive {}, where it expires within {} days",
                                table.name(),
                                archiveName,
                                last.getDays());
                    }
                    wake(table, archiveName, last);
                });
    }

    private void adoptSurvivor(Table table, Optional<Recovery> abandoned, String archiveName) {
        TableArchive archive = context.tableArchive(archiveName, table.id());
        Timeline listed = archive.timeline();
        if (listed.end() == 0) {
            return;
        }
        Optional<Recovery> own = table.managed().recovery();
        long restorableMs = Versions.millis(listed.restorableEnd());
        boolean isContinued =
                own.filter(each ->
                                each.archive().equals(archiveName)
                                        && each.enabledAt().toEpochMilli() <= restorableMs)
                        .isPresent();
        // Recovery that was switched off before the snapshot has left a job.
        boolean wasOff =
                own.isEmpty()
                        && abandoned.isEmpty()
                        && context.jobs()
                                .get(RecoveryJob.KIND, table.id() + "/" + archiveName)
                                .isPresent();
        if (isContinued || wasOff) {
            return;
        }
        archive.commitIdleSpan();
        try {
            archive.withTimeline(timeline -> beginHistory(archive, timeline))
                    .ifPresent(last -> wake(table, archiveName, last));
        } catch (CorruptArchiveException e) {
            LOG.warn(
                    "Cannot end the abandoned history of table {}: {}",
                    table.name(),
                    e.getMessage());
        }
    }

    /// Stores an empty segment after a gap, unless the archive has a new history already.
    ///
    /// @return the manifest of the segment that was the last
    private Optional<RecoveryManifest> beginHistory(TableArchive archive, Timeline timeline) {
        long restorable = timeline.restorableEnd();
        Optional<RecoveryManifest> last = timeline.lastSegment().map(archive::manifest);
        if (last.isPresent()
                && last.get().getHistoryFrom() < restorable
                && Versions.millis(restorable) < beganAtMs) {
            Span base = timeline.newestBase().orElseThrow();
            long endMs = Versions.millis(Math.max(timeline.end(), base.to()));
            long version = Versions.endOf(Math.max(beganAtMs, endMs + 1));
            archive.commit(
                    new Span(Span.Kind.LOG, version, version),
                    RecoveryManifest.newBuilder()
                            .setTable(last.get().getTable())
                            .setDays(last.get().getDays())
                            .setBase(base.name())
                            .setHistoryFrom(version)
                            .build());
        }
        return last;
    }

    private void wake(Table table, String archiveName, RecoveryManifest last) {
        RecoveryJob.wake(
                context.jobs(),
                new LiveTable(
                        ClusterCodec.toWire(table),
                        0,
                        last.getDays(),
                        archiveName,
                        List.of(),
                        "",
                        0));
    }
}
