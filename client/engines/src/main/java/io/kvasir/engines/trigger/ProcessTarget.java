package io.kvasir.engines.trigger;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A target that runs a command for each event. The command reads the event from standard input,
/// and its output is passed through.
///
/// @param command a shell command
/// @param timeLimit after which it is terminated
/// @param out receives the command's standard output
/// @param prepare adjusts each child process, such as its environment
public record ProcessTarget(
        String command, Duration timeLimit, PrintStream out, UnaryOperator<ProcessBuilder> prepare)
        implements Target {
    private static final Duration GRACE = Duration.ofSeconds(2);

    /// The shell's exit statuses for a command that is not executable or not found.
    private static final int NOT_EXECUTABLE = 126;

    private static final int NOT_FOUND = 127;

    @Override
    public Delivery deliver(Event event) throws InterruptedException {
        List<Process> pipeline;
        try {
            // The JDK closes a process's pipes when it exits, which would kill its background
            // processes with SIGPIPE. `cat` lives until the last of them closes the output.
            pipeline =
                    ProcessBuilder.startPipeline(List.of(shell(command), shell("command -p cat")));
        } catch (IOException e) {
            return new Delivery.Unreachable(String.valueOf(e.getMessage()));
        }
        Process process = pipeline.getFirst();
        CommandOutput output = new CommandOutput(pipeline.getLast(), out);
        try {
            var _ = Thread.ofVirtual().start(() -> write(event.json(), process));
            if (!process.waitFor(timeLimit.toMillis(), TimeUnit.MILLISECONDS)) {
                return new Delivery.Rejected(
                        "the command exceeded the time limit of " + timeLimit.toMillis() + " ms");
            }
        } finally {
            end(process);
        }
        Optional<String> printed = output.await(timeLimit);
        if (process.exitValue() != 0) {
            return failure(process.exitValue());
        }
        return printed.isPresent()
                ? LambdaResponse.outcome(printed.get(), event.sequenceNumbers())
                : new Delivery.Unreachable("the command's output could not be read to its end");
    }

    private ProcessBuilder shell(String line) {
        return prepare.apply(new ProcessBuilder("/bin/sh", "-c", line))
                .redirectError(Redirect.INHERIT);
    }

    private Delivery failure(int status) {
        String reason = "the command ended with status " + status;
        if (status == NOT_EXECUTABLE || status == NOT_FOUND) {
            return new Delivery.Unreachable(reason + ": a program is missing or not executable");
        }
        Optional<Path> missing = MissingScript.in(command, System.getenv());
        return missing.isPresent()
                ? new Delivery.Unreachable(
                        reason + ": " + missing.get() + " is missing or unreadable")
                : new Delivery.Rejected(reason);
    }

    /// The command need not read the whole event.
    private static void write(byte[] event, Process process) {
        try (OutputStream input = process.getOutputStream()) {
            input.write(event);
        } catch (IOException e) {
            // The exit status determines the outcome.
        }
    }

    /// Terminates the process and its descendants.
    private static void end(Process process) {
        if (!process.isAlive()) {
            return;
        }
        List<ProcessHandle> all =
                Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
        all.forEach(ProcessHandle::destroy);
        boolean isInterrupted = Thread.interrupted();
        try {
            CompletableFuture.allOf(
                            all.stream()
                                    .map(ProcessHandle::onExit)
                                    .toArray(CompletableFuture[]::new))
                    .get(GRACE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            all.forEach(ProcessHandle::destroyForcibly);
        } catch (InterruptedException e) {
            all.forEach(ProcessHandle::destroyForcibly);
            isInterrupted = true;
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
