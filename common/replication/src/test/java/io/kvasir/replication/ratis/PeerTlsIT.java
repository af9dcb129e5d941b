package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.ratis.transport.PeerTls;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the connections that a Raft server reports to [PeerTls].
class PeerTlsIT {
    private static final String PASSWORD = "password";

    @TempDir Path root;

    /// The actions that close the open connections, at each of their ends.
    private final Set<Runnable> outgoing = ConcurrentHashMap.newKeySet();

    private final Set<Runnable> incoming = ConcurrentHashMap.newKeySet();

    @Test
    void theCallerCanCloseEveryConnectionIncludingThoseForVotes() throws Exception {
        Optional<PeerTls> tls = Optional.of(tls(key()));
        try (TestCluster cluster = TestCluster.of(2, root, config -> config.withTls(tls))) {
            cluster.write("elected and replicated");
            List<Runnable> accepted = List.copyOf(incoming);
            assertThat(accepted).hasSizeGreaterThan(1);
            await().atMost(TestCluster.LONG)
                    .untilAsserted(() -> {
                        outgoing.forEach(Runnable::run);
                        assertThat(incoming).doesNotContainAnyElementsOf(accepted);
                    });
        }
    }

    private PeerTls tls(KeyManager key) {
        return new PeerTls(
                key,
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0],
                true,
                true,
                _ -> {},
                (_, _) -> {},
                (session, close) -> {
                    // At the accepting end, the host is null, or empty if the session is resumed.
                    boolean isOutgoing = "127.0.0.1".equals(session.getPeerHost());
                    Set<Runnable> open = isOutgoing ? outgoing : incoming;
                    open.add(close);
                    return () -> open.remove(close);
                });
    }

    private KeyManager key() throws Exception {
        Path store = root.resolve("key.p12");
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
        return keys.getKeyManagers()[0];
    }
}
