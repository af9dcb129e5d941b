package io.kvasir.formats.source;

import static java.util.Objects.requireNonNull;

import io.kvasir.archive.json.DataPipelineJson;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.text.RecordCondition;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.archive.text.TextEncoding;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A converter of JSON documents to items. The item is the object that has the table's key, inside
/// any wrappers added by `aws` or an export.
final class JsonRecords {
    private static final List<String> WRAPPERS = List.of("PutRequest", "Put", "Item");
    private static final List<String> METADATA =
            List.of("TableName", "ConsumedCapacity", "ResponseMetadata", "$metadata");
    private static final String UNCONVERTED =
            "possible MongoDB Extended JSON values are stored as maps; --format mongodb converts them";

    private final Warnings warnings = new Warnings();
    private final KeySchema schema;
    private final Format format;
    private final TextEncoding encoding;

    JsonRecords(KeySchema schema, Format format, TextEncoding encoding) {
        this.schema = schema;
        this.format = format;
        this.encoding = encoding;
    }

    /// @param text one JSON document
    SourceRecord read(long line, String text) {
        if (TextEncoding.isUnreadable(text)) {
            return new SourceRecord.Bad(line, encoding.unreadable(), "");
        }
        try {
            if (DataPipelineJson.readValue(text) instanceof MapValue document) {
                return fromDataPipeline(document)
                        .map(item -> new SourceRecord.Good(line, item(line, item)))
                        .orElseGet(() -> unwrapped(line, document));
            }
            return new SourceRecord.Bad(line, "an item must be a JSON object", text);
        } catch (InvalidArgumentException e) {
            return new SourceRecord.Bad(line, String.valueOf(e.getMessage()), text);
        }
    }

    List<String> warnings() {
        return warnings.messages();
    }

    /// In plain JSON such a document would be invalid, because a key is never a map.
    private Optional<MapValue> fromDataPipeline(MapValue document) {
        return format == Format.AUTO || format == Format.DYNAMODB
                ? DataPipelineJson.converted(document).filter(this::hasKey)
                : Optional.empty();
    }

    private SourceRecord.Good unwrapped(long line, MapValue document) {
        MapValue inner = document;
        Map<String, AttributeValue> beside = new LinkedHashMap<>();
        while (!hasKey(inner)) {
            Optional<String> next = contentOf(inner);
            if (next.isEmpty()) {
                return new SourceRecord.Good(line, item(line, document));
            }
            beside.putAll(inner.entries());
            inner = (MapValue) requireNonNull(beside.remove(next.get()));
        }
        boolean isTyped = isTypedKey(inner.entries().get(schema.partitionKey().name()));
        Optional<RecordCondition> condition =
                RecordCondition.in(beside, isTyped ? JsonFormat.DYNAMODB : JsonFormat.PLAIN);
        beside.keySet().removeAll(METADATA);
        beside.keySet().removeAll(RecordCondition.MEMBERS);
        for (String name : beside.keySet()) {
            warnings.add("members beside the item are left out", line, () -> Warnings.shown(name));
        }
        return new SourceRecord.Good(line, item(line, inner), condition);
    }

    private static Optional<String> contentOf(MapValue wrapper) {
        return WRAPPERS.stream()
                .filter(name -> wrapper.entries().get(name) instanceof MapValue)
                .findFirst();
    }

    /// A key is never a map, so one that has the shape of a map is a typed value.
    private boolean hasKey(MapValue document) {
        return switch (document.entries().get(schema.partitionKey().name())) {
            case null -> false;
            case MapValue typed -> isTypedKey(typed) || ExtendedJson.isWrapper(typed);
            default -> true;
        };
    }

    private static boolean isTypedKey(@Nullable AttributeValue key) {
        return key instanceof MapValue(var typed)
                && typed.size() == 1
                && List.of("S", "N", "B").contains(typed.firstEntry().getKey());
    }

    /// mongoexport writes `_id` into every document. Other documents may use `$` names as data.
    private boolean isFromMongoDb(MapValue document) {
        Map<String, AttributeValue> members = document.entries();
        return !isTypedKey(members.get(schema.partitionKey().name()))
                && (members.containsKey("_id")
                        || keys().anyMatch(key -> ExtendedJson.isWrapper(members.get(key.name()))));
    }

    private Stream<KeyAttribute> keys() {
        return Stream.concat(Stream.of(schema.partitionKey()), schema.sortKey().stream());
    }

    private Item item(long line, MapValue document) {
        Item item =
                format == Format.MONGODB || (format == Format.AUTO && isFromMongoDb(document))
                        ? JsonItems.item(
                                new ExtendedJson(warnings, line).document(document),
                                JsonFormat.PLAIN)
                        : JsonItems.item(document, jsonFormat(line, document));
        for (KeyAttribute key : keys().toList()) {
            // The text of an ObjectId or UUID is not Base64.
            if (!ExtendedJson.isWrapper(document.entries().get(key.name()))) {
                item = withBinaryKey(item, key);
            }
        }
        return item;
    }

    private JsonFormat jsonFormat(long line, MapValue document) {
        if (format != Format.AUTO) {
            return format == Format.JSON ? JsonFormat.PLAIN : JsonFormat.DYNAMODB;
        }
        if (document.entries().get(schema.partitionKey().name()) instanceof MapValue) {
            return JsonFormat.DYNAMODB;
        }
        document.entries()
                .forEach((name, value) -> {
                    if (ExtendedJson.containsWrapper(value)) {
                        warnings.add(UNCONVERTED, line, () -> "/" + name);
                    }
                });
        return JsonFormat.AUTO;
    }

    /// Plain JSON has no binary values: a key that must be one is given as Base64.
    private static Item withBinaryKey(Item item, KeyAttribute key) {
        if (key.type() != KeyType.B
                || !(item.get(key.name()) instanceof AttributeValue.StringValue text)) {
            return item;
        }
        try {
            Bytes bytes = Bytes.ofOwned(Base64.getDecoder().decode(text.value()));
            return item.with(key.name(), AttributeValue.of(bytes));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(
                    "the key " + key.name() + " is not Base64: " + e.getMessage());
        }
    }
}
