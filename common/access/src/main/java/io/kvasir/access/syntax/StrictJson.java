package io.kvasir.access.syntax;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// A JSON reader that rejects duplicate and unknown members with [InvalidArgumentException].
public final class StrictJson {
    private static final JsonMapper MAPPER =
            JsonMapper.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private StrictJson() {}

    public static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            // Jackson's message quotes the input, which may be a secret.
            JsonLocation at = e.getLocation();
            throw new InvalidArgumentException(
                    "invalid JSON or duplicate member"
                            + (at == null
                                    ? ""
                                    : " at line "
                                            + at.getLineNr()
                                            + ", column "
                                            + at.getColumnNr()));
        }
    }

    /// Returns the members of an object, or none if it is absent.
    public static Map<String, JsonNode> members(JsonNode node, String field) {
        if (!node.isObject() && !node.isMissingNode()) {
            throw new InvalidArgumentException(field + " must be a JSON object");
        }
        Map<String, JsonNode> members = new LinkedHashMap<>();
        node.properties().forEach(member -> members.put(member.getKey(), member.getValue()));
        return members;
    }

    public static void allowOnly(JsonNode node, String field, String... allowed) {
        for (String name : members(node, field).keySet()) {
            if (!List.of(allowed).contains(name)) {
                throw new InvalidArgumentException(
                        "%s has the unsupported member '%s'; supported: %s"
                                .formatted(field, name, String.join(", ", allowed)));
            }
        }
    }

    public static String text(JsonNode node, String field) {
        if (!node.isTextual()) {
            throw new InvalidArgumentException(field + " must be a string");
        }
        return node.textValue();
    }

    /// Returns a single value, or the elements of a list that is not empty.
    public static List<JsonNode> oneOrMore(JsonNode node, String field) {
        if (node.isMissingNode() || (node.isArray() && node.isEmpty())) {
            throw new InvalidArgumentException(field + " must have at least one value");
        }
        return node.isArray() ? node.valueStream().toList() : List.of(node);
    }

    /// Like [#oneOrMore], for strings. Booleans and numbers need no quotes.
    public static List<String> texts(JsonNode node, String field) {
        return oneOrMore(node, field).stream()
                .map(each ->
                        each.isBoolean() || each.isNumber() ? each.asText() : text(each, field))
                .toList();
    }

    /// Runs a reader, and prefixes its errors with their place in the document.
    public static <T> T within(String place, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (InvalidArgumentException e) {
            throw new InvalidArgumentException(place + ": " + e.getMessage());
        }
    }
}
