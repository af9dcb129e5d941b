package io.kvasir.cli.kubernetes;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.HostAndPort;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// The Kubernetes secrets `RELEASE-generated-NAME` in a pod's namespace, accessed as its service
/// account.
///
/// They have no owner and none of the chart's labels, so that neither Helm nor a tool that prunes a
/// release's objects deletes them.
final class ApiServerSecrets implements SecretStore, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String release;
    private final Path account;
    private final Consumer<String> log;
    private final String collection;
    private final TlsMaterial authority;
    private final HttpClient client;

    /// @param account the service account's directory, with `namespace`, `token` and `ca.crt`
    /// @param log receives a line for each write
    ApiServerSecrets(
            String release, Map<String, String> environment, Path account, Consumer<String> log)
            throws IOException, GeneralSecurityException {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        if (host.isEmpty()) {
            throw new InvalidArgumentException(
                    "KUBERNETES_SERVICE_HOST is not set; this command runs in the Helm chart's jobs");
        }
        int port = Integer.parseInt(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
        this.release = release;
        this.account = account;
        this.log = log;
        collection =
                "https://%s/api/v1/namespaces/%s/secrets"
                        .formatted(
                                HostAndPort.fromParts(host, port),
                                Files.readString(account.resolve("namespace")).strip());
        authority = TlsMaterial.load(TlsFiles.trusting(account.resolve("ca.crt")));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {authority.trustManager()}, null);
        client = HttpClient.newBuilder().sslContext(tls).connectTimeout(TIMEOUT).build();
    }

    @Override
    public Secret read(String name) {
        Optional<JsonNode> stored =
                send(HttpRequest.newBuilder(location(name)).GET(), HTTP_NOT_FOUND);
        if (stored.isEmpty()) {
            return Secret.ABSENT;
        }
        Map<String, String> data = new TreeMap<>();
        for (var entry : stored.get().path("data").properties()) {
            byte[] value = Base64.getDecoder().decode(entry.getValue().asText());
            data.put(entry.getKey(), new String(value, UTF_8));
        }
        return new Secret(data, stored.get().at("/metadata/resourceVersion").asText());
    }

    @Override
    public boolean write(String name, Secret secret) {
        ObjectNode body = JSON.createObjectNode().put("apiVersion", "v1").put("kind", "Secret");
        ObjectNode metadata = body.putObject("metadata").put("name", fullName(name));
        metadata.putObject("labels").put("kvasir.io/generated-for", release);
        ObjectNode data = body.putObject("data");
        secret.data().forEach((key, value) -> data.put(key, value.getBytes(UTF_8)));
        boolean isNew = secret.version().isEmpty();
        if (!isNew) {
            metadata.put("resourceVersion", secret.version());
        }
        // A patch keeps the labels and annotations that others have added.
        HttpRequest.Builder request =
                HttpRequest.newBuilder(isNew ? URI.create(collection) : location(name))
                        .method(isNew ? "POST" : "PATCH", BodyPublishers.ofString(body.toString()))
                        .header(
                                "Content-Type",
                                isNew ? "application/json" : "application/merge-patch+json");
        boolean isWritten = send(request, HTTP_CONFLICT).isPresent();
        if (isWritten) {
            log.accept((isNew ? "Created" : "Updated") + " the secret " + fullName(name) + ".");
        }
        return isWritten;
    }

    private String fullName(String name) {
        return release + "-generated-" + name;
    }

    private URI location(String name) {
        return URI.create(collection + "/" + fullName(name));
    }

    /// Returns nothing if the response has the tolerated status.
    private Optional<JsonNode> send(HttpRequest.Builder builder, int tolerated) {
        try {
            // The kubelet replaces the token before it expires.
            String token = Files.readString(account.resolve("token")).strip();
            HttpRequest request =
                    builder.header("Authorization", "Bearer " + token).timeout(TIMEOUT).build();
            HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
            if (response.statusCode() == tolerated) {
                return Optional.empty();
            }
            if (response.statusCode() / 100 != 2) {
                throw new IOException(
                        "status " + response.statusCode() + ": " + response.body().strip());
            }
            return Optional.of(JSON.readTree(response.body()));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    new IOException("a request for " + collection + " failed: " + e, e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(new InterruptedIOException());
        }
    }

    @Override
    public void close() {
        client.close();
        authority.close();
    }
}
