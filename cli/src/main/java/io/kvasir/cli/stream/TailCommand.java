package io.kvasir.cli.stream;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.server.ShutdownHook;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Changes;
import io.kvasir.client.ItemChange;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.Watch;
import io.kvasir.model.error.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `stream tail` command, which prints a table's changes as they happen.
@Command(
        name = "tail",
        description = {
            "Print a table's changes as they happen, until Ctrl-C.",
            "Enable the stream first with `kvasir table stream`."
        },
        mixinStandardHelpOptions = true)
public final class TailCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(index = "0", paramLabel = "TABLE")
    private String table;

    @Option(
            names = "--from",
            paramLabel = "PLACE",
            defaultValue = "now",
            description =
                    "Where to start: now (default), beginning (the oldest retained"
                            + " change), an age such as 15m or 2h, a time such as"
                            + " 2026-12-24T08:00:00Z, or a position printed earlier.")
    private String from;

    @Option(names = "--limit", paramLabel = "N", description = "Exit after at least N changes.")
    private @Nullable Integer limit;

    public TailCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        Watch watch = StartPosition.of(table, from, Instant.now());
        try (KvasirClient client = connection.open();
                Changes changes = client.changes(watch);
                // Ctrl-C ends the loop, which still prints the position to resume from.
                var _ = new ShutdownHook(changes::close)) {
            print(changes);
            return 0;
        } catch (KvasirException e) {
            if (e.code() != ErrorCode.PRECONDITION_FAILED) {
                throw e;
            }
            screen.err()
                    .println(
                            "error: "
                                    + e.reason()
                                    + "; enable one with: kvasir table stream "
                                    + table
                                    + " NEW_AND_OLD_IMAGES");
            return 1;
        }
    }

    private void print(Changes changes) {
        ChangePrinter printer = new ChangePrinter(screen, output);
        long left = limit == null ? Long.MAX_VALUE : limit;
        while (left > 0 && !changes.isOver()) {
            List<ItemChange> next = changes.next(TIMEOUT);
            printer.print(next, changes.position());
            screen.requireWritten();
            left -= next.size();
        }
        screen.err().println("go on with: --from " + changes.position());
    }
}
