package io.kvasir.archive.format;

import io.kvasir.model.Plural;
import io.kvasir.model.Versions;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveFiles;
import io.kvasir.proto.internal.v1.ArchiveRecords;
import io.kvasir.proto.internal.v1.BackupManifest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// A check that reads, decrypts and parses every object that a restore could need.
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
        backupId.ifPresentOrElse(verifier::backup, verifier::everything);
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
        catalog.ids().forEach(this::backup);
        catalog.incomplete().forEach(backup -> gaps.add(backup.getError()));
        TableArchive.all(archive, "").forEach(this::table);
        var _ = IdleSpans.read(archive, "", this::add);
        MapCopies.clusters(archive)
                .forEach(cluster -> check(() -> MapCopies.newest(archive, cluster)));
        ConfigCopies.clusters(archive)
                .forEach(cluster -> check(() -> ConfigCopies.newest(archive, cluster)));
    }

    private void backup(String id) {
        backups++;
        check(() -> {
            BackupManifest manifest = new BackupCatalog(archive).manifest(id);
            files(manifest.getBaseList(), -1);
            files(manifest.getUndoList(), -1);
        });
    }

    private void table(TableArchive table) {
        tables++;
        check(() -> table.withTimeline(table::lostManifests).forEach(this::missing));
        Timeline timeline = table.timeline();
        check(() -> {
            Optional<String> name =
                    table.newestManifest(timeline).map(newest -> newest.getTable().getName());
            name.flatMap(known -> table.lostEntry(known, timeline)).ifPresent(this::missing);
            gaps(name.orElse(table.id()), timeline.windows());
        });
        if (timeline.bases().isEmpty()) {
            return;
        }
        long oldest = timeline.bases().getFirst().from();
        // Newest first, because a running cluster soon supersedes that segment.
        for (Span segment : timeline.segmentsBetween(oldest, Long.MAX_VALUE).reversed()) {
            check(() -> files(table.manifest(segment).getFilesList(), oldest));
        }
        timeline.bases()
                .forEach(base -> check(() -> files(table.manifest(base).getFilesList(), -1)));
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
    private void files(List<ArchiveFile> files, long after) {
        files.stream()
                .filter(file -> file.getVersionMax() > after)
                .forEach(file -> check(() -> file(file, after)));
    }

    private void file(ArchiveFile file, long after) {
        if (file.getIsList()) {
            files(archive.get(file.getName(), ArchiveFiles.parser()).getFilesList(), after);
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
        try {
            read.run();
        } catch (CorruptArchiveException e) {
            add(e);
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
