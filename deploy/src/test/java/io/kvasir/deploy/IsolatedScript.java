package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// A script of the tests that has a network, mounts and processes of its own, all of which end with
/// it.
///
/// @param name of its file among the resources
record IsolatedScript(String name) {
    /// @param folder its first argument, which also gets its output
    /// @return what it printed, once it has succeeded
    String run(Path folder, Path... more) throws Exception {
        Path output = folder.resolve("output");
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
                        folder.toString());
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
