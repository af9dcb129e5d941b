package io.kvasir.bench.compare;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.runtime.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;

/// A printer of a benchmark's single result, as lines of text or as JSON.
final class NamedFigures {
    private NamedFigures() {}

    static void print(Screen screen, SequencedMap<String, Double> named, boolean json) {
        if (!json) {
            named.forEach((name, value) ->
                    screen.out().printf(Locale.ROOT, "%-30s %,12.2f%n", name, value));
            return;
        }
        screen.out().println(Json.object().put("results", List.of(named)).text());
    }
}
