package io.kvasir.cli.cluster;

import io.kvasir.cli.terminal.Invisible;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.LoadDimension;
import io.kvasir.proto.v1.LoadFigures;
import io.kvasir.proto.v1.LoadReport;
import io.kvasir.proto.v1.LoadRow;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/// The text and JSON forms of a load report. Clients choose keys and some names, so both forms
/// escape every character that a terminal would interpret.
final class TopOutput {
    private record Column(
            LoadDimension dimension, String name, String member, Function<LoadRow, String> value) {}

    private static final List<Column> COLUMNS =
            List.of(
                    new Column(LoadDimension.BY_USER, "user", "user", LoadRow::getUser),
                    new Column(LoadDimension.BY_ADDRESS, "address", "address", LoadRow::getAddress),
                    new Column(LoadDimension.BY_TABLE, "table", "table", LoadRow::getTable),
                    new Column(LoadDimension.BY_INDEX, "index", "index", LoadRow::getIndex),
                    new Column(
                            LoadDimension.BY_OPERATION,
                            "operation",
                            "operation",
                            LoadRow::getOperation),
                    new Column(
                            LoadDimension.BY_KEY_PREFIX,
                            "key-prefix",
                            "keyPrefix",
                            LoadRow::getKeyPrefix));
    private static final List<String> FIGURES =
            List.of("requests/s", "share", "read units/s", "write units/s", "errors/s", "p99");

    private TopOutput() {}

    static LoadDimension dimension(String name) {
        return COLUMNS.stream()
                .filter(column -> column.name.equals(name.strip()))
                .findFirst()
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "--by has '%s'; use %s"
                                        .formatted(
                                                Invisible.escaped(name),
                                                String.join(
                                                        ", ",
                                                        COLUMNS.stream()
                                                                .map(Column::name)
                                                                .toList()))))
                .dimension;
    }

    private static List<Column> columns(LoadReport report) {
        return report.getByList().stream()
                .flatMap(by -> COLUMNS.stream().filter(column -> column.dimension == by))
                .toList();
    }

    /// @param width the screen's; 0 for no limit
    static String text(LoadReport report, int width) {
        List<String> total = figures(report.getTotal(), report);
        String heading =
                String.format(
                        Locale.ROOT,
                        "%s requests/s, %s read units/s, %s write units/s, %s errors/s, p99 %s (%.1f s, %d router%s)\n",
                        total.get(0),
                        total.get(2),
                        total.get(3),
                        total.get(4),
                        total.get(5),
                        report.getDurationMs() / 1000.0,
                        report.getRoutersCount(),
                        report.getRoutersCount() == 1 ? "" : "s");
        if (report.getRowsCount() == 0) {
            return heading;
        }
        List<Column> columns = columns(report);
        TextTable table =
                new TextTable(
                        Stream.concat(columns.stream().map(Column::name), FIGURES.stream())
                                .toList());
        for (LoadRow row : report.getRowsList()) {
            table.row(
                    Stream.concat(
                                    columns.stream().map(column -> cell(column, row)),
                                    figures(row.getFigures(), report).stream())
                            .toList());
        }
        return heading + "\n" + table.rendered(width);
    }

    private static String cell(Column column, LoadRow row) {
        String text = Invisible.escaped(column.value.apply(row));
        if (column.dimension == LoadDimension.BY_KEY_PREFIX && !row.getWholeKey()) {
            return text + "*";
        }
        return text.isEmpty() ? "-" : text;
    }

    private static List<String> figures(LoadFigures figures, LoadReport report) {
        double share = figures.getRequests() / report.getTotal().getRequests();
        double p99 = figures.getP99Ms();
        return List.of(
                rate(figures.getRequests(), report),
                String.format(Locale.ROOT, "%.1f%%", 100 * share),
                rate(figures.getReadUnits(), report),
                rate(figures.getWriteUnits(), report),
                rate(figures.getErrors(), report),
                p99 == 0 ? "-" : number(p99) + " ms");
    }

    private static String rate(double sum, LoadReport report) {
        return number(sum * 1000 / report.getDurationMs());
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value > 0 && value < 10 ? "%.1f" : "%.0f", value);
    }

    static List<String> gaps(LoadReport report) {
        return report.getGapsList().stream()
                .map(gap -> "not counted: " + Invisible.escaped(gap))
                .toList();
    }

    static String json(LoadReport report) {
        return Invisible.escaped(
                Json.object()
                        .put("durationMs", report.getDurationMs())
                        .put("total", json(report.getTotal(), Json.object()))
                        .put("rows", Json.array(report.getRowsList(), row -> json(row, report)))
                        .put("routers", Json.array(report.getRoutersList(), text -> text))
                        .put("gaps", Json.array(report.getGapsList(), text -> text))
                        .text());
    }

    private static Json json(LoadRow row, LoadReport report) {
        JsonObject json = Json.object();
        columns(report).forEach(column -> json.put(column.member, column.value.apply(row)));
        if (report.getByList().contains(LoadDimension.BY_KEY_PREFIX)) {
            json.put("wholeKey", row.getWholeKey());
        }
        return json(row.getFigures(), json);
    }

    private static Json json(LoadFigures figures, JsonObject into) {
        return into.put("requests", rounded(figures.getRequests()))
                .put("readUnits", rounded(figures.getReadUnits()))
                .put("writeUnits", rounded(figures.getWriteUnits()))
                .put("errors", rounded(figures.getErrors()))
                .put("throttled", rounded(figures.getThrottled()))
                .put("p99Ms", rounded(figures.getP99Ms()));
    }

    private static double rounded(double value) {
        return Math.round(value * 100) / 100.0;
    }
}
