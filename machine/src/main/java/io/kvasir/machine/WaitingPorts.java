package io.kvasir.machine;

import io.grpc.Server;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.kvasir.control.machine.JoinSecret;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.proto.internal.v1.MachineProbeResponse;
import io.kvasir.runtime.http.AdminServer;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.tls.PinnedKeys;
import io.kvasir.runtime.tls.PortTls;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The ports of an empty machine that waits for the others of its list.
final class WaitingPorts {
    private static final long CONNECTION_SECONDS_MAX = 60;
    private static final Page ALIVE = Page.text(200, "ok\n");

    /// Anyone can read it, so it names no addresses.
    private static final Page WAITING =
            Page.text(
                    503, "the machine is waiting to create or join a cluster; its log says why\n");

    private WaitingPorts() {}

    /// Opens the agent port, which serves only probes.
    static AutoCloseable agent(
            MachineSettings settings, JoinSecret secret, MachineProbeResponse response)
            throws IOException {
        ProbeService probes = new ProbeService();
        probes.publish(secret, response);
        PinnedKeys trusted = new PinnedKeys();
        trusted.set(List.of(secret.fingerprint()));
        Server server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(settings.bind(), settings.port(Port.AGENT)),
                                TlsServerCredentials.newBuilder()
                                        .keyManager(new ProbeKeys(secret))
                                        .trustManager(trusted)
                                        .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                                        .build())
                        .directExecutor()
                        .maxConnectionAge(CONNECTION_SECONDS_MAX, TimeUnit.SECONDS)
                        .addService(probes)
                        .build()
                        .start();
        return () -> server.shutdownNow().awaitTermination();
    }

    /// Opens the HTTP port. No authority has certified this machine yet, so it uses a throwaway
    /// key.
    static AdminServer http(MachineSettings settings) throws IOException {
        SslContext context =
                SslContextBuilder.forServer(new ProbeKeys(JoinSecrets.create())).build();
        PortTls tls =
                new PortTls() {
                    @Override
                    public void install(Channel channel) {
                        channel.pipeline().addLast(context.newHandler(channel.alloc()));
                    }

                    @Override
                    public void install(NettyServerBuilder server) {
                        server.sslContext(context);
                    }
                };
        return AdminServer.start(
                settings.bind(),
                settings.port(Port.HTTP),
                request -> Optional.of(request.path().equals("/healthz") ? ALIVE : WAITING),
                tls);
    }
}
