package io.kvasir.cli.backup;

import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Figures;
import io.kvasir.cli.terminal.Progress;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.model.Plural;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.CopyProgress;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.time.Duration;
import java.util.List;

/// The output of backups and restores, and of their progress.
record BackupPrinter(Screen screen, Output output) {
    void backups(List<Backup> backups) {
        if (output.isJson()) {
            backups.forEach(each -> screen.out().println(json(each).text()));
        } else if (!backups.isEmpty()) {
            TextTable rows =
                    new TextTable(
                            List.of(
                                    "backup", "table", "time", "state", "items", "stored",
                                    "archive", "name"));
            for (Backup each : backups) {
                rows.row(
                        List.of(
                                each.getId(),
                                each.getTable().getName(),
                                TimeText.shown(each.getTimeMs()),
                                each.getState()
                                        + (each.getState() == Backup.State.CREATING
                                                ? " " + shown(each.getProgress())
                                                : ""),
                                Long.toString(each.getProgress().getItems()),
                                Figures.bytes(each.getStoredBytes()),
                                each.getArchive(),
                                each.getName()));
            }
            // IDs and times are copied into commands, so they are never truncated.
            screen.out().print(rows.rendered(0));
            backups.stream()
                    .filter(each -> !each.getError().isEmpty())
                    .forEach(
                            each -> screen.warn("backup " + each.getId() + ": " + each.getError()));
        }
    }

    void restore(Restore restore) {
        if (output.isJson()) {
            screen.out().println(RecoveryOutput.json(restore).text());
            return;
        }
        RestoreSource source = restore.getSource();
        String subject =
                "%s as of %s into %s"
                        .formatted(
                                source.getTable(),
                                TimeText.shown(source.getTimeMs()),
                                restore.getTable().getName());
        screen.out()
                .println(
                        switch (restore.getState()) {
                            case COMPLETED ->
                                    "restored "
                                            + subject
                                            + ": "
                                            + Plural.of(restore.getProgress().getItems(), "item");
                            case FAILED -> "failed to restore " + subject;
                            default -> "restoring " + subject + ": " + shown(restore.getProgress());
                        });
        if (!restore.getError().isEmpty()) {
            screen.warn(restore.getError());
        }
    }

    /// Such as `40%, 1:05 left`.
    static String shown(CopyProgress progress) {
        return (int) (progress.getFraction() * 100)
                + "%"
                + (progress.hasEtaMs()
                        ? ", " + Progress.clock(Duration.ofMillis(progress.getEtaMs())) + " left"
                        : "");
    }

    private static Json json(Backup backup) {
        return Json.object()
                .put("id", backup.getId())
                .put("name", backup.getName())
                .put("table", backup.getTable().getName())
                .put("tableId", backup.getTable().getId())
                .put("time", TimeText.shown(backup.getTimeMs()))
                .put("state", backup.getState())
                .put("archive", backup.getArchive())
                .putIf(backup.getScheduled(), "scheduled", true)
                .put("storedBytes", backup.getStoredBytes())
                .putAll(json(backup.getProgress()))
                .putUnlessEmpty("error", backup.getError());
    }

    static JsonObject json(CopyProgress progress) {
        return Json.object()
                .put("items", progress.getItems())
                .put("bytes", progress.getBytes())
                .put("fraction", progress.getFraction())
                .putIf(progress.hasEtaMs(), "timeLeftMs", progress.getEtaMs());
    }
}
