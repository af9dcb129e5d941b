package io.kvasir.runtime.tls;

import io.grpc.ChannelCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import java.io.UncheckedIOException;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/// An implementation of TLS.
///
/// BoringSSL needs less CPU time, but its native library may not load, and it supports fewer keys.
/// It can neither present nor verify an Ed25519 key, and cannot verify a P-521 key. So it is used
/// only where all keys of a handshake are known to fit:
///
/// - On a port for clients, only the server has a key, and that key decides.
/// - The machines of `kvasir start` all have P-256 keys.
/// - Separate servers and other regions may have any key, so connections with them use the JDK.
///
/// Netty and gRPC prefer BoringSSL whenever it loads. A server's connection to a peer with an
/// unknown key must therefore take its credentials from [#JDK].
///
/// Native memory does not grow with reloads. A context asks its key and trust managers in each
/// handshake, so it is never replaced, and it is freed with its Java object. A connection's engine
/// is freed when the connection closes.
public enum TlsProvider {
    BORINGSSL(SslProvider.OPENSSL),
    JDK(SslProvider.JDK);

    private static final int BORINGSSL_RSA_BITS_MAX = 8192;

    /// The current and the previous key, which are all that a key manager offers.
    private static final int PARSED_KEYS_MAX = 2;

    /// The size of the client's session cache. It needs a limit, because BoringSSL's client
    /// receives more session tickets than it uses.
    private static final int CLIENT_SESSIONS_MAX = 256;

    private final SslProvider netty;

    TlsProvider(SslProvider netty) {
        this.netty = netty;
    }

    /// This provider if it can present the key, and otherwise the JDK. The first call for BoringSSL
    /// loads its library.
    TlsProvider orFallback(PublicKey own) {
        return this == BORINGSSL && fitsBoringSsl(own) && OpenSsl.isAvailable() ? BORINGSSL : JDK;
    }

    private static boolean fitsBoringSsl(PublicKey key) {
        return key instanceof RSAPublicKey rsa
                ? rsa.getModulus().bitLength() <= BORINGSSL_RSA_BITS_MAX
                : key.getAlgorithm().equals("EC");
    }

    SslContextBuilder server(KeyManager key) {
        return SslContextBuilder.forServer(keys(key)).sslProvider(netty);
    }

    /// The credentials for gRPC channels.
    public ChannelCredentials credentials(KeyManager key, TrustManager trust) {
        return NettySslContextChannelCredentials.create(
                build(
                        GrpcSslContexts.configure(SslContextBuilder.forClient(), netty)
                                .keyManager(keys(key))
                                .trustManager(trust)
                                .sessionCacheSize(CLIENT_SESSIONS_MAX)));
    }

    /// Without the cache, BoringSSL would parse the key and its certificates in each handshake.
    private KeyManagerFactory keys(KeyManager key) {
        KeyManagerFactory keys = new KeyManagerFactoryWrapper(key);
        return this == JDK ? keys : new OpenSslCachingX509KeyManagerFactory(keys, PARSED_KEYS_MAX);
    }

    static SslContext build(SslContextBuilder context) {
        try {
            return context.build();
        } catch (SSLException e) {
            throw new UncheckedIOException("cannot set up TLS", e);
        }
    }
}
