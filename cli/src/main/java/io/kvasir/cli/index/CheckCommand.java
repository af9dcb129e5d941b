package io.kvasir.cli.index;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Progress;
import io.kvasir.cli.terminal.ProgressDisplay;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.engines.index.OnlineIndexCheck;
import io.kvasir.engines.index.OnlineIndexCheck.Difference;
import io.kvasir.engines.index.OnlineIndexCheck.Result;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `index check` command, which compares secondary indexes with their table, and can repair
/// global ones.
@Command(
        name = "check",
        description = {
            "Compare secondary indexes with their table, online.",
            "Looks up each item in the index, and each index entry in the table. A"
                    + " mismatch is rechecked once the index has caught up. Exit status 1 if a"
                    + " difference persists."
        },
        mixinStandardHelpOptions = true)
public final class CheckCommand implements Callable<Integer> {
    private static final int SHOWN_MAX = 100;
    private static final int TIMEOUT_SECONDS_MAX = 3600;

    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(index = "0", paramLabel = "TABLE")
    private String table;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "INDEX",
            description = "Default: all active indexes.")
    private @Nullable String index;

    @Option(
            names = "--patience",
            paramLabel = "SECONDS",
            defaultValue = "600",
            description =
                    "How long to wait for a lagging index before the check fails (default: 600).")
    private int timeoutSeconds;

    @Option(
            names = "--repair",
            description =
                    "Correct the differences in global indexes, which stay in use. Items and"
                            + " streams do not change.")
    private boolean repair;

    public CheckCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (timeoutSeconds < 0 || timeoutSeconds > TIMEOUT_SECONDS_MAX) {
            throw new InvalidArgumentException(
                    "--patience is %d; it must be 0 to %d seconds"
                            .formatted(timeoutSeconds, TIMEOUT_SECONDS_MAX));
        }
        boolean same = true;
        try (KvasirClient client = connection.open()) {
            TableDescription described = client.describeTable(table);
            for (TableIndex each : IndexSelection.active(screen, described, index)) {
                same &= check(client, described, each);
            }
        }
        return same ? 0 : 1;
    }

    private boolean check(KvasirClient client, TableDescription described, TableIndex each)
            throws IOException, InterruptedException {
        OnlineIndexCheck check =
                new OnlineIndexCheck(client, described, each, Duration.ofSeconds(timeoutSeconds));
        long start = System.nanoTime();
        Result found =
                ProgressDisplay.during(
                        screen,
                        () ->
                                new Progress(
                                        check.read(),
                                        0,
                                        0,
                                        Duration.ofNanos(System.nanoTime() - start)),
                        repair ? check::runAndRepair : check::run);
        if (output.isJson()) {
            screen.out().println(JsonItems.written(json -> write(json, each.name(), found)));
        } else {
            print(each.name(), found);
        }
        if (repair && each.scope() == TableIndex.Scope.LOCAL && !found.differences().isEmpty()) {
            screen.err()
                    .printf(
                            "%s: a local index cannot be repaired; restore the table from a backup%n",
                            each.name());
        }
        return found.differences().isEmpty();
    }

    private void print(String name, Result found) {
        found.differences().stream()
                .limit(SHOWN_MAX)
                .forEach(difference -> screen.out().println(name + ": " + text(difference)));
        screen.out()
                .printf("%s: %s; %,d items and entries read%n", name, summary(found), found.read());
        if (found.unsettled() > 0) {
            screen.err()
                    .printf(
                            "%s: %,d items could not be checked because they kept changing%n",
                            name, found.unsettled());
        }
    }

    private static String summary(Result found) {
        int differences = found.differences().size();
        String left =
                differences == 0
                        ? "no difference"
                        : differences + (differences == 1 ? " difference" : " differences");
        String sum =
                found.repaired() == 0
                        ? left
                        : "%,d repaired, %s left".formatted(found.repaired(), left);
        return differences >= OnlineIndexCheck.DIFFERENCES_MAX
                ? sum + "; the check stopped at its limit"
                : sum;
    }

    private static String text(Difference difference) {
        String key = json(difference.key());
        String shown =
                String.join(" and ", difference.shown().stream().map(CheckCommand::json).toList());
        if (difference.expected().isEmpty()) {
            return key + " should not be in the index, but has the entry " + shown;
        }
        return shown.isEmpty()
                ? key + " is missing"
                : key + " should be " + json(difference.expected().get()) + ", but is " + shown;
    }

    private static String json(Item item) {
        return JsonItems.write(item, JsonFormat.PLAIN);
    }

    private void write(JsonGenerator json, String name, Result found) throws IOException {
        json.writeStartObject();
        json.writeStringField("table", table);
        json.writeStringField("index", name);
        json.writeNumberField("read", found.read());
        json.writeNumberField("unsettled", found.unsettled());
        if (repair) {
            json.writeNumberField("repaired", found.repaired());
        }
        json.writeNumberField("differenceCount", found.differences().size());
        json.writeArrayFieldStart("differences");
        for (Difference difference : found.differences().stream().limit(SHOWN_MAX).toList()) {
            json.writeStartObject();
            json.writeFieldName("key");
            JsonItems.writeItem(json, difference.key(), output.format());
            if (difference.expected().isPresent()) {
                json.writeFieldName("expected");
                JsonItems.writeItem(json, difference.expected().get(), output.format());
            }
            json.writeArrayFieldStart("shown");
            for (Item shown : difference.shown()) {
                JsonItems.writeItem(json, shown, output.format());
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }
}
