package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.testkit.ClusterLock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// End-to-end tests of `kvasir dev` and `kvasir local` with real processes.
class WholeClusterIT {
    private static final long STOP_SECONDS_MAX = 60;

    @AutoClose final ClusterLock lock = ClusterLock.acquire();
    @TempDir Path directory;
    private final LoopbackPorts ports = new LoopbackPorts(new SplittableRandom());

    @Test
    void devClusterKeepsDataAcrossRestart() throws Exception {
        String grpc = Integer.toString(ports.next());
        List<String> dev =
                List.of(
                        "dev",
                        "--data",
                        directory.resolve("data").toString(),
                        "--grpc-port",
                        grpc,
                        "--http-port",
                        Integer.toString(ports.next()),
                        "--dynamodb-port",
                        Integer.toString(ports.next()));
        String endpoint = "127.0.0.1:" + grpc;
        Path log = directory.resolve("err");
        try (KvasirProcess cluster = KvasirProcess.start(log, dev)) {
            assertThat(cluster.awaitLine("Kvasir is ready")).contains("replication 3");
            KvasirProcess.ok(
                    "table",
                    "create",
                    "Music",
                    "-p",
                    "Artist",
                    "-s",
                    "Song",
                    "--endpoint",
                    endpoint);
            KvasirProcess.ok(
                    "item",
                    "put",
                    "Music",
                    "Artist=A",
                    "Song=S",
                    "Year=1965",
                    "--endpoint",
                    endpoint);
            expire(endpoint);
            assertThat(cluster.stop(STOP_SECONDS_MAX)).isIn(0, 143);
        }
        try (KvasirProcess cluster = KvasirProcess.start(log, dev)) {
            cluster.awaitLine("Kvasir is ready");
            String[] get = {
                "item",
                "get",
                "Music",
                "Artist=A",
                "Song=S",
                "--strong",
                "--json",
                "--endpoint",
                endpoint
            };
            assertThat(KvasirProcess.ok(get).out()).contains("1965");
            assertThat(KvasirProcess.ok("table", "describe", "Music", "--endpoint", endpoint).out())
                    .contains("expires by", "Until");
            cluster.stop(STOP_SECONDS_MAX);
        }
    }

    private static void expire(String endpoint) {
        assertThat(KvasirProcess.ok("table", "ttl", "Music", "Until", "--endpoint", endpoint).out())
                .contains("Until");
        String due = "Until=" + (Instant.now().getEpochSecond() - 10);
        KvasirProcess.ok(
                "item", "put", "Music", "Artist=A", "Song=Old", due, "--endpoint", endpoint);
        await().atMost(Duration.ofMinutes(2))
                .until(() ->
                        KvasirProcess.run(
                                                "item",
                                                "get",
                                                "Music",
                                                "Artist=A",
                                                "Song=Old",
                                                "--strong",
                                                "--endpoint",
                                                endpoint)
                                        .status()
                                == 1);
    }

    @Test
    void localClusterSurvivesNodeKillAndRejoin() throws Exception {
        String dir = directory.resolve("local").toString();
        Ran up =
                KvasirProcess.ok(
                        "local",
                        "up",
                        "--dir",
                        dir,
                        "--grpc-port",
                        "0",
                        "--http-port",
                        "0",
                        "--dynamodb-port",
                        "0");
        try {
            String endpoint = up.out().lines().toList().getLast().replaceAll(".* at ", "");
            KvasirProcess.ok("table", "create", "Trial", "-p", "id", "--endpoint", endpoint);
            KvasirProcess.ok("local", "kill", "node-2", "--dir", dir);
            assertThat(KvasirProcess.run("local", "status", "--dir", dir).status())
                    .as("a server does not run")
                    .isEqualTo(1);
            KvasirProcess.ok("item", "put", "Trial", "id=1", "v=x", "--endpoint", endpoint);
            KvasirProcess.ok("local", "start", "node-2", "--dir", dir);
            KvasirProcess.ok("local", "stop", "node-1", "--dir", dir);
            assertThat(
                            KvasirProcess.ok(
                                            "item",
                                            "get",
                                            "Trial",
                                            "id=1",
                                            "--strong",
                                            "--json",
                                            "--endpoint",
                                            endpoint)
                                    .out())
                    .contains("\"x\"");
            KvasirProcess.ok("local", "start", "node-1", "--dir", dir);
            KvasirProcess.ok("local", "status", "--dir", dir);
            assertThat(MetricsDocument.missing(LocalCluster.open(Path.of(dir)))).isEmpty();
        } finally {
            KvasirProcess.ok("local", "down", "--dir", dir, "--delete");
        }
        assertThat(directory.resolve("local")).doesNotExist();
    }
}
