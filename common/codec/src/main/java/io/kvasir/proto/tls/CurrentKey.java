package io.kvasir.proto.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// A key manager whose key and certificate can be replaced. A handshake fetches the two in separate
/// calls, so each pair has its own alias, and the previous pair stays available.
final class CurrentKey extends X509ExtendedKeyManager {
    private record Pair(String alias, PrivateKey key, List<X509Certificate> chain) {
        @Override
        public String toString() {
            return alias;
        }
    }

    /// Newest first.
    private volatile List<Pair> pairs = List.of();

    private long generation;

    synchronized void set(PrivateKey key, List<X509Certificate> chain) {
        Pair pair = new Pair("key-" + generation++, key, chain);
        pairs = Stream.concat(Stream.of(pair), pairs.stream().limit(1)).toList();
    }

    List<X509Certificate> chain() {
        return pairs.stream().findFirst().map(Pair::chain).orElse(List.of());
    }

    private Optional<String> alias(String... types) {
        return pairs.stream()
                .findFirst()
                .filter(pair -> Arrays.asList(types).contains(pair.key().getAlgorithm()))
                .map(Pair::alias);
    }

    private Optional<Pair> pair(String alias) {
        return pairs.stream().filter(pair -> pair.alias().equals(alias)).findFirst();
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return pair(alias).map(Pair::key).orElse(null);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return pair(alias).map(pair -> pair.chain().toArray(X509Certificate[]::new)).orElse(null);
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
        return alias(type).stream().toArray(String[]::new);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return alias(types).orElse(null);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] types, Principal[] issuers, SSLEngine engine) {
        return alias(types).orElse(null);
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
        return alias(type).stream().toArray(String[]::new);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return alias(type).orElse(null);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String type, Principal[] issuers, SSLEngine engine) {
        return alias(type).orElse(null);
    }
}
