package io.kvasir.formats.source;

import io.kvasir.archive.text.Dialect;
import io.kvasir.archive.text.TableRows;
import io.kvasir.archive.text.TableRows.Cell;
import io.kvasir.archive.text.TableRows.Row;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A detector of the dialect and separator of a delimited text, from its start. A text is CSV
/// unless it has a construct that only a database writes, and nothing that the database would not.
final class DialectDetector {
    private static final int ROWS_COMPARED_MAX = 100;

    private DialectDetector() {}

    /// @param layout the text's layout as CSV
    /// @param isWhole whether `head` is the entire text
    static Dialect detect(TableLayout layout, String head, boolean isWhole) {
        if (layout.separator() == '\t' && isDump(layout.in(Dialect.DUMP), head, isWhole)) {
            return Dialect.DUMP;
        }
        return layout.separator() != '\t' && head.contains("\\\"") && isCqlsh(layout, head, isWhole)
                ? Dialect.CQLSH
                : Dialect.CSV;
    }

    /// The evidence is the null marker or the end marker. A dump has no header by default, so
    /// without one, any escape is enough.
    private static boolean isDump(TableLayout layout, String head, boolean isWhole) {
        boolean hasMarker = false;
        for (Row row : rows(layout, head, isWhole)) {
            for (Cell cell : row.cells()) {
                String text = cell.text();
                if (text.equals(DumpEscapes.NULL)
                        || (text.equals(DumpEscapes.END) && row.cells().size() == 1)) {
                    hasMarker = true;
                } else if (text.startsWith("\"") || DumpEscapes.decoded(text, '\t').isEmpty()) {
                    return false;
                } else {
                    hasMarker |= layout.headerLine() == 0 && text.indexOf('\\') >= 0;
                }
            }
        }
        return hasMarker;
    }

    /// The evidence is an escaped quote where RFC 4180 allows none.
    private static boolean isCqlsh(TableLayout csv, String head, boolean isWhole) {
        if (rows(csv, head, isWhole).stream().allMatch(row -> isWellQuoted(row, false))) {
            return false;
        }
        CqlshEscapes escapes = new CqlshEscapes(csv.separator());
        return rows(csv.in(Dialect.CQLSH), head, isWhole).stream()
                .allMatch(row ->
                        isWellQuoted(row, true)
                                && row.cells().size() == csv.columns().size()
                                && row.cells().stream()
                                        .allMatch(cell -> escapes.decode(cell).isPresent()));
    }

    private static boolean isWellQuoted(Row row, boolean hasEscapes) {
        return row.fault().isEmpty()
                && row.cells().stream()
                        .filter(cell -> hasEscapes || !cell.isQuoted())
                        .map(cell -> hasEscapes ? cell.text().replace("\\\"", "") : cell.text())
                        .noneMatch(text -> text.indexOf('"') >= 0);
    }

    /// The complete rows after the header.
    private static List<Row> rows(TableLayout layout, String head, boolean isWhole) {
        List<Row> rows = first(layout.rows(new StringReader(head)), Integer.MAX_VALUE);
        if (!isWhole && !rows.isEmpty()) {
            rows.removeLast(); // It may be cut.
        }
        rows.removeIf(row -> row.line() <= layout.headerLine());
        return rows;
    }

    private static List<Row> first(TableRows text, int max) {
        List<Row> rows = new ArrayList<>();
        Optional<Row> row = TableLayout.next(text);
        while (row.isPresent() && rows.size() < max) {
            rows.add(row.get());
            row = TableLayout.next(text);
        }
        return rows;
    }

    /// The separator that splits the most rows into the named columns.
    ///
    /// @throws InvalidArgumentException if none fits any row, or two fit equally well
    static char separator(String head, ImportSource source) {
        Format format = source.format();
        int columns = source.columnNames().size();
        int cellsMin = source.hasShortRows() ? Math.min(2, columns) : columns;
        List<Dialect> dialects =
                format.dialect()
                        .map(List::of)
                        .orElse(List.of(Dialect.CSV, Dialect.DUMP, Dialect.CQLSH));
        char usual =
                format == Format.DUMP || (format == Format.AUTO && head.contains("\t"))
                        ? '\t'
                        : ',';
        List<Split> splits =
                (columns == 1 ? Stream.of(usual) : TableLayout.SEPARATORS.stream())
                        .map(separator -> Split.best(head, separator, dialects, cellsMin, columns))
                        .sorted(
                                Comparator.comparingLong(Split::fitting)
                                        .thenComparingInt(Split::width)
                                        .reversed())
                        .toList();
        Split best = splits.getFirst();
        if (best.fitting() == 0) {
            if (source.hasShortRows() && best.width() == 1) {
                return usual;
            }
            if (best.width() == 1) {
                throw new InvalidArgumentException(
                        "--columns names %s, but the first row is not separated by commas, semicolons, tabs or '|'"
                                .formatted(Plural.of(columns, "column")));
            }
            throw new InvalidArgumentException(
                    "--columns names %s, but the first row has %d, separated by %s"
                                    .formatted(
                                            Plural.of(columns, "column"),
                                            best.width(),
                                            TableLayout.nameOf(best.separator()))
                            + (best.width() < columns ? TableSource.SHORT_ROWS_ADVICE : ""));
        }
        List<Character> tied =
                splits.stream()
                        .filter(split -> split.fitting() == best.fitting())
                        .map(Split::separator)
                        .toList();
        if (tied.size() > 1 && (format == Format.AUTO || !tied.contains(usual))) {
            throw new InvalidArgumentException(
                    "the columns could be separated by %s; pass --format dump for tabs or --format csv for commas, or add a header line"
                            .formatted(
                                    String.join(
                                            " or ",
                                            tied.stream().map(TableLayout::nameOf).toList())));
        }
        return tied.size() > 1 ? usual : best.separator();
    }

    /// @param fitting the number of rows with the wanted number of cells
    /// @param width the number of cells in the first row
    private record Split(char separator, long fitting, int width) {
        static Split best(
                String head, char separator, List<Dialect> dialects, int cellsMin, int cellsMax) {
            long fitting = 0;
            int width = 0;
            for (Dialect dialect : dialects) {
                // Undeclared, a dump is recognized only with tabs.
                if (dialect == Dialect.DUMP && separator != '\t' && dialects.size() > 1) {
                    continue;
                }
                List<Row> rows =
                        first(
                                new TableRows(new StringReader(head), separator, dialect),
                                ROWS_COMPARED_MAX);
                fitting =
                        Math.max(
                                fitting,
                                rows.stream()
                                        .mapToInt(row -> row.cells().size())
                                        .filter(cells -> cells >= cellsMin && cells <= cellsMax)
                                        .count());
                width = width > 0 || rows.isEmpty() ? width : rows.getFirst().cells().size();
            }
            return new Split(separator, fitting, width);
        }
    }
}
