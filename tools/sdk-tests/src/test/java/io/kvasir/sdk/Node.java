package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/// A runner for the locally installed Node.js with the packages in `package-lock.json`, which are
/// downloaded on first use.
final class Node {
    private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(4);
    private static final int TIMED_OUT = -1;

    /// The npm errors that mean the registry is unreachable, rejects the request or fails.
    private static final List<String> NO_NETWORK =
            List.of(
                    "ENOTFOUND",
                    "EAI_AGAIN",
                    "ECONNREFUSED",
                    "ECONNRESET",
                    "ETIMEDOUT",
                    "ERR_SOCKET_TIMEOUT",
                    "EIDLETIMEOUT",
                    "E404",
                    "code E429",
                    "code E5");

    private static final Path MODULE = module();

    private Node() {}

    /// Skips the test if Node.js is missing or its packages cannot be downloaded.
    static void require() throws IOException, InterruptedException {
        Assumptions.assumeTrue(
                isThere("node") && isThere("npm"),
                "SKIPPED: Node.js is not installed (Debian: apt-get install nodejs npm)");
        // Tests of this module run in several processes.
        Path installing = MODULE.resolve("target/npm.lock");
        Files.createDirectories(installing.getParent());
        try (FileChannel channel =
                        FileChannel.open(
                                installing, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            install();
        }
    }

    private static void install() throws IOException, InterruptedException {
        Path modules = MODULE.resolve("node_modules");
        Path stamp = modules.resolve(".kvasir-lock");
        byte[] lock = Files.readAllBytes(MODULE.resolve("package-lock.json"));
        if (Files.exists(stamp) && java.util.Arrays.equals(Files.readAllBytes(stamp), lock)) {
            return;
        }
        Ended install =
                ended(
                        List.of("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"),
                        Map.of(),
                        INSTALL_TIMEOUT);
        boolean offline =
                install.status() == TIMED_OUT
                        || (install.status() != 0
                                && NO_NETWORK.stream().anyMatch(install.output()::contains));
        Assumptions.assumeFalse(
                offline, "SKIPPED: npm could not fetch the packages:\n" + install.output());
        assertThat(install.status()).as(install.output()).isZero();
        Files.write(stamp, lock);
    }

    /// @param status the exit status, or `TIMED_OUT`
    record Ended(int status, String output) {}

    static Ended run(List<String> command, Map<String, String> environment, Duration timeout)
            throws IOException, InterruptedException {
        Ended ended = ended(command, environment, timeout);
        assertThat(ended.status())
                .as("%s took longer than %s:%n%s", command, timeout, ended.output())
                .isNotEqualTo(TIMED_OUT);
        return ended;
    }

    private static Ended ended(
            List<String> command, Map<String, String> environment, Duration timeout)
            throws IOException, InterruptedException {
        Path output = Files.createTempFile("kvasir-node-", ".log");
        try {
            Process process = start(command, environment, output.toFile());
            try {
                boolean exited = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
                return new Ended(
                        exited ? process.exitValue() : TIMED_OUT, Files.readString(output));
            } finally {
                process.destroyForcibly().waitFor();
            }
        } finally {
            Files.delete(output);
        }
    }

    static Process start(List<String> command, Map<String, String> environment, File output)
            throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(MODULE.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output);
        builder.environment().putAll(environment);
        return builder.start();
    }

    static boolean isThere(String program) {
        for (String directory :
                System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            if (Files.isExecutable(Path.of(directory, program))) {
                return true;
            }
        }
        return false;
    }

    /// Resolves a path against the project root.
    static Path projectFile(String name) {
        return MODULE.getParent().resolveSibling(name);
    }

    /// Finds the module directory. Tests run either there or in the project root.
    private static Path module() {
        Path here = Path.of("").toAbsolutePath();
        return Files.exists(here.resolve("package-lock.json"))
                ? here
                : here.resolve("tools/sdk-tests");
    }
}
