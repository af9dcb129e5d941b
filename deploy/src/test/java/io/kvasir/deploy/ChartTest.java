package io.kvasir.deploy;

import static io.kvasir.deploy.Chart.covers;
import static io.kvasir.deploy.Chart.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.marcnuri.helm.LintResult;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of the rendered chart, for errors that Kubernetes or Kvasir's servers would otherwise
/// report only in a cluster.
class ChartTest {
    private static final Path CHART_DIRECTORY = Chart.DIRECTORY;
    private static final Map<String, Function<Settings, Object>> SERVERS =
            Map.of(
                    "control-plane",
                    ControlPlaneConfig::from,
                    "node",
                    NodeConfig::from,
                    "router",
                    RouterConfig::from);

    /// The chart sets names, addresses, ports, paths and TLS modes itself.
    private static final Pattern GIVEN =
            Pattern.compile(
                    "id|host|bind|data|peers|control-planes|dynamodb-credentials|[a-z]+-port"
                            + "|archives|regions|cluster-config|insecure"
                            + "|users|audit-file|(client-|http-)?tls(-certificate|-key|-authority)?");

    private static final Pattern HOST =
            Pattern.compile("[a-z0-9-]+\\.data\\.svc\\.cluster\\.local");

    @TempDir private static Path directory;
    private static Chart chart;
    private static List<JsonNode> objects = List.of();

    @BeforeAll
    static void prepare() throws IOException {
        chart = Chart.copiedTo(directory);
        objects =
                chart.objects(
                        Repository.ROOT.resolve("deploy/src/test/resources/every-choice.yaml"));
        // Nodes, control planes, routers and two triggers.
        assertThat(workloads()).hasSize(5);
    }

    @Test
    void passesHelmLint() {
        LintResult result = chart.helm().lint().call();
        assertThat(result.isFailed()).as(String.join("\n", result.getMessages())).isFalse();
    }

    @Test
    void everyServerAcceptsItsRenderedSettings() {
        for (String server : SERVERS.keySet()) {
            Settings settings = Settings.load(Optional.empty(), Map.of(), flags(workload(server)));
            assertThat(SERVERS.get(server).apply(settings)).isNotNull();
            settings.rejectUnknown();
        }
    }

    @Test
    void clusterConfigReachesEveryServerAndNeedsTls(@TempDir Path work) throws IOException {
        String values =
                "{clusterConfig: true, users: {kubernetesIssuer: true}, tls: {mode: require, certManager: {enabled: true}}}";
        Path file = Files.writeString(work.resolve("values.yaml"), values);
        List<String> pods =
                chart.objects(file).stream()
                        .filter(each ->
                                each.path("kind").asText().matches("StatefulSet|Deployment"))
                        .map(JsonNode::toString)
                        .toList();

        assertThat(pods)
                .hasSize(3)
                .allMatch(pod ->
                        pod.contains("--cluster-config=true") && !pod.contains("users.json"));
        assertThat(pods).filteredOn(pod -> pod.contains("serviceAccountToken")).hasSize(1);
        Files.writeString(
                file,
                values.replace("require", "prefer")
                        .replace("{clusterC", "{insecure: true, clusterC"));
        assertThatThrownBy(() -> chart.objects(file)).hasMessageContaining("tls.mode=require");
    }

    @Test
    void valuesAcceptAllSettingsExceptThoseTheChartSets() throws IOException {
        JsonNode schema =
                new ObjectMapper().readTree(CHART_DIRECTORY.resolve("values.schema.json").toFile());
        Map<String, String> names =
                Map.of("control-plane", "controlPlane", "node", "nodes", "router", "routers");
        for (String server : SERVERS.keySet()) {
            Settings settings = Settings.load(Optional.empty(), Map.of(), Map.of());
            assertThat(SERVERS.get(server).apply(settings)).isNotNull();
            if (!server.equals("control-plane")) {
                // The command reads this one, before it starts the server.
                var _ = settings.duration("warm-up", Duration.ZERO, Duration.ZERO, Duration.ZERO);
            }
            JsonNode allowed =
                    schema.at("/properties/" + names.get(server) + "/properties/settings");
            assertThat(allowed.get("properties").properties().stream().map(Map.Entry::getKey))
                    .as(server)
                    .containsExactlyInAnyOrderElementsOf(
                            settings.described().stream()
                                    .map(Settings.Described::key)
                                    .filter(key -> !GIVEN.matcher(key).matches())
                                    .toList());
        }
    }

