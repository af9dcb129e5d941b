package io.kvasir.cli.option;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.Cursor;
import io.kvasir.client.PageResult;
import io.kvasir.client.ReplyInfo;
import io.kvasir.client.SearchResult;
import io.kvasir.model.Plural;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.ItemCodec;
import io.kvasir.runtime.json.Json;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options for the output format: tables for people, JSON for programs.
public final class Output {
    private static final int COLUMNS_MAX = 8;

    @Option(names = "--json", description = "Print JSON, one document per line.")
    private boolean json;

    @Option(
            names = "--dynamodb-json",
            description = "Print JSON with items in DynamoDB's typed form, which is lossless.")
    private boolean dynamodbJson;

    public boolean isJson() {
        return json || dynamodbJson;
    }

    /// The JSON format of items.
    public JsonFormat format() {
        return dynamodbJson ? JsonFormat.DYNAMODB : JsonFormat.PLAIN;
    }

    /// The item in the selected JSON format.
    public Json json(Item item) {
        return out -> JsonItems.writeItem(out, item, format());
    }

    public Json json(io.kvasir.proto.v1.Item item) {
        return json(ItemCodec.fromWire(item));
    }

    public void item(Screen screen, Item item) {
        if (isJson()) {
            screen.out().println(JsonItems.write(item, format()));
            return;
        }
        TextTable table = new TextTable(List.of("attribute", "type", "value"));
        item.attributes()
                .forEach((name, value) ->
                        table.row(List.of(name, value.typeName(), JsonItems.shown(value))));
        screen.out().print(table.rendered(screen.columns()));
    }

    /// @param first the attributes to show first, normally the key
    public void page(Screen screen, PageResult page, List<String> first) {
        if (isJson()) {
            screen.out().println(json(page).text());
            return;
        }
        if (!page.items().isEmpty()) {
            SequencedSet<String> names = new LinkedHashSet<>(first);
            page.items().forEach(item -> names.addAll(item.attributes().keySet()));
            int shown = screen.isTerminal() ? Math.min(COLUMNS_MAX, names.size()) : names.size();
            List<String> columns = names.stream().limit(shown).toList();
            screen.out().print(asTable(page.items(), columns).rendered(screen.columns()));
            if (shown < names.size()) {
                screen.err()
                        .println(
                                Plural.of(names.size() - shown, "more column")
                                        + ": use --json to show all, or"
                                        + " --attributes to select");
            }
        }
        screen.err().println(summary(page));
    }

    /// Says on standard error, in every format, that the last page printed is not the last.
    public static void more(Screen screen, Optional<Cursor> next) {
        next.ifPresent(cursor -> screen.err().println("more: --all, or --cursor " + cursor.text()));
    }

    public void matches(Screen screen, SearchResult result) {
        if (isJson()) {
            Json matches =
                    Json.array(
                            result.matches(),
                            match ->
                                    Json.object()
                                            .put("score", match.score())
                                            .put("item", json(match.item())));
            screen.out()
                    .println(
                            Json.object()
                                    .put("matches", matches)
                                    .put("scannedCount", result.scannedCount())
                                    .put("stalenessMs", result.info().staleness().toMillis())
                                    .text());
            return;
        }
        TextTable table = new TextTable(List.of("score", "item"));
        for (SearchResult.Match match : result.matches()) {
            table.row(
                    List.of(
                            Float.toString((float) match.score()),
                            JsonItems.write(match.item(), format())));
        }
        screen.out().print(table.rendered(screen.columns()));
        screen.err()
                .println(
                        Plural.of(result.matches().size(), "item")
                                + " of "
                                + result.scannedCount()
                                + " read"
                                + staleness(result.info()));
    }

    private Json json(PageResult page) {
        return Json.object()
                .put("items", Json.array(page.items(), this::json))
                .put("count", page.count())
                .put("scannedCount", page.scannedCount())
                .put("stalenessMs", page.info().staleness().toMillis())
                .putIfPresent("cursor", page.next().map(cursor -> cursor.text()));
    }

    private static TextTable asTable(List<Item> items, List<String> names) {
        TextTable table = new TextTable(names);
        for (Item item : items) {
            table.row(names.stream().map(name -> cell(item, name)).toList());
        }
        return table;
    }

    private static String cell(Item item, String name) {
        @Nullable AttributeValue value = item.get(name);
        return value == null ? "" : JsonItems.shown(value);
    }

    private static String summary(PageResult page) {
        return Plural.of(page.count(), "item")
                + (page.scannedCount() == page.count()
                        ? ""
                        : " of " + page.scannedCount() + " read")
                + staleness(page.info());
    }

    /// A note on the staleness of an eventually consistent read; empty if it has none.
    public static String staleness(ReplyInfo info) {
        long millis = info.staleness().toMillis();
        return millis == 0 ? "" : ", at most " + millis + " ms stale";
    }
}
