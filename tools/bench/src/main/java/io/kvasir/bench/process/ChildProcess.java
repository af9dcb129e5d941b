package io.kvasir.bench.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A child server process that logs to a file and ends with this process at the latest.
public final class ChildProcess implements AutoCloseable {
    private static final int LOG_TAIL_CHARS = 2000;
    private static final long STOP_SECONDS_MAX = 10;

    private final String name;
    private final Process process;
    private final Path log;
    private volatile boolean closed;

    private ChildProcess(String name, Process process, Path log) {
        this.name = name;
        this.process = process;
        this.log = log;
    }

    /// @param directory the working directory; the log file is next to it
    public static ChildProcess start(
            String name, Path directory, List<String> command, Map<String, String> environment) {
        try {
            Files.createDirectories(directory);
            Path log = directory.resolveSibling(name + ".log");
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().putAll(environment);
            Process process =
                    builder.directory(directory.toFile())
                            .redirectInput(new File("/dev/null"))
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start();
            return new ChildProcess(name, process, log);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name + ": " + e.getMessage(), e);
        }
    }

    public long pid() {
        return process.pid();
    }

    /// @throws IllegalStateException if the process has exited by itself; the message has the log's
    ///   tail
    public void checkRunning() {
        if (!process.isAlive() && !closed) {
            throw new IllegalStateException(
                    name + " exited with status " + process.exitValue() + ":\n" + logTail());
        }
    }

    /// Waits for the process to exit.
    ///
    /// @throws IllegalStateException if it fails or does not exit in time
    public void awaitSuccess(Duration timeout) {
        try {
            boolean ended = process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (!ended || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IllegalStateException(
                        name + (ended ? " failed:\n" : " did not exit in time:\n") + logTail());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /// Terminates the process, and kills it after a timeout.
    @Override
    public void close() {
        closed = true;
        ProcessSignal.CONTINUE.send(process.isAlive() ? List.of(pid()) : List.of());
        process.destroy();
        try {
            if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private String logTail() {
        try {
            String text = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
            return text.substring(Math.max(0, text.length() - LOG_TAIL_CHARS));
        } catch (IOException e) {
            return "(" + log + " cannot be read: " + e.getMessage() + ")";
        }
    }
}
