package io.kvasir.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A test of the published `kvasir-junit` in an application's own Maven project,
/// `src/test/application`. It downloads that project's dependencies from Maven Central.
@Tag("soak")
class ApplicationProjectIT {
    private static final Path HOME = Path.of(System.getProperty("kvasir.home"));

    @TempDir Path directory;

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void runsBesideTheAwsSdkAndSpringBoot() throws Exception {
        Path sources = directory.resolve("sources");
        copyWithoutBuildOutput(sources);
        maven(sources, "-Dclient", "-Dmaven.javadoc.skip", "-pl", "tools/junit", "-am", "install");
        String version =
                Pattern.compile("<version>(.+?)</version>")
                        .matcher(Files.readString(sources.resolve("pom.xml")))
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1);

        String output =
                maven(
                        sources.resolve("tools/junit/src/test/application"),
                        "-Dkvasir.version=" + version,
                        "-Dtest=ShopIT",
                        "test");

        assertThat(output).contains("Tests run: 3, Failures: 0, Errors: 0, Skipped: 0");
    }

    /// A build in place would replace the classes that this JVM runs.
    private static void copyWithoutBuildOutput(Path to) throws IOException, InterruptedException {
        Process git =
                new ProcessBuilder("git", "ls-files", "--cached", "--others", "--exclude-standard")
                        .directory(HOME.toFile())
                        .start();
        for (String file : git.inputReader().lines().toList()) {
            if (Files.isRegularFile(HOME.resolve(file))) {
                Files.createDirectories(to.resolve(file).getParent());
                Files.copy(HOME.resolve(file), to.resolve(file));
            }
        }
        assertThat(git.waitFor()).isZero();
    }

    /// Runs Maven with a temporary local repository. The user's own is only read.
    private String maven(Path project, String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                HOME.resolve("mvnw").toString(),
                                "-B",
                                "-ntp",
                                "-T1",
                                "-Dmaven.repo.local=" + directory.resolve("repository"),
                                "-Dmaven.repo.local.tail="
                                        + Path.of(
                                                System.getProperty("user.home"), ".m2/repository"),
                                "-Dmaven.repo.local.tail.ignoreAvailability=true"));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("maven.log");
        Process maven =
                new ProcessBuilder(command)
                        .directory(project.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            int status = maven.waitFor();
            String output = Files.readString(log);
            assertThat(status).as(output).isZero();
            return output;
        } finally {
            maven.descendants().forEach(ProcessHandle::destroy);
            maven.destroy();
        }
    }
}
