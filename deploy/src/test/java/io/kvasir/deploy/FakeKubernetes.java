package io.kvasir.deploy;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// An in-memory Kubernetes API server on loopback, with just enough for Helm to install a release
/// and to dry-run its upgrades: discovery, and create, replace, get and list of objects.
final class FakeKubernetes implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, List<String>> KINDS =
            Map.of(
                    "v1", List.of("Service", "Secret", "Pod", "ServiceAccount"),
                    "batch/v1", List.of("Job", "CronJob"),
                    "rbac.authorization.k8s.io/v1", List.of("Role", "RoleBinding"),
                    "apps/v1", List.of("StatefulSet", "Deployment"),
                    "policy/v1", List.of("PodDisruptionBudget"),
                    "networking.k8s.io/v1", List.of("NetworkPolicy"));

    /// By path.
    private final Map<String, JsonNode> objects = new ConcurrentSkipListMap<>();

    private final HttpServer server;

    FakeKubernetes() throws IOException {
        put("/version", Map.of("major", "1", "minor", "30", "gitVersion", "v1.30.0"));
        put("/api", Map.of("versions", List.of("v1")));
        put(
                "/apis",
                Map.of(
                        "groups",
                        KINDS.keySet().stream()
                                .filter(version -> version.contains("/"))
                                .map(FakeKubernetes::group)
                                .toList()));
        KINDS.forEach((version, kinds) ->
                put(
                        root(version),
                        Map.of(
                                "groupVersion",
                                version,
                                "resources",
                                kinds.stream().map(FakeKubernetes::resource).toList())));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    String kubeConfig() {
        return """
        apiVersion: v1
        kind: Config
        clusters: [{name: fake, cluster: {server: "http://127.0.0.1:%d"}}]
        contexts: [{name: fake, context: {cluster: fake, namespace: %s}}]
        current-context: fake
        """
                .formatted(server.getAddress().getPort(), Chart.NAMESPACE);
    }

    void deleteStatefulSet(String name) {
        objects.remove(collection("apps/v1", "StatefulSet") + "/" + name);
    }

    void addArgument(String statefulSet, String argument) {
        addArgument("StatefulSet", statefulSet, argument);
    }

    void addRouterArgument(String argument) {
        addArgument("Deployment", Chart.RELEASE + "-router", argument);
    }

    /// Makes the routers look like those of 0.6.0, which had no `KVASIR_INSECURE`.
    void removeRouterVariables() {
        objects.get(collection("apps/v1", "Deployment") + "/" + Chart.RELEASE + "-router")
                .withArray(JsonPointer.compile("/spec/template/spec/containers/0/env"))
                .removeAll();
    }

    private void addArgument(String kind, String name, String argument) {
        objects.get(collection("apps/v1", kind) + "/" + name)
                .withArray(JsonPointer.compile("/spec/template/spec/containers/0/args"))
                .add(argument);
    }

    private void put(String path, Object value) {
        objects.put(path, JSON.valueToTree(value));
    }

    private static Map<String, Object> group(String version) {
        return Map.of(
                "name",
                version.substring(0, version.indexOf('/')),
                "versions",
                List.of(Map.of("groupVersion", version, "version", "v1")));
    }

    private static Map<String, Object> resource(String kind) {
        return Map.of("name", plural(kind), "kind", kind, "namespaced", true);
    }

    private static String plural(String kind) {
        return kind.toLowerCase(Locale.ROOT).replaceAll("y$", "ie") + "s";
    }

    private static String root(String version) {
        return (version.contains("/") ? "/apis/" : "/api/") + version;
    }

    private static String collection(String version, String kind) {
        return root(version) + "/namespaces/" + Chart.NAMESPACE + "/" + plural(kind);
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String method = exchange.getRequestMethod();
        if (!method.equals("GET")) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            JsonNode object = body[0] == '{' ? JSON.readTree(body) : releaseSecret(body);
            objects.put(method.equals("POST") ? path + "/" + Chart.name(object) : path, object);
            respond(exchange, 200, object);
        } else if (objects.containsKey(path)) {
            respond(exchange, 200, objects.get(path));
        } else if (path.equals(collection("v1", "Service"))) {
            respond(exchange, 200, list(path, "ServiceList"));
        } else if (path.equals(collection("v1", "Secret"))) {
            respond(exchange, 200, list(path, "SecretList"));
        } else {
            respond(exchange, 404, Map.of());
        }
    }

    /// Helm sends its release record as protobuf: four magic bytes, then an envelope whose field 2
    /// is the Secret, with the metadata in field 1 and one entry of data in field 2.
    private static JsonNode releaseSecret(byte[] body) throws IOException {
        ByteString secret = field(ByteString.copyFrom(body).substring(4), 2);
        return JSON.valueToTree(
                Map.of(
                        "apiVersion",
                        "v1",
                        "kind",
                        "Secret",
                        "metadata",
                        Map.of("name", field(field(secret, 1), 1).toStringUtf8()),
                        "data",
                        Map.of("release", field(field(secret, 2), 2).toByteArray())));
    }

    private static ByteString field(ByteString message, int number) throws IOException {
        return UnknownFieldSet.parseFrom(message)
                .getField(number)
                .getLengthDelimitedList()
                .getFirst();
    }

    private Map<String, Object> list(String path, String kind) {
        List<JsonNode> items =
                objects.entrySet().stream()
                        .filter(each -> each.getKey().startsWith(path + "/"))
                        .map(Map.Entry::getValue)
                        .toList();
        return Map.of("apiVersion", "v1", "kind", kind, "items", items);
    }

    private static void respond(HttpExchange exchange, int status, Object body) throws IOException {
        try (exchange) {
            byte[] bytes = JSON.writeValueAsBytes(body);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
