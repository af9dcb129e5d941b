package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// A runner of third-party programs. They see a private home directory and none of the user's
/// environment, so they cannot find a real cluster.
final class Programs implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path home;
    private final List<Started> started = new ArrayList<>();

    record Started(Process process, Path log) {
        /// Waits for the exit, and returns the output.
        String succeeds() {
            return output(true);
        }

        String fails() {
            return output(false);
        }

        private String output(boolean success) {
            int status =
                    process.onExit()
                            .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .join()
                            .exitValue();
            String output = Repository.text(log).strip();
            assertThat(status == 0).as("exit status %d: %s", status, output).isEqualTo(success);
            return output;
        }
    }

    /// Skips the test unless the required programs are on the `PATH`.
    Programs(Path home, String... required) {
        this.home = home;
        for (String program : required) {
            assumeTrue(
                    Stream.of(System.getenv("PATH").split(":", -1))
                            .anyMatch(directory -> Files.isExecutable(Path.of(directory, program))),
                    program + " is not installed");
        }
    }

    static ConditionFactory eventually() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .atMost(TIMEOUT);
    }

    /// Starts a shell command in the home directory, with the arguments as `$1` and so on.
    Started start(String command, Object... arguments) {
        Path log = home.resolve(started.size() + ".log");
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", "exec " + command.replace('\n', ' '), "sh");
        Stream.of(arguments).map(String::valueOf).forEach(builder.command()::add);
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("HOME", home.toString());
        builder.directory(home.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
        try {
            started.add(new Started(builder.start(), log));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return started.getLast();
    }

    @Override
    public void close() {
        started.reversed().forEach(each -> each.process().destroyForcibly().onExit().join());
    }
}
