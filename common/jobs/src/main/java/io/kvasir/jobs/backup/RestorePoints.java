package io.kvasir.jobs.backup;

import com.google.common.collect.Iterators;
import io.grpc.Deadline;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.DataWriter;
import io.kvasir.archive.format.IdleSpans;
import io.kvasir.archive.format.ItemChange;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.format.Timeline;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.ListRecoverableTablesResponse;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.proto.v1.RestoreSource;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The earlier states of tables that the archives hold, for restores and exports.
///
/// Methods block. `UncheckedIOException` is worth a retry, and `CorruptArchiveException` is not.
public final class RestorePoints {
    private static final Logger LOG = LoggerFactory.getLogger(RestorePoints.class);
    private static final Duration PIN_LIFETIME = Duration.ofDays(1);
    private static final Duration PIN_RENEWAL = Duration.ofMinutes(20);

    private static final int CALL_SECONDS = 15;
    private static final int FACTS_MAX = 10;

    /// The tolerance for a caller whose clock is ahead.
    private static final long FUTURE_MS_MAX = 1000;

    /// How far the archive may be behind the present. Within this limit, a restore is accepted and
    /// waits for the changes to be archived. An archive that is further behind may be full or about
    /// to get a gap, so a restore then relies only on what it can archive at once.
    private static final Duration UNARCHIVED_MAX = Duration.ofMinutes(2);

    private final BackupContext context;

    public RestorePoints(BackupContext context) {
        this.context = context;
    }

    /// Finds the archive, table and version that a source names.
    public RestorePoint resolve(RestoreSource source) {
        return resolve(source, Deadline.after(CALL_SECONDS, TimeUnit.SECONDS));
    }

    /// Waits for a live table's partitions for half of the time, and then uses only the archive.
    public RestorePoint resolve(RestoreSource source, Deadline deadline) {
        Deadline half =
                deadline.offset(
                        -deadline.timeRemaining(TimeUnit.NANOSECONDS) / 2, TimeUnit.NANOSECONDS);
        if (source.getBackupId().isEmpty() == source.getTable().isEmpty()
                || (source.hasTimeMs() && source.getTable().isEmpty())) {
            throw new InvalidArgumentException(
                    "a restore needs either backup_id, or table with an optional time_ms");
        }
        if (!source.getBackupId().isEmpty()) {
            return ofBackup(new OnDemandBackups(context).describe(source.getBackupId()));
        }
        Optional<LiveTable> live =
                context.tables()
                        .find(source.getTable())
                        .filter(table -> selects(source, table.id()));
        RestorePoint point =
                live.filter(LiveTable::hasRecovery)
                        .flatMap(table -> ofLive(table, source, half))
                        .orElseGet(() -> ofArchives(source, live));
        pin(point);
        return point;
    }

    private static boolean selects(RestoreSource source, String tableId) {
        return source.getTableId().isEmpty() || source.getTableId().equals(tableId);
    }

    private static RestorePoint ofBackup(Backup backup) {
        if (backup.getState() != Backup.State.AVAILABLE) {
            throw backup.getState() == Backup.State.CREATING
                    ? new RequestFailedException(
                            ErrorCode.BACKUP_IN_USE,
                            "backup " + backup.getId() + " is still being created")
                    : new RequestFailedException(
                            ErrorCode.PRECONDITION_FAILED,
                            "backup "
                                    + backup.getId()
                                    + " cannot be restored: "
                                    + backup.getError());
        }
        return RestorePoint.newBuilder()
                .setArchive(backup.getArchive())
                .setBackupId(backup.getId())
                .setTable(backup.getTable())
                .setVersion(Versions.endOf(backup.getTimeMs()))
                .build();
    }

