package io.kvasir.machine;

import io.kvasir.control.machine.JoinSecret;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// A key manager that shows the join secret's key. That of a member shows the machine's own key
/// instead, unless the client asks for [#SERVER_NAME].
final class ProbeKeys extends X509ExtendedKeyManager {
    /// The name that probes send by SNI. It is never resolved.
    static final String SERVER_NAME = "join-secret.kvasir.invalid";

    private static final String ALIAS = "join-secret";
    private static final String TYPE = "EC";

    private final Supplier<Optional<JoinSecret>> secret;
    private final Optional<X509ExtendedKeyManager> member;

    ProbeKeys(JoinSecret secret) {
        this(() -> Optional.of(secret), Optional.empty());
    }

    /// If the secret changes during a handshake, that handshake fails, and the caller tries again.
    ProbeKeys(Supplier<Optional<JoinSecret>> secret, Optional<X509ExtendedKeyManager> member) {
        this.secret = secret;
        this.member = member;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String type, Principal[] issuers, SSLEngine engine) {
        if (member.isPresent() && !(isProbe(engine) && secret.get().isPresent())) {
            return member.get().chooseEngineServerAlias(type, issuers, engine);
        }
        return type.equals(TYPE) ? ALIAS : null;
    }

    private static boolean isProbe(SSLEngine engine) {
        return engine.getHandshakeSession() instanceof ExtendedSSLSession session
                && session.getRequestedServerNames().contains(new SNIHostName(SERVER_NAME));
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] types, Principal[] issuers, SSLEngine engine) {
        return List.of(types).contains(TYPE) ? ALIAS : null;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return ALIAS.equals(alias)
                ? secret.get().map(JoinSecret::key).orElse(null)
                : member.map(own -> own.getPrivateKey(alias)).orElse(null);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return ALIAS.equals(alias)
                ? secret.get().map(each -> new X509Certificate[] {each.certificate()}).orElse(null)
                : member.map(own -> own.getCertificateChain(alias)).orElse(null);
    }

    // Netty calls none of the methods below, because it has engines instead of sockets.

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return null;
    }
}
