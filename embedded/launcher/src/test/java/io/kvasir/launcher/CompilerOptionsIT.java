package io.kvasir.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the `kvasir` script with a fake `java` that prints its arguments.
final class CompilerOptionsIT {
    @TempDir Path home;

    @ParameterizedTest
    @CsvSource({
        "2, exit 1, true",
        "4, exit 1, false",
        "64, echo max 100000, false",
        "64, echo 250000 100000, true",
        "64, echo 350000 100000, false",
        "2, echo 800000 100000, true"
    })
    void limitsInliningBelowFourCores(int processors, String cpuLimit, boolean limited)
            throws Exception {
        List<String> arguments = arguments("node", "", processors, cpuLimit);

        assertThat(arguments)
                .filteredOn(each -> each.contains("Inline"))
                .isEqualTo(limited ? TrialJvm.QUICK_WARM_UP : List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "node, '', -XX:+UseG1GC",
        "node, -XX:+UseZGC, -XX:+UseZGC",
        "node, -XX:+UseG1GC, -XX:+UseG1GC",
        "table, '', -XX:+UseSerialGC",
        "table, -XX:+UseZGC, -XX:+UseZGC",
        "table, -XX:+UseG1GC, -XX:+UseG1GC"
    })
    void selectsOneCollector(String command, String options, String collector) throws Exception {
        assertThat(arguments(command, options, 2, "exit 1"))
                .filteredOn(each -> each.endsWith("GC"))
                .containsExactly(collector);
    }

    @ParameterizedTest
    @CsvSource({
        "node --memory 16GB, '', -Xmx4096m",
        "node --set memory=4096mb, '', -Xmx1024m",
        "node --memory=1GB, '', -Xmx512m",
        "node --config settings.yaml, '', -Xmx8192m",
        "node --config=settings.yaml --memory=8GB, '', -Xmx2048m",
        "node --memory=16GB, -Xmx3g, -Xmx3g",
        "node --memory=16GB, -XX:MaxRAMPercentage=50, ''",
        "router --memory=16GB, '', ''"
    })
    void derivesANodesHeapFromItsMemory(String command, String options, String heap)
            throws Exception {
        Files.writeString(home.resolve("settings.yaml"), "id: a\nmemory: '64GB' # all of it\n");

        List<String> arguments = arguments(command, options, 2, "exit 1");

        assertThat(arguments.stream().filter(each -> each.startsWith("-Xmx")))
                .containsExactlyElementsOf(heap.isEmpty() ? List.of() : List.of(heap));
    }

    @Test
    void nodeThatMayShareItsContainerTakesAQuarterOfTheLimit() throws Exception {
        assertThat(
                        arguments(
                                "node",
                                "",
                                2,
                                "case $1 in *memory*) echo 2147483648;; *) exit 1;; esac"))
                .contains("-Dkvasir.memory-default=536870912", "-Xmx512m");
    }

    /// The process is the main process of a service in `/a.slice/b.service`.
    @ParameterizedTest
    @CsvSource({
        "0::, a.slice/b.service/memory.max, 2048",
        "0::, a.slice/memory.max, 1024",
        "4:memory:, memory/a.slice/b.service/memory.limit_in_bytes, 2048",
        "4:memory:, memory/memory.limit_in_bytes, 1024"
    })
    void startTakesTheLimitOfItsServiceOrHalfOfASharedOne(
            String hierarchy, String limited, long megabytes) throws Exception {
        String files =
                """
                case $1 in
                  /proc/self/cgroup) printf '5:pids:/other\\n%s/a.slice/b.service\\n';;
                  /sys/fs/cgroup/%s) echo 2147483648;;
                  *.max) echo max;;
                  *) exit 1;;
                esac\
                """
                        .formatted(hierarchy, limited);

        assertThat(arguments("start", "", 2, files))
                .contains("-Dkvasir.memory-default=" + (megabytes << 20));
    }

    @Test
    void countsTheCpuQuotaOfItsService() throws Exception {
        String files =
                "case $1 in /proc/*) echo 0::/b.service;; */b.service/cpu.max) echo 200000 100000;; *) exit 1;; esac";

        assertThat(arguments("router", "", 64, files)).containsAll(TrialJvm.QUICK_WARM_UP);
    }

    private List<String> arguments(String command, String options, int processors, String cpuLimit)
            throws Exception {
        Path script =
                Files.copy(
                        Path.of(System.getProperty("kvasir.home"), "kvasir"),
                        home.resolve("kvasir"));
        Path bin = Files.createDirectories(home.resolve("runtime/bin"));
        Files.createDirectory(home.resolve("lib"));
        Files.createFile(home.resolve("kvasir.aot"));
        program(bin.resolve("java"), "printf '%s\\n' \"$@\"");
        program(bin.resolve("nproc"), "echo " + processors);
        program(bin.resolve("cat"), cpuLimit);
        ProcessBuilder builder =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                "SYSTEMD_EXEC_PID=$$ exec bash \"$0\" \"$@\"",
                                script.toString())
                        .redirectErrorStream(true);
        builder.directory(home.toFile()).command().addAll(List.of(command.split(" ", -1)));
        builder.environment().put("PATH", bin + ":" + System.getenv("PATH"));

        builder.environment().put("KVASIR_JAVA_OPTS", options);
        Process process = builder.start();
        List<String> arguments = process.inputReader().lines().toList();

        assertThat(process.waitFor()).isZero();
        return arguments;
    }

    private static void program(Path file, String body) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
