package io.kvasir.cli.option;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import java.time.Duration;
import picocli.CommandLine.Option;

/// The `--watch` option, which refreshes a command's output until it is stopped.
public final class WatchOption {
    /// ANSI codes that move the cursor home and clear the screen.
    public static final String CLEARED = "\033[H\033[2J";

    private static final double SECONDS_MIN = 0.1;
    private static final double MILLIS_PER_SECOND = 1000;

    @Option(
            names = {"-w", "--watch"},
            arity = "0..1",
            defaultValue = "0",
            fallbackValue = "2",
            paramLabel = "SECONDS",
            description = "Refresh every SECONDS (2 if omitted) until Ctrl-C.")
    private double seconds;

    public void show(Screen screen, Runnable once) throws InterruptedException {
        if (seconds == 0) {
            once.run();
            return;
        }
        if (!(seconds >= SECONDS_MIN)) {
            throw new InvalidArgumentException(
                    "--watch is " + seconds + "; it must be at least " + SECONDS_MIN + " s");
        }
        while (true) {
            if (screen.isTerminal()) {
                screen.out().print(CLEARED);
            }
            once.run();
            screen.requireWritten();
            Thread.sleep(Duration.ofMillis((long) (seconds * MILLIS_PER_SECOND)));
        }
    }
}
