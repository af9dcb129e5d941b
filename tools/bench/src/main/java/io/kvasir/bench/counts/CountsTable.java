package io.kvasir.bench.counts;

import io.kvasir.bench.counts.CountedCluster.Case;
import io.kvasir.bench.counts.CountedCluster.Cost;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The output of `bench counts`: a Markdown table whose rows appear as they are measured, or JSON
/// at the end.
final class CountsTable {
    private static final String NAMES = "| %8s | %-8s | %-8s | %-15s | %5s |";
    private static final double BYTES_PER_KB = 1000;

    private final Screen screen;
    private final boolean json;
    private final boolean hasPrevious;
    private final List<JsonObject> results = new ArrayList<>();

    CountsTable(Screen screen, boolean json, boolean hasPrevious) {
        this.screen = screen;
        this.json = json;
        this.hasPrevious = hasPrevious;
    }

    /// @param costs of this build, and then of the previous release
    void add(int machines, Case measured, List<Cost> costs) {
        add(
                machines,
                Words.of(measured.api()),
                Words.of(measured.tables().payload()),
                Words.of(measured.operation()),
                measured.operation().items(),
                costs);
    }

    void addIdle(int machines, List<Cost> costs) {
        add(machines, "", "", "idle-second", 0, costs);
    }

    private void add(
            int machines, String api, String item, String operation, int items, List<Cost> costs) {
        Cost now = costs.getFirst();
        Cost before = costs.getLast();
        JsonObject result =
                Json.object()
                        .put("machines", machines)
                        .put("api", api)
                        .put("item", item)
                        .put("operation", operation)
                        .put("bytes", Math.round(now.bytes()))
                        .put("cpu_us", Math.round(now.cpuMicros()));
        results.add(
                hasPrevious
                        ? result.put("previous_bytes", Math.round(before.bytes()))
                                .put("previous_cpu_us", Math.round(before.cpuMicros()))
                        : result);
        if (json) {
            return;
        }
        if (results.size() == 1) {
            String compared = hasPrevious ? "  previous | ratio |" : "";
            String header =
                    NAMES.formatted("machines", "API", "item", "operation", "items")
                            + "        KB |"
                            + compared
                            + "    CPU µs |"
                            + compared;
            screen.out().println(header);
            screen.out().println(header.replaceAll("[^|]", "-"));
        }
        screen.out()
                .println(
                        NAMES.formatted(machines, api, item, operation, items)
                                + cells(now.bytes() / BYTES_PER_KB, before.bytes() / BYTES_PER_KB)
                                + cells(now.cpuMicros(), before.cpuMicros()));
        screen.out().flush();
    }

    private String cells(double now, double before) {
        return hasPrevious
                ? String.format(Locale.ROOT, " %9.1f | %9.1f | %5.2f |", now, before, now / before)
                : String.format(Locale.ROOT, " %9.1f |", now);
    }

    void finish() {
        if (json) {
            screen.out().println(Json.object().put("results", results).text());
        }
    }
}
