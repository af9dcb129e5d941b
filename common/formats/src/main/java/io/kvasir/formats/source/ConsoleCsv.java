package io.kvasir.formats.source;

import io.kvasir.archive.text.TableRows;
import io.kvasir.archive.text.TableRows.Cell;
import io.kvasir.archive.text.TableRows.Row;
import io.kvasir.formats.csv.ColumnType;
import io.kvasir.formats.csv.ConsoleCells;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.formats.source.TableLayout.Column;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema;
import java.io.StringReader;
import java.util.Optional;
import java.util.regex.Pattern;

/// A detector of the AWS console's CSV files, and of the cells that hold their [ConsoleCells].
///
/// Such a file declares no types, and its text may look like a collection. So a cell is converted
/// only on two signs. The header has every name in quotes, and the cell is a map or list with typed
/// members. Cells such as `[]` or `{1,2}` are common in other files. They are converted only if the
/// start of the file has a cell of the first kind.
///
/// The console's earlier version wrote the types into the header, as in `qty (N)`. Those decide.
///
/// @param hasQuotedHeader false if `--format` was given
/// @param isEvident whether the start of the file has both signs
record ConsoleCsv(
        KeySchema schema, ImportSource source, boolean hasQuotedHeader, boolean isEvident) {
    private static final Pattern TYPED_NAME =
            Pattern.compile("(?s)(.+) \\(([SNB]S?|BOOL|NULL|L|M)\\)");

    /// @param head the start of the text
    static ConsoleCsv of(TableLayout layout, String head, KeySchema schema, ImportSource source) {
        TableRows rows = layout.rows(new StringReader(head));
        Optional<Row> header = TableLayout.next(rows);
        boolean isQuoted =
                source.format() == Format.AUTO
                        && header.filter(row -> row.line() == layout.headerLine())
                                .filter(row -> row.cells().stream().allMatch(Cell::isQuoted))
                                .isPresent();
        ConsoleCsv unproven = new ConsoleCsv(schema, source, isQuoted, false);
        for (var row = header; isQuoted && row.isPresent(); row = TableLayout.next(rows)) {
            for (int i = 0; i < row.get().cells().size(); i++) {
                if (unproven.collection(layout.column(i), row.get().cells().get(i).text())
                        .isPresent()) {
                    return new ConsoleCsv(schema, source, true, true);
                }
            }
        }
        return unproven;
    }

    /// The column of a header cell such as `qty (N)`; empty for any other cell.
    static Optional<Column> typedColumn(String header) {
        var parts = TYPED_NAME.matcher(header);
        if (!parts.matches()) {
            return Optional.empty();
        }
        ColumnType type =
                switch (parts.group(2)) {
                    case "S", "N", "B", "BOOL" -> ColumnType.valueOf(parts.group(2));
                    default -> ColumnType.DYNAMODB;
                };
        return Optional.of(new Column(parts.group(1), header, type, false));
    }

    /// The type of a column that [#typedColumn] returned, such as `BS`; empty for any other.
    static Optional<String> headerType(Column column) {
        if (column.header().equals(column.name())) {
            return Optional.empty();
        }
        var parts = TYPED_NAME.matcher(column.header());
        return parts.matches() && !column.name().endsWith(" (" + parts.group(2) + ")")
                ? Optional.of(parts.group(2))
                : Optional.empty();
    }

    /// Whether a column's cells may be collections: it has the type JSON by an option, or is no key
    /// and has no type.
    boolean isOpen(Column column) {
        if (column.isDeclared() || headerType(column).isPresent()) {
            return false;
        }
        return source.columnTypes().containsKey(column.name())
                ? column.type() == ColumnType.JSON
                : !schema.isKeyAttribute(column.name())
                        && source.indexType(column.name()).isEmpty();
    }

    /// The collection in a cell; empty if the cell is to be read by its column's type.
    Optional<AttributeValue> collection(Column column, String text) {
        boolean fits =
                isEvident
                        ? ConsoleCells.isCollection(text)
                        : hasQuotedHeader && ConsoleCells.hasTypedMember(text);
        if (!fits || !isOpen(column)) {
            return Optional.empty();
        }
        try {
            return Optional.of(ConsoleCells.collection(text));
        } catch (InvalidArgumentException e) {
            return Optional.empty();
        }
    }

    /// Whether a cell that was not converted deserves a warning.
    boolean mayBeCollection(Column column, String text) {
        return (ConsoleCells.hasTypedMember(text) || (hasQuotedHeader && ConsoleCells.isSet(text)))
                && isOpen(column);
    }
}