    @Test
    void triggersAndHelmTestRunValidCommands() {
        List<JsonNode> commands = new ArrayList<>();
        commands.add(container(workload("trigger-mails")).get("args"));
        commands.add(container(workload("trigger-search")).get("args"));
        commands.add(only("Pod").at("/spec/containers/0/args"));
        for (JsonNode command : commands) {
            List<String> words = new ArrayList<>(List.of("kvasir"));
            command.forEach(word -> words.add(word.asText()));
            DocumentedCommand.check(words);
        }
        assertThat(flags(workload("trigger-mails"))).containsEntry("group", "mails");
        assertThat(flags(workload("trigger-search")))
                .containsEntry("group", "index")
                .containsEntry("url", "http://search/changes?all=true#here")
                .containsEntry("endpoint", "kv:7400");
    }

    @Test
    void routersMountTheFilesOfArchivesAndRegions() throws IOException {
        JsonNode pod = workload("router").at("/spec/template");
        String links = "/run/kvasir/links/";
        JsonNode regions =
                new YAMLMapper()
                        .readTree(pod.at("/metadata/annotations/kvasir.io~1regions").asText());

        assertThat(flags(workload("router")).get("archives").split(","))
                .containsExactly(
                        "main=s3://bucket/kv?region=eu-west-1&credentials="
                                + links
                                + "archives/main/credentials",
                        "near=file:/mnt/archives/near?key-file=" + links + "archives/near/key");
        assertThat(regions.fieldNames()).toIterable().containsExactly("eu");
        assertThat(Chart.secretFiles(pod.get("spec")))
                .containsEntry(links + "archives/main/credentials", "s3/credentials")
                .containsEntry(links + "archives/near/key", "sealed/key")
                .containsEntry(links + regions.at("/eu/tls-authority").asText(), "eu-ca/ca.crt")
                .containsEntry(links + regions.at("/eu/credentials").asText(), "eu/credentials");
    }

    @Test
    void stretchedClusterSpreadsStrictlyByRegion() throws IOException {
        List<JsonNode> stretched = render("stretched: {regions: [a, b, c]}");

        assertThat(flags(workload(stretched, "control-plane"))).containsEntry("regions", "a,b,c");
        for (String server : List.of("node", "control-plane")) {
            assertThat(workload(stretched, server).toString())
                    .contains("labels['topology.kubernetes.io/region']", "DoNotSchedule")
                    .doesNotContain("topology.kubernetes.io/zone");
        }
    }

    @Test
    void numbersStayAsTheyWereGiven() {
        assertThat(flags(workload("control-plane"))).containsEntry("split-read-units", "20000000");
        assertThat(flags(workload("trigger-search")))
                .containsEntry("batch", "1000")
                .containsEntry("pause", "0.5");
    }

