package io.kvasir.runtime.tls;

import io.kvasir.proto.tls.TlsMaterial;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS contexts of a port, at most one per provider. Each connection chooses again, because a
/// reload can change the type of the key.
final class PortContexts {
    private static final Logger LOG = LoggerFactory.getLogger(PortContexts.class);

    private final String port;
    private final TlsMaterial material;
    private final TlsProvider preferred;
    private final Consumer<SslContextBuilder> options;
    private final Map<TlsProvider, SslContext> contexts = new ConcurrentHashMap<>();

    PortContexts(
            String port,
            TlsMaterial material,
            TlsProvider preferred,
            Consumer<SslContextBuilder> options) {
        this.port = port;
        this.material = material;
        this.preferred = preferred;
        this.options = options;
        if (!material.chain().isEmpty()) {
            // The library loads now, and not on a network thread.
            var _ = current();
        }
    }

    SslContext current() {
        return contexts.computeIfAbsent(
                preferred.orFallback(material.chain().getFirst().getPublicKey()), this::create);
    }

    private SslContext create(TlsProvider provider) {
        LOG.info("The {} port uses {}", port, describe(provider));
        SslContextBuilder context = provider.server(material.keyManager());
        options.accept(context);
        return TlsProvider.build(context);
    }

    private String describe(TlsProvider provider) {
        if (provider == TlsProvider.BORINGSSL) {
            return "BoringSSL";
        }
        if (preferred == TlsProvider.JDK) {
            return "the JDK's TLS";
        }
        return "the JDK's TLS, because BoringSSL "
                + (OpenSsl.isAvailable()
                        ? "does not support its key"
                        : "did not load: " + OpenSsl.unavailabilityCause().getMessage());
    }
}