    private Optional<RestorePoint> ofLive(
            LiveTable table, RestoreSource source, Deadline deadline) {
        IdleSpans idle = idleSpans(table.archive());
        Timeline timeline = context.tableArchive(table.archive(), table.id()).timeline();
        long end = idle.reach(table.id(), timeline.end());
        boolean isRecent =
                !source.hasTimeMs()
                        || (source.getTimeMs() > Versions.millis(end)
                                && source.getTimeMs() <= context.nowMs() + FUTURE_MS_MAX);
        if (isRecent && timeline.baseFor(timeline.end()).isPresent()) {
            try {

                long wanted = Versions.endOf(source.getTimeMs());
                TableCapture capture = new TableCapture(context, table, () -> deadline);
                TableCapture.Moment now = capture.closePresent(wanted);
                long unarchivedMs = Versions.millis(now.version()) - Versions.millis(end);
                if (unarchivedMs > UNARCHIVED_MAX.toMillis()) {
                    catchUp(capture, wanted);
                } else if (now.since() <= end) {
                    return Optional.of(
                            RestorePoint.newBuilder()
                                    .setArchive(table.archive())
                                    .setTable(table.definition())
                                    .setVersion(source.hasTimeMs() ? wanted : now.version())
                                    .build());
                }
            } catch (RequestFailedException e) {
                if (source.hasTimeMs() && e.code() != ErrorCode.TABLE_NOT_FOUND) {
                    throw new RequestFailedException(
                            ErrorCode.UNAVAILABLE,
                            "table %s is archived up to %s, and its later changes are unavailable: %s"
                                    .formatted(
                                            table.name(), Versions.instant(end), e.getMessage()));
                }
                LOG.info(
                        "Table {} is restorable only as far as it is archived: {}",
                        table.name(),
                        e.getMessage());
            }
        }
        return status(table.archive(), context.tableArchive(table.archive(), table.id()), idle)
                .flatMap(status -> within(status, source));
    }

    private IdleSpans idleSpans(String archive) {
        return IdleSpans.read(context.store(archive));
    }

