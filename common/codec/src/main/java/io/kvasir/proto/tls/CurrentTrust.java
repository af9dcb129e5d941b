package io.kvasir.proto.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A trust manager that verifies each peer against the current authorities, and optionally its
/// role.
final class CurrentTrust extends X509ExtendedTrustManager {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentTrust.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());
    private final Supplier<X509ExtendedTrustManager> current;
    private final Optional<Role> required;

    CurrentTrust(Supplier<X509ExtendedTrustManager> current, Optional<Role> required) {
        this.current = current;
        this.required = required;
    }

    private void checkRole(X509Certificate peer) throws CertificateException {
        if (required.isPresent() && !required.get().isGrantedTo(peer)) {
            throw new MissingRoleException(peer, required.get());
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return current.get().getAcceptedIssuers();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        current.get().checkClientTrusted(chain, type);
        checkRole(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        current.get().checkClientTrusted(chain, type, socket);
        checkRole(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        current.get().checkClientTrusted(chain, type, engine);
        checkRole(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        current.get().checkServerTrusted(chain, type);
        checkRole(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        current.get().checkServerTrusted(chain, type, socket);
        checkRole(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        try {
            current.get().checkServerTrusted(chain, type, engine);
            checkRole(chain[0]);
        } catch (CertificateException e) {
            if (required.isPresent()) {
                warn(engine, e);
            }
            throw e;
        }
    }

    /// Calls to members are retried and reported only as unavailable, which would hide the reason.
    private void warn(SSLEngine engine, CertificateException reason) {
        long now = System.nanoTime();
        long next = nextWarningNanos.get();
        if (now - next >= 0 && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
            LOG.warn(
                    "Rejected the certificate of {}:{}: {}",
                    engine.getPeerHost(),
                    engine.getPeerPort(),
                    String.valueOf(reason.getMessage()).replaceAll("\\p{Cntrl}", " "));
        }
    }
}
