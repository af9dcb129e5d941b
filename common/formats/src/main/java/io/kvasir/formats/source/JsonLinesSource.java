package io.kvasir.formats.source;

import io.kvasir.archive.text.RecordSource;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.archive.text.TextLines;
import io.kvasir.archive.text.TextLines.TextLine;
import java.io.IOException;
import java.io.Reader;
import java.util.List;
import java.util.Optional;

/// A JSON Lines reader. Blank lines are skipped, and an invalid line fails only its own record.
final class JsonLinesSource implements RecordSource {
    private final TextLines lines;
    private final JsonRecords records;

    JsonLinesSource(Reader text, JsonRecords records) {
        this.lines = new TextLines(text);
        this.records = records;
    }

    @Override
    public Optional<SourceRecord> next() throws IOException {
        while (true) {
            Optional<TextLine> line = lines.next();
            if (line.isEmpty()) {
                return Optional.empty();
            }
            if (line.get().isTooLong() || !line.get().text().isBlank()) {
                return Optional.of(record(line.get()));
            }
        }
    }

    @Override
    public List<String> remarks() {
        return records.warnings();
    }

    private SourceRecord record(TextLine line) throws IOException {
        if (line.isTooLong()) {
            return new SourceRecord.Bad(
                    line.number(),
                    "the line is longer than " + TextLines.LINE_CHARS_MAX + " characters",
                    "");
        }
        String text = line.text().strip();
        if (text.endsWith("{") || text.endsWith("[")) {
            // Reading on line by line would mistake a nested document for an item.
            throw new IOException(
                    "line "
                            + line.number()
                            + " starts a multi-line JSON document, but earlier lines are"
                            + " JSON Lines; convert the file with 'jq -c . FILE'");
        }
        return records.read(line.number(), text);
    }
}
