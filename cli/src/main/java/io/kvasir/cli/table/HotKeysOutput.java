package io.kvasir.cli.table;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.ThroughputCodec;
import io.kvasir.proto.v1.HotKey;
import io.kvasir.proto.v1.HotKeyRanking;
import io.kvasir.proto.v1.ListHotKeysResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The text and JSON forms of hot keys. Whoever can read a table chooses its hot keys, so both
/// escape every character that a terminal would interpret.
final class HotKeysOutput {
    /// Control and format characters, and line and paragraph separators.
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private HotKeysOutput() {}

    /// @param columns the screen's width; 0 for no limit
    static String text(ListHotKeysResponse keys, int columns) {
        long seconds = Duration.ofMillis(keys.getWindowMs()).toSeconds();
        return (keys.hasAccessed()
                        ? text("served", keys.getAccessed(), seconds, columns) + "\n"
                        : "")
                + text("throttled", keys.getThrottled(), seconds, columns);
    }

    private static String text(String outcome, HotKeyRanking ranking, long seconds, int columns) {
        long total = ranking.getRequests();
        String heading = total + " requests " + outcome + " in the last " + seconds + " s";
        if (ranking.getPartitionKeysCount() == 0) {
            return heading + (total == 0 ? "\n" : "; no key is hot\n");
        }
        TextTable table = new TextTable(List.of("requests", "share", "of", "key"));
        for (HotKey key : ranking.getPartitionKeysList()) {
            table.row(row(key, "partition key", total));
        }
        int partitionKeyAttributes = attributes(ranking.getPartitionKeys(0));
        for (HotKey key : ranking.getItemsList()) {
            // Without a sort key, items repeat the partition keys.
            if (attributes(key) > partitionKeyAttributes) {
                table.row(row(key, "item", total));
            }
        }
        return heading + "\n" + table.rendered(columns);
    }

    private static int attributes(HotKey key) {
        return ItemCodec.fromWire(key.getKey()).attributes().size();
    }

    private static List<String> row(HotKey key, String kind, long total) {
        return List.of(
                Long.toString(key.getRequests()),
                String.format(Locale.ROOT, "%.1f%%", 100.0 * key.getRequests() / total),
                kind,
                escaped(JsonItems.write(ItemCodec.fromWire(key.getKey()), JsonFormat.PLAIN)));
    }

    static String json(ListHotKeysResponse keys, JsonFormat format) {
        return escaped(
                JsonItems.written(json -> {
                    json.writeStartObject();
                    json.writeStringField("mode", ThroughputCodec.fromWire(keys.getMode()).name());
                    json.writeNumberField("windowMs", keys.getWindowMs());
                    if (keys.hasAccessed()) {
                        write(json, "accessed", keys.getAccessed(), format);
                    }
                    if (keys.hasThrottled()) {
                        write(json, "throttled", keys.getThrottled(), format);
                    }
                    json.writeEndObject();
                }));
    }

    private static void write(
            JsonGenerator json, String field, HotKeyRanking ranking, JsonFormat format)
            throws IOException {
        json.writeObjectFieldStart(field);
        json.writeNumberField("requests", ranking.getRequests());
        write(json, "partitionKeys", ranking.getPartitionKeysList(), format);
        write(json, "items", ranking.getItemsList(), format);
        json.writeEndObject();
    }

    private static void write(
            JsonGenerator json, String field, List<HotKey> keys, JsonFormat format)
            throws IOException {
        json.writeArrayFieldStart(field);
        for (HotKey key : keys) {
            json.writeStartObject();
            json.writeFieldName("key");
            JsonItems.writeItem(json, ItemCodec.fromWire(key.getKey()), format);
            json.writeNumberField("requests", key.getRequests());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /// In JSON on one line, such characters occur only within strings, so the value is unchanged.
    private static String escaped(String json) {
        return INVISIBLE
                .matcher(json)
                .replaceAll(match ->
                        Matcher.quoteReplacement(
                                match.group()
                                        .chars()
                                        .mapToObj("\\u%04X"::formatted)
                                        .collect(Collectors.joining())));
    }
}
