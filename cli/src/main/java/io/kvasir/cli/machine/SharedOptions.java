package io.kvasir.cli.machine;

import io.kvasir.control.machine.JoinSecret;
import io.kvasir.control.machine.SharedConfiguration;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for the configuration that all machines share. None takes the secret itself, because
/// other users of a machine can read arguments.
final class SharedOptions {
    private static final String VARIABLE = "KVASIR_JOIN_SECRET";
    private static final int FILE_BYTES_MAX = 4096;

    @Option(
            names = "--machines",
            paramLabel = "ADDRESSES",
            defaultValue = "${env:KVASIR_MACHINES}",
            description =
                    "The hosts of all machines, separated by commas, each with :PORT if its agent port is not 7700 (default: the variable KVASIR_MACHINES).")
    private @Nullable String machines;

    @Option(
            names = "--join-secret-file",
            paramLabel = "FILE",
            defaultValue = "${env:KVASIR_JOIN_SECRET_FILE}",
            description =
                    "A file with the output of `kvasir machine secret` (default: the variable KVASIR_JOIN_SECRET_FILE, or the secret itself in KVASIR_JOIN_SECRET).")
    private @Nullable Path file;

    /// An empty value counts as given. It is usually a template's mistake, and a machine that
    /// ignored it would create a cluster of its own.
    boolean isGiven() {
        return machines != null || file != null || System.getenv(VARIABLE) != null;
    }

    /// @throws InvalidArgumentException if a part is missing or malformed
    SharedConfiguration read() {
        if (machines == null || machines.isBlank()) {
            throw new InvalidArgumentException(
                    "a join secret needs the addresses of all machines, in --machines or KVASIR_MACHINES");
        }
        return new SharedConfiguration(
                JoinSecret.parse(secret()), List.of(machines.strip().split(",", -1)));
    }

    private String secret() {
        String variable = System.getenv(VARIABLE);
        if (file == null && variable != null) {
            return variable;
        }
        if (file == null || variable != null) {
            throw new InvalidArgumentException(
                    "--machines needs a join secret, in either --join-secret-file or " + VARIABLE);
        }
        if (file.toString().contains(JoinSecret.PREFIX)) {
            throw new InvalidArgumentException(
                    "--join-secret-file takes a file, not the secret itself");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new InvalidArgumentException(
                    "--join-secret-file %s cannot be read: %s"
                            .formatted(file, e.getClass().getSimpleName()));
        }
    }
}
