package io.kvasir.cli.table;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.ContributorInsights;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.proto.ThroughputCodec;
import io.kvasir.proto.v1.ListHotKeysResponse;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `table hot-keys` command, which shows the most requested keys and switches their reporting.
@Command(
        name = "hot-keys",
        description = {
            "Show the most accessed and most throttled keys of the last 10 seconds.",
            "Reporting (Contributor Insights) is off until it is enabled."
        },
        mixinStandardHelpOptions = true)
public final class HotKeysCommand implements Callable<Integer> {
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

    @Option(names = "--enable", description = "Start reporting keys.")
    private boolean enable;

    @Option(names = "--throttled-only", description = "With --enable: report only throttled keys.")
    private boolean throttledOnly;

    @Option(names = "--disable", description = "Stop reporting keys.")
    private boolean disable;

    public HotKeysCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        Optional<ContributorInsights> wanted = wantedMode();
        Optional<String> gsi = Optional.ofNullable(index);
        try (KvasirClient client = connection.open()) {
            if (wanted.isPresent()) {
                ThroughputChange change = ThroughputChange.of(gsi).withInsights(wanted.get());
                client.updateTable(table, TableChange.builder().throughput(change).build());
            }
            print(client.admin().hotKeys(table, gsi));
        }
        return 0;
    }

    private Optional<ContributorInsights> wantedMode() {
        if (enable && disable) {
            throw new InvalidArgumentException("--enable and --disable cannot be combined");
        }
        if (throttledOnly && !enable) {
            throw new InvalidArgumentException("--throttled-only requires --enable");
        }
        if (index != null && index.isEmpty()) {
            throw new InvalidArgumentException("--index is empty; it must name a global index");
        }
        if (!enable) {
            return disable ? Optional.of(ContributorInsights.DISABLED) : Optional.empty();
        }
        return Optional.of(
                throttledOnly
                        ? ContributorInsights.THROTTLED_KEYS
                        : ContributorInsights.ACCESSED_AND_THROTTLED_KEYS);
    }

    private void print(ListHotKeysResponse keys) {
        String command =
                "kvasir table hot-keys " + table + (index == null ? "" : " --index " + index);
        if (output.isJson()) {
            screen.out().println(HotKeysOutput.json(keys, output));
        } else if (!ThroughputCodec.fromWire(keys.getMode()).isEnabled()) {
            screen.out().println("hot keys are not reported; to start: " + command + " --enable");
        } else if (enable) {
            screen.out().println("hot keys are reported; in a few seconds, run: " + command);
        } else {
            screen.out().print(HotKeysOutput.text(keys, screen.columns()));
        }
    }
}
