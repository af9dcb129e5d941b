package io.kvasir.proto.tls;

import io.kvasir.model.error.InvalidArgumentException;
import java.nio.file.Path;
import java.util.Optional;

/// The PEM files of one TLS endpoint.
///
/// @param certificate the endpoint's certificate, followed by any intermediate certificates
/// @param key the certificate's unencrypted private key
/// @param authority the trusted certificate authorities; empty for the JVM's trust store
public record TlsFiles(Optional<Path> certificate, Optional<Path> key, Optional<Path> authority) {
    public static final TlsFiles NONE =
            new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty());

    public TlsFiles {
        if (certificate.isPresent() != key.isPresent()) {
            throw new InvalidArgumentException(
                    "a TLS certificate and its key must be given together");
        }
    }

    public static TlsFiles of(Path certificate, Path key, Path authority) {
        return new TlsFiles(Optional.of(certificate), Optional.of(key), Optional.of(authority));
    }

    /// The files of a client that has no certificate.
    public static TlsFiles trusting(Path authority) {
        return new TlsFiles(Optional.empty(), Optional.empty(), Optional.of(authority));
    }
}
