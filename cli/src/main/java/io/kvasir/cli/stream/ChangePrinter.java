package io.kvasir.cli.stream;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ItemChange;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A printer of changes, one per line.
final class ChangePrinter {
    private final Screen screen;
    private final Output output;

    ChangePrinter(Screen screen, Output output) {
        this.screen = screen;
        this.output = output;
    }

    /// @param position the position after all the changes, included in the last JSON line
    void print(List<ItemChange> changes, String position) {
        for (int i = 0; i < changes.size(); i++) {
            ItemChange change = changes.get(i);
            Optional<String> behind =
                    i == changes.size() - 1 ? Optional.of(position) : Optional.empty();
            screen.out()
                    .println(
                            output.isJson()
                                    ? JsonItems.written(json -> write(json, change, behind))
                                    : line(change));
        }
    }

    private void write(JsonGenerator json, ItemChange change, Optional<String> position)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("kind", change.kind().name());
        write(json, "key", change.key());
        if (change.oldItem().isPresent()) {
            write(json, "old", change.oldItem().get());
        }
        if (change.newItem().isPresent()) {
            write(json, "new", change.newItem().get());
        }
        if (change.expired()) {
            json.writeBooleanField("expired", true);
        }
        json.writeStringField("time", change.time().toString());
        json.writeNumberField("version", change.version());
        if (position.isPresent()) {
            json.writeStringField("position", position.get());
        }
        json.writeEndObject();
    }

    private void write(JsonGenerator json, String name, Item item) throws IOException {
        json.writeFieldName(name);
        JsonItems.writeItem(json, item, output.format());
    }

    private static String line(ItemChange change) {
        String key =
                change.key().attributes().entrySet().stream()
                        .map(each -> each.getKey() + "=" + JsonItems.shown(each.getValue()))
                        .collect(Collectors.joining(" "));
        String item =
                change.newItem()
                        .or(change::oldItem)
                        .map(shown -> "  " + JsonItems.write(shown, JsonFormat.PLAIN))
                        .orElse("");
        String kind = change.expired() ? "EXPIRE" : change.kind().name();
        return "%s  %s  %s%s".formatted(change.time(), kind, key, item);
    }
}
