package io.kvasir.chaos.fault;

import io.kvasir.chaos.tls.Connections;
import io.kvasir.launcher.Build;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The clients of another build, running that build's own checked workload.
final class OldVersionClients {
    private static final String MINUTES = "0.2";
    private static final long MINUTES_MAX = 6;

    private OldVersionClients() {}

    /// Runs the clients and waits for their verdict.
    ///
    /// @param endpoints `host:port` of routers
    /// @param work a directory for their output
    /// @return a description of the result
    /// @throws IllegalStateException if they found a violation
    static String work(Build build, List<String> endpoints, Connections connections, Path work)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(build.toolCommand(List.of("-Xmx512m")));
        command.addAll(
                List.of(
                        Build.MAIN_CLASS,
                        "verify",
                        "--cluster",
                        String.join(",", endpoints),
                        "--minutes",
                        MINUTES,
                        "--report",
                        work.resolve("report").toString()));
        Path output = Files.createDirectories(work).resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command);
        connections.lendTo(builder);
        Process process =
                builder.redirectInput(new File("/dev/null"))
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IllegalStateException(Files.readString(output));
            }
            return "find that all properties hold";
        } finally {
            process.destroyForcibly();
        }
    }
}
