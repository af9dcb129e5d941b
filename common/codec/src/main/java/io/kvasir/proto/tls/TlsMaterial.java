package io.kvasir.proto.tls;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A key, its certificate and the trusted authorities, reloaded from their files every 10 seconds.
/// If any file is invalid, the last valid set stays in use. Changes apply to new connections.
public final class TlsMaterial implements AutoCloseable {
    /// The credentials of a channel without TLS.
    public static final ChannelCredentials PLAIN_TEXT = InsecureChannelCredentials.create();

    private static final Logger LOG = LoggerFactory.getLogger(TlsMaterial.class);
    private static final Duration RELOAD_PERIOD = Duration.ofSeconds(10);
    private static final long FIRST_READ_SECONDS = 5;

    /// The authentication type that the JDK passes to trust managers in TLS 1.3.
    private static final String AUTHENTICATION_TYPE = "UNKNOWN";

    private record Content(Optional<Pem> certificate, Optional<Pem> key, Optional<Pem> authority) {
        static Content read(TlsFiles files) {
            return new Content(
                    files.certificate().map(Pem::read),
                    files.key().map(Pem::read),
                    files.authority().map(Pem::read));
        }
    }

    private final TlsFiles files;
    private final Optional<Role> role;
    private final boolean checksDates;
    private final CurrentKey key = new CurrentKey();
    private final AtomicLong reloadFailures = new AtomicLong();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile X509ExtendedTrustManager trust;
    private Content loaded;
    private volatile String loggedFailure = "";
    private volatile BiFunction<X509Certificate, X509Certificate, Optional<String>> renewalCheck =
            (current, next) -> Optional.empty();
    private List<String> loggedWarnings = List.of();

    private TlsMaterial(TlsFiles files, Optional<Role> role, boolean checksDates, Content first) {
        this.checksDates = checksDates;
        this.files = files;
        this.role = role;
        use(first);
        logWarnings();
    }

    /// @throws InvalidArgumentException if a file is unreadable or malformed, the key does not
    ///   match the certificate, or the certificate is outside its validity period
    public static TlsMaterial load(TlsFiles files) {
        return load(files, Optional.empty(), RELOAD_PERIOD);
    }

    /// Like `load(files)`, and also rejects a certificate that peers with the same authorities
    /// would not accept in this role.
    public static TlsMaterial load(TlsFiles files, Role role) {
        return load(files, Optional.of(role), RELOAD_PERIOD);
    }

    /// Loads the files of a machine whose peers check only its key. Only [#reload] reads them
    /// again.
    public static TlsMaterial loadIgnoringDates(TlsFiles files) {
        return new TlsMaterial(files, Optional.empty(), false, Content.read(files));
    }

    static TlsMaterial load(TlsFiles files, Optional<Role> role, Duration period) {
        TlsMaterial material = new TlsMaterial(files, role, true, Content.read(files));
        inBackground(() -> material.reloadEvery(period));
        return material;
    }

    /// Loads a certificate that its server can start without. If the files are invalid, or reading
    /// them hangs, the result has no certificate and [#isStale], until a reload succeeds.
    public static TlsMaterial loadWhenValid(TlsFiles files) {
        TlsMaterial material =
                new TlsMaterial(files, Optional.empty(), true, Content.read(TlsFiles.NONE));
        material.loggedFailure = "not read yet";
        CompletableFuture<Boolean> tried = new CompletableFuture<>();
        inBackground(() -> {
            material.reload();
            tried.complete(true);
            material.reloadEvery(RELOAD_PERIOD);
        });
        if (!tried.completeOnTimeout(false, FIRST_READ_SECONDS, TimeUnit.SECONDS).join()) {
            LOG.warn(
                    "Starting without {}, which cannot be read yet",
                    files.certificate().orElseThrow());
        }
        return material;
    }

    private static void inBackground(Runnable reloads) {
        Thread.ofPlatform().daemon().name("kvasir-tls-reload").start(reloads);
    }

