package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Figures;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.proto.v1.Operation;
import io.kvasir.runtime.json.Json;
import java.util.List;
import java.util.Locale;

/// A printer of cluster operations, as a table or JSON.
public final class OperationPrinter {
    private OperationPrinter() {}

    public static void print(Screen screen, Output output, Operation taken) {
        if (output.isJson()) {
            screen.out().println(json(taken).text());
        } else {
            screen.out()
                    .println(
                            kind(taken)
                                    + " "
                                    + taken.getSubject()
                                    + ": "
                                    + taken.getStep()
                                    + " (goal: "
                                    + taken.getGoal()
                                    + ")");
        }
    }

    static void print(Screen screen, Output output, List<Operation> operations) {
        if (output.isJson()) {
            screen.out().println(Json.array(operations, OperationPrinter::json).text());
            return;
        }
        long now = System.currentTimeMillis();
        TextTable table =
                new TextTable(List.of("operation", "of", "goal", "step", "for", "copied", "left"));
        for (Operation each : operations) {
            long end = each.getEnded() ? each.getEndedAtMs() : now;
            table.row(
                    List.of(
                            kind(each),
                            each.getSubject(),
                            each.getGoal(),
                            each.getStep(),
                            Figures.since(each.getBegunAtMs(), end),
                            each.getBytesTotal() == 0
                                    ? ""
                                    : Figures.bytes(each.getBytesDone())
                                            + " of "
                                            + Figures.bytes(each.getBytesTotal()),
                            each.getEnded() ? "" : Figures.millis(each.getEtaMs())));
        }
        screen.out().print(table.rendered(screen.columns()));
    }

    private static String kind(Operation operation) {
        return operation.getKind().name().toLowerCase(Locale.ROOT);
    }

    private static Json json(Operation operation) {
        return Json.object()
                .put("kind", kind(operation))
                .put("subject", operation.getSubject())
                .put("goal", operation.getGoal())
                .put("step", operation.getStep())
                .putUnlessEmpty("reason", operation.getReason())
                .put("ended", operation.getEnded())
                .put("begunAtMs", operation.getBegunAtMs())
                .putIf(operation.getEnded(), "endedAtMs", operation.getEndedAtMs())
                .put("bytesDone", operation.getBytesDone())
                .put("bytesTotal", operation.getBytesTotal())
                .putIf(operation.getEtaMs() >= 0, "etaMs", operation.getEtaMs());
    }
}
