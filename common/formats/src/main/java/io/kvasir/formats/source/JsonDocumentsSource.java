package io.kvasir.formats.source;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.kvasir.archive.text.RecordSource;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.archive.text.TextLines;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// A streaming reader of consecutive JSON documents, each an item or a container of items, on any
/// number of lines. Holds one item in memory at a time. Invalid JSON ends the input, because the
/// start of the next document is unknown.
final class JsonDocumentsSource implements RecordSource {
    /// Members by which a result indicates more pages.
    private static final Set<String> CONTINUATIONS =
            Set.of("NextToken", "LastEvaluatedKey", "UnprocessedKeys");

    private static final int REMARKS_MAX = 10;

    private final JsonParser parser;
    private final List<String> path;
    private final JsonRecords records;
    private final List<String> leftOut = new ArrayList<>();

    /// From the last document only, because every page but the last indicates more.
    private Optional<String> more = Optional.empty();

    /// The number of open objects on the path to the items.
    private int entered;

    private boolean inItems;
    private boolean found;

    /// @param path the names that lead from a document to its items
    JsonDocumentsSource(Reader text, List<String> path, JsonRecords records) throws IOException {
        this.parser = JsonLayout.JSON.createParser(text);
        this.path = path;
        this.records = records;
    }

    @Override
    public Optional<SourceRecord> next() throws IOException {
        try {
            @SuppressWarnings("NullAway") // Null at the end.
            JsonToken token = parser.nextToken();
            while (token != null) {
                Optional<SourceRecord> record = record(token);
                if (record.isPresent()) {
                    return record;
                }
                token = parser.nextToken();
            }
            return Optional.empty();
        } catch (JsonProcessingException e) {
            throw new IOException(JsonLayout.message(e), e);
        }
    }

    /// The record that starts at this token, if any.
    private Optional<SourceRecord> record(JsonToken token) throws IOException {
        switch (token) {
            case END_ARRAY -> inItems = false;
            case END_OBJECT -> {
                entered--;
                if (entered == 0 && !found) {
                    return Optional.of(
                            bad("the document has no " + String.join("/", path) + " member"));
                }
            }
            case FIELD_NAME -> {
                if (!parser.currentName().equals(path.get(entered - 1))) {
                    leaveOut();
                }
            }
            default -> {
                return value(token);
            }
        }
        return Optional.empty();
    }

    private Optional<SourceRecord> value(JsonToken token) throws IOException {
        if (inItems || entered == path.size()) {
            found = true;
            if (!inItems && token == JsonToken.START_ARRAY) {
                inItems = true;
                return Optional.empty();
            }
            return Optional.of(item());
        }
        if (token != JsonToken.START_OBJECT) {
            parser.skipChildren();
            return Optional.of(bad("expected an object that contains " + String.join("/", path)));
        }
        if (entered == 0) {
            found = false;
            more = Optional.empty();
        }
        entered++;
        return Optional.empty();
    }

    private SourceRecord bad(String reason) {
        return new SourceRecord.Bad(parser.currentLocation().getLineNr(), reason, "");
    }

    private SourceRecord item() throws IOException {
        long line = parser.currentTokenLocation().getLineNr();
        String text = copy(parser);
        return text.length() > TextLines.LINE_CHARS_MAX
                ? new SourceRecord.Bad(
                        line,
                        "the record is longer than " + TextLines.LINE_CHARS_MAX + " characters",
                        "")
                : records.read(line, text);
    }

    /// Consumes the value that starts at the current token. Its text is cut after the first token
    /// beyond the length limit of a record.
    static String copy(JsonParser parser) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator copy = JsonLayout.JSON.createGenerator(text)) {
            int outside = parser.getParsingContext().getNestingDepth();
            outside -= parser.currentToken().isStructStart() ? 1 : 0;
            copyToken(parser, copy);
            while (parser.getParsingContext().getNestingDepth() > outside) {
                var _ = parser.nextToken();
                if (text.getBuffer().length() <= TextLines.LINE_CHARS_MAX) {
                    copyToken(parser, copy);
                }
            }
        }
        return text.toString();
    }

    private static void copyToken(JsonParser parser, JsonGenerator copy) throws IOException {
        if (parser.currentToken().isNumeric()) {
            copy.writeNumber(parser.getText());
        } else {
            copy.copyCurrentEvent(parser);
        }
    }

    /// Skips a member that is not on the path to the items.
    private void leaveOut() throws IOException {
        String name = parser.currentName();
        long line = parser.currentTokenLocation().getLineNr();
        int outside = parser.getParsingContext().getNestingDepth();
        JsonToken value = parser.nextToken();
        boolean empty =
                value == JsonToken.VALUE_NULL
                        || (value.isStructStart() && parser.nextToken().isStructEnd());
        while (parser.getParsingContext().getNestingDepth() > outside) {
            var _ = parser.nextToken();
        }
        if (!empty && CONTINUATIONS.contains(name)) {
            more =
                    Optional.of(
                            "the file is a partial result: more items remain, according to its "
                                    + name);
        } else if (!empty
                && !JsonLayout.RESULT_MEMBERS.contains(name)
                && leftOut.size() < REMARKS_MAX) {
            leftOut.add("line " + line + ": " + name + " was left out");
        }
    }

    @Override
    public List<String> remarks() {
        return Stream.of(leftOut, records.warnings(), more.stream().toList())
                .flatMap(List::stream)
                .toList();
    }
}
