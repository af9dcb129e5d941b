package io.kvasir.cli.table;

import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.IndexSettings;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.model.table.WarmThroughput;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The settings of a table and its indexes, as text rows.
final class SettingsOutput {
    private SettingsOutput() {}

    static void addRows(TextTable rows, TableDescription table) {
        TableSettings settings = table.settings();
        rows.row(List.of("deletion protection", settings.deletionProtection() ? "on" : "off"));
        rows.row(List.of("table class", settings.tableClass().name()));
        rows.row(
                List.of(
                        "encryption",
                        settings.serverSideEncryption()
                                ? "requested; depends on the volumes"
                                : "off"));
        addRows(rows, "", settings.capacity(), settings.throughput());
        for (TableIndex index : table.indexes()) {
            String prefix = "index " + index.name() + " ";
            rows.row(
                    List.of(
                            prefix + "projection",
                            (projection(index) + " " + String.join(", ", index.shows())).strip()));
            @Nullable IndexSettings own = table.indexSettings().get(index.name());
            if (own != null) {
                addRows(rows, prefix, own.capacity(), own.throughput());
            }
        }
        settings.resourcePolicy()
                .ifPresent(policy -> rows.row(List.of("resource policy", shown(policy))));
        if (settings.tags().isEmpty()) {
            rows.row(List.of("tags", "none"));
        }
        settings.tags().forEach((key, value) -> rows.row(List.of("tag", key + "=" + value)));
        for (ChangeStream stream : table.streams()) {
            String label = "stream " + stream.number() + " resource policy";
            stream.resourcePolicy().ifPresent(policy -> rows.row(List.of(label, shown(policy))));
            stream.tags()
                    .forEach((key, value) ->
                            rows.row(
                                    List.of(
                                            "stream " + stream.number() + " tag",
                                            key + "=" + value)));
        }
    }

    private static void addRows(
            TextTable rows, String prefix, Capacity capacity, ThroughputSettings throughput) {
        WarmThroughput warm = throughput.warm().effective(capacity);
        rows.row(List.of(prefix + "capacity", shown(capacity)));
        rows.row(List.of(prefix + "warm throughput", units(warm.readUnits(), warm.writeUnits())));
        if (throughput.hasAutoScaling()) {
            rows.row(List.of(prefix + "read auto scaling", shown(throughput.readScaling())));
            rows.row(List.of(prefix + "write auto scaling", shown(throughput.writeScaling())));
        } else {
            rows.row(List.of(prefix + "auto scaling", "off"));
        }
        rows.row(
                List.of(
                        prefix + "contributor insights",
                        throughput.insights().isEnabled()
                                ? throughput
                                        .insights()
                                        .name()
                                        .toLowerCase(Locale.ROOT)
                                        .replace('_', ' ')
                                : "off"));
    }

    private static String shown(Capacity capacity) {
        return switch (capacity) {
            case Capacity.Provisioned(long reads, long writes) ->
                    "provisioned, " + units(reads, writes);
            case Capacity.OnDemand(long reads, long writes) ->
                    "on demand"
                            + (reads > 0 ? ", at most " + reads + " read units/s" : "")
                            + (writes > 0 ? ", at most " + writes + " write units/s" : "");
        };
    }

    private static String shown(ResourcePolicy policy) {
        return "revision "
                + policy.revision()
                + ": "
                + policy.document().lines().map(String::strip).collect(Collectors.joining(" "));
    }

    private static String units(long reads, long writes) {
        return reads + " read and " + writes + " write units/s";
    }

    private static String shown(AutoScaling scaling) {
        String target =
                BigDecimal.valueOf(scaling.targetPercent()).stripTrailingZeros().toPlainString();
        return scaling.isEnabled()
                ? scaling.unitsMin()
                        + " to "
                        + scaling.unitsMax()
                        + " units/s, target "
                        + target
                        + "%"
                : "off";
    }

    static String projection(TableIndex index) {
        if (index.showsAll()) {
            return "ALL";
        }
        return index.shows().isEmpty() ? "KEYS_ONLY" : "INCLUDE";
    }
}
