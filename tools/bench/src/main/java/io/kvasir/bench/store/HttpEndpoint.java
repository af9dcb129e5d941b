package io.kvasir.bench.store;

import io.kvasir.client.transport.Credentials;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// The address of a DynamoDB port.
///
/// @param address `host:port`
/// @param trust the verifier of its certificate; empty for plain text
/// @param user the key that signs requests; empty if the endpoint does not verify signatures
public record HttpEndpoint(
        String address, Optional<TrustManager> trust, Optional<Credentials> user) {
    /// The access key with which benchmarks call their own temporary clusters.
    public static final Credentials KEY = new Credentials("bench", "bench-secret-key");

    URI url() {
        return URI.create((trust.isPresent() ? "https://" : "http://") + address);
    }

    Optional<SSLContext> tls() {
        return trust.map(verifier -> {
            try {
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(null, new TrustManager[] {verifier}, null);
                return context;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
