package io.kvasir.formats.source;

import io.kvasir.archive.text.Dialect;
import io.kvasir.archive.text.RecordSource;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.archive.text.TableRows;
import io.kvasir.archive.text.TableRows.Cell;
import io.kvasir.archive.text.TableRows.Row;
import io.kvasir.archive.text.TextEncoding;
import io.kvasir.formats.csv.ColumnType;
import io.kvasir.formats.source.TableLayout.Column;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/// The rows of a delimited text as items.
final class TableSource implements RecordSource {
    static final String SHORT_ROWS_ADVICE =
            "; if rows may omit their last cells, pass --short-rows";

    /// The footer of a query's result, as psql, cqlsh and sqlcmd print it.
    private static final Pattern ROW_COUNT = Pattern.compile("\\([0-9]+ rows?( affected)?\\)");

    private final Warnings warnings = new Warnings();
    private final TableRows rows;
    private final TableLayout layout;
    private final CellValues values;
    private final TextEncoding encoding;
    private final boolean hasShortRows;

    TableSource(
            Reader text,
            TableLayout layout,
            ImportSource source,
            CellNumbers numbers,
            CqlshEscapes escapes,
            ConsoleCsv console,
            TextEncoding encoding) {
        this.rows = layout.rows(text);
        this.layout = layout;
        this.values = new CellValues(layout, source, numbers, escapes, console, warnings);
        this.encoding = encoding;
        this.hasShortRows = source.hasShortRows();
        for (Column column : layout.columns()) {
            if (!column.name().isEmpty() && !column.name().equals(column.header())) {
                warnings.add(
                        "columns are renamed",
                        layout.headerLine(),
                        () ->
                                Warnings.shown(column.header())
                                        + " becomes "
                                        + Warnings.shown(column.name()));
            }
        }
    }

    @Override
    public Optional<SourceRecord> next() throws IOException {
        Optional<Row> row = rows.next();
        while (row.isPresent() && !layout.isData(row.get())) {
            row = rows.next();
        }
        return row.map(this::record);
    }

    @Override
    public List<String> remarks() {
        return warnings.messages();
    }

    /// Samples the first rows for problems that would affect every record, and for cqlsh's style of
    /// escapes.
    ///
    /// @throws InvalidArgumentException if a number is ambiguous, or the first row has a value
    ///   after the last named column
    static void survey(
            String head,
            boolean isWhole,
            TableLayout layout,
            CellNumbers numbers,
            CqlshEscapes escapes)
            throws IOException {
        TableRows rows = layout.rows(new StringReader(head));
        boolean first = true;
        Optional<Row> next = rows.next();
        for (Optional<Row> row = next; row.isPresent(); row = next) {
            next = rows.next();
            if (next.isEmpty() && !isWhole) {
                break; // The last row may be cut.
            }
            if (!layout.isData(row.get()) || row.get().fault().isPresent()) {
                continue;
            }
            if (layout.dialect() == Dialect.CQLSH) {
                row.get().cells().forEach(escapes::decode);
            }
            List<String> cells = row.get().cells().stream().map(Cell::text).toList();
            for (int i = 0; i < cells.size(); i++) {
                Column column = layout.column(i);
                if (first
                        && column.name().isEmpty()
                        && !layout.isLeftOut(i)
                        && !cells.get(i).isBlank()) {
                    throw new InvalidArgumentException(
                            "line " + row.get().line() + ": " + unnamed(layout, i, cells.get(i)));
                }
                // A declared column is from an export, whose decimal sign is a point.
                if (column.type() == ColumnType.N && !column.isDeclared()) {
                    numbers.survey(column.name(), row.get().line(), cells.get(i));
                }
            }
            first = false;
        }
        // A database does not group thousands.
        if (layout.dialect() == Dialect.CSV) {
            numbers.requireClearPoints();
        }
    }

    private static String unnamed(TableLayout layout, int index, String cell) {
        return "cell "
                + (index + 1)
                + " is "
                + Warnings.shown(cell)
                + ", but "
                + layout.naming()
                + " names no column there; name all columns with --columns";
    }

    private SourceRecord record(Row row) {
        if (row.cells().stream().map(Cell::text).anyMatch(TextEncoding::isUnreadable)) {
            return new SourceRecord.Bad(row.line(), encoding.unreadable(), "");
        }
        if (row.fault().isPresent()) {
            return bad(row, row.fault().get());
        }
        try {
            return new SourceRecord.Good(row.line(), item(row));
        } catch (InvalidArgumentException e) {
            return bad(row, String.valueOf(e.getMessage()));
        }
    }

    private SourceRecord bad(Row row, String reason) {
        return new SourceRecord.Bad(row.line(), reason, row.written(layout.separator()));
    }

    /// A line without a separator is more likely a title or a footer than a row, so the option is
    /// not advised for it.
    private void checkShort(Row row) {
        List<Cell> cells = row.cells();
        String first = cells.getFirst().text();
        if (cells.size() == 1 && ROW_COUNT.matcher(first).matches()) {
            throw new InvalidArgumentException(Warnings.shown(first) + " is a footer, not a row");
        }
        if (!hasShortRows) {
            throw new InvalidArgumentException(
                    Plural.of(cells.size(), "cell")
                            + ", but "
                            + layout.naming()
                            + " has "
                            + layout.columns().size()
                            + (cells.size() > 1 ? SHORT_ROWS_ADVICE : ""));
        }
        if (cells.size() == 1) {
            warnings.add(
                    "lines without a separator become items with only a key",
                    row.line(),
                    () -> Warnings.shown(first));
        }
    }

    private Item item(Row row) {
        List<Cell> cells = row.cells();
        if (cells.size() < layout.columns().size()) {
            checkShort(row);
        }
        SequencedMap<String, AttributeValue> attributes = new LinkedHashMap<>();
        for (int i = 0; i < cells.size(); i++) {
            Column column = layout.column(i);
            Cell cell = cells.get(i);
            if (!column.name().isEmpty()) {
                values.read(row.line(), column, cell)
                        .ifPresent(value -> attributes.put(column.name(), value));
            } else if (!cell.text().isBlank()) {
                int number = i + 1;
                if (!layout.isLeftOut(i)) {
                    throw new InvalidArgumentException(unnamed(layout, i, cell.text()));
                }
                warnings.add(
                        "columns without a name are left out; to keep them, name all columns with --columns",
                        row.line(),
                        () -> "cell " + number + " is " + Warnings.shown(cell.text()));
            }
        }
        return new Item(attributes);
    }
}
