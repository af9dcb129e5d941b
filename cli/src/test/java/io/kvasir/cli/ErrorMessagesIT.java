package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a failed command prints one line with the problem and the remedy.
class ErrorMessagesIT {
    private static final int WRONG_INPUT = 2;

    @TempDir Path directory;

    @Test
    void rejectsAPortInUse() throws Exception {
        LocalCluster cluster = cluster();
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = other.getLocalPort();
            Ran up = local("up", "--grpc-port", Integer.toString(port));

            assertThat(up.status()).isEqualTo(WRONG_INPUT);
            assertThat(up.err())
                    .contains(
                            "error: port "
                                    + port
                                    + ", the grpc-port of router-1, is in use by another process;"
                                    + " stop that process, or choose another port with"
                                    + " --grpc-port");
        }
        assertThat(cluster.servers()).noneMatch(server -> server.isRunning());
    }

    @ParameterizedTest
    @ValueSource(strings = {"local up --dir", "dev --data"})
    void aRejectedPortLeavesNoCluster(String command) throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (int port : new int[] {other.getLocalPort(), 70_000}) {
                List<String> words = new ArrayList<>(List.of(command.split(" ")));
                words.addAll(
                        List.of(
                                directory.toString(),
                                "--http-port=0",
                                "--dynamodb-port=0",
                                "--grpc-port=" + port));

                Ran ran = KvasirProcess.run(words.toArray(String[]::new));

                assertThat(directory).isEmptyDirectory();
                assertThat(ran.status()).isEqualTo(WRONG_INPUT);
                assertThat(ran.err()).contains("--grpc-port").hasLineCount(1);
            }
        }
    }

    @Test
    void quotesTheLogOfAServerThatExitsAsItStarts() throws Exception {
        LocalCluster cluster = cluster();
        ServerProcess failing = cluster.servers(Role.CONTROL_PLANE).getFirst();
        failing.change("no-such-setting", "1");
        Files.writeString(failing.log(), "java.io.IOException: earlier\n\tat a.B.c(B.java:1)\n");
        try {
            Ran up = local("up");

            assertThat(up.status()).isEqualTo(1);
            assertThat(up.err())
                    .contains(
                            "error: control-plane-1 ", failing.log().toString(), "no-such-setting")
                    .doesNotContain("\tat ");
        } finally {
            cluster.killAll();
        }
    }

    /// The shell supplies the bytes, because Java can pass only text.
    @ParameterizedTest
    @CsvSource({
        "C.UTF-8, M\\374ller, argument 2 is not valid text",
        "C, M\\303\\274ller, argument 2 is not valid text",
        "C.UTF-8, M\\357\\277\\275ller, Unknown subcommand"
    })
    @EnabledOnOs(OS.LINUX)
    void rejectsOnlyArgumentsThatCannotBeDecoded(String locale, String bytes, String error)
            throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", "exec \"$@\" help \"$(printf \"$0\")\"", bytes)
                        .redirectErrorStream(true);
        builder.command().addAll(Build.present().command(List.of("-XX:TieredStopAtLevel=1")));
        builder.command().add(Build.MAIN_CLASS);
        builder.environment().put("LC_ALL", locale);

        Process process = builder.start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains(error);
        assertThat(process.waitFor()).isEqualTo(WRONG_INPUT);
    }

    @Test
    void rejectsAnExistingClusterOfAnotherSize() {
        LocalCluster cluster = cluster();

        Ran up = local("up", "--nodes", "5");

        assertThat(up.status()).isEqualTo(WRONG_INPUT);
        assertThat(up.err()).contains("holds a cluster with 1 server of type node, not 5");
        assertThat(cluster.servers(Role.NODE)).noneMatch(server -> server.isRunning());
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.0.1:70000", ":7400"})
    void rejectsAnEndpointThatIsNotHostAndPort(String endpoint) {
        Ran list = KvasirProcess.run("table", "list", "--endpoint", endpoint);

        assertThat(list.status()).isEqualTo(WRONG_INPUT);
        assertThat(list.err())
                .isEqualToIgnoringNewLines(
                        "error: endpoint '"
                                + endpoint
                                + "' must be HOST:PORT, the gRPC port of a router, such as"
                                + " 127.0.0.1:7400");
    }

    @Test
    void rejectsAUrlAsEndpoint() {
        Ran list = KvasirProcess.run("table", "list", "--endpoint", "http://127.0.0.1:7400");

        assertThat(list.status()).isEqualTo(WRONG_INPUT);
        assertThat(list.err()).contains("must be HOST:PORT", "not a URL", "for AWS SDKs");
    }

    @Test
    void reportsAnUnreachableClusterImmediately() throws Exception {
        String endpoint = "127.0.0.1:" + new LoopbackPorts(new Random()).next();

        Ran list = KvasirProcess.run("table", "list", "-e", endpoint, "--timeout", "0.5");

        assertThat(list.status()).isEqualTo(1);
        assertThat(list.err()).startsWith("nothing listens at " + endpoint + " yet; still trying.");
        assertThat(list.err().lines()).hasSize(2);
        assertThat(list.err()).doesNotContain("UNAVAILABLE: UNAVAILABLE");
    }

    @Test
    void failsFastOnATerminalWithoutTimeout() throws Exception {
        String endpoint = "127.0.0.1:" + new LoopbackPorts(new Random()).next();
        ByteArrayOutputStream err = new ByteArrayOutputStream();

        int status = Kvasir.run(screen(err, true), "table", "list", "-e", endpoint);

        assertThat(status).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .startsWith("error: nothing listens at " + endpoint + ". Start a cluster with");
    }

    @Test
    void waitsForTheClusterInAScript() throws Exception {
        String endpoint = "127.0.0.1:" + new LoopbackPorts(new Random()).next();
        ByteArrayOutputStream err = new ByteArrayOutputStream();

        Thread script =
                Thread.ofVirtual()
                        .start(() ->
                                Kvasir.run(screen(err, false), "table", "list", "-e", endpoint));

        await().atMost(Duration.ofMinutes(1))
                .until(() -> err.toString(StandardCharsets.UTF_8).contains("yet; still trying."));
        assertThat(script.isAlive()).isTrue();
        script.interrupt();
    }

    private static Screen screen(OutputStream err, boolean isTerminal) {
        return new Screen(
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                isTerminal,
                isTerminal,
                0);
    }

    private LocalCluster cluster() {
        return LocalCluster.create(
                directory, LocalLayout.of(1, 1, 1), new LoopbackPorts(new Random()));
    }

    private Ran local(String... arguments) {
        String[] all = new String[arguments.length + 3];
        all[0] = "local";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        all[all.length - 2] = "--dir";
        all[all.length - 1] = directory.toString();
        return KvasirProcess.run(all);
    }
}
