package io.kvasir.runtime.http;

import io.kvasir.model.cluster.Deployment;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.rpc.InProcessPort;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PortTls;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Optional;
import java.util.function.Supplier;

/// The process around a server. A separate server has its own certificates, HTTP port and event
/// loops, while those of `kvasir start` share their machine's.
public interface ServerHost {
    ServerHost SEPARATE =
            new ServerHost() {
                @Override
                public Optional<MemberTls> memberTls() {
                    return Optional.empty();
                }

                @Override
                public Optional<InProcessPort> inProcess() {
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

    /// Only the machines of `kvasir start` identify each other as members.
    default Deployment deployment() {
        return memberTls().isPresent() ? Deployment.MACHINES : Deployment.SEPARATE_SERVERS;
    }

    /// The port on which the router calls the node, with the event loops of both. Empty for a
    /// separate server.
    Optional<InProcessPort> inProcess();

    /// Returns the shared event loops, or starts some that close with `parts`.
    default NetworkThreads networkThreads(Closing parts) {
        return inProcess()
                .map(InProcessPort::threads)
                .orElseGet(() -> parts.add(NetworkThreads.start()));
    }

    /// Publishes the server's metrics, readiness and pages, as [AdminServer] does.
    HttpPort serve(
            String host,
            int port,
            PrometheusMeterRegistry registry,
            Supplier<Optional<String>> notReady,
            Page.Source pages,
            PortTls tls);
}
