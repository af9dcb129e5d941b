package io.kvasir.router.dynamodb.json;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.kvasir.archive.json.JsonErrors;
import io.kvasir.model.collection.FrozenMap;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shape.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON request parser driven by the request's shape. It skips unknown members, treats nulls as
/// absent, and throws DynamoDB's SerializationException for a value of the wrong type.
public final class RequestReader {
    /// Allows two JSON levels for each of an item's 32 levels, plus a margin, so that items that
    /// are slightly too deep get DynamoDB's nesting error.
    private static final int JSON_LEVELS_MAX = 500;

    private static final int NUMBER_CHARS_MAX = 1000;
    private static final int NAME_CHARS_MAX = 70_000;

    // DynamoDB's message for a failed cast in its framework.
    private static final String CONTAINER_EXPECTED =
            "class sun.reflect.generics.reflectiveObjects.ParameterizedTypeImpl cannot be cast to"
                    + " class java.lang.Class"
                    + " (sun.reflect.generics.reflectiveObjects.ParameterizedTypeImpl and"
                    + " java.lang.Class are in module java.base of loader 'bootstrap')";

    private static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder()
                    .maxNestingDepth(JSON_LEVELS_MAX)
                    .maxNumberLength(NUMBER_CHARS_MAX)
                    .maxNameLength(NAME_CHARS_MAX)
                    .build();

    private final JsonInput parser;
    private final AttributeReader attributes;

    private RequestReader(JsonInput parser) {
        this.parser = parser;
        this.attributes = new AttributeReader(parser);
    }

    /// @throws DynamoDbException SerializationException if the body is not a JSON object or a value
    ///   has the wrong type; ValidationException if a string is not valid Unicode
    public static Structure read(byte[] body, Shape.Structure shape) {
        UnicodeCheck.rejectInvalid(body, LIMITS);
        JsonInput parser = new JsonInput(body, LIMITS);
        try {
            if (parser.next() != JsonToken.START_OBJECT) {
                throw DynamoDbException.serialization("");
            }
            RequestReader reader = new RequestReader(parser);
            Structure request = reader.structure(shape);
            if (reader.attributes.isDeep()) {
                request.markDeep();
            }
            if (parser.next() != JsonToken.NOT_AVAILABLE) {
                throw DynamoDbException.serialization("");
            }
            return request;
        } catch (StreamConstraintsException e) {
            throw DynamoDbException.serialization(JsonErrors.reason(e));
        } catch (IOException e) {
            throw DynamoDbException.serialization("");
        }
    }

    /// Whether the body is a single JSON value. Used when the request's shape is unknown.
    public static boolean isJson(byte[] body) {
        JsonInput parser = new JsonInput(body, LIMITS);
        try {
            if (parser.next() == JsonToken.NOT_AVAILABLE) {
                return false;
            }
            parser.skipChildren();
            return parser.next() == JsonToken.NOT_AVAILABLE;
        } catch (IOException e) {
            return false;
        }
    }

    private Structure structure(Shape.Structure shape) throws IOException {
        Structure structure = new Structure(shape);
        while (parser.next() != JsonToken.END_OBJECT) {
            @Nullable Member member = member(shape);
            if (member == null) {
                structure.putUnknown(parser.text());
                parser.next();
                parser.skipChildren();
            } else if (parser.next() != JsonToken.VALUE_NULL) {
                structure.put(member.name(), value(member.shape(), true));
            }
        }
        return structure;
    }

    private @Nullable Member member(Shape.Structure shape) {
        List<Member> members = shape.members();
        for (int i = 0; i < members.size(); i++) {
            if (parser.isNamed(members.get(i).name())) {
                return members.get(i);
            }
        }
        return null;
    }

    /// @param asField true for a structure member, false for a list or map element; their error
    ///   messages differ
    private Object value(Shape shape, boolean asField) throws IOException {
        return switch (shape) {
            case Shape.Text _ -> Scalars.text(parser);
            case Shape.Flag _ -> Scalars.flag(parser);
            case Shape.Whole whole -> Scalars.whole(parser, whole.kind());
            case Shape.Fraction _ -> Scalars.fraction(parser);
            case Shape.Attribute _ -> attributes.readOne(asField);
            case Shape.Attributes _ -> {
                requireContainer(asField);
                Scalars.requireObject(parser, shape);
                yield attributes.readMap();
            }
            case Shape.Elements list -> {
                requireContainer(asField);
                Scalars.requireArray(parser);
                yield elements(list);
            }
            case Shape.Entries map -> {
                requireContainer(asField);
                Scalars.requireObject(parser, shape);
                yield entries(map);
            }
            case Shape.Structure structure -> {
                if (!asField && parser.token().isScalarValue()) {
                    throw DynamoDbException.serialization("Unexpected value type in payload");
                }
                Scalars.requireObject(parser, shape);
                yield structure(structure);
            }
        };
    }

    private void requireContainer(boolean asField) {
        if (!asField && parser.token().isScalarValue()) {
            throw DynamoDbException.serialization(CONTAINER_EXPECTED);
        }
    }

    private List<Object> elements(Shape.Elements shape) throws IOException {
        List<Object> elements = new ArrayList<>();
        while (parser.next() != JsonToken.END_ARRAY) {
            elements.add(value(shape.element(), false));
        }
        return elements;
    }

    private Map<String, Object> entries(Shape.Entries shape) throws IOException {
        var entries = new FrozenMap.Builder<Object>(4);
        while (parser.next() != JsonToken.END_OBJECT) {
            String key = parser.text();
            parser.next();
            entries.put(key, value(shape.value(), false));
        }
        return entries.build();
    }
}
