package io.kvasir.cli.backup;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreSource;
import java.io.IOException;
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
                                        + status.getDays()
                                        + " days, in archive "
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

    public static void write(JsonGenerator json, Restore restore) throws IOException {
        BackupPrinter.write(json, restore);
    }

    public static void write(JsonGenerator json, RecoveryStatus status) throws IOException {
        json.writeStartObject();
        json.writeStringField("table", status.getTable());
        json.writeStringField("tableId", status.getTableId());
        json.writeBooleanField("enabled", status.getEnabled());
        json.writeBooleanField("deleted", status.getDeleted());
        json.writeNumberField("days", status.getDays());
        BackupPrinter.writeUnlessEmpty(json, "archive", status.getArchive());
        json.writeArrayFieldStart("windows");
        for (RecoveryWindow window : status.getWindowsList()) {
            json.writeStartObject();
            json.writeStringField("from", TimeText.shown(window.getFromMs()));
            json.writeStringField("to", TimeText.shown(window.getToMs()));
            json.writeEndObject();
        }
        json.writeEndArray();
        if (status.hasScan()) {
            json.writeObjectFieldStart("scan");
            BackupPrinter.write(json, status.getScan());
            json.writeEndObject();
        }
        BackupPrinter.writeUnlessEmpty(json, "error", status.getError());
        json.writeEndObject();
    }
}
