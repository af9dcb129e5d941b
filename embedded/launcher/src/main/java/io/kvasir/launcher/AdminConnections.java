package io.kvasir.launcher;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/// HTTPS connections to the admin port of a local server.
final class AdminConnections {
    private AdminConnections() {}

    /// Trusts the server's authority, or its certificate if it has none. The files are read each
    /// time, because they may be rotated.
    static HttpURLConnection secure(URI url, Path settingsFile) throws IOException {
        Settings settings = Settings.load(Optional.of(settingsFile), Map.of(), Map.of());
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
