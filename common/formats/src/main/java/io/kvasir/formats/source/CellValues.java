package io.kvasir.formats.source;

import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.text.Dialect;
import io.kvasir.archive.text.TableRows.Cell;
import io.kvasir.formats.csv.Cells;
import io.kvasir.formats.csv.ColumnType;
import io.kvasir.formats.csv.ConsoleCells;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.formats.source.TableLayout.Column;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.UnpairedSurrogates;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// A converter of cells to attribute values. Warns whenever a value differs from the text of its
/// cell, and whenever text is kept that probably means something else.
final class CellValues {
    private static final String TRIMMED = "whitespace around values is trimmed; --no-trim keeps it";
    private static final String UNTRIMMED = "whitespace around values is kept; --trim removes it";
    private static final String OUTSIDE_QUOTES = "whitespace outside quotes is removed";
    private static final String QUOTES =
            "quotes around values are removed; --format dump keeps them";
    private static final String EMPTY =
            "empty strings become absent attributes; --format psql-csv or a header such as NAME::S keeps them";
    private static final String EMPTY_IN_DUMP =
            "empty cells become absent attributes; --format dump keeps them as empty strings";
    private static final String NULL_DROPPED = "the null marker \\N becomes an absent attribute";
    private static final String NULL_KEPT =
            "possible null markers are stored as text; --null TEXT makes them absent attributes";
    private static final String DECODED = "backslash escapes are decoded; --format csv keeps them";
    private static final String UNDECODED =
            "possible backslash escapes are stored as text; --format cqlsh or --format dump decodes them";
    private static final String NORMALIZED =
            "numbers are normalized; a column of type S keeps their text";
    private static final String GUESSED =
            "backslashes are read as cqlsh writes them with Python 3.10 or later, because the file does not show its version";
    private static final String BASE64 =
            "binary values that are not hexadecimal are read as Base64";
    private static final String BLOB_AS_BASE64 =
            "binary values that start with 0x are read as Base64; --format cqlsh reads them as hexadecimal";
    private static final String UNTYPED =
            "possible %s are stored as text; --column-type NAME=%s converts them, and NAME=S confirms the text";
    private static final String FROM_CONSOLE =
            "maps, lists and sets are read as the AWS console writes them, and binary sets become string sets; --format csv keeps the text";
    private static final String TYPES_KEPT =
            "possible type descriptors of the AWS console are stored as map keys; --column-type NAME=DYNAMODB removes them";

    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*+)(\\.[0-9]++)?");
    private static final Pattern BYTEA = Pattern.compile("\\\\x[0-9a-f]*+");
    private static final Pattern BLOB = Pattern.compile("0x[0-9a-f]*+");

    private final TableLayout layout;
    private final ImportSource source;
    private final CellNumbers numbers;
    private final CqlshEscapes escapes;
    private final ConsoleCsv console;
    private final Warnings warnings;

    CellValues(
            TableLayout layout,
            ImportSource source,
            CellNumbers numbers,
            CqlshEscapes escapes,
            ConsoleCsv console,
            Warnings warnings) {
        this.layout = layout;
        this.source = source;
        this.numbers = numbers;
        this.escapes = escapes;
        this.console = console;
        this.warnings = warnings;
    }

    /// @return empty for an absent attribute
    /// @throws InvalidArgumentException if the cell is not of the column's type
    Optional<AttributeValue> read(long line, Column column, Cell cell) {
        String text = trimmed(line, column, cell);
        if (!cell.isQuoted() && source.nullMarker().filter(text::equals).isPresent()) {
            return Optional.empty();
        }
        if (layout.dialect() == Dialect.DUMP && text.equals(DumpEscapes.NULL)) {
            warn(NULL_DROPPED, line, column, text);
            return Optional.empty();
        }
        text = decoded(line, column, new Cell(text, cell.isQuoted(), false));
        if (column.isDeclared()) {
            text = Cells.unescaped(text, layout.separator());
        }
        boolean isTextual = column.type() == ColumnType.S || column.type() == ColumnType.B;
        if (isTextual ? text.isEmpty() && !keepsEmpty(column, cell) : text.isBlank()) {
            if (cell.isQuoted() && isTextual) {
                warn(EMPTY, line, column, text);
            } else if (isTextual && mayBeDump()) {
                warn(EMPTY_IN_DUMP, line, column, text);
            }
            return Optional.empty();
        }
        try {
            return Optional.of(value(line, column, text));
        } catch (InvalidArgumentException e) {
            throw new InvalidArgumentException("column " + column.name() + ": " + e.getMessage());
        }
    }

    private boolean mayBeDump() {
        return source.format() == Format.AUTO
                && layout.headerLine() == 0
                && layout.separator() == '\t';
    }

    /// Whether an empty cell is an empty value. A database writes one for NULL unless it was given
    /// another null marker.
    private boolean keepsEmpty(Column column, Cell cell) {
        return switch (layout.dialect()) {
            case CSV -> cell.isQuoted() && column.isDeclared();
            case PSQL_CSV -> cell.isQuoted() || source.nullMarker().isPresent();
            case CQLSH -> source.nullMarker().isPresent();
            case DUMP -> true;
        };
    }

    private String trimmed(long line, Column column, Cell cell) {
        if (!cell.isPadded()) {
            return cell.text();
        }
        if (cell.isQuoted()) {
            warn(OUTSIDE_QUOTES, line, column, cell.text());
            return cell.text();
        }
        boolean trims = source.trim().orElse(layout.isPadded());
        if (column.type() == ColumnType.S && source.trim().isEmpty()) {
            warn(trims ? TRIMMED : UNTRIMMED, line, column, cell.text());
        }
        return trims || column.type() != ColumnType.S ? cell.text().strip() : cell.text();
    }

    private String decoded(long line, Column column, Cell cell) {
        Optional<String> decoded =
                switch (layout.dialect()) {
                    case CSV -> {
                        if (column.type() == ColumnType.S) {
                            warnIfAmbiguous(line, column, cell);
                        }
                        yield Optional.of(cell.text());
                    }
                    case PSQL_CSV -> Optional.of(cell.text());
                    case DUMP -> DumpEscapes.decoded(cell.text(), layout.separator());
                    case CQLSH -> {
                        Optional<CqlshEscapes.Decoded> found = escapes.decode(cell);
                        if (found.isPresent() && found.get().isGuess()) {
                            warn(GUESSED, line, column, cell.text());
                        }
                        yield found.map(CqlshEscapes.Decoded::text);
                    }
                };
        if (decoded.isEmpty()) {
            throw new InvalidArgumentException(
                    "column %s has an unknown or ambiguous backslash escape: %s"
                            .formatted(column.name(), Warnings.shown(cell.text())));
        }
        if (!decoded.get().equals(cell.text())) {
            warn(DECODED, line, column, cell.text());
        }
        return decoded.get();
    }

    private void warnIfAmbiguous(long line, Column column, Cell cell) {
        String text = cell.text();
        if (cell.isQuoted() && layout.separator() == '\t' && !Cells.needsQuotes(text)) {
            // Many programs write tab-separated values without any quoting.
            warn(QUOTES, line, column, text);
        } else if (!cell.isQuoted() && (text.equals(DumpEscapes.NULL) || text.equals("NULL"))) {
            warn(NULL_KEPT, line, column, text);
        } else if (text.indexOf('\\') >= 0
                // An export has a header, and quotes every cell with a backslash.
                && (!cell.isQuoted() || layout.headerLine() == 0)
                && (DumpEscapes.decoded(text, layout.separator()).isPresent()
                        || escapes.decode(cell).isPresent())) {
            warn(UNDECODED, line, column, text);
        }
    }

    private AttributeValue value(long line, Column column, String text) {
        Optional<AttributeValue> collection = console.collection(column, text);
        if (collection.isPresent()) {
            warn(FROM_CONSOLE, line, column, text);
            UnpairedSurrogates.reject(column.name(), collection.get());
            return collection.get();
        }
        return switch (column.type()) {
            case S -> {
                warnIfUntyped(line, column, text);
                yield AttributeValue.of(text);
            }
            case N -> AttributeValue.of(number(line, column, text));
            case B -> binary(line, column, text);
            case BOOL -> bool(text);
            case CQL -> CqlLiteral.parse(text);
            case JSON -> {
                if (console.mayBeCollection(column, text)) {
                    warn(TYPES_KEPT, line, column, text);
                }
                yield json(column, text);
            }
            case DYNAMODB -> {
                AttributeValue value = typed(column, text);
                UnpairedSurrogates.reject(column.name(), value);
                yield value;
            }
        };
    }

    /// Accepts a value with or without its outer type descriptor. No text is valid in both forms,
    /// because descriptors and names alternate.
    private static AttributeValue typed(Column column, String text) {
        String type = ConsoleCsv.headerType(column).orElse("");
        if (type.equals("SS") || type.equals("NS") || type.equals("BS")) {
            return ConsoleCells.set(type, text);
        }
        if (type.equals("NULL") && (text.equals("true") || text.equals("null"))) {
            return new AttributeValue.NullValue();
        }
        try {
            return JsonItems.typedValue(JsonItems.readValue(text));
        } catch (InvalidArgumentException e) {
            if (!ConsoleCells.isCollection(text)) {
                throw e;
            }
            return ConsoleCells.collection(text);
        }
    }

    /// A database's file has no types, and a text column may hold the same characters, so nothing
    /// is converted without a request.
    private void warnIfUntyped(long line, Column column, String text) {
        if (column.isDeclared() || source.columnTypes().containsKey(column.name())) {
            return;
        }
        boolean isCqlsh = layout.dialect() == Dialect.CQLSH;
        boolean isPostgres =
                layout.dialect() == Dialect.DUMP || layout.dialect() == Dialect.PSQL_CSV;
        if ((isCqlsh && (text.equals("True") || text.equals("False")))
                || (isPostgres && (text.equals("t") || text.equals("f")))) {
            warn(UNTYPED.formatted("booleans", ColumnType.BOOL), line, column, text);
        } else if ((isCqlsh && BLOB.matcher(text).matches())
                || (isPostgres && BYTEA.matcher(text).matches())) {
            warn(UNTYPED.formatted("binary values", ColumnType.B), line, column, text);
        } else if (isCqlsh && CqlLiteral.isBracketed(text)) {
            warn(UNTYPED.formatted("collections", ColumnType.CQL), line, column, text);
        } else if (console.mayBeCollection(column, text)) {
            warn(UNTYPED.formatted("collections", ColumnType.DYNAMODB), line, column, text);
        } else if (console.isEvident() && console.isOpen(column)) {
            if (text.equals("true") || text.equals("false")) {
                warn(UNTYPED.formatted("booleans", ColumnType.BOOL), line, column, text);
            } else if (text.equals("null")) {
                warn(UNTYPED.formatted("nulls", ColumnType.JSON), line, column, text);
            } else if (NUMBER.matcher(text).matches()) {
                warn(UNTYPED.formatted("numbers", ColumnType.N), line, column, text);
            }
        }
    }

    private AttributeValue binary(long line, Column column, String text) {
        // Base64 has no backslash, but may start with 0x.
        if (text.startsWith("\\x")
                || (text.startsWith("0x") && layout.dialect() == Dialect.CQLSH)) {
            return CqlLiteral.hexadecimal(text);
        }
        if (!column.isDeclared()
                && layout.dialect() == Dialect.CSV
                && BLOB.matcher(text).matches()) {
            warn(BLOB_AS_BASE64, line, column, text);
        } else if (layout.dialect() != Dialect.CSV && !text.isEmpty()) {
            warn(BASE64, line, column, text);
        }
        return Cells.base64(column.name(), text);
    }

    private static AttributeValue bool(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "1" -> AttributeValue.of(true);
            case "false", "f", "0" -> AttributeValue.of(false);
            default ->
                    throw new InvalidArgumentException(
                            Warnings.shown(text) + " is not a boolean: true, false, t, f, 1 or 0");
        };
    }

    private Decimal number(long line, Column column, String text) {
        String digits = numbers.digits(text);
        Decimal number = Decimal.parse(digits);
        if (!number.toString().equals(digits)) {
            warnings.add(NORMALIZED, line, () -> example(column, text) + " becomes " + number);
        }
        return number;
    }

    private static AttributeValue json(Column column, String text) {
        AttributeValue value = JsonItems.readValue(text);
        UnpairedSurrogates.reject(column.name(), value);
        return value;
    }

    private void warn(String kind, long line, Column column, String text) {
        warnings.add(kind, line, () -> example(column, text));
    }

    private static String example(Column column, String text) {
        return "column " + column.name() + ", " + Warnings.shown(text);
    }
}
