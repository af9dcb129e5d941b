package io.kvasir.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.console.TenantLoad;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Scan;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.runtime.file.DirectoryLock;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `kvasir top` through one router, while the tenants use the other.
class TopIT {
    private static final String COUNTER = "globex#\033[2J\u202Ecounter";

    private String endpoint = "";

    @Test
    void namesTheTenantAndTheScannerAcrossRouters(@TempDir Path directory) throws Exception {
        DirectoryLock lock = DirectoryLock.take(directory);
        LocalCluster local =
                LocalCluster.create(
                        directory, LocalLayout.of(1, 1, 2), new LoopbackPorts(new SecureRandom()));
        endpoint = local.endpoints().getFirst();
        try (var _ = RunningCluster.start(local, lock)) {
            local.servers().forEach(server -> server.awaitServing(Duration.ofMinutes(2)));
            try (KvasirClient scanner = KvasirClient.connect(endpoint);
                    KvasirClient tenants = KvasirClient.connect(local.endpoints().getLast());
                    var _ =
                            new TenantLoad(
                                    tenants,
                                    () -> scanner.scan(Scan.of(TenantLoad.TABLE)),
                                    COUNTER)) {
                eventually(() ->
                        assertThat(top(0, TenantLoad.TABLE, "--by", "key-prefix"))
                                .contains("2 routers", "globex#\\u001B[2J\\u202Ecounter")
                                .containsPattern("──\nacme#\\* +[0-9.]+ +(8|9)\\d\\.\\d%")
                                .doesNotContain("\033", "\u202E", "warning"));
                eventually(this::requireScanner);
                assertThat(top(2, "--by", "key-prefix")).contains("name a table");
                assertThat(top(2, "--by", "tenant")).contains("use user, address");
                assertThat(top(1, "Misspelled")).contains("Misspelled");
            }
        }
    }

    private void requireScanner() throws Exception {
        JsonNode rows =
                new ObjectMapper()
                        .readTree(top(0, "--by", "address,operation", "--json"))
                        .get("rows");
        assertThat(rows)
                .extracting(
                        row -> row.get("address").asText() + " " + row.get("operation").asText())
                .containsExactly("127.0.0.1 GetItem", "127.0.0.1 Scan");
        assertThat(rows.get(1).get("readUnits").asDouble())
                .isGreaterThan(rows.get(0).get("readUnits").asDouble());
        assertThat(rows.get(1).get("p99Ms").asDouble()).isPositive();
    }

    /// A report of a cold cluster can have too few requests.
    private static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(check);
    }

    private String top(int status, String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        String[] line =
                Stream.concat(
                                Stream.of("top", "-e", endpoint, "--seconds", "1"),
                                Stream.of(arguments))
                        .toArray(String[]::new);
        assertThat(Kvasir.run(Screen.plain(out, out), line))
                .as(() -> bytes.toString(UTF_8))
                .isEqualTo(status);
        return bytes.toString(UTF_8);
    }
}
