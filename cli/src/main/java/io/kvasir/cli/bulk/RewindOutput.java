package io.kvasir.cli.bulk;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.backup.TimeText;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.Plural;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.Item;
import io.kvasir.proto.v1.RewindReport;
import io.kvasir.runtime.json.Json;
import java.io.PrintStream;

/// The text and JSON of a rewind's or an undo's details.
final class RewindOutput {

    private RewindOutput() {}

    static void print(Screen screen, BulkOperation job) {
        RewindReport report = job.getRewind();
        PrintStream out = screen.escapingControls().out();
        out.println(
                "%s %s of %s to %s: %d reverted, %d put back, %d deleted"
                        .formatted(
                                job.getDryRun()
                                        ? "would rewind"
                                        : report.getUndoes().isEmpty() ? "rewound" : "returned",
                                Plural.of(job.getChangedItems(), "item"),
                                job.getTable(),
                                TimeText.shown(report.getTimeMs()),
                                report.getRevertedItems(),
                                report.getRecreatedItems(),
                                report.getDeletedItems()));
        for (RewindReport.Example example : report.getExamplesList()) {
            out.println("  %-9s%s".formatted(verb(example.getAction()), shown(example.getKey())));
        }
        if (report.getExamplesCount() > 0 && report.getExamplesCount() < job.getChangedItems()) {
            out.println("  and " + (job.getChangedItems() - report.getExamplesCount()) + " more");
        }
        if (job.getSkippedItems() > 0) {
            out.println(
                    "left "
                            + Plural.of(job.getSkippedItems(), "item")
                            + " alone that changed after the rewind's "
                            + (report.getUndoes().isEmpty() ? "start" : "write")
                            + (report.getSkippedKeysCount() == 0
                                    ? ""
                                    : report.getSkippedKeysCount() < job.getSkippedItems()
                                            ? ", such as:"
                                            : ":"));
            report.getSkippedKeysList().forEach(key -> out.println("  " + shown(key)));
        }
        printUndoNotes(screen, job);
    }

    private static void printUndoNotes(Screen screen, BulkOperation job) {
        RewindReport report = job.getRewind();
        if (job.getKind() == BulkOperation.Kind.UNDO_REWIND && report.getRecreatedItems() > 0) {
            screen.err()
                    .println(
                            "warning: put back "
                                    + Plural.of(report.getRecreatedItems(), "item")
                                    + " that the rewind had deleted, including any that a client has deleted again since; repeat such deletions");
        }
        if (job.getKind() == BulkOperation.Kind.REWIND
                && !job.getDryRun()
                && job.getEndTimeMs() > 0
                && job.getChangedItems() > 0) {
            screen.err()
                    .println(
                            "to undo it: kvasir table rewind "
                                    + job.getTable()
                                    + " --undo "
                                    + job.getId());
        }
        if (!report.getBackupId().isEmpty()) {
            screen.err()
                    .println(
                            "an undo needs backup "
                                    + report.getBackupId()
                                    + ", which stays until: kvasir backup delete "
                                    + report.getBackupId());
        }
    }

    private static String verb(RewindReport.Action action) {
        return switch (action) {
            case REVERT -> "revert";
            case RECREATE -> "put back";
            case DELETE -> "delete";
            case ACTION_UNSPECIFIED, UNRECOGNIZED -> "change";
        };
    }

    private static String shown(Item key) {
        return JsonItems.write(ItemCodec.fromWire(key), JsonFormat.PLAIN);
    }

    static Json json(RewindReport report, Output output) {
        return Json.object()
                .put("timeMs", report.getTimeMs())
                .putUnlessEmpty("backupId", report.getBackupId())
                .putUnlessEmpty("undoes", report.getUndoes())
                .put("revertedItems", report.getRevertedItems())
                .put("recreatedItems", report.getRecreatedItems())
                .put("deletedItems", report.getDeletedItems())
                .put(
                        "examples",
                        Json.array(
                                report.getExamplesList(),
                                example ->
                                        Json.object()
                                                .put("key", output.json(example.getKey()))
                                                .put("action", example.getAction())))
                .put("skippedKeys", Json.array(report.getSkippedKeysList(), output::json));
    }
}
