package io.kvasir.cli.stream;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ItemChange;
import io.kvasir.runtime.json.Json;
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
            screen.out().println(output.isJson() ? json(change, behind).text() : line(change));
        }
    }

    private Json json(ItemChange change, Optional<String> position) {
        return Json.object()
                .put("kind", change.kind())
                .put("key", output.json(change.key()))
                .putIfPresent("old", change.oldItem().map(output::json))
                .putIfPresent("new", change.newItem().map(output::json))
                .putIf(change.expired(), "expired", true)
                .put("time", change.time().toString())
                .put("version", change.version())
                .putIfPresent("position", position);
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
