package io.kvasir.chaos.tls;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.launcher.ServerProcess;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A port on which one of a run's servers speaks HTTP/2: any but `http-port`.
public record Port(ServerProcess server, String setting) {
    private static final long CONNECT_SECONDS_MAX = 60;

    public static List<Port> of(List<ServerProcess> servers) {
        return servers.stream()
                .flatMap(server -> settings(server).map(setting -> new Port(server, setting)))
                .toList();
    }

    private static Stream<String> settings(ServerProcess server) {
        return switch (server.role()) {
            case CONTROL_PLANE -> Stream.of("grpc-port", "raft-port");
            case NODE -> Stream.of("storage-port", "raft-port");
            case ROUTER -> Stream.of("grpc-port", "dynamodb-port");
        };
    }

    /// Whether the port requires a client certificate.
    public boolean isInternal() {
        return server.role() != ServerProcess.Role.ROUTER;
    }

    /// Whether a new connection receives the server's HTTP/2 settings. The TLS handshake alone
    /// proves nothing: in TLS 1.3 a client finishes it before the server checks its certificate.
    ///
    /// @throws IllegalStateException if the connection is neither established nor closed in time
    public boolean accepts(ChannelCredentials credentials) throws InterruptedException {
        int port = Integer.parseInt(server.setting(setting));
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(server.host(), port, credentials).build();
        try {
            ConnectivityState state = channel.getState(/* requestConnection= */ true);
            while (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
                CountDownLatch changed = new CountDownLatch(1);
                channel.notifyWhenStateChanged(state, changed::countDown);
                if (!changed.await(CONNECT_SECONDS_MAX, TimeUnit.SECONDS)) {
                    throw new IllegalStateException(this + " does not respond");
                }
                state = channel.getState(/* requestConnection= */ false);
            }
            return state == ConnectivityState.READY;
        } finally {
            channel.shutdownNow();
        }
    }

    @Override
    public String toString() {
        return setting + " of " + server.name();
    }
}
