package io.kvasir.deploy;

import static io.kvasir.deploy.Programs.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.RunningRegions;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.testkit.ClusterLock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The alert rules and the dashboard, against a real Prometheus that scrapes running clusters.
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class MonitoringIT {
    private static final Pattern METRIC = Pattern.compile("\\w+(?=\\{)");
    private static final Pattern LEGEND_LABEL =
            Pattern.compile("\\{\\{(?: \\$labels\\.)?(\\w+) ?}}");
    private static final String DEGRADED = "KvasirClusterDegraded";

    @AutoClose final ClusterLock lock = ClusterLock.acquire();
    @TempDir private Path directory;
    private Prometheus prometheus;

    @BeforeEach
    void findPrometheus() {
        prometheus = new Prometheus(directory);
    }

    @AfterEach
    void stopPrometheus() {
        if (prometheus != null) {
            prometheus.close();
        }
    }

    private static List<JsonNode> rules() throws IOException {
        return new YAMLMapper().readTree(Prometheus.RULES.toFile()).findParents("expr");
    }

    @Test
    void rulesPassPromtoolAndLinkToTheirRunbookEntries() throws IOException {
        assertThat(prometheus.promtool("check rules --lint-fatal", Prometheus.RULES))
                .contains(rules().size() + " rules found");
        prometheus.promtool(
                "test rules",
                Repository.ROOT.resolve("deploy/src/test/resources/alert-cases.yaml"));

        Markdown runbook = Markdown.of(Repository.ROOT.resolve("docs/MONITORING.md"));
        for (JsonNode rule : rules()) {
            String anchor = rule.get("alert").asText().toLowerCase(Locale.ROOT);
            assertThat(rule.at("/annotations/runbook_url").asText())
                    .isEqualTo("docs/MONITORING.md#" + anchor);
            assertThat(runbook.anchors()).contains(anchor);
        }
    }

    @Test
    void everyQueryFindsItsMetricsAndLabels() throws Exception {
        List<ServerProcess> servers = new ArrayList<>();
        try (RunningRegions regions =
                        RunningRegions.startNew(
                                directory.resolve("regions"), 2, securing().andThen(servers::add));
                KvasirClient client =
                        KvasirClient.builder()
                                .endpoints(List.of(regions.region("us-east-1").endpoint()))
                                .timeout(Duration.ofMinutes(1))
                                .build()) {
            prometheus.start(servers);
            client.createTable("Orders", KeySchema.of("id", KeyType.S));
            client.put(PutItem.into("Orders", Item.of("id", AttributeValue.of("1"))));
            assertThatThrownBy(() -> client.describeTable("Missing"))
                    .isInstanceOf(KvasirException.class);
            client.backups().enableRecovery("Orders", 1);
            client.replicas("Orders").add("eu-west-1");

            for (JsonNode rule : rules()) {
                String query = rule.get("expr").asText();
                METRIC.matcher(query)
                        .results()
                        .forEach(metric ->
                                awaitSeries(metric.group(), rule.at("/annotations/summary")));
                prometheus.query(query);
            }
            JsonNode dashboard =
                    new ObjectMapper()
                            .readTree(Prometheus.FILES.resolve("dashboard.json").toFile());
            assertThat(dashboard.findParents("expr")).isNotEmpty();
            for (JsonNode target : dashboard.findParents("expr")) {
                awaitSeries(target.get("expr").asText(), target.get("legendFormat"));
            }
            for (JsonNode variable : dashboard.get("templating").findParents("datasource")) {
                awaitSeries(
                        variable.get("query")
                                .asText()
                                .replaceFirst("label_values\\((.*), \\w+\\)", "$1"),
                        variable.get("label"));
            }
        }
    }

    /// Gives servers the settings without which none has metrics of security or of schedules.
    private Consumer<ServerProcess> securing() {
        IssuedCertificate tls =
                CertificateAuthority.create(directory.resolve("pki"))
                        .issue("member", "member", List.of("127.0.0.1"));
        Path users = directory.resolve("users.json");
        kvasir(0, "user", "add", "admin", "--file=" + users, "--allow=admin");
        return server -> {
            if (server.role() == Role.CONTROL_PLANE) {
                server.requireTls(tls.certificate(), tls.key(), tls.authority());
                server.change("tls", "accept");
                server.change("http-tls", "accept");
                server.change("users", users.toString());
            } else if (server.role() == Role.ROUTER) {
                server.change("backup-schedule", "daily=1");
            }
        };
    }

    /// Waits until a query returns series with all labels that a text uses.
    private void awaitSeries(String query, JsonNode text) {
        String resolved =
                query.replace("$job", "kvasir")
                        .replace("$namespace", ".*")
                        .replace("$__rate_interval", "5m");
        List<String> labels =
                LEGEND_LABEL.matcher(text.asText()).results().map(label -> label.group(1)).toList();
        eventually()
                .untilAsserted(() ->
                        assertThat(prometheus.query(resolved))
                                .as("%s with the labels %s", resolved, labels)
                                .anyMatch(series ->
                                        labels.stream().allMatch(series.get("metric")::has)));
    }

    @Test
    void killedNodeIsDegradedInCommandConsoleAndAlertUntilItReturns() throws Exception {
        LocalCluster cluster =
                LocalCluster.create(
                        directory.resolve("cluster"),
                        LocalLayout.of(1, 3, 1),
                        new LoopbackPorts(new SecureRandom()));
        try {
            cluster.startAll();
            prometheus.start(cluster.servers());
            cluster.awaitReady(Duration.ofMinutes(2));
            awaitHealthy(cluster);

            cluster.server("node-2").kill();
            eventually()
                    .untilAsserted(() ->
                            assertThat(health(cluster, 5))
                                    .startsWith("degraded")
                                    .contains("node-2"));
            awaitConsole(cluster, "degraded");
            eventually()
                    .untilAsserted(() ->
                            assertThat(prometheus.firing()).contains(DEGRADED, "KvasirServerDown"));

            cluster.server("node-2").start();
            awaitHealthy(cluster);
        } finally {
            cluster.killAll();
        }
    }

    private void awaitHealthy(LocalCluster cluster) {
        eventually().untilAsserted(() -> assertThat(health(cluster, 0)).startsWith("healthy"));
        awaitConsole(cluster, "healthy");
        eventually()
                .untilAsserted(() -> {
                    assertThat(prometheus.query("kvasir_cluster_health == 0")).isNotEmpty();
                    assertThat(prometheus.firing()).doesNotContain(DEGRADED, "KvasirServerDown");
                });
    }

    private void awaitConsole(LocalCluster cluster, String verdict) {
        String page =
                "127.0.0.1:"
                        + cluster.server("control-plane-1").setting("http-port")
                        + "/console/api/cluster";
        eventually()
                .untilAsserted(() ->
                        assertThat(prometheus.get(page).at("/health/verdict").asText())
                                .isEqualToIgnoringCase(verdict));
    }

    private static String health(LocalCluster cluster, int status) {
        return kvasir(status, "cluster", "health", "--endpoint=" + cluster.endpoints().getFirst());
    }

    private static String kvasir(int status, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(out, true, UTF_8);
        int actual = Kvasir.run(Screen.plain(both, both), arguments);
        assertThat(actual).as(out.toString(UTF_8)).isEqualTo(status);
        return out.toString(UTF_8);
    }
}
