package io.kvasir.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the project's scripts, including their messages when a prerequisite is missing.
class ScriptIT {
    /// The programs that the scripts call.
    private static final List<String> TOOLS =
            List.of(
                    "bash",
                    "sh",
                    "env",
                    "dirname",
                    "readlink",
                    "grep",
                    "sed",
                    "head",
                    "id",
                    "find",
                    "awk",
                    "cat",
                    "uname",
                    "locale",
                    "mkdir",
                    "mv",
                    "wc",
                    "cksum",
                    "git",
                    "curl",
                    "unzip");

    @TempDir Path directory;
    private Path bin;

    @BeforeEach
    void makePathWithoutJava() throws IOException {
        bin = Files.createDirectory(directory.resolve("bin"));
        for (String tool : TOOLS) {
            for (String place : List.of("/usr/bin/", "/bin/")) {
                Path real = Path.of(place + tool);
                if (Files.exists(real) && !Files.exists(bin.resolve(tool))) {
                    Files.createSymbolicLink(bin.resolve(tool), real);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kvasir dev", "mvnw verify", ".ci/run", ".ci/soak"})
    void withoutAnyJdkEachSaysWhatToInstall(String command) throws Exception {
        Result result = run(command);

        assertThat(result.status).isNotZero();
        assertThat(result.output)
                .contains("needs a JDK 25", "no javac", "temurin-25-jdk", "JAVA25_HOME");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kvasir dev", "mvnw verify", ".ci/run", ".ci/soak"})
    void withOnlyJdk17EachSaysWhatToInstall(String command) throws Exception {
        Path jdk = fakeJdk17();
        Files.createSymbolicLink(bin.resolve("javac"), jdk.resolve("bin/javac"));

        Result result = run(command);

        assertThat(result.status).isNotZero();
        assertThat(result.output)
                .contains("needs a JDK 25", "javac 17.0.15", "temurin-25-jdk", "JAVA25_HOME");
    }

    @Test
    void aDistributionNeedsOnlyAJre() throws Exception {
        Path distribution = directory.resolve("distribution");
        Files.createDirectories(distribution.resolve("lib"));
        copyCommand(distribution);

        Result result = run(distribution.resolve("kvasir"), "node");

        assertThat(result.status).isNotZero();
        assertThat(result.output).contains("needs Java 25, a JDK or a JRE", "no java on the PATH");
    }

    @Test
    void aCloneTrainsItsStartupCacheOnceEvenIfThatFails() throws Exception {
        Path clone = directory.resolve("clone");
        copyCommand(clone);
        Path assembly = clone.resolve("deploy/target/kvasir");
        writeScript(assembly.resolve("kvasir"), "echo $1 >>$0.calls; exit 1");
        Files.createFile(assembly.resolve(".built"));
        Files.createFile(Files.createDirectory(assembly.resolve("lib")).resolve("a.jar"));
        Path jdk = directory.resolve("jvm/jdk-25");
        writeScript(jdk.resolve("bin/javac"), "");
        writeScript(jdk.resolve("bin/java"), "echo started");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25\"\n");

        assertThat(run(clone.resolve("kvasir"), "verify"))
                .isEqualTo(new Result(0, "Training the startup cache…\nstarted\n"));
        assertThat(run(clone.resolve("kvasir"), "verify")).isEqualTo(new Result(0, "started\n"));
        assertThat(assembly.resolve("kvasir.calls")).hasContent("rehearse");
    }

    /// The JVM loads either all categories of the locale or none.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "LANG=zz_ZZ.UTF-8",
                "LC_ALL=zz_ZZ.UTF-8",
                "LC_CTYPE=UTF-8",
                "LANG=C.UTF-8 LC_TIME=zz_ZZ.UTF-8",
                "LANG=POSIX",
                "LANG=C.UTF-8"
            })
    @EnabledOnOs(OS.LINUX)
    void theCommandRunsInAUtf8LocaleThatLoads(String variables) throws Exception {
        Path distribution = directory.resolve("distribution");
        copyCommand(distribution);
        Files.createFile(Files.createDirectory(distribution.resolve("lib")).resolve("a.jar"));
        writeScript(
                distribution.resolve("runtime/bin/java"),
                "echo \"charmap $(locale charmap 2>&1)\"");
        Path caller = directory.resolve("caller");
        writeScript(caller, "exec env KVASIR_REHEARSAL=off " + variables + " bash \"$@\"");

        Result result = run(caller, distribution.resolve("kvasir").toString(), "item");

        assertThat(result.output).endsWith("charmap UTF-8\n");
    }

    private static void copyCommand(Path home) throws IOException {
        for (String file : List.of("kvasir", ".mvn/find-jdk.sh")) {
            Files.createDirectories(home.resolve(file).getParent());
            Files.copy(Repository.ROOT.resolve(file), home.resolve(file));
        }
    }

    private static void writeScript(Path file, String commands) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void aDistributionOfAnUnknownCommitIsRejectedByName() throws Exception {
        Result result = run(".ci/distribution no-such-commit");

        assertThat(result.status).isNotZero();
        assertThat(result.output).contains("no commit no-such-commit", "git fetch --unshallow");
    }

    @ParameterizedTest
    @ValueSource(strings = {".ci/release", ".ci/release v1", ".ci/release 1.0.0 --fast"})
    void aReleaseWantsItsVersion(String command) throws Exception {
        Result result = run(command);

        assertThat(result.status).isEqualTo(2);
        assertThat(result.output).contains("Usage: .ci/release VERSION");
    }

    @Test
    void theTestCommandOfTheReadmeIsWhatCiRuns() {
        String readme = Repository.text(Repository.ROOT.resolve("README.md"));

        assertThat(readme).containsPattern("<!-- test command -->\\s+```sh\\s+\\./mvnw verify\\s");
        assertThat(Repository.text(Repository.ROOT.resolve(".ci/run")))
                .contains("<!-- test command -->")
                .doesNotContain("mvnw verify");
    }

    @Test
    void theReportCountsBothTiersAndAcceptsAllowedSkips() throws Exception {
        writeReport("surefire", "PlainTest", "passes", "");
        writeReport("surefire", "SplitForSizeTest", "all", "<skipped/>");
        writeReport("failsafe", "PlainIT", "passes", "");
        writeReport("failsafe", "ContainersRunIT", "runs", "<skipped message=\"no Docker\"/>");

        assertThat(report()).isEqualTo(new Result(0, "2 passed, 0 failed, 2 skipped\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "<skipped/> | 1 passed, 0 failed, 1 skipped",
                "<failure message=\"wrong\"/> | 1 passed, 1 failed, 0 skipped",
                "<error type=\"Crash\"/> | 1 passed, 1 failed, 0 skipped"
            })
    void theReportFailsOnAFailureOrAnUnexpectedSkip(String outcome, String counts)
            throws Exception {
        writeReport("surefire", "PlainTest", "passes", "");
        writeReport("failsafe", "SplitForSizeTest", "other", outcome);

        Result result = report();

        assertThat(result.status).isEqualTo(1);
        assertThat(result.output).contains("SplitForSizeTest#other").endsWith(counts + "\n");
    }

    @Test
    void theReportFailsIfNoTestRan() throws Exception {
        assertThat(report()).isEqualTo(new Result(1, "0 passed, 0 failed, 0 skipped\n"));
    }

    private Result report() throws Exception {
        return run(Repository.ROOT.resolve(".ci/report"), directory.toString());
    }

    private void writeReport(String plugin, String testClass, String method, String outcome)
            throws IOException {
        Path reports =
                Files.createDirectories(directory.resolve("m/target/" + plugin + "-reports"));
        Files.writeString(
                reports.resolve("TEST-" + testClass + ".xml"),
                """
                <testsuite>
                  <testcase name="%s" classname="io.kvasir.%s" time="0.1">
                    %s
                  </testcase>
                </testsuite>
                """
                        .formatted(method, testClass, outcome));
    }

    private Path fakeJdk17() throws IOException {
        Path jdk = directory.resolve("jvm/jdk-17");
        writeScript(jdk.resolve("bin/javac"), "echo javac 17.0.15");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"17.0.15\"\n");
        return jdk;
    }

    private record Result(int status, String output) {}

    /// Runs a script that can find only this test's JDKs. `apt-get` is not on the path, so nothing
    /// is installed, even as root.
    private Result run(String command) throws Exception {
        List<String> words = List.of(command.split(" "));
        return run(
                Repository.ROOT.resolve(words.getFirst()),
                words.subList(1, words.size()).toArray(String[]::new));
    }

    private Result run(Path script, String... arguments) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("bash", script.toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", bin.toString());
        environment.put("HOME", directory.toString());
        environment.put("KVASIR_JDK_FOLDERS", directory + "/jvm/*");
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return new Result(process.exitValue(), output);
    }
}
