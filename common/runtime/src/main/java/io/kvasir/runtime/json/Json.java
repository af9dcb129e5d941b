package io.kvasir.runtime.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// A value that writes itself as JSON.
@FunctionalInterface
public interface Json {
    JsonFactory FACTORY = new JsonFactory();
    Json NULL = JsonGenerator::writeNull;

    void writeTo(JsonGenerator out) throws IOException;

    static JsonObject object() {
        return new JsonObject();
    }

    /// @param element returns a value that [#of] accepts
    static <T> Json array(Collection<T> elements, Function<? super T, ?> element) {
        List<Json> values = elements.stream().map(each -> of(element.apply(each))).toList();
        return out -> {
            out.writeStartArray();
            for (Json value : values) {
                value.writeTo(out);
            }
            out.writeEndArray();
        };
    }

    /// Embeds text that is already JSON.
    static Json raw(String json) {
        return out -> out.writeRawValue(json);
    }

    /// Converts a string, boolean, number or enum constant (as its name), or a list or map of them.
    /// A map keeps its iteration order.
    ///
    /// @throws IllegalArgumentException for any other type
    static Json of(Object value) {
        if (value instanceof Json json) {
            return json;
        } else if (value instanceof List<?> list) {
            return array(list, element -> element);
        } else if (value instanceof Map<?, ?> map) {
            JsonObject object = object();
            map.forEach((name, member) -> object.put((String) name, member));
            return object;
        } else if (value instanceof Enum<?> constant) {
            return of(constant.name());
        } else if (value instanceof String || value instanceof Boolean || value instanceof Number) {
            return out -> out.writeObject(value);
        }
        throw new IllegalArgumentException("no JSON form for " + value.getClass().getName());
    }

    /// Returns one line, without a line break.
    default String text() {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(text)) {
            writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    default String indentedText() {
        Json indented = out -> writeTo(out.useDefaultPrettyPrinter());
        return indented.text();
    }

    /// Returns UTF-8. Unlike [#text], it escapes surrogate pairs.
    default Bytes bytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
            writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.ofOwned(bytes.toByteArray());
    }
}