    private void catchUp(TableCapture capture, long version) {
        LiveTable table = capture.table();
        try {
            new LogArchiver(context, capture, context.tableArchive(table.archive(), table.id()))
                    .extend(version);
        } catch (UncheckedIOException e) {
            throw new RequestFailedException(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    private RestorePoint ofArchives(RestoreSource source, Optional<LiveTable> live) {
        // If a table has this name now, "latest" means that table. It must never fall back to a
        // deleted table of the same name.
        boolean needsLive = !source.hasTimeMs() && live.filter(LiveTable::isServing).isPresent();
        // Other tables are not read, because another cluster may have encrypted them.
        Predicate<String> ids = id -> selects(source, id);
        List<RecoveryStatus> named = recoverable(source.getTable(), "", ids);
        if (named.isEmpty() && !source.getTableId().isEmpty()) {
            // The archive finds a table's id by an entry under its name. That entry may be lost, so
            // all tables are searched.
            named =
                    recoverable("", "", ids).stream()
                            .filter(each -> each.getTable().equals(source.getTable()))
                            .toList();
        }
        List<RecoveryStatus> candidates =
                (source.getTableId().isEmpty() ? unambiguous(named, live) : named)
                        .stream().filter(status -> !needsLive || status.getEnabled()).toList();
        return candidates.reversed().stream()
                .flatMap(status -> within(status, source).stream())
                .findFirst()
                .orElseThrow(() -> unrestorable(source, live, candidates));
    }

    /// Narrows the archived tables of one name to those that the caller can mean. Clusters can
    /// share an archive, so some may belong to others. If this cluster has or had a table of that
    /// name, only its own tables count. Otherwise it is presumably replacing a lost cluster, and
    /// the request is rejected if tables of several clusters fit.
    private List<RecoveryStatus> unambiguous(List<RecoveryStatus> named, Optional<LiveTable> live) {
        List<RecoveryStatus> own =
                named.stream()
                        .filter(each ->
                                each.getEnabled() || RecoveryJob.exists(context.jobs(), each))
                        .toList();
        if (live.isPresent() || !own.isEmpty()) {
            return own;
        }
        Set<String> ids = new TreeSet<>();
        named.stream()
                .filter(each -> !each.getDeleted())
                .forEach(each -> ids.add(each.getTableId()));
        if (ids.size() > 1) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "the archives hold several tables named %s, which may be of different clusters; choose one by its table id: %s"
                            .formatted(named.getFirst().getTable(), String.join(", ", ids)));
        }
        return named;
    }

    private Optional<RestorePoint> within(RecoveryStatus status, RestoreSource source) {
        if (!source.hasTimeMs() && RecoveryJob.awaitsBase(status)) {
            return Optional.empty();
        }
        for (RecoveryWindow window : status.getWindowsList().reversed()) {
            long timeMs = source.hasTimeMs() ? source.getTimeMs() : window.getToMs();
            // Some AWS SDKs drop the fraction of the earliest restorable time.
            if (timeMs == window.getFromMs() - window.getFromMs() % 1000) {
                timeMs = window.getFromMs();
            }
            if (timeMs >= window.getFromMs() && timeMs <= window.getToMs()) {
                long version = Versions.endOf(timeMs);
                TableArchive archive =
                        context.tableArchive(status.getArchive(), status.getTableId());
                return Optional.of(
                        RestorePoint.newBuilder()
                                .setArchive(status.getArchive())
                                .setVersion(version)
                                .setTable(
                                        archive.definition(
                                                Math.min(version, archive.timeline().end())))
                                .build());
            }
        }
        return Optional.empty();
    }

    private RequestFailedException unrestorable(
            RestoreSource source, Optional<LiveTable> live, List<RecoveryStatus> candidates) {
        String table = source.getTable();
        if (live.isEmpty() && candidates.isEmpty()) {
            return new RequestFailedException(
                    ErrorCode.TABLE_NOT_FOUND, "Table not found: " + table);
        }
        if (live.isPresent() && !live.get().hasRecovery()) {
            return new RequestFailedException(
                    ErrorCode.RECOVERY_UNAVAILABLE,
                    "Point in time recovery is not enabled for table '" + table + "'");
        }
        List<String> facts = new ArrayList<>();
        for (RecoveryStatus status : candidates) {
            status.getWindowsList()
                    .forEach(window ->
                            facts.add(
                                    "it is archived from "
                                            + Instant.ofEpochMilli(window.getFromMs())
                                            + " to "
                                            + Instant.ofEpochMilli(window.getToMs())));
            if (RecoveryJob.awaitsBase(status)) {
                facts.add("it went back to an earlier state, and its new scan is not complete");
            }
            TableArchive archive = context.tableArchive(status.getArchive(), status.getTableId());
            archive.withTimeline(archive::lostManifests)
                    .forEach(name -> facts.add("archive object " + name + " is missing"));
        }
        if (source.getTimeMs() > context.nowMs()) {
            facts.add("that time is in the future");
        }
        return new RequestFailedException(
                ErrorCode.INVALID_RESTORE_TIME,
                "table %s cannot be restored%s: %s"
                        .formatted(
                                table,
                                source.hasTimeMs()
                                        ? " to " + Instant.ofEpochMilli(source.getTimeMs())
                                        : "",
                                facts.isEmpty()
                                        ? "its first scan is not complete"
                                        : String.join(
                                                "; ",
                                                facts.reversed().stream()
                                                        .limit(FACTS_MAX)
                                                        .toList())));
    }

    /// Lists archived tables by name, and those of one name by their latest restorable time.
    ///
    /// @param table empty for all tables
    /// @param archiveName empty for all archives
    public List<RecoveryStatus> recoverable(String table, String archiveName) {
        return recoverable(table, archiveName, _ -> true);
    }

    private List<RecoveryStatus> recoverable(
            String table, String archiveName, Predicate<String> ids) {
        var request =
                ListRecoverableTablesRequest.newBuilder().setTable(table).setArchive(archiveName);
        return recoverable(request.build(), ids, () -> false).getTablesList();
    }

    /// Lists a page of the archived tables, which are taken in the order of their ids.
    ///
    /// @param isLate ends the page, because each table costs several requests to the store
    ListRecoverableTablesResponse recoverable(
            ListRecoverableTablesRequest request, BooleanSupplier isLate) {
        return recoverable(request, id -> id.compareTo(request.getExclusiveStartId()) > 0, isLate);
    }

    private ListRecoverableTablesResponse recoverable(
            ListRecoverableTablesRequest request, Predicate<String> ids, BooleanSupplier isLate) {
        boolean isAll = request.getTable().isEmpty();
        List<String> names = context.archives(request.getArchive());
        NavigableMap<String, List<Supplier<RecoveryStatus>>> readers = new TreeMap<>();
        for (String name : names) {
            IdleSpans idle = idleSpans(name);
            for (TableArchive archive : TableArchive.all(context.store(name), request.getTable())) {
                if (ids.test(archive.id())) {
                    readers.computeIfAbsent(archive.id(), _ -> new ArrayList<>())
                            .add(() -> listed(name, archive, idle, isAll));
                }
            }
        }
        Iterator<List<RecoveryStatus>> read =
                context.readAhead(names)
                        .map(readers.values(), each -> each.stream().map(Supplier::get).toList());
        var page = ListRecoverableTablesResponse.newBuilder();
        List<RecoveryStatus> found = new ArrayList<>();
        for (String id : readers.keySet()) {
            read.next().stream()
                    .filter(listed -> isAll || !listed.getTable().isEmpty())
                    .forEach(found::add);
            if (isLate.getAsBoolean() && !id.equals(readers.lastKey())) {
                page.setLastEvaluatedId(id);
                break;
            }
        }
        found.sort(
                Comparator.comparing(RecoveryStatus::getTable)
                        .thenComparingLong(status ->
                                status.getWindowsCount() == 0
                                        ? 0
                                        : status.getWindowsList().getLast().getToMs()));
        return page.addAllTables(found).build();
    }

    private RecoveryStatus listed(
            String name, TableArchive archive, IdleSpans idle, boolean toleratesCorruption) {
        RecoveryStatus.Builder listed =
                RecoveryStatus.newBuilder().setTableId(archive.id()).setArchive(name);
        try {
            status(name, archive, idle).ifPresent(listed::mergeFrom);
            archive.corruption().ifPresent(listed::setError);
        } catch (CorruptArchiveException e) {
            if (!toleratesCorruption) {
                throw e;
            }
            listed.setError(String.valueOf(e.getMessage()));
        }
        return listed.build();
    }

    /// The period counts back from the last archived change, so a lost cluster's tables stay
    /// restorable.
    private Optional<RecoveryStatus> status(String name, TableArchive archive, IdleSpans idle) {
        return archive.withTimeline(timeline ->
                archive.newestManifest(timeline)
                        .map(newest -> {
                            String table = newest.getTable().getName();
                            Optional<LiveTable> live = context.archiving(table, archive.id(), name);
                            int days = live.map(LiveTable::days).orElse(newest.getDays());
                            RecoveryStatus status =
                                    RecoveryJob.withHistory(RecoveryStatus.newBuilder(), newest)
                                            .setTable(table)
                                            .setTableId(archive.id())
                                            .setArchive(name)
                                            .setEnabled(live.isPresent())
                                            .setDays(days)
                                            .setDeleted(newest.getDeleted())
                                            .build();
                            status =
                                    RecoveryJob.withWindows(
                                            status,
                                            archive,
                                            timeline,
                                            Versions.millis(timeline.restorableEnd()));
                            return timeline.restorableEnd() < timeline.end()
                                    ? status
                                    : status.toBuilder()
                                            .clearWindows()
                                            .addAllWindows(RecoveryJob.windows(status, idle))
                                            .build();
                        }));
    }

    /// The number of jobs that should read a point.
    public int parts(RestorePoint point) {
        try {
            List<ArchiveFile> files =
                    point.getBackupId().isEmpty()
                            ? archive(point)
                                    .withTimeline(timeline ->
                                            timeline.baseFor(
                                                            Math.min(
                                                                    point.getVersion(),
                                                                    timeline.end()))
                                                    .map(base ->
                                                            archive(point)
                                                                    .manifest(base)
                                                                    .getFilesList())
                                                    .orElse(List.of()))
                            : context.catalog(point.getArchive())
                                    .find(point.getBackupId())
                                    .map(BackupManifest::getBaseList)
                                    .orElse(List.of());
            return context.parts().applyAsInt(DataWriter.estimatedBytes(files));
        } catch (CorruptArchiveException _) {
            // The reader uses an older base, or reports the damage.
            return 1;
        }
    }

    /// Returns the selected items in key order.
    public Cursor<ArchiveRecord> items(RestorePoint point, KeySelection keys) {
        if (!point.getBackupId().isEmpty()) {
            return context.catalog(point.getArchive()).items(point.getBackupId(), keys);
        }
        LongFunction<Cursor<ArchiveRecord>> reader =
                version -> archive(point).items(version, keys, damage -> renewBase(point, damage));
        return pinned(point, () -> open(point, reader));
    }

    private void renewBase(RestorePoint point, CorruptArchiveException damage) {
        String table = point.getTable().getName();
        LOG.warn("The archive of table {} is damaged: {}", table, damage.getMessage());
        try {
            context.archiving(table, point.getTable().getId(), point.getArchive())
                    .ifPresent(live -> RecoveryJob.renewBase(context.jobs(), live));
        } catch (RequestFailedException e) {
            LOG.info("Cannot request a new base of table {}: {}", table, e.getMessage());
        }
    }

    /// Rejects two points between which the changes of one table are not completely archived.
    public void checkContinuous(RestorePoint from, RestorePoint to) {
        if (!isContinuous(from, to)) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_RESTORE_TIME,
                    "recovery of table %s has a gap between %s and %s"
                            .formatted(
                                    to.getTable().getName(),
                                    Versions.instant(from.getVersion()),
                                    Versions.instant(to.getVersion())));
        }
    }

    boolean isContinuous(RestorePoint from, RestorePoint to) {
        Timeline timeline = archive(to).timeline();
        return from.getTable().getId().equals(to.getTable().getId())
                && from.getArchive().equals(to.getArchive())
                && timeline.reach(from.getVersion()) >= Math.min(timeline.end(), to.getVersion());
    }

    /// Returns the last change of each key after `from` and up to `to`, in key order.
    Cursor<ArchiveRecord> lastChanges(RestorePoint from, RestorePoint to, KeySelection keys) {
        LongFunction<Cursor<ArchiveRecord>> reader =
                until -> archive(to).lastChanges(Math.min(from.getVersion(), until), until, keys);
        return pinned(from, () -> open(to, reader));
    }

    /// Returns the net changes after `from` and up to `to`, in key order.
    public Cursor<ItemChange> changes(RestorePoint from, RestorePoint to, KeySelection keys) {
        LongFunction<Cursor<ItemChange>> reader =
                until -> archive(to).changes(Math.min(from.getVersion(), until), until, keys);
        return pinned(from, () -> open(to, reader));
    }

    /// Archives the log up to a point if necessary, and returns an archived version with its state.
    private long archived(RestorePoint point) {
        TableArchive archive = archive(point);
        IdleSpans idle = idleSpans(point.getArchive());
        Timeline timeline = archive.timeline();
        if (timeline.end() < point.getVersion()) {
            if (idle.reach(archive.id(), timeline.end()) >= point.getVersion()) {
                return timeline.end();
            }
            // Looked up first: a deleted table is released only after its last segment is written.
            Optional<LiveTable> live =
                    context.archiving(point.getTable().getName(), archive.id(), point.getArchive());
            if (timeline.end() > 0
                    && archive.withTimeline(newer ->
                            archive.manifest(newer.lastSegment().orElseThrow()).getDeleted())) {
                return Math.min(point.getVersion(), archive.timeline().end());
            }
            live.ifPresent(table ->
                    new LogArchiver(
                                    context,
                                    new TableCapture(
                                            context,
                                            table,
                                            () -> Deadline.after(CALL_SECONDS, TimeUnit.SECONDS)),
                                    archive)
                            .extend(point.getVersion()));
        }
        return point.getVersion();
    }

    /// Opens a reader of the state at a point.
    ///
    /// A recent time is accepted while its changes are only in the nodes' change log. If they leave
    /// it before they are archived, that time falls into a gap of an archive that is intact.
    private <T> Cursor<T> open(RestorePoint point, LongFunction<Cursor<T>> reader) {
        long version = archived(point);
        try {
            return reader.apply(version);
        } catch (CorruptArchiveException e) {
            if (!archive(point).isInGap(version)) {
                throw e;
            }
            throw new RequestFailedException(
                    ErrorCode.INVALID_RESTORE_TIME,
                    "table %s cannot be restored to %s: its recovery has a gap there, because the change log was trimmed or switched off before that time was archived"
                            .formatted(point.getTable().getName(), Versions.instant(version)));
        }
    }

    private <T> Cursor<T> pinned(RestorePoint point, Supplier<Cursor<T>> opener) {
        pin(point);
        AtomicLong pinnedAtMs = new AtomicLong(context.nowMs());
        Cursor<T> cursor = opener.get();
        return Cursor.of(
                Iterators.transform(
                        cursor,
                        element -> {
                            if (context.nowMs() - pinnedAtMs.get() > PIN_RENEWAL.toMillis()) {
                                pin(point);
                                pinnedAtMs.set(context.nowMs());
                            }
                            return element;
                        }),
                cursor::close);
    }

    /// A full or read-only archive must still serve restores. Without a pin a restore can fail, but
    /// never yields wrong data.
    private void pin(RestorePoint point) {
        try {
            archive(point).pin(point.getVersion(), context.nowMs() + PIN_LIFETIME.toMillis());
        } catch (UncheckedIOException e) {
            LOG.info(
                    "Reading table {} without a pin: {}",
                    point.getTable().getName(),
                    e.getMessage());
        }
    }

    private TableArchive archive(RestorePoint point) {
        return context.tableArchive(point.getArchive(), point.getTable().getId());
    }
}
