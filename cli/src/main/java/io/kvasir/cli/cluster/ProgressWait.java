package io.kvasir.cli.cluster;

import io.grpc.Deadline;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// A wait for the cluster's background work, across failovers of the control plane.
public record ProgressWait(Screen screen, String work, Deadline end) {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration FAILING_MAX = Duration.ofSeconds(30);

    /// @param remaining describes what is left; empty once nothing is. It must be safe to repeat
    /// @return the exit status
    public int run(Supplier<Optional<String>> remaining) throws InterruptedException {
        String shown = "";
        long succeededNanos = System.nanoTime();
        do {
            try {
                Optional<String> left = remaining.get();
                if (left.isEmpty()) {
                    return 0;
                }
                if (!left.get().equals(shown)) {
                    shown = left.get();
                    screen.err().println(shown);
                }
                succeededNanos = System.nanoTime();
            } catch (KvasirException e) {
                if (!HealthCommand.isTransient(e)) {
                    throw e;
                }
                if (System.nanoTime() - succeededNanos > FAILING_MAX.toNanos()) {
                    // An earlier attempt may have started the work.
                    screen.err()
                            .println(
                                    "error: the state of "
                                            + work
                                            + " is unknown: "
                                            + e.getMessage());
                    return WaitLimit.STATUS_UNKNOWN;
                }
            }
            Thread.sleep(POLL);
        } while (!end.isExpired());
        return WaitLimit.exceeded(screen, work);
    }
}
