package io.kvasir.launcher;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.router.auth.CredentialsFile;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/// A client of a local server's HTTP port, for readiness checks and metrics.
///
/// @param settings of the server, for the certificates to trust
/// @param logsIn whether requests carry the key in `dynamodb-credentials`
record AdminPort(URI address, SettingsFile settings, boolean logsIn) {
    private static final Duration TLS_POLL_INTERVAL = Duration.ofMillis(250);
    private static final int PROBE_MILLIS = 2000;
    private static final int METRICS_MILLIS = 20_000;

    /// Each HTTPS probe costs a starting server a full handshake.
    Duration pollInterval() {
        return isSecure() ? TLS_POLL_INTERVAL : BackgroundProcess.POLL_INTERVAL;
    }

    /// @param path of a readiness check
    /// @return empty if it passes
    Optional<String> notReady(String path) {
        try {
            HttpURLConnection connection = connection(path, PROBE_MILLIS);
            if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
                return Optional.empty();
            }
            try (InputStream reason = connection.getErrorStream()) {
                return Optional.of(
                        reason == null
                                ? "HTTP " + connection.getResponseCode()
                                : new String(reason.readAllBytes(), StandardCharsets.UTF_8)
                                        .strip());
            }
        } catch (SSLException e) {
            return Optional.of("TLS failed: " + e.getMessage());
        } catch (IOException e) {
            return Optional.of("does not answer");
        }
    }

    /// The sum over the samples that have all these labels; empty if there is none.
    OptionalDouble metric(String metric, List<String> labels) {
        try (InputStream text = connection("/metrics", METRICS_MILLIS).getInputStream()) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(metric + "{") || line.startsWith(metric + " "))
                    .filter(line -> labels.stream().allMatch(line::contains))
                    .mapToDouble(
                            line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .reduce(Double::sum);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isSecure() {
        return address.getScheme().equals("https");
    }

    private HttpURLConnection connection(String path, int timeoutMillis) throws IOException {
        URI url = address.resolve(path);
        HttpURLConnection connection =
                isSecure()
                        ? secure(url, settings.load(Map.of()))
                        : (HttpURLConnection) url.toURL().openConnection();
        if (logsIn) {
            settings.find("dynamodb-credentials")
                    .map(Path::of)
                    .map(CredentialsFile::read)
                    .orElse(Map.of())
                    .forEach((id, secret) ->
                            connection.setRequestProperty(
                                    "Authorization",
                                    "Basic "
                                            + Base64.getEncoder()
                                                    .encodeToString(
                                                            (id + ":" + secret)
                                                                    .getBytes(
                                                                            StandardCharsets
                                                                                    .UTF_8))));
        }
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        return connection;
    }

    /// Trusts the server's authority, or its certificate if it has none. The files are read each
    /// time, because they may be rotated.
    private static HttpURLConnection secure(URI url, Settings settings) throws IOException {
        TlsFiles trusted =
                settings.optionalPath("tls-authority")
                        .or(() -> settings.optionalPath("tls-certificate"))
                        .or(() -> settings.optionalPath("client-tls-certificate"))
                        .map(TlsFiles::trusting)
                        .orElse(TlsFiles.NONE);
        try (TlsMaterial material = TlsMaterial.load(trusted)) {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {material.trustManager()}, null);
            HttpsURLConnection connection = (HttpsURLConnection) url.toURL().openConnection();
            connection.setSSLSocketFactory(context.getSocketFactory());
            // No later request could reuse it: the JDK pools connections by socket factory.
            connection.setRequestProperty("Connection", "close");
            return connection;
        } catch (GeneralSecurityException | InvalidArgumentException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }
}
