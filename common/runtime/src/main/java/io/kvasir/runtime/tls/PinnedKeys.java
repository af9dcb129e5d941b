package io.kvasir.runtime.tls;

import com.google.protobuf.ByteString;
import java.net.Socket;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

/// A trust manager that accepts a replaceable set of public keys. It ignores the rest of a
/// certificate: the handshake proves that the peer has the private key.
public final class PinnedKeys extends X509ExtendedTrustManager {
    private volatile Set<ByteString> fingerprints = Set.of();

    public void set(Collection<ByteString> accepted) {
        fingerprints = Set.copyOf(accepted);
    }

    public boolean contains(ByteString fingerprint) {
        return fingerprints.contains(fingerprint);
    }

    /// The SHA-256 of an encoded key or other content.
    public static ByteString fingerprint(byte[] content) {
        try {
            return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /// The fingerprint of the peer's key; empty before the handshake, or if it has shown none.
    public static Optional<ByteString> peer(SSLSession session) {
        try {
            return Optional.of(
                    fingerprint(session.getPeerCertificates()[0].getPublicKey().getEncoded()));
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        if (!contains(fingerprint(chain[0].getPublicKey().getEncoded()))) {
            throw new CertificateException("its key is not that of a member of the cluster");
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }
}