    private void reloadEvery(Duration period) {
        try {
            while (!closed.await(period.toMillis(), TimeUnit.MILLISECONDS)) {
                reload();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Reads the files now. A failure is counted and logged. Handshakes do not wait for this.
    public synchronized void reload() {
        try {
            Content content = Content.read(files);
            if (!content.equals(loaded)) {
                use(content);
                LOG.info(
                        "Reloaded the TLS files {}",
                        Stream.of(files.certificate(), files.key(), files.authority())
                                .flatMap(Optional::stream)
                                .toList());
            }
            loggedFailure = "";
        } catch (RuntimeException e) {
            reloadFailures.incrementAndGet();
            String failure = String.valueOf(e.getMessage());
            if (!failure.equals(loggedFailure)) {
                LOG.warn("Keeping the previous certificates: {}", failure);
                loggedFailure = failure;
            }
        }
        logWarnings();
    }

    /// @param check given the current and a reloaded certificate, returns a reason to reject the
    ///   latter
    public void checkRenewals(
            BiFunction<X509Certificate, X509Certificate, Optional<String>> check) {
        renewalCheck = check;
    }

    private void logWarnings() {
        List<String> current = warnings(Instant.now());
        current.stream().filter(each -> !loggedWarnings.contains(each)).forEach(LOG::warn);
        loggedWarnings = current;
    }

    /// The JDK does not check the validity of an authority, so nothing else would reveal its
    /// expiry.
    List<String> warnings(Instant now) {
        return files.authority().stream()
                .flatMap(file ->
                        Stream.of(trust.getAcceptedIssuers())
                                .filter(authority -> expiry(authority).isBefore(now))
                                .map(authority ->
                                        "The authority %s in %s expired at %s. Kvasir still trusts it, but other TLS clients do not; rotate it (docs/TLS.md)"
                                                .formatted(
                                                        authority.getSubjectX500Principal(),
                                                        file,
                                                        expiry(authority))))
                .toList();
    }

    private void use(Content content) {
        X509ExtendedTrustManager authorities = trusting(content.authority());
        if (content.certificate().isPresent()) {
            Pem certificate = content.certificate().get();
            List<X509Certificate> chain = certificate.certificates();
            PrivateKey secret =
                    content.key().orElseThrow().privateKey(chain.getFirst().getPublicKey());
            if (checksDates) {
                requireValidNow(certificate, chain.getFirst());
            }
            role.ifPresent(own -> requireAccepted(certificate, own, authorities));
            Optional<String> objection =
                    key.chain().stream()
                            .findFirst()
                            .flatMap(current -> renewalCheck.apply(current, chain.getFirst()));
            if (objection.isPresent()) {
                throw certificate.invalid(objection.get());
            }
            key.set(secret, chain);
        }
        trust = authorities;
        loaded = content;
    }

    private static void requireValidNow(Pem file, X509Certificate certificate) {
        try {
            certificate.checkValidity();
        } catch (CertificateException e) {
            throw file.invalid(
                    "has an expired or future certificate, valid from "
                            + certificate.getNotBefore().toInstant()
                            + " to "
                            + expiry(certificate));
        }
    }

    private static void requireAccepted(Pem file, Role role, X509ExtendedTrustManager authorities) {
        X509Certificate[] chain = file.certificates().toArray(X509Certificate[]::new);
        CurrentTrust peer = new CurrentTrust(() -> authorities, Optional.of(role));
        try {
            peer.checkClientTrusted(chain, AUTHENTICATION_TYPE);
            if (role == Role.MEMBER) {
                peer.checkServerTrusted(chain, AUTHENTICATION_TYPE);
            }
        } catch (CertificateException e) {
            throw file.invalid(
                    "is not a "
                            + role.unit()
                            + " certificate of the configured authority: "
                            + e.getMessage());
        }
    }

    private static X509ExtendedTrustManager trusting(Optional<Pem> authority) {
        try {
            KeyStore store = null;
            if (authority.isPresent()) {
                store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                for (X509Certificate certificate : authority.get().certificates()) {
                    store.setCertificateEntry("authority-" + store.size(), certificate);
                }
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot create a trust store", e);
        }
    }

    public X509ExtendedKeyManager keyManager() {
        return key;
    }

    /// A trust manager that accepts every certificate of the authorities.
    public X509ExtendedTrustManager trustManager() {
        return new CurrentTrust(() -> trust, Optional.empty());
    }

    /// A trust manager that accepts only certificates with the rights of a role.
    public X509ExtendedTrustManager trustManager(Role required) {
        return new CurrentTrust(() -> trust, Optional.of(required));
    }

    /// The credentials for channels to routers.
    public ChannelCredentials credentials() {
        return TlsChannelCredentials.newBuilder()
                .keyManager(key)
                .trustManager(trustManager())
                .build();
    }

    /// The credentials for channels to nodes and control planes. A router's certificate cannot
    /// impersonate those, even on the same host.
    public ChannelCredentials memberCredentials() {
        return TlsChannelCredentials.newBuilder()
                .keyManager(key)
                .trustManager(trustManager(Role.MEMBER))
                .build();
    }

    /// The earliest expiry in the certificate chain; empty without a certificate.
    public Optional<Instant> certificateExpiry() {
        return key.chain().stream().map(TlsMaterial::expiry).min(Comparator.naturalOrder());
    }

    /// The earliest expiry in the authority file; empty without that file.
    public Optional<Instant> authorityExpiry() {
        return files.authority().isEmpty()
                ? Optional.empty()
                : Stream.of(trust.getAcceptedIssuers())
                        .map(TlsMaterial::expiry)
                        .min(Comparator.naturalOrder());
    }

    private static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /// The certificate in use, followed by its issuers; empty without a certificate.
    public List<X509Certificate> chain() {
        return key.chain();
    }

    /// Whether the last reload rejected the files.
    public boolean isStale() {
        return !loggedFailure.isEmpty();
    }

    public long reloadFailures() {
        return reloadFailures.get();
    }

    /// Stops reloading. The loaded material remains usable.
    @Override
    public void close() {
        closed.countDown();
    }
}
