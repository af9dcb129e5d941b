package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// A test script that runs in its own network, mount and process namespaces, which end with it.
///
/// @param name the script's resource name
record IsolatedScript(String name) {
    /// @param directory the script's first argument, which also receives its output
    /// @return the script's output, after it has succeeded
    String run(Path directory, Path... more) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "--net",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        Repository.ROOT
                                .resolve("deploy/src/test/resources")
                                .resolve(name)
                                .toString(),
                        directory.toString());
        builder.command().addAll(Arrays.stream(more).map(Path::toString).toList());
        Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            int status = process.waitFor();
            String said = Files.readString(output);
            assertThat(status).as(said).isZero();
            return said;
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
