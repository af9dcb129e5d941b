package io.kvasir.runtime.json;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// A JSON object whose members keep the order of their addition. Values are those that [Json#of]
/// accepts.
public final class JsonObject implements Json {
    private final SequencedMap<String, Json> members = new LinkedHashMap<>();

    JsonObject() {}

    public JsonObject put(String name, Object value) {
        members.put(name, Json.of(value));
        return this;
    }

    public JsonObject putIf(boolean condition, String name, Object value) {
        return condition ? put(name, value) : this;
    }

    public JsonObject putIfPresent(String name, Optional<?> value) {
        return value.isPresent() ? put(name, value.get()) : this;
    }

    public JsonObject putUnlessEmpty(String name, String value) {
        return putIf(!value.isEmpty(), name, value);
    }

    public JsonObject putUnlessEmpty(String name, List<?> values) {
        return putIf(!values.isEmpty(), name, values);
    }

    public JsonObject putAll(JsonObject other) {
        members.putAll(other.members);
        return this;
    }

    @Override
    public void writeTo(JsonGenerator out) throws IOException {
        out.writeStartObject();
        for (var member : members.entrySet()) {
            out.writeFieldName(member.getKey());
            member.getValue().writeTo(out);
        }
        out.writeEndObject();
    }
}