    @Test
    void appliesPodSchedulingValues() {
        JsonNode pod = workload("node").at("/spec/template/spec");
        assertThat(pod.at("/nodeSelector/disk").asText()).isEqualTo("nvme");
        assertThat(pod.at("/tolerations/0/value").asText()).isEqualTo("kvasir");
        assertThat(pod.at("/priorityClassName").asText()).isEqualTo("storage");
        assertThat(pod.at("/topologySpreadConstraints")).hasSize(1);
        JsonNode spread = pod.at("/topologySpreadConstraints/0");
        assertThat(spread.at("/topologyKey").asText()).isEqualTo("rack");
        assertThat(selects(spread.at("/labelSelector/matchLabels"), workload("node"))).isTrue();

        JsonNode other = workload("router").at("/spec/template/spec");
        assertThat(other.at("/topologySpreadConstraints/0/topologyKey").asText())
                .isEqualTo("topology.kubernetes.io/zone");
        assertThat(other.has("nodeSelector")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "nodes.replica, 4, replica",
        "controlPlane.replicas, 2, controlPlane.replicas",
        "nodes.storage, much, nodes.storage",
        "nodes.settings.block-cach, 1GB, block-cach",
        "nodes.settings.raft-port, 7000, raft-port",
        "routers.service.type, Loadbalancer, routers.service.type",
        "triggers.mails.table, Orders, url",
        "tls.mode, required, tls.mode",
        "tls.routerSecret, mine, tls.memberSecret",
        "tls.memberSecret, mine, tls.routerSecret",
        "tls.mode, off, insecure=true",
        "tls.mode, prefer, tls.mode is prefer",
        "tls.clientMode, accept, tls.clientMode is accept",
        "tls.httpMode, off, tls.httpMode is off",
        "clusterConfig, false, insecure=true",
        "tls.routerHosts[0], db:8000, routerHosts",
        "nodes.replicas, 2, replication-factor",
        "archives[0].name, main, needs either location",
        "archives[0].location, file:/tmp, location",
        "regions.eu.routers[0], eu:7400, dynamodb-region",
        "stretched.regions[0], eu, stretched.regions",
        "nodes.heap, 8g, raise the limit to 9516Mi",
        "routers.resources.limits.memory, 1G, routers.heap is 1g",
        "controlPlane.resources.limits.memory, 0.5Gi, controlPlane.heap is 512m",
        "routers.ingress.enabled, true, routers.ingress.host"
    })
    void whatCannotBeIsRejectedByName(String value, String given, String named) {
        assertThatThrownBy(() -> chart.helm().template().set(value, given).call())
                .hasMessageContaining(named);
    }

    @Test
    void monitoringAndIngressTargetsExist() {
        JsonNode monitored = only("ServiceMonitor").at("/spec/selector/matchLabels");
        assertThat(services())
                .filteredOn(each -> covers(each.at("/metadata/labels"), monitored))
                .singleElement()
                .satisfies(each -> {
                    assertThat(each.at("/spec/ports/0/name").asText()).isEqualTo("http");
                    assertThat(workloads())
                            .allMatch(workload -> selects(each.at("/spec/selector"), workload));
                });

        JsonNode backend = only("Ingress").at("/spec/rules/0/http/paths/0/backend/service");
        assertThat(services())
                .filteredOn(each -> name(each).equals(backend.get("name").asText()))
                .singleElement()
                .satisfies(each ->
                        assertThat(each.at("/spec/ports").findValuesAsText("name"))
                                .contains(backend.at("/port/name").asText()));

        JsonNode scaled = only("HorizontalPodAutoscaler").at("/spec/scaleTargetRef/name");
        assertThat(scaled.asText()).isEqualTo(name(workload("router")));
        assertThat(workload("router").at("/spec").has("replicas")).isFalse();
    }

    @Test
    void serverAddressesNameExistingServices() {
        List<String> known = new ArrayList<>();
        for (JsonNode workload : workloads()) {
            Map<String, String> flags = flags(workload);
            known.addAll(HOST.matcher(flags.toString()).results().map(MatchResult::group).toList());
        }
        // A node, and three control planes: twice among their peers, and for nodes and for routers.
        assertThat(known).hasSize(1 + 4 * 3);
        assertThat(services())
                .map(each -> name(each) + ".data.svc.cluster.local")
                .containsAll(known);
    }

    @Test
    void everySelectorMatchesPods() {
        for (JsonNode workload : workloads()) {
            assertThat(selects(workload.at("/spec/selector/matchLabels"), workload))
                    .as(name(workload))
                    .isTrue();
        }
        for (JsonNode each : objects) {
            JsonNode selector =
                    switch (each.get("kind").asText()) {
                        case "Service" -> each.at("/spec/selector");
                        case "NetworkPolicy" -> each.at("/spec/podSelector/matchLabels");
                        case "PodDisruptionBudget" -> each.at("/spec/selector/matchLabels");
                        default -> null;
                    };
            if (selector == null) {
                continue;
            }
            assertThat(workloads())
                    .as(name(each))
                    .anyMatch(workload -> selects(selector, workload));
        }
    }

