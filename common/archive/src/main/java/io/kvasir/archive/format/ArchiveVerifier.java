package io.kvasir.archive.format;

import io.kvasir.model.Plural;
import io.kvasir.model.Versions;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveFiles;
import io.kvasir.proto.internal.v1.ArchiveRecords;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A check that reads, decrypts and parses every object that a restore could need.
///
/// A running cluster deletes expired objects meanwhile. It first records that, with a backup's
/// tombstone or a table's expiry. A finding therefore counts only if a listing after it shows that
/// the object is still needed.
public final class ArchiveVerifier {
    private static final int PROBLEMS_MAX = 1000;

    /// @param tables the number of tables with point-in-time recovery
    /// @param objects the number of intact data objects
    /// @param bytes their stored size
    /// @param problems the missing and corrupt objects, at most 1000
    /// @param gaps the times that were never archived, and incomplete backups
    public record Report(
            int backups,
            int tables,
            long objects,
            long bytes,
            List<String> problems,
            List<String> gaps) {}

    private final BackupStore archive;
    private final Consumer<Report> progress;
    private final Set<String> problems = new LinkedHashSet<>();
    private final List<String> gaps = new ArrayList<>();
    private int backups;
    private int tables;
    private long objects;
    private long bytes;

    private ArchiveVerifier(BackupStore archive, Consumer<Report> progress) {
        this.archive = archive;
        this.progress = progress;
    }

    /// @param backupId empty for the whole archive
    /// @throws UncheckedIOException if the store fails
    public static Report verify(
            BackupStore archive, Optional<String> backupId, Consumer<Report> progress) {
        ArchiveVerifier verifier = new ArchiveVerifier(archive, progress);
        backupId.ifPresentOrElse(id -> verifier.backup(id, () -> true), verifier::everything);
        return verifier.report();
    }

    /// Verifies one table's point-in-time recovery, if it has a base yet.
    ///
    /// @throws UncheckedIOException if the store fails
    public static Report verifyTable(
            BackupStore archive, String tableId, Consumer<Report> progress) {
        ArchiveVerifier verifier = new ArchiveVerifier(archive, progress);
        TableArchive table = new TableArchive(archive, tableId);
        if (!table.timeline().bases().isEmpty()) {
            verifier.table(table);
        }
        return verifier.report();
    }

    private Report report() {
        return new Report(
                backups, tables, objects, bytes, List.copyOf(problems), List.copyOf(gaps));
    }

    private void everything() {
        BackupCatalog catalog = new BackupCatalog(archive);
        catalog.ids().forEach(id -> backup(id, () -> !catalog.isDeleted(id)));
        catalog.incomplete().forEach(backup -> gaps.add(backup.getError()));
        List<TableArchive> empty = new ArrayList<>();
        for (TableArchive table : TableArchive.all(archive, "")) {
            if (!table(table)) {
                empty.add(table);
            }
        }
        emptyTables(empty);
        var _ = IdleSpans.read(archive, "", this::add);
        MapCopies.clusters(archive)
                .forEach(cluster -> check(() -> MapCopies.newest(archive, cluster)));
        ConfigCopies.clusters(archive)
                .forEach(cluster -> check(() -> ConfigCopies.withAnyKey(archive, cluster)));
    }

    private void backup(String id, BooleanSupplier isNeeded) {
        backups++;
        check(
                isNeeded,
                () -> {
                    BackupManifest manifest = new BackupCatalog(archive).manifest(id);
                    files(manifest.getBaseList(), -1, _ -> isNeeded.getAsBoolean());
                    files(manifest.getUndoList(), -1, _ -> isNeeded.getAsBoolean());
                });
    }

