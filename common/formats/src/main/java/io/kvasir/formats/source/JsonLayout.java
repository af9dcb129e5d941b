package io.kvasir.formats.source;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.kvasir.archive.json.JsonErrors;
import io.kvasir.archive.text.TextLines;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The location of the items in a JSON text, detected from its first document.
///
/// @param isLines whether each line is a document
/// @param path the member names that lead from a document to its items: none for an item or an
///   array of items, `Items` for scan output
record JsonLayout(boolean isLines, List<String> path) {
    static final JsonFactory JSON =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxStringLength(TextLines.LINE_CHARS_MAX)
                                    .build())
                    .build();

    /// The top-level members of `aws dynamodb` results.
    static final Set<String> RESULT_MEMBERS =
            Set.of(
                    "Items",
                    "Responses",
                    "UnprocessedKeys",
                    "Count",
                    "ScannedCount",
                    "ConsumedCapacity",
                    "LastEvaluatedKey",
                    "NextToken",
                    "ResponseMetadata",
                    "$metadata");

    /// The member that lists the tables of a NoSQL Workbench model.
    static final String WORKBENCH_TABLES = "DataModel";

    private static final int CUT_CHARS_MAX = 16;
    private static final Set<String> BY_TABLE = Set.of("RequestItems", "Responses");
    private static final Set<String> REQUESTS = Set.of("PutRequest", "DeleteRequest");

    JsonLayout {
        path = List.copyOf(path);
    }

    boolean isWorkbenchModel() {
        return path.equals(List.of(WORKBENCH_TABLES, "TableData"));
    }

    /// @param head the start of the text
    /// @param isWhole whether that is the entire text
    /// @param key the table's partition key
    /// @throws InvalidArgumentException if the first document is multi-line invalid JSON, or has
    ///   items for several other tables
    static JsonLayout of(String head, boolean isWhole, String key, String table) {
        Outline outline = new Outline();
        try (JsonParser parser = JSON.createParser(head)) {
            long line = 0;
            try {
                if (parser.nextToken() == JsonToken.START_ARRAY) {
                    return new JsonLayout(false, List.of());
                }
                line = parser.currentLocation().getLineNr();
                outline.read(parser);
            } catch (JsonProcessingException e) {
                return isWhole || !isAtEnd(head, e)
                        ? broken(line, e)
                        : new JsonLayout(false, outline.path(key, table));
            }
            List<String> path = outline.path(key, table);
            JsonLocation end = parser.currentLocation();
            boolean alone = isAtLineEnd(head, (int) end.getCharOffset());
            return new JsonLayout(path.isEmpty() && alone && end.getLineNr() == line, path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Whether the error is only due to the sample ending there, possibly within a token.
    private static boolean isAtEnd(String head, JsonProcessingException fault) {
        return fault.getLocation() != null
                && fault.getLocation().getCharOffset() > head.length() - CUT_CHARS_MAX;
    }

    /// An invalid single line is one bad record. After an invalid multi-line document, parsing
    /// cannot resume.
    ///
    /// @param line on which the first document starts; 0 if the text starts no document
    private static JsonLayout broken(long line, JsonProcessingException fault) {
        if (fault.getLocation() == null || line == 0 || fault.getLocation().getLineNr() == line) {
            return new JsonLayout(true, List.of());
        }
        throw new InvalidArgumentException(message(fault));
    }

    static String message(JsonProcessingException fault) {
        JsonLocation location = fault.getLocation();
        return (location == null ? "" : "line " + location.getLineNr() + ": ")
                + "not JSON: "
                + JsonErrors.reason(fault);
    }

    private static boolean isAtLineEnd(String text, int from) {
        int at = from;
        while (at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) == '\t')) {
            at++;
        }
        return at == text.length() || text.charAt(at) == '\n' || text.charAt(at) == '\r';
    }

    /// The member names in a document that can lead to items.
    private static final class Outline {
        private final Set<String> names = new LinkedHashSet<>();

        /// For each array, the first member name of its first object.
        private final Map<List<String>, String> arrays = new LinkedHashMap<>();

        void read(JsonParser parser) throws IOException {
            object(parser, List.of());
        }

        private void object(JsonParser parser, List<String> path) throws IOException {
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                if (path.isEmpty()) {
                    names.add(name);
                }
                List<String> at = new ArrayList<>(path);
                at.add(name);
                JsonToken value = parser.nextToken();
                if (value == JsonToken.START_ARRAY) {
                    array(parser, at);
                } else if (path.isEmpty() && BY_TABLE.contains(name)) {
                    object(parser, at);
                } else {
                    parser.skipChildren();
                }
            }
        }

        private void array(JsonParser parser, List<String> at) throws IOException {
            int outside = parser.getParsingContext().getNestingDepth() - 1;
            arrays.put(at, "");
            if (parser.nextToken() == JsonToken.START_OBJECT
                    && parser.nextToken() == JsonToken.FIELD_NAME) {
                arrays.put(at, parser.currentName());
            }
            while (parser.getParsingContext().getNestingDepth() > outside) {
                var _ = parser.nextToken();
            }
        }

        List<String> path(String key, String table) {
            if (names.contains(key)) {
                return List.of();
            }
            String first = arrays.get(List.of(WORKBENCH_TABLES));
            if (first != null && !REQUESTS.contains(first)) {
                return List.of(WORKBENCH_TABLES, "TableData");
            }
            boolean result = RESULT_MEMBERS.containsAll(names);
            for (String name : List.of("Items", "Responses")) {
                if (result && arrays.containsKey(List.of(name))) {
                    return List.of(name);
                }
            }
            List<List<String>> tables =
                    arrays.entrySet().stream()
                            .filter(array ->
                                    REQUESTS.contains(array.getValue())
                                            || (result && array.getKey().size() == 2))
                            .map(Map.Entry::getKey)
                            .toList();
            Optional<List<String>> own =
                    tables.stream().filter(path -> path.getLast().equals(table)).findFirst();
            if (own.isEmpty() && tables.size() > 1) {
                throw new InvalidArgumentException(
                        "the file has items for the tables "
                                + String.join(", ", tables.stream().map(List::getLast).toList())
                                + ", but none for "
                                + table);
            }
            return own.orElse(tables.isEmpty() ? List.of() : tables.getFirst());
        }
    }
}