    @Test
    void onlyTheNamespaceAndMonitoringReachTheConsoleAndMetrics() throws IOException {
        Path values =
                Files.writeString(
                        directory.resolve("monitored.yaml"),
                        "networkPolicy: {monitoring: [{ipBlock: {cidr: 192.0.2.0/24}}]}");

        assertThat(chart.objects(values))
                .filteredOn(each -> each.get("kind").asText().equals("NetworkPolicy"))
                .filteredOn(each -> !each.at("/spec/podSelector").toString().contains("router"))
                .singleElement()
                .satisfies(policy -> {
                    assertThat(policy.at("/spec/ingress"))
                            .allMatch(rule -> !rule.path("from").isEmpty());
                    assertThat(policy.toString())
                            .contains("192.0.2.0/24")
                            .doesNotContain("namespaceSelector");
                });
    }

    @Test
    void probesUseExistingPorts() {
        for (JsonNode workload : workloads()) {
            List<String> ports = new ArrayList<>();
            container(workload).get("ports").forEach(port -> ports.add(port.get("name").asText()));
            for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
                assertThat(ports)
                        .contains(container(workload).at("/" + probe + "/httpGet/port").asText());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "mode: accept, accept, accept, accept",
        "mode: prefer, prefer, accept, accept",
        "mode: require, require, require, require",
        "'mode: require, clientMode: accept, httpMode: off', require, accept, off",
        "clientMode: require, off, require, off"
    })
    void listenerModesFollowTheModeUnlessSet(String given, String tls, String client, String http)
            throws IOException {
        JsonNode router =
                workload(
                        render(
                                "{insecure: true, tls: {memberSecret: m, routerSecret: r, "
                                        + given
                                        + "}}"),
                        "router");
        assertThat(flags(router))
                .containsEntry("tls", tls)
                .containsEntry("client-tls", client)
                .containsEntry("http-tls", http);
        assertThat(container(router).findValuesAsText("scheme"))
                .hasSize(http.equals("require") ? 3 : 0);
    }

    @ParameterizedTest
    @CsvSource({
        "control-plane, member, users/users.json",
        "node, member,",
        "router, router, users/users.json"
    })
    void serversMountTheCertificateOfTheirRole(String server, String role, String users) {
        Map<String, String> files = Chart.secretFiles(workload(server).at("/spec/template/spec"));
        Map<String, String> flags = flags(workload(server));
        String secret =
                ofKind("Certificate").stream()
                        .filter(each ->
                                each.at("/spec/subject/organizationalUnits/0")
                                        .asText()
                                        .equals(role))
                        .findFirst()
                        .orElseThrow()
                        .at("/spec/secretName")
                        .asText();
        assertThat(files)
                .containsEntry(flags.get("tls-certificate"), secret + "/tls.crt")
                .containsEntry(flags.get("tls-key"), secret + "/tls.key")
                .containsKey(flags.get("tls-authority"));
        assertThat(files.get(flags.getOrDefault("users", ""))).isEqualTo(users);
    }

    @Test
    void triggersAndHelmTestGetOnlyTheAuthorityAndTheirOwnCredentials() {
        Map.of(
                        "mailer",
                        workload("trigger-mails").at("/spec/template/spec"),
                        "admin",
                        only("Pod").get("spec"))
                .forEach((secret, pod) -> {
                    assertThat(Chart.secretFiles(pod).values())
                            .containsExactly("kv-router-tls/ca.crt");
                    assertThat(pod.findValues("secretKeyRef"))
                            .map(each -> each.get("name").asText())
                            .containsExactly(secret, secret);
                    assertThat(pod.findValues("scheme")).isEmpty();
                });
        assertThat(workload("trigger-search").findValues("secretKeyRef")).isEmpty();
    }

