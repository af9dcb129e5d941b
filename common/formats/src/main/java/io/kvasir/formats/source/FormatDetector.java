package io.kvasir.formats.source;

import io.kvasir.archive.json.DataPipelineJson;
import io.kvasir.archive.text.RecordSource;
import io.kvasir.archive.text.TextEncoding;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// A format detector that chooses a reader from the start of a text.
///
/// @param start the start of the text
/// @param isWhole whether that is the entire text
record FormatDetector(
        ImportSource source,
        KeySchema schema,
        String table,
        TextEncoding encoding,
        String start,
        boolean isWhole) {
    private static final Pattern JSON_NAME =
            Pattern.compile(".*\\.(json|jsonl|ndjson)(\\.gz|\\.zip)?");

    /// @param name the format's display name
    /// @param columns empty unless the format is delimited text
    record Detected(RecordSource records, String name, List<TableLayout.Column> columns) {
        Detected(RecordSource records, String name) {
            this(records, name, List.of());
        }
    }

    /// @param text the entire text
    /// @throws InvalidArgumentException if no reader fits; the message says why
    Detected of(Reader text) throws IOException {
        if (start.isBlank() && isWhole) {
            return new Detected(Optional::empty, "no records");
        }
        UnsupportedText.reject(start);
        boolean isTyped = source.format() == Format.AUTO || source.format() == Format.DYNAMODB;
        if (isTyped && DataPipelineJson.isHiveLine(start)) {
            JsonRecords records = new JsonRecords(schema, Format.DYNAMODB, encoding);
            return new Detected(new JsonLinesSource(text, records), "an EMR export");
        }
        return isJson() ? json(text) : table(text);
    }

    private boolean isJson() {
        if (source.format() != Format.AUTO) {
            return source.format().dialect().isEmpty();
        }
        String first = start.stripLeading();
        String name = source.file().map(Path::toString).orElse("").toLowerCase(Locale.ROOT);
        // Without a header, the first cell may start with a bracket.
        boolean isBracketed = first.startsWith("{") || first.startsWith("[");
        return (isBracketed && source.columnNames().isEmpty()) || JSON_NAME.matcher(name).matches();
    }

    private Detected json(Reader text) throws IOException {
        if (!source.columns().isEmpty()) {
            throw new InvalidArgumentException(
                    "the input is JSON, which has its own types: --columns, --column-type,"
                            + " --decimal-sign, --null, --short-rows and --trim apply only to CSV and"
                            + " other delimited text");
        }
        if (source.format() == Format.WORKBENCH) {
            return workbench(text);
        }
        JsonLayout layout = JsonLayout.of(start, isWhole, schema.partitionKey().name(), table);
        if (layout.isWorkbenchModel()) {
            return workbench(text);
        }
        JsonRecords records = new JsonRecords(schema, source.format(), encoding);
        if (layout.isLines()) {
            return new Detected(new JsonLinesSource(text, records), "JSON Lines");
        }
        return new Detected(
                new JsonDocumentsSource(text, layout.path(), records),
                layout.path().isEmpty()
                        ? "JSON"
                        : "JSON with items in " + String.join("/", layout.path()));
    }

    private Detected workbench(Reader text) throws IOException {
        WorkbenchTable modelled = WorkbenchModel.read(text).table(table);
        JsonRecords records = new JsonRecords(schema, Format.DYNAMODB, encoding);
        return new Detected(
                new WorkbenchSource(modelled, schema, source.indexes(), records),
                "table " + modelled.name() + " of a NoSQL Workbench model");
    }

    private Detected table(Reader text) throws IOException {
        TableLayout layout = TableLayout.of(start, isWhole, schema, source);
        CellNumbers numbers = new CellNumbers(source.decimalSign());
        CqlshEscapes escapes = new CqlshEscapes(layout.separator());
        ConsoleCsv console = ConsoleCsv.of(layout, start, schema, source);
        TableSource.survey(start, isWhole, layout, numbers, escapes);
        String name =
                "columns separated by "
                        + TableLayout.nameOf(layout.separator())
                        + (layout.headerLine() == (source.columnNames().isEmpty() ? 1 : 0)
                                ? ""
                                : " and named in line " + layout.headerLine())
                        + (layout.columns().stream().anyMatch(TableLayout.Column::isDeclared)
                                ? ", with types in the header"
                                : "")
                        + layout.dialect().description();
        return new Detected(
                new TableSource(text, layout, source, numbers, escapes, console, encoding),
                name,
                layout.columns());
    }
}
