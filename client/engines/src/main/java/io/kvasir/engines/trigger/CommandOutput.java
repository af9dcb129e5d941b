package io.kvasir.engines.trigger;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;

/// A reader of a command's standard output that forwards all of it and retains the end.
final class CommandOutput {
    /// At least this much is retained, and at most twice as much.
    private static final int TAIL_BYTES = 1 << 20;

    private static final int CHUNK_BYTES = 8192;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /// Bounds the wait for the end of output that a background process keeps open.
    private static final int POLLS_MAX = 100;

    private final ByteArrayOutputStream tail = new ByteArrayOutputStream();
    private final Thread reader;
    private volatile boolean isForwarding;
    private volatile boolean isComplete;

    /// @param relay a process that copies the command's output to its own
    CommandOutput(Process relay, PrintStream out) {
        reader =
                Thread.ofPlatform()
                        .daemon()
                        .name("kvasir-command-output")
                        .start(() -> forward(relay, out));
    }

    private void forward(Process relay, PrintStream out) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try (var input = relay.getInputStream()) {
            for (int count = input.read(chunk); count >= 0; count = input.read(chunk)) {
                retain(chunk, count);
                isForwarding = true;
                out.write(chunk, 0, count);
                out.flush();
                isForwarding = false;
            }
            isComplete = relay.waitFor() == 0;
        } catch (IOException | InterruptedException e) {
            // The output stays incomplete.
        }
    }

    private synchronized void retain(byte[] chunk, int count) {
        if (tail.size() + count > 2 * TAIL_BYTES) {
            byte[] all = tail.toByteArray();
            tail.reset();
            tail.write(all, all.length - TAIL_BYTES, TAIL_BYTES);
        }
        tail.write(chunk, 0, count);
    }

    /// The end of the output of a command that has exited; empty if it could not be read.
    ///
    /// @param timeLimit for forwarding the remaining output to a slow reader
    Optional<String> await(Duration timeLimit) throws InterruptedException {
        int polls = 0;
        Duration blocked = Duration.ZERO;
        while (!reader.join(POLL_INTERVAL)) {
            if (isForwarding) {
                blocked = blocked.plus(POLL_INTERVAL);
                if (blocked.compareTo(timeLimit) > 0) {
                    return Optional.empty();
                }
            } else if (++polls == POLLS_MAX) {
                return Optional.of(text());
            }
        }
        return isComplete ? Optional.of(text()) : Optional.empty();
    }

    private synchronized String text() {
        return tail.toString(UTF_8);
    }
}
