package io.kvasir.formats.source;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.text.TextEncoding;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.formats.source.WorkbenchTable.Sample;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A data model exported by NoSQL Workbench: table definitions with sample items, held in memory.
public record WorkbenchModel(List<WorkbenchTable> tables) {
    private static final int CHARS_MAX = 64 * 1024 * 1024;

    public WorkbenchModel {
        tables = List.copyOf(tables);
    }

    /// Empty if the source is no model, or is a pipe, which can be read only once.
    ///
    /// @throws InvalidArgumentException if the model is malformed
    public static Optional<WorkbenchModel> in(ImportSource source) throws IOException {
        boolean isDeclared = source.format() == Format.WORKBENCH;
        if (source.file().filter(Files::isRegularFile).isEmpty()
                || (!isDeclared && source.format() != Format.AUTO)) {
            return Optional.empty();
        }
        try (SourceBytes bytes = SourceBytes.open(source.file())) {
            Head head = Head.of(bytes.content(), false);
            UnsupportedFormat.reject(head.bytes());
            TextEncoding encoding =
                    TextEncoding.of(head.bytes(), head.isWhole(), source.encoding());
            String start = head.text(encoding);
            boolean isModel =
                    isDeclared
                            || (start.stripLeading().startsWith("{")
                                    && start.contains("\"DataModel\"")
                                    && JsonLayout.of(start, head.isWhole(), "", "")
                                            .isWorkbenchModel());
            return isModel ? Optional.of(read(encoding.reader(bytes.content()))) : Optional.empty();
        }
    }

    /// The table of that name, or the only one.
    ///
    /// @throws InvalidArgumentException if the model has several tables, all with other names
    public WorkbenchTable table(String name) {
        return tables.stream()
                .filter(table -> table.name().equals(name) || tables.size() == 1)
                .findFirst()
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "the NoSQL Workbench model has the tables %s, but not %s; omit the table to import them all"
                                        .formatted(
                                                String.join(
                                                        ", ",
                                                        tables.stream()
                                                                .map(WorkbenchTable::name)
                                                                .toList()),
                                                name)));
    }

    static WorkbenchModel read(Reader text) throws IOException {
        List<WorkbenchTable> tables = new ArrayList<>();
        try (JsonParser parser = JsonLayout.JSON.createParser(text)) {
            parser.enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION.mappedFeature());
            var _ = parser.nextToken();
            members(
                    parser,
                    name -> {
                        if (name.equals(JsonLayout.WORKBENCH_TABLES)) {
                            elements(parser, () -> tables.add(table(parser, tables)));
                        } else {
                            parser.skipChildren();
                        }
                    });
            if (parser.nextToken() != null) {
                throw invalid(line(parser), "unexpected text after the model");
            }
        } catch (JsonProcessingException e) {
            throw new InvalidArgumentException(JsonLayout.message(e));
        }
        if (tables.isEmpty()) {
            throw invalid(1, "DataModel has no tables");
        }
        return new WorkbenchModel(tables);
    }

    private static WorkbenchTable table(JsonParser parser, List<WorkbenchTable> earlier)
            throws IOException {
        long line = line(parser);
        Map<String, String> texts = new LinkedHashMap<>();
        // An item may be listed in the table and in a facet.
        Map<String, Sample> samples = new LinkedHashMap<>();
        members(
                parser,
                name -> {
                    switch (name) {
                        case "TableData" -> samples(parser, samples);
                        case "TableFacets" -> elements(parser, () -> facet(parser, samples));
                        default -> texts.put(name, JsonDocumentsSource.copy(parser));
                    }
                });
        try {
            if (texts.values().stream().anyMatch(TextEncoding::isUnreadable)) {
                throw new InvalidArgumentException(
                        "the table has bytes that are invalid in this --encoding");
            }
            Map<String, AttributeValue> definition = new LinkedHashMap<>();
            texts.forEach((name, text) -> definition.put(name, JsonItems.readValue(text)));
            WorkbenchTable table = WorkbenchTable.of(definition, List.copyOf(samples.values()));
            if (earlier.stream().anyMatch(other -> other.name().equals(table.name()))) {
                throw new InvalidArgumentException("table " + table.name() + " is defined twice");
            }
            return table;
        } catch (InvalidArgumentException e) {
            throw invalid(line, String.valueOf(e.getMessage()));
        }
    }

    /// A facet is a view of the table for the editor. Only its items matter, and they use the
    /// table's attribute names instead of the facet's aliases.
    private static void facet(JsonParser parser, Map<String, Sample> samples) throws IOException {
        members(
                parser,
                name -> {
                    if (name.equals("TableData")) {
                        samples(parser, samples);
                    } else {
                        parser.skipChildren();
                    }
                });
    }

    private static void samples(JsonParser parser, Map<String, Sample> samples) throws IOException {
        elements(
                parser,
                () -> {
                    long line = line(parser);
                    String text = JsonDocumentsSource.copy(parser);
                    samples.putIfAbsent(text, new Sample(line, text));
                });
    }

    /// A consumer of the member value that starts at the parser's current token.
    private interface MemberReader {
        void read(String name) throws IOException;
    }

    /// A consumer of the array element that starts at the parser's current token.
    private interface ElementReader {
        void read() throws IOException;
    }

    private static void members(JsonParser parser, MemberReader reader) throws IOException {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw invalid(line(parser), "expected an object");
        }
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken() != JsonToken.VALUE_NULL) {
                reader.read(name);
            }
        }
    }

    private static void elements(JsonParser parser, ElementReader reader) throws IOException {
        if (parser.currentToken() != JsonToken.START_ARRAY) {
            throw invalid(line(parser), parser.currentName() + " is not an array");
        }
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (parser.currentLocation().getCharOffset() > CHARS_MAX) {
                throw invalid(
                        line(parser),
                        "the model is longer than "
                                + CHARS_MAX
                                + " characters; import its items as JSON Lines");
            }
            reader.read();
        }
    }

    private static long line(JsonParser parser) {
        return parser.currentTokenLocation().getLineNr();
    }

    private static InvalidArgumentException invalid(long line, String reason) {
        return new InvalidArgumentException(
                "line " + line + " of the NoSQL Workbench model: " + reason);
    }
}
