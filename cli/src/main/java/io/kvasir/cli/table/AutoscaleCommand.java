package io.kvasir.cli.table;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.IndexSettings;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `table autoscale` command, which sets and shows auto scaling bounds.
@Command(
        name = "autoscale",
        description = {
            "Set or show the auto scaling bounds of a provisioned table or global index.",
            "If capacity is enforced, requests above the maximum are throttled."
        },
        mixinStandardHelpOptions = true)
public final class AutoscaleCommand implements Callable<Integer> {
    private static final Pattern BOUNDS = Pattern.compile("([0-9]{1,18}):([0-9]{1,18})");
    private static final double TARGET_PERCENT_DEFAULT = 70;

    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(paramLabel = "TABLE")
    private String table;

    @Option(
            names = "--index",
            paramLabel = "NAME",
            description = "A global secondary index (GSI) instead of the table.")
    private @Nullable String index;

    @Option(
            names = "--read",
            paramLabel = "MIN:MAX|off",
            description = "The bounds in read units per second.")
    private @Nullable String read;

    @Option(
            names = "--write",
            paramLabel = "MIN:MAX|off",
            description = "The bounds in write units per second.")
    private @Nullable String write;

    @Option(
            names = "--target",
            paramLabel = "PERCENT",
            description = "The target utilization of the given bounds, 20 to 90 (default: 70).")
    private @Nullable Double target;

    /// The state of reads or of writes.
    private record Row(String kind, long units, AutoScaling scaling) {}

    public AutoscaleCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        boolean changes = read != null || write != null;
        if (target != null && !changes) {
            throw new InvalidArgumentException("--target requires --read or --write");
        }
        ThroughputChange change = ThroughputChange.of(Optional.ofNullable(index));
        change = read == null ? change : change.withReadScaling(scaling("--read", read));
        change = write == null ? change : change.withWriteScaling(scaling("--write", write));
        try (KvasirClient client = connection.open()) {
            print(
                    settings(
                            changes
                                    ? client.updateTable(
                                            table, TableChange.builder().throughput(change).build())
                                    : client.describeTable(table)));
        }
        return 0;
    }

    private AutoScaling scaling(String option, String text) {
        if (text.equals("off")) {
            return AutoScaling.DISABLED;
        }
        Matcher bounds = BOUNDS.matcher(text);
        if (!bounds.matches()) {
            throw new InvalidArgumentException(
                    option + " is '" + text + "'; it must be MIN:MAX, such as 5:500, or off");
        }
        return new AutoScaling(
                Long.parseLong(bounds.group(1)),
                Long.parseLong(bounds.group(2)),
                target == null ? TARGET_PERCENT_DEFAULT : target);
    }

    private IndexSettings settings(TableDescription described) {
        if (index == null) {
            return new IndexSettings(
                    described.settings().capacity(), described.settings().throughput());
        }
        IndexSettings settings = described.indexSettings().get(index);
        if (settings == null) {
            throw new InvalidArgumentException("table " + table + " has no global index " + index);
        }
        return settings;
    }

    private void print(IndexSettings settings) {
        if (!(settings.capacity() instanceof Capacity.Provisioned units)) {
            screen.out().println(output.isJson() ? "{}" : "on demand; auto scaling is off");
            return;
        }
        List<Row> rows =
                List.of(
                        new Row("read", units.readUnits(), settings.throughput().readScaling()),
                        new Row("write", units.writeUnits(), settings.throughput().writeScaling()));
        if (output.isJson()) {
            screen.out().println(json(rows));
        } else {
            rows.forEach(row -> screen.out().println(text(row)));
        }
    }

    private static String text(Row row) {
        AutoScaling scaling = row.scaling;
        String target =
                BigDecimal.valueOf(scaling.targetPercent()).stripTrailingZeros().toPlainString();
        return row.kind
                + ": "
                + Plural.of(row.units, "unit")
                + ", auto scaling "
                + (scaling.isEnabled()
                        ? "from "
                                + scaling.unitsMin()
                                + " to "
                                + scaling.unitsMax()
                                + " at "
                                + target
                                + "%"
                        : "off");
    }

    private static String json(List<Row> rows) {
        JsonObject json = Json.object();
        for (Row row : rows) {
            json.put(
                    row.kind,
                    Json.object().put("units", row.units).putAll(TableJson.of(row.scaling)));
        }
        return json.text();
    }
}
