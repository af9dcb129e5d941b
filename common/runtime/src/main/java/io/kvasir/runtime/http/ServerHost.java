package io.kvasir.runtime.http;

import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PortTls;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Optional;
import java.util.function.Supplier;

/// The process around a server. A separate server has its own certificates and HTTP port, while
/// those of `kvasir start` share their machine's.
public interface ServerHost {
    ServerHost SEPARATE =
            new ServerHost() {
                @Override
                public Optional<MemberTls> memberTls() {
                    return Optional.empty();
                }

                @Override
                public HttpPort serve(
                        String host,
                        int port,
                        PrometheusMeterRegistry registry,
                        Supplier<Optional<String>> notReady,
                        Page.Source pages,
                        PortTls tls) {
                    AdminServer server =
                            AdminServer.start(host, port, registry, notReady, pages, tls);
                    return new HttpPort(server.port(), server::close);
                }
            };

    /// A server's use of an HTTP port.
    record HttpPort(int port, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    /// Empty if the server's TLS settings apply.
    Optional<MemberTls> memberTls();

    /// Publishes the server's metrics, readiness and pages, as [AdminServer] does.
    HttpPort serve(
            String host,
            int port,
            PrometheusMeterRegistry registry,
            Supplier<Optional<String>> notReady,
            Page.Source pages,
            PortTls tls);
}
