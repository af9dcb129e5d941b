package io.kvasir.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A test of the packaged `kvasir-junit` in an application's own Maven project,
/// `src/test/application`. Maven runs offline.
class ApplicationProjectIT {
    private static final Path SCRIPT =
            Path.of(System.getProperty("kvasir.home"), ".ci/application");
    private static final Path CACHE =
            Path.of(
                    System.getenv()
                            .getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache"));

    @Test
    void runsBesideTheAwsSdkAndSpringBoot(@TempDir Path directory) throws Exception {
        assumeTrue(
                Files.exists(CACHE.resolve("kvasir/application/.installed")),
                "needs the libraries that .ci/application --fetch downloads");
        Path log = directory.resolve("maven.log");

        Process maven =
                new ProcessBuilder(SCRIPT.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            int status = maven.waitFor();

            assertThat(Files.readString(log))
                    .contains("Tests run: 3, Failures: 0, Errors: 0, Skipped: 0");
            assertThat(status).isZero();
        } finally {
            maven.descendants().forEach(ProcessHandle::destroy);
            maven.destroy();
        }
    }
}