    /// Returns false, and checks nothing, if the table has no unexpired manifest.
    private boolean table(TableArchive table) {
        Timeline timeline = table.timeline().unexpired();
        if (timeline.bases().isEmpty() && timeline.segments().isEmpty()) {
            return false;
        }
        tables++;
        check(() -> {
            List<String> lost = lost(table);
            if (!lost.isEmpty()) {
                // A listing is not atomic.
                lost(table).stream().filter(lost::contains).forEach(this::missing);
            }
        });
        check(() -> {
            Optional<RecoveryManifest> newest = table.withTimeline(table::newestManifest);
            gaps(
                    newest.map(manifest -> manifest.getTable().getName()).orElse(table.id()),
                    timeline.windows());
        });
        LongPredicate isNeeded = version -> version >= table.timeline().unexpired().start();
        // Newest first, because a running cluster soon supersedes that segment.
        for (Span segment : timeline.segmentsBetween(timeline.start(), Long.MAX_VALUE).reversed()) {
            check(
                    () -> isNeeded.test(segment.to() - 1),
                    () ->
                            files(
                                    table.manifestOrSuccessor(segment).getFilesList(),
                                    timeline.start(),
                                    file -> isNeeded.test(file.getVersionMax() - 1)));
        }
        for (Span base : timeline.bases()) {
            // A base that vanishes unexpired moves the start too, and the next run reports it.
            BooleanSupplier isKept = () -> isNeeded.test(base.from());
            check(
                    isKept,
                    () ->
                            files(
                                    table.manifest(base).getFilesList(),
                                    -1,
                                    _ -> isKept.getAsBoolean()));
        }
        return true;
    }

    private static List<String> lost(TableArchive table) {
        return table.withTimeline(timeline ->
                timeline.bases().isEmpty() && timeline.segments().isEmpty()
                        ? List.of()
                        : Stream.concat(
                                        table.lostManifests(timeline).stream(),
                                        table
                                                .newestManifest(timeline)
                                                .flatMap(newest ->
                                                        table.lostEntry(
                                                                newest.getTable().getName(),
                                                                timeline))
                                                .stream())
                                .toList());
    }

    /// A table without manifests has lost them, unless they have expired. The record of that is
    /// deleted after the table's entry in the list.
    private void emptyTables(List<TableArchive> empty) {
        List<TableArchive> unexplained =
                empty.stream().filter(table -> !table.timeline().expiry().isFinal()).toList();
        if (unexplained.isEmpty()) {
            return;
        }
        Set<String> listed =
                TableArchive.all(archive, "").stream()
                        .map(TableArchive::id)
                        .collect(Collectors.toSet());
        for (TableArchive table : unexplained) {
            if (listed.contains(table.id())) {
                tables++;
                check(() -> table.withTimeline(table::lostManifests).forEach(this::missing));
                gaps(table.id(), List.of());
            }
        }
    }

    private void gaps(String table, List<Timeline.Window> windows) {
        if (windows.isEmpty()) {
            gaps.add("table " + table + " has no restorable time");
        }
        for (int i = 1; i < windows.size(); i++) {
            gaps.add(
                    "table %s is not restorable between %s and %s"
                            .formatted(
                                    table,
                                    Versions.instant(windows.get(i - 1).to()),
                                    Versions.instant(windows.get(i).from())));
        }
    }

    /// @param after objects with no record above this version have expired
    /// @param isNeeded tests an object after a finding
    private void files(List<ArchiveFile> files, long after, Predicate<ArchiveFile> isNeeded) {
        files.stream()
                .filter(file -> file.getVersionMax() > after)
                .forEach(file ->
                        check(() -> isNeeded.test(file), () -> file(file, after, isNeeded)));
    }

    private void file(ArchiveFile file, long after, Predicate<ArchiveFile> isNeeded) {
        if (file.getIsList()) {
            files(
                    archive.get(file.getName(), ArchiveFiles.parser()).getFilesList(),
                    after,
                    isNeeded);
            return;
        }
        int records = archive.get(file.getName(), ArchiveRecords.parser()).getRecordsCount();
        if (records != file.getRecords()) {
            throw new CorruptArchiveException(
                    file.getName(),
                    "has " + Plural.of(records, "record") + " instead of " + file.getRecords());
        }
        objects++;
        bytes += file.getStoredBytes();
        progress.accept(report());
    }

    private void check(Runnable read) {
        check(() -> true, read);
    }

    private void check(BooleanSupplier isNeeded, Runnable read) {
        try {
            read.run();
        } catch (CorruptArchiveException e) {
            if (problems.size() < PROBLEMS_MAX && isNeeded.getAsBoolean()) {
                add(e);
            }
        }
    }

    private void missing(String name) {
        add(new CorruptArchiveException(name, "is missing"));
    }

    private void add(CorruptArchiveException problem) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(String.valueOf(problem.getMessage()));
        }
    }
}
