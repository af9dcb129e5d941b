package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The chart's security defaults, and the secrets that its jobs generate.
class ChartSecurityTest {
    private static final String OWN = "tls: {mode: require, memberSecret: m, routerSecret: r}, ";
    private static final String TRIGGER = "triggers: {mails: {table: Orders, url: 'http://m'}}";

    private static final String TRIGGER_WITH_KEY =
            TRIGGER.replace("url:", "credentialsSecret: kv-generated-admin, url:");

    @TempDir private static Path directory;
    private static Chart chart;

    @BeforeAll
    static void prepare() throws IOException {
        chart = Chart.copiedTo(directory);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "tls: null, users: null",
                "routers: {credentialsSecret: keys}",
                "users: {commandSecret: mine}",
                "tls: {certManager: {enabled: true}}",
                "insecure: true, upgradeGuard: true"
            })
    void requiresTlsAndHoldsUsersWithALocalKey(String values) throws IOException {
        List<JsonNode> objects = render(values);

        assertThat(workloads(objects))
                .hasSize(3)
                .allSatisfy(each ->
                        assertThat(arguments(pod(each)))
                                .contains(
                                        "--tls=require",
                                        "--http-tls=require",
                                        "--cluster-config=true"));
        JsonNode router = pod(named(objects, "Deployment", "kv-router"));
        assertThat(arguments(router))
                .contains("--client-tls=require")
                .anyMatch(word -> word.startsWith("--dynamodb-credentials="));
        assertThat(Chart.secretFiles(router)).containsValue("kv-generated-local-key/credentials");
        assertThat(ofKind(objects, "Job")).hasSize(2);
    }

    @Test
    void everySecretThatAPodUsesIsGenerated() throws IOException {
        List<JsonNode> objects = render(TRIGGER_WITH_KEY);
        Map<String, String> generated = ChartSecrets.create(objects, directory.resolve("pki"));
        List<JsonNode> pods =
                Stream.concat(
                                objects.stream()
                                        .map(ChartSecurityTest::pod)
                                        .filter(JsonNode::isObject),
                                ofKind(objects, "Pod").map(each -> each.get("spec")))
                        .toList();

        assertThat(pods).hasSize(7);
        for (JsonNode pod : pods) {
            assertThat(generated.keySet()).containsAll(Chart.secretFiles(pod).values());
            assertThat(pod.findValues("secretKeyRef"))
                    .map(each -> each.get("name").asText() + "/" + each.get("key").asText())
                    .allMatch(generated::containsKey);
            assertThat(pod.toString()).doesNotContain("ca-key", "KVASIR_INSECURE");
            assertThat(pod.get("automountServiceAccountToken").asBoolean())
                    .isEqualTo(arguments(pod).getFirst().equals("kubernetes"));
        }
        assertThat(pod(named(objects, "StatefulSet", "kv-node")).toString())
                .doesNotContain("local-key");
        assertThat(named(objects, "Role", "kv-admin").at("/rules/1/resourceNames"))
                .map(JsonNode::asText)
                .containsExactly("kv-generated-admin");
        assertThat(named(objects, "Role", "kv-secrets").at("/rules/1/resourceNames"))
                .map(JsonNode::asText)
                .hasSameElementsAs(
                        generated.keySet().stream()
                                .map(key -> key.replaceFirst("/.*", ""))
                                .toList());
    }

    @Test
    void rendersNoSecretAndNamesEachJobAfterItsPod() throws IOException {
        List<JsonNode> objects = render("");
        assertThat(render("")).isEqualTo(objects);
        assertThat(ofKind(objects, "Secret")).isEmpty();

        List<JsonNode> jobs = ofKind(objects, "Job").toList();
        for (JsonNode job : jobs) {
            DocumentedCommand.check(
                    Stream.concat(Stream.of("kvasir"), arguments(pod(job)).stream()).toList());
        }
        List<String> renewal =
                arguments(pod(named(objects, "CronJob", "kv-secrets").at("/spec/jobTemplate")));
        DocumentedCommand.check(Stream.concat(Stream.of("kvasir"), renewal.stream()).toList());
        assertThat(renewal).contains("--renew").doesNotContain("--keys");
        assertThat(ofKind(render("tls: {routerHosts: [db.example.net]}"), "Job"))
                .filteredOn(job -> job.toString().contains("db.example.net"))
                .singleElement()
                .matches(job -> jobs.stream().map(Chart::name).noneMatch(Chart.name(job)::equals));
    }

    /// The values with which 0.6.0 was secured.
    @ParameterizedTest
    @ValueSource(
            strings = {
                OWN + "users: {secret: users}",
                OWN
                        + "clusterConfig: false, insecure: null, users: {secret: users, commandSecret: admin}",
                OWN + "clusterConfig: true, " + TRIGGER,
                OWN + "clusterConfig: true, users: {commandSecret: admin}",
                "tls: {mode: require, certManager: {enabled: true}}, clusterConfig: true, routers: {credentialsSecret: owner}"
            })
    void addsNothingToAReleaseWithItsOwnSecrets(String values) throws IOException {
        String rendered = render(values).toString();
        assertThat(rendered).doesNotContain("generated", "upgradeGuard", "ServiceAccount\"");
        assertThat(rendered.contains("--cluster-config"))
                .isEqualTo(values.contains("clusterConfig: true"));
    }

    /// Values with which 0.6.0 was open, or could not be installed.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                OWN,
                "users: {secret: users}, ",
                "tls: {certManager: {enabled: true}}, users: {secret: users}, ",
                "tls: {mode: require}, clusterConfig: true, "
            })
    void guardsEveryWorkloadThatAnOpenReleaseMustNotGet(String values) throws IOException {
        assertThat(workloads(render(values + TRIGGER_WITH_KEY)))
                .hasSize(4)
                .allMatch(each -> each.at("/spec/selector").has("matchExpressions"));
        assertThat(workloads(render("insecure: true, " + values)))
                .noneMatch(each -> each.at("/spec/selector").has("matchExpressions"));
    }

    @Test
    void theGuardIsLiftedOnlyWithAnExplicitTlsMode() throws IOException {
        assertThatThrownBy(() -> render("upgradeGuard: false"))
                .hasMessageContaining("insecure=true instead");
        assertThat(workloads(render("upgradeGuard: false, tls: {mode: require}")))
                .noneMatch(each -> each.at("/spec/selector").has("matchExpressions"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tls: {mode: off}", "tls: null, users: null"})
    void anInsecureReleaseIsOpenUntilConfigured(String values) throws IOException {
        List<JsonNode> objects = render("insecure: true, " + values);
        assertThat(objects.toString())
                .doesNotContainIgnoringCase(
                        "tls", "https", "secret", "--users", "--insecure", "cluster-config");
        assertThat(workloads(objects))
                .allMatch(each -> each.toString().contains("KVASIR_INSECURE"));
    }

    @Test
    void aTriggerNeedsItsOwnUser() {
        assertThatThrownBy(() -> render(TRIGGER))
                .hasMessageContainingAll("triggers.mails.credentialsSecret", "--table Orders`");
    }

    @Test
    void sendsNoCredentialsInPlainText() {
        assertThatThrownBy(() -> render("insecure: true, users: {commandSecret: admin}"))
                .hasMessageContaining("only over TLS");
    }

    @Test
    void anIngressUsesTlsOnBothSides() throws IOException {
        String ingress = "routers: {ingress: {enabled: true, host: db.example.net%s}}";
        assertThatThrownBy(() -> render(ingress.formatted("")))
                .hasMessageContainingAll("no tlsSecret", "insecure=true");

        JsonNode secured =
                named(render(ingress.formatted(", tlsSecret: db")), "Ingress", "kv-https");
        assertThat(secured.at("/metadata/annotations").toString())
                .contains("backend-protocol\":\"HTTPS");
        JsonNode open = named(render("insecure: true, " + ingress.formatted("")), "Ingress", "kv");
        assertThat(open.get("metadata").has("annotations")).isFalse();
    }

    private static List<JsonNode> render(String values) throws IOException {
        return chart.objects(
                Files.writeString(directory.resolve("given.yaml"), "{" + values + "}"));
    }

    private static Stream<JsonNode> ofKind(List<JsonNode> objects, String pattern) {
        return objects.stream().filter(each -> each.get("kind").asText().matches(pattern));
    }

    private static JsonNode named(List<JsonNode> objects, String kind, String name) {
        return ofKind(objects, kind)
                .filter(each -> Chart.name(each).equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static List<JsonNode> workloads(List<JsonNode> objects) {
        return ofKind(objects, "StatefulSet|Deployment").toList();
    }

    private static JsonNode pod(JsonNode workload) {
        return workload.at("/spec/template/spec");
    }

    private static List<String> arguments(JsonNode pod) {
        return pod.at("/containers/0/args").valueStream().map(JsonNode::asText).toList();
    }
}
