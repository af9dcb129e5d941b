package io.kvasir.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the launcher's AOT cache, with a fake `java` that only reports its arguments.
class StartupCacheIT {
    /// The training run creates a cache, unless the user's home contains a file named `broken`.
    private static final String JAVA =
            """
            #!/bin/sh
            for option; do
              case "$option" in
                -XX:AOTCacheOutput=*) learned=${option#*=} ;;
              esac
              [ "${before:-}" != --for-commands ] || commands=$option
              before=$option
            done
            if [ -n "${learned:-}" ]; then
              echo attempt >>"$HOME/attempts"
              [ ! -e "$HOME/broken" ] || exit 1
              echo learned >"$learned" && echo learned >"$commands" && exit 0
            fi
            echo "$@"
            """;

    @TempDir Path directory;
    private Path home;
    private Path kvasir;

    @BeforeEach
    void install() throws IOException {
        home = Files.createDirectory(directory.resolve("home"));
        Path installed = directory.resolve("installed");
        Files.createDirectories(installed.resolve("lib"));
        Files.writeString(installed.resolve("lib/kvasir-cli.jar"), "a jar");
        Files.createDirectories(installed.resolve("runtime/bin"));
        Files.writeString(installed.resolve("runtime/release"), "JAVA_VERSION=\"25.0.1\"\n");
        Path java = Files.writeString(installed.resolve("runtime/bin/java"), JAVA);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        kvasir = installed.resolve("kvasir");
        Files.copy(Repository.ROOT.resolve("kvasir"), kvasir);
    }

    @Test
    void theFirstCommandMakesTheCacheOfThoseThatFollow() throws Exception {
        assertThat(run("table", "list")).doesNotContain("AOT").contains("table list");

        Path cache = awaiting().until(this::cache, Optional::isPresent).orElseThrow();
        assertThat(run("table", "list")).contains("-XX:AOTCache=" + cache + ".commands ");
        assertThat(attempts()).isEqualTo(1);
        assertThat(run("router")).contains("-XX:AOTCache=" + cache + " ");
    }

    @Test
    void retriesAFailedTrainingRunTheNextDay() throws Exception {
        Path broken = Files.createFile(home.resolve("broken"));
        run("table", "list");
        awaiting().until(() -> attempts() == 1);
        Files.delete(broken);

        run("table", "list");
        Path tried = left(".aot.tried").getFirst();
        Instant yesterday = Instant.now().minus(Duration.ofHours(25));
        Files.setLastModifiedTime(tried, FileTime.from(yesterday));
        assertThat(attempts()).isEqualTo(1);
        run("table", "list");

        awaiting().until(() -> cache().isPresent());
        assertThat(attempts()).isEqualTo(2);
    }

    @Test
    void anotherJavaHasACacheOfItsOwn() throws Exception {
        run("table", "list");
        awaiting().until(() -> cache().isPresent());

        Files.writeString(kvasir.resolveSibling("runtime/release"), "JAVA_VERSION=\"25.0.2\"\n");

        assertThat(run("table", "list")).doesNotContain("AOT");
        awaiting().until(() -> caches().size() == 2);
    }

    @Test
    void serversStartNoTrainingRun() throws Exception {
        assertThat(run("node")).doesNotContain("AOT");

        assertThat(home).isEmptyDirectory();
    }

    @Test
    void toolsFollowTheCachedClassPathOnlyForCommandsThatNeedThem() throws Exception {
        Path library = kvasir.resolveSibling("lib/kvasir-cli.jar").toRealPath();
        Path tools = Files.createDirectory(kvasir.resolveSibling("tools")).toRealPath();
        Path tool = Files.writeString(tools.resolve("kvasir-bench.jar"), "a jar");
        Path editor = Files.writeString(tools.resolve("jline-reader.jar"), "a jar");
        Path signer = Files.writeString(tools.resolve("kvasir-certificates-1.jar"), "a jar");
        Path provider = Files.writeString(tools.resolve("bcprov.jar"), "a jar");
        Files.writeString(kvasir.resolveSibling("kvasir.aot"), "learned");

        for (String command : List.of("start", "machine")) {
            assertThat(run(command))
                    .contains(" -cp %s:%s:%s ".formatted(library, signer, provider));
        }
        assertThat(run("sql")).contains(" -cp " + library + ":" + editor + " ");
        for (String command : List.of("node", "router", "control-plane", "dev", "local", "item")) {
            assertThat(run(command)).contains(" -cp " + library + " ");
        }
        for (String command :
                List.of("bench", "verify", "demo", "--help", "help", "completion", "benhc")) {
            assertThat(run(command))
                    .contains(
                            " -cp %s:%s:%s:%s:%s "
                                    .formatted(library, provider, editor, tool, signer))
                    .contains("-Dkvasir.libraries=" + library.getParent());
        }
    }

    @Test
    void staysSilentWithoutAWritableCacheDirectory() throws Exception {
        Files.delete(home);
        Files.createFile(home);

        assertThat(run("table", "list").lines()).hasSize(1);
    }

    /// The training run has the lowest priority, and the machine may be busy.
    private static ConditionFactory awaiting() {
        return await().atMost(Duration.ofMinutes(3));
    }

    private int attempts() throws IOException {
        Path attempts = home.resolve("attempts");
        return Files.exists(attempts) ? Files.readAllLines(attempts).size() : 0;
    }

    private Optional<Path> cache() {
        return caches().stream().findFirst();
    }

    private List<Path> caches() {
        return left(".aot");
    }

    private List<Path> left(String suffix) {
        Path directory = home.resolve(".cache/kvasir");
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String run(String... arguments) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("bash", kvasir.toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/bin:/bin");
        builder.environment().put("HOME", home.toString());
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
        return output;
    }
}
