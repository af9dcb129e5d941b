package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.launcher.Build;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The `kvasir` command in a separate process.
final class KvasirProcess implements AutoCloseable {
    private static final List<String> JAVA_OPTIONS =
            List.of(
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    "-XX:+UseCompactObjectHeaders",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1");

    private final Process process;
    private final BufferedReader out;

    private KvasirProcess(Process process) {
        this.process = process;
        this.out = process.inputReader(StandardCharsets.UTF_8);
    }

    static KvasirProcess start(Path log, List<String> arguments) throws IOException {
        return start(log, List.of(), arguments);
    }

    static KvasirProcess start(Path log, List<String> javaOptions, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>(Build.present().command(JAVA_OPTIONS));
        command.addAll(javaOptions);
        command.add(Build.MAIN_CLASS);
        command.addAll(arguments);
        return new KvasirProcess(
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start());
    }

    /// Reads its output until a line contains `text`.
    ///
    /// @throws IllegalStateException if it exits first
    String awaitLine(String text) throws IOException {
        StringBuilder before = new StringBuilder();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.contains(text)) {
                return line;
            }
            before.append(line).append('\n');
        }
        throw new IllegalStateException("it ended without '" + text + "' after:\n" + before);
    }

    String threadDump() throws IOException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Process dump =
                new ProcessBuilder(jcmd.toString(), Long.toString(process.pid()), "Thread.print")
                        .redirectErrorStream(true)
                        .start();
        return new String(dump.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /// Stops it gracefully, as Ctrl-C does.
    ///
    /// @return its exit status
    int stop(long secondsMax) throws InterruptedException {
        process.destroy();
        if (!process.waitFor(secondsMax, TimeUnit.SECONDS)) {
            throw new IllegalStateException("it still runs after " + secondsMax + " s");
        }
        return process.exitValue();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /// The result of an in-process run of the command.
    record Ran(int status, String out, String err) {}

    /// Runs the command in this process and requires success.
    static Ran ok(String... arguments) {
        Ran ran = run(arguments);
        assertThat(ran.status()).as("%s%n%s", String.join(" ", arguments), ran).isZero();
        return ran;
    }

    /// Runs the command in this process.
    static Ran run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status =
                Kvasir.run(
                        Screen.plain(
                                new PrintStream(out, true, StandardCharsets.UTF_8),
                                new PrintStream(err, true, StandardCharsets.UTF_8)),
                        arguments);
        return new Ran(
                status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
