package io.kvasir.cli.option;

import io.grpc.Deadline;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/// The option that bounds a command's wait for work that the cluster does in the background.
public final class WaitLimit {
    public static final int STATUS_UNKNOWN = 4;

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            defaultValue = "86400",
            description =
                    "Stop waiting after this long, with exit status 4; the cluster continues"
                            + " (default: 86400, one day).")
    private int seconds;

    /// Called before the work is requested, so that an invalid limit changes nothing.
    public Deadline start() {
        if (seconds < 1) {
            throw new InvalidArgumentException(
                    "--time-limit is " + seconds + "; it must be at least 1");
        }
        return Deadline.after(seconds, TimeUnit.SECONDS);
    }

    /// Reports that the limit has passed.
    ///
    /// @return the exit status
    public static int exceeded(Screen screen, String work) {
        screen.err()
                .println(
                        "error: "
                                + work
                                + " did not finish within --time-limit; the cluster continues it");
        return STATUS_UNKNOWN;
    }
}
