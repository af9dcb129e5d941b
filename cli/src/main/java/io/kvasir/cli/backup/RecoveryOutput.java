package io.kvasir.cli.backup;

import io.kvasir.cli.terminal.TextTable;
import io.kvasir.model.Plural;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.runtime.json.Json;
import java.util.List;

/// A table's point-in-time recovery and its running restore, as text rows and as JSON.
public final class RecoveryOutput {
    private RecoveryOutput() {}

    public static void addRows(TextTable rows, RecoveryStatus status) {
        rows.row(
                List.of(
                        "recovery",
                        status.getEnabled()
                                ? "on, "
                                        + Plural.of(status.getDays(), "day")
                                        + ", in archive "
                                        + status.getArchive()
                                : "off"));
        List<RecoveryWindow> windows = status.getWindowsList();
        for (int i = 0; i < windows.size(); i++) {
            if (i > 0) {
                rows.row(
                        List.of(
                                "recovery gap",
                                range(windows.get(i - 1).getToMs(), windows.get(i).getFromMs())));
            }
            rows.row(
                    List.of(
                            "restorable",
                            range(windows.get(i).getFromMs(), windows.get(i).getToMs())));
        }
        if (status.getEnabled() && status.getError().isEmpty()) {
            rows.row(
                    List.of(
                            "restorable",
                            windows.isEmpty()
                                    ? "once the first scan is complete"
                                    : "also later times, which are archived on demand"));
        }
        if (status.hasScan()) {
            rows.row(List.of("recovery scan", BackupPrinter.shown(status.getScan())));
        }
        if (!status.getError().isEmpty()) {
            rows.row(List.of("recovery error", status.getError()));
        }
    }

    public static void addRows(TextTable rows, Restore restore) {
        RestoreSource source = restore.getSource();
        rows.row(
                List.of(
                        "restoring",
                        source.getTable()
                                + " as of "
                                + TimeText.shown(source.getTimeMs())
                                + ": "
                                + BackupPrinter.shown(restore.getProgress())));
        if (!restore.getError().isEmpty()) {
            rows.row(List.of("restore error", restore.getError()));
        }
    }

    /// One row for each window.
    static TextTable windows(List<RecoveryStatus> tables) {
        TextTable rows =
                new TextTable(List.of("table", "restorable", "state", "archive", "table id"));
        for (RecoveryStatus each : tables) {
            String state =
                    each.getDeleted()
                            ? "deleted"
                            : each.getEnabled() ? "archiving" : "not archiving";
            List<String> ranges =
                    each.getWindowsList().stream()
                            .map(window -> range(window.getFromMs(), window.getToMs()))
                            .toList();
            for (String range : ranges.isEmpty() ? List.of("-") : ranges) {
                rows.row(
                        List.of(
                                each.getTable(),
                                range,
                                state,
                                each.getArchive(),
                                each.getTableId()));
            }
        }
        return rows;
    }

    private static String range(long fromMs, long toMs) {
        return TimeText.shown(fromMs) + " to " + TimeText.shown(toMs);
    }

    public static Json json(Restore restore) {
        return Json.object()
                .put("table", restore.getTable().getName())
                .put("state", restore.getState())
                .put("sourceTable", restore.getSource().getTable())
                .putUnlessEmpty("backup", restore.getSource().getBackupId())
                .put("time", TimeText.shown(restore.getSource().getTimeMs()))
                .putAll(BackupPrinter.json(restore.getProgress()))
                .putUnlessEmpty("error", restore.getError());
    }

    public static Json json(RecoveryStatus status) {
        return Json.object()
                .put("table", status.getTable())
                .put("tableId", status.getTableId())
                .put("enabled", status.getEnabled())
                .put("deleted", status.getDeleted())
                .put("days", status.getDays())
                .putUnlessEmpty("archive", status.getArchive())
                .put("windows", Json.array(status.getWindowsList(), RecoveryOutput::json))
                .putIf(status.hasScan(), "scan", BackupPrinter.json(status.getScan()))
                .putUnlessEmpty("error", status.getError());
    }

    private static Json json(RecoveryWindow window) {
        return Json.object()
                .put("from", TimeText.shown(window.getFromMs()))
                .put("to", TimeText.shown(window.getToMs()));
    }
}