    @Test
    void certificatesNameTheChartsIssuersOrTheGivenOne() throws IOException {
        assertThat(ofKind("Certificate"))
                .map(each -> each.at("/spec/issuerRef/name").asText())
                .hasSameElementsAs(ofKind("Issuer").stream().map(Chart::name).toList());
        assertThat(render("tls: {certManager: {enabled: true, issuerRef: {name: vault}}}"))
                .filteredOn(each -> each.get("apiVersion").asText().startsWith("cert-manager"))
                .map(each -> each.at("/spec/issuerRef/name").asText())
                .containsExactly("vault", "vault");
    }

    @Test
    void addsNoAlertsToAnExistingMonitor() throws IOException {
        assertThat(render("serviceMonitor: {enabled: true}"))
                .map(each -> each.get("kind").asText())
                .contains("ServiceMonitor")
                .doesNotContain("PrometheusRule");
    }

    @Test
    void shipsTheDistributionsAlertsForItsOwnPodsAndTheDashboard() throws IOException {
        JsonNode rules = only("PrometheusRule");
        List<String> alerts =
                new YAMLMapper()
                        .readTree(CHART_DIRECTORY.resolve("monitoring/alerts.yaml").toFile())
                        .findValuesAsText("alert");
        alerts.remove("KvasirRequestsSlow");

        assertThat(rules.findValuesAsText("alert")).isEqualTo(alerts);
        assertThat(rules.findValuesAsText("expr"))
                .allMatch(query ->
                        query.contains("service=\"kv-metrics\"") && !query.contains("job="));
        assertThat(rules.findValuesAsText("runbook_url"))
                .allMatch(url -> url.startsWith("https://example.net/runbook#kvasir"));
        assertThat(only("ConfigMap").at("/data/kvasir.json").asText())
                .isEqualToIgnoringWhitespace(
                        Repository.text(CHART_DIRECTORY.resolve("monitoring/dashboard.json")));
    }

    private static List<JsonNode> render(String values) throws IOException {
        return chart.objects(Files.writeString(directory.resolve("given.yaml"), values));
    }

    private static List<JsonNode> services() {
        return ofKind("Service");
    }

    private static JsonNode only(String kind) {
        assertThat(ofKind(kind)).as(kind).hasSize(1);
        return ofKind(kind).getFirst();
    }

    private static List<JsonNode> ofKind(String kind) {
        return objects.stream().filter(each -> each.get("kind").asText().equals(kind)).toList();
    }

    private static JsonNode workload(String part) {
        return workload(objects, part);
    }

    private static JsonNode workload(List<JsonNode> rendered, String part) {
        return rendered.stream()
                .filter(each -> each.at("/spec/template").isObject())
                .filter(each -> name(each).equals("kv-" + part))
                .findFirst()
                .orElseThrow();
    }

    /// All objects that create pods.
    private static List<JsonNode> workloads() {
        return objects.stream().filter(each -> each.at("/spec/template").isObject()).toList();
    }

    private static boolean selects(JsonNode selector, JsonNode workload) {
        ObjectNode labels = workload.at("/spec/template/metadata/labels").deepCopy();
        // Kubernetes adds this label to the pods of a StatefulSet.
        labels.put("statefulset.kubernetes.io/pod-name", name(workload) + "-0");
        return !selector.isEmpty()
                && selector.properties().stream()
                        .allMatch(each ->
                                each.getValue().equals(labels.get(each.getKey()))
                                        || each.getValue()
                                                .asText()
                                                .matches(name(workload) + "-[12]"));
    }

    private static JsonNode container(JsonNode workload) {
        return workload.at("/spec/template/spec/containers/0");
    }

    /// The settings of its first pod.
    private static Map<String, String> flags(JsonNode workload) {
        Map<String, String> flags = new LinkedHashMap<>();
        for (JsonNode word : container(workload).get("args")) {
            int equals = word.asText().indexOf('=');
            if (equals > 0) {
                flags.put(
                        word.asText().substring("--".length(), equals),
                        word.asText()
                                .substring(equals + 1)
                                .replace("$(POD_NAME)", name(workload) + "-0"));
            }
        }
        return flags;
    }
}
