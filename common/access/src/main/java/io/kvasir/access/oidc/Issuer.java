package io.kvasir.access.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.net.InetAddresses;
import io.kvasir.access.syntax.StrictJson;
import io.kvasir.files.TimedFiles;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// An OpenID Connect issuer of the users file. Requests to it block, are limited in time and size,
/// and follow no redirects. Its files are read for each request, because they rotate.
///
/// @param url the `iss` claim of its tokens
/// @param keysUrl replaces the `jwks_uri` of its discovery document
/// @param authority a PEM file that replaces the JVM's certificate authorities
/// @param tokenFile a bearer token for reading its documents, which Kubernetes requires
public record Issuer(
        String url, Optional<URI> keysUrl, Optional<Path> authority, Optional<Path> tokenFile) {
    static final int RESPONSE_BYTES_MAX = 256 << 10;
    static final int RESPONSE_SECONDS_MAX = 5;
    private static final int TOKEN_BYTES_MAX = 64 << 10;
    private static final int AUTHORITY_BYTES_MAX = 4 << 20;

    /// @throws InvalidArgumentException if a member is invalid
    public static Issuer parse(JsonNode node) {
        StrictJson.allowOnly(node, "the issuer", "url", "keysUrl", "authority", "tokenFile");
        String url = StrictJson.text(node.path("url"), "url");
        Optional<URI> keysUrl = optional(node, "keysUrl").map(text -> secureUrl(text, "keysUrl"));
        if (keysUrl.isEmpty()) {
            var _ = secureUrl(url, "url");
        }
        return new Issuer(
                url,
                keysUrl,
                optional(node, "authority").map(Path::of),
                optional(node, "tokenFile").map(Path::of));
    }

    /// Returns the condition key of its tokens' subject, as IAM names it.
    public String subjectKey() {
        return url.replaceFirst("^https?://", "") + ":sub";
    }

    static Optional<String> optional(JsonNode node, String member) {
        return Optional.ofNullable(node.get(member)).map(value -> StrictJson.text(value, member));
    }

    /// @throws InvalidArgumentException unless the URL uses HTTPS, or HTTP on loopback
    static URI secureUrl(String text, String field) {
        try {
            URI url = new URI(text);
            String host = url.getHost();
            if (host != null
                    && url.getPort() <= Character.MAX_VALUE
                    && ("https".equals(url.getScheme())
                            || ("http".equals(url.getScheme()) && isLoopback(host)))) {
                return url;
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw new InvalidArgumentException(
                "%s '%s' must be an https URL, or an http URL on loopback".formatted(field, text));
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost")
                || (InetAddresses.isUriInetAddress(host)
                        && InetAddresses.forUriString(host).isLoopbackAddress());
    }

    /// Returns the key set as JSON. A discovery document cannot point to another server.
    String keys() throws IOException {
        if (keysUrl.isPresent()) {
            return get(keysUrl.get());
        }
        URI found = endpoint("jwks_uri");
        if (!found.resolve("/").equals(URI.create(url).resolve("/"))) {
            throw new IOException(
                    "its jwks_uri " + found + " is on another server; to trust it, set keysUrl");
        }
        return get(found);
    }

    /// Returns a URL of the discovery document.
    URI endpoint(String member) throws IOException {
        return endpoint(discovery(), member);
    }

    URI endpoint(JsonNode discovery, String member) throws IOException {
        try {
            return secureUrl(discovery.path(member).asText(), member);
        } catch (InvalidArgumentException e) {
            throw new IOException("its discovery document: " + e.getMessage(), e);
        }
    }

    JsonNode discovery() throws IOException {
        String location = url.replaceFirst("/$", "") + "/.well-known/openid-configuration";
        try {
            JsonNode document = StrictJson.parse(get(secureUrl(location, "url")));
            if (!document.path("issuer").asText().equals(url)) {
                throw new IOException(location + " names another issuer");
            }
            return document;
        } catch (InvalidArgumentException e) {
            throw new IOException(location + ": " + e.getMessage(), e);
        }
    }

    private String get(URI location) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(location);
        if (tokenFile.isPresent()) {
            request.header("Authorization", "Bearer " + token(tokenFile.get()));
        }
        HttpResponse<String> response = send(request.build());
        if (response.statusCode() != 200) {
            throw new IOException(location + " returned the status " + response.statusCode());
        }
        return response.body();
    }

    /// Rejects any other content, such as a private key.
    private static String token(Path file) throws IOException {
        byte[] bytes = TimedFiles.read(file, TOKEN_BYTES_MAX + 1);
        String token = new String(bytes, UTF_8).strip();
        if (!token.matches("[!-~]+") || bytes.length > TOKEN_BYTES_MAX) {
            throw new IOException(file + " must hold one token");
        }
        return token;
    }

    HttpResponse<String> send(HttpRequest request) throws IOException {
        HttpClient client =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(tls())
                        .build();
        try {
            return client.sendAsync(
                            request,
                            BodyHandlers.limiting(BodyHandlers.ofString(), RESPONSE_BYTES_MAX))
                    .get(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(request.uri() + ": " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(
                    request.uri() + " did not respond within " + RESPONSE_SECONDS_MAX + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            client.shutdownNow();
        }
    }

    private SSLContext tls() throws IOException {
        try {
            if (authority.isEmpty()) {
                return SSLContext.getDefault();
            }
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            try (InputStream in =
                    new ByteArrayInputStream(
                            TimedFiles.read(authority.get(), AUTHORITY_BYTES_MAX))) {
                for (Certificate each :
                        CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                    store.setCertificateEntry("authority-" + store.size(), each);
                }
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return tls;
        } catch (GeneralSecurityException e) {
            throw new IOException("the authority is invalid: " + e.getMessage(), e);
        }
    }
}
