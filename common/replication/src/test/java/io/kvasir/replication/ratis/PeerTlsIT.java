package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.replication.ratis.transport.PeerTls;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the connections that a Raft server reports to [PeerTls].
class PeerTlsIT {
    private static final String PASSWORD = "password";

    @TempDir Path root;

    /// The actions that close the open connections, at each of their ends.
    private final Set<Runnable> outgoing = ConcurrentHashMap.newKeySet();

    private final Set<Runnable> incoming = ConcurrentHashMap.newKeySet();

    private final List<SSLSession> sessions = new CopyOnWriteArrayList<>();
    private volatile boolean rejectsAll;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theCallerCanCloseEveryConnectionIncludingThoseForVotes(boolean boringSsl)
            throws Exception {
        Optional<PeerTls> tls = Optional.of(tls(key("own"), boringSsl));
        try (TestCluster cluster = TestCluster.of(2, root, config -> config.withTls(tls))) {
            cluster.write("elected and replicated");
            List<Runnable> accepted = List.copyOf(incoming);
            assertThat(accepted).hasSizeGreaterThan(1);
            await().atMost(TestCluster.LONG)
                    .untilAsserted(() -> {
                        outgoing.forEach(Runnable::run);
                        assertThat(incoming).doesNotContainAnyElementsOf(accepted);
                    });
            assertThat(sessions)
                    .allMatch(each -> each.getClass().getName().contains(".netty.") == boringSsl);
        }
    }

    /// The JDK resumes a session only within a second, so the steps repeat until it has done that.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theCallerSeesThePeerOfAResumedSessionAndCanRejectIt(boolean boringSsl) throws Exception {
        X509ExtendedKeyManager key = key("own");
        Optional<PeerTls> tls = Optional.of(tls(key, boringSsl));
        ReplaceableKey peer = new ReplaceableKey(key);
        SSLContext client = client(peer);
        try (TestCluster cluster = TestCluster.of(1, root, config -> config.withTls(tls))) {
            await().atMost(TestCluster.LONG)
                    .until(() -> {
                        rejectsAll = false;
                        peer.current = key;
                        assertThat(greeting(client, cluster)).isPresent();
                        sessions.clear();
                        rejectsAll = true;
                        // Without a key, only a resumed handshake can succeed.
                        peer.current = null;
                        assertThat(greeting(client, cluster)).isEmpty();
                        return !sessions.isEmpty();
                    });
            assertThat(sessions.getFirst().getPeerCertificates()).isEqualTo(chain(key));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void presentsAReloadedCertificate(boolean boringSsl) throws Exception {
        ReplaceableKey own = new ReplaceableKey(key("own"));
        Optional<PeerTls> tls = Optional.of(tls(own, boringSsl));
        try (TestCluster cluster = TestCluster.of(1, root, config -> config.withTls(tls))) {
            for (X509ExtendedKeyManager key : List.of(own.current, key("next"))) {
                own.current = key;
                assertThat(greeting(client(key), cluster).orElseThrow().getPeerCertificates())
                        .isEqualTo(chain(key));
            }
        }
    }

    private static SSLContext client(KeyManager key) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {key},
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        return context;
    }

    /// Connects to the only server; empty if it closes the connection before it speaks HTTP/2.
    private static Optional<SSLSession> greeting(SSLContext client, TestCluster cluster)
            throws IOException {
        int port = cluster.nodes.values().iterator().next().port;
        try (var socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout((int) TestCluster.LONG.toMillis());
            return socket.getInputStream().read() < 0
                    ? Optional.empty()
                    : Optional.of(socket.getSession());
        } catch (SSLException | SocketException e) {
            return Optional.empty();
        }
    }

    private static X509Certificate[] chain(X509ExtendedKeyManager key) {
        return key.getCertificateChain(key.chooseEngineServerAlias("EC", null, null));
    }

    private PeerTls tls(KeyManager key, boolean boringSsl) {
        assumeTrue(!boringSsl || OS.LINUX.isCurrentOs());
        return new PeerTls(
                key,
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0],
                boringSsl,
                true,
                true,
                _ -> {},
                (_, _) -> {},
                (session, close) -> {
                    // At the accepting end, the host is null, or empty if the session is resumed.
                    boolean isOutgoing = "127.0.0.1".equals(session.getPeerHost());
                    Set<Runnable> open = isOutgoing ? outgoing : incoming;
                    open.add(close);
                    sessions.add(session);
                    if (rejectsAll) {
                        close.run();
                    }
                    return () -> open.remove(close);
                },
                Optional.empty());
    }

    private X509ExtendedKeyManager key(String name) throws Exception {
        Path store = root.resolve(name + ".p12");
        Process keytool =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/keytool",
                                "-genkeypair",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=peer",
                                "-keystore",
                                store.toString(),
                                "-storepass",
                                PASSWORD)
                        .start();
        assertThat(keytool.waitFor()).isZero();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        char[] password = PASSWORD.toCharArray();
        keys.init(KeyStore.getInstance(store.toFile(), password), password);
        return (X509ExtendedKeyManager) keys.getKeyManagers()[0];
    }

    private static final class ReplaceableKey extends X509ExtendedKeyManager {
        /// Null to have no key.
        volatile X509ExtendedKeyManager current;

        ReplaceableKey(X509ExtendedKeyManager first) {
            current = first;
        }

        @Override
        public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
            return current.chooseEngineServerAlias(type, issuers, engine);
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return current == null ? null : current.chooseClientAlias(types, issuers, socket);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return current.getCertificateChain(alias);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return current.getPrivateKey(alias);
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return null;
        }
    }
}
