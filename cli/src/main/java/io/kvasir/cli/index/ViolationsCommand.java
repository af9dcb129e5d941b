package io.kvasir.cli.index;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Progress;
import io.kvasir.cli.terminal.ProgressDisplay;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Scan;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.engines.index.IndexView;
import io.kvasir.model.Plural;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `index violations` command, which lists items whose values are not valid index keys.
@Command(
        name = "violations",
        description = {
            "Count and list items that are left out of an index because a key attribute"
                    + " has the wrong type, is empty or is too long.",
            "Only items written before the index was created can violate it. They stay"
                    + " out of it until they are rewritten."
        },
        mixinStandardHelpOptions = true)
public final class ViolationsCommand implements Callable<Integer> {
    private static final int SHOWN_MAX = 100;
    private static final int SEGMENTS = 8;

    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(index = "0", paramLabel = "TABLE")
    private String table;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "INDEX",
            description = "Default: all indexes of the table.")
    private @Nullable String index;

    public ViolationsCommand(Screen screen) {
        this.screen = screen;
    }

    /// A thread-safe collector of one index's violations.
    private static final class Violations {
        private final IndexView view;
        private final List<Violation> first = new ArrayList<>();
        private long count;

        Violations(IndexView view) {
            this.view = view;
        }

        synchronized void look(Item item) {
            view.violation(item)
                    .ifPresent(reason -> {
                        count++;
                        if (first.size() < SHOWN_MAX) {
                            first.add(new Violation(view.key(item), reason));
                        }
                    });
        }
    }

    private record Violation(Item key, String reason) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Violations> all = new ArrayList<>();
        AtomicLong read = new AtomicLong();
        long start = System.nanoTime();
        try (KvasirClient client = connection.open()) {
            TableDescription described = client.describeTable(table);
            for (TableIndex each : IndexSelection.of(described, index)) {
                all.add(new Violations(new IndexView(described, each)));
            }
            ProgressDisplay.during(
                    screen,
                    () ->
                            new Progress(
                                    read.get(), 0, 0, Duration.ofNanos(System.nanoTime() - start)),
                    () -> {
                        client.scan(
                                Scan.of(table).strong(),
                                SEGMENTS,
                                SEGMENTS,
                                page -> {
                                    page.items()
                                            .forEach(item -> all.forEach(one -> one.look(item)));
                                    read.addAndGet(page.items().size());
                                });
                        return read.get();
                    });
        }
        all.forEach(this::print);
        return all.stream().allMatch(each -> each.count == 0) ? 0 : 1;
    }

    private void print(Violations violations) {
        String name = violations.view.index().name();
        if (output.isJson()) {
            screen.out().println(JsonItems.written(json -> write(json, name, violations)));
            return;
        }
        if (!violations.first.isEmpty()) {
            TextTable rows = new TextTable(List.of("item", "why " + name + " passes it over"));
            violations.first.forEach(violation ->
                    rows.row(
                            List.of(
                                    JsonItems.write(violation.key, output.format()),
                                    violation.reason)));
            screen.out().print(rows.rendered(screen.columns()));
        }
        screen.out().printf("%s: %s passed over%n", name, Plural.grouped(violations.count, "item"));
    }

    private void write(JsonGenerator json, String name, Violations violations) throws IOException {
        json.writeStartObject();
        json.writeStringField("table", table);
        json.writeStringField("index", name);
        json.writeNumberField("violationCount", violations.count);
        json.writeArrayFieldStart("violations");
        for (Violation violation : violations.first) {
            json.writeStartObject();
            json.writeFieldName("key");
            JsonItems.writeItem(json, violation.key, output.format());
            json.writeStringField("reason", violation.reason);
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }
}
