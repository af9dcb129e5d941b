package io.kvasir.cli.table;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Invisible;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.model.Plural;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.ThroughputCodec;
import io.kvasir.proto.v1.HotKey;
import io.kvasir.proto.v1.HotKeyRanking;
import io.kvasir.proto.v1.ListHotKeysResponse;
import io.kvasir.runtime.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/// The text and JSON forms of hot keys. Whoever can read a table chooses its hot keys, so both
/// escape every character that a terminal would interpret.
final class HotKeysOutput {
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
        String heading =
                Plural.of(total, "request") + " " + outcome + " in the last " + seconds + " s";
        if (ranking.getPartitionKeysCount() == 0) {
            return heading + (total == 0 ? "\n" : "; no key is hot\n");
        }
        TextTable table = new TextTable(List.of("requests", "share", "of", "key"));
        for (HotKey key : ranking.getPartitionKeysList()) {
            table.row(row(key, "partition key", total));
        }
        int partitionKeyAttributes = attributes(ranking.getPartitionKeys(0));
        for (HotKey key : ranking.getItemsList()) {
            // In a table without a sort key, an item's key is its partition key, which is already
            // listed.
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
                Invisible.escaped(
                        JsonItems.write(ItemCodec.fromWire(key.getKey()), JsonFormat.PLAIN)));
    }

    static String json(ListHotKeysResponse keys, Output output) {
        return Invisible.escaped(
                Json.object()
                        .put("mode", ThroughputCodec.fromWire(keys.getMode()))
                        .put("windowMs", keys.getWindowMs())
                        .putIf(keys.hasAccessed(), "accessed", json(keys.getAccessed(), output))
                        .putIf(keys.hasThrottled(), "throttled", json(keys.getThrottled(), output))
                        .text());
    }

    private static Json json(HotKeyRanking ranking, Output output) {
        Function<HotKey, Json> hotKey =
                key ->
                        Json.object()
                                .put("key", output.json(key.getKey()))
                                .put("requests", key.getRequests());
        return Json.object()
                .put("requests", ranking.getRequests())
                .put("partitionKeys", Json.array(ranking.getPartitionKeysList(), hotKey))
                .put("items", Json.array(ranking.getItemsList(), hotKey));
    }
}
