package io.kvasir.routing;

import io.grpc.ChannelCredentials;
import io.grpc.MethodDescriptor;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.routing.control.ControlPlaneClient;
import io.kvasir.routing.node.Network;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/// A standalone blocking client for the control plane's leader, for callers without a routing core.
public final class ControlPlaneCalls implements AutoCloseable {
    private final Network network;
    private final ScheduledExecutorService timer;
    private final ControlPlaneClient controlPlane;

    /// Connects in plain text.
    public ControlPlaneCalls(List<String> addresses) {
        this(addresses, TlsMaterial.PLAIN_TEXT);
    }

    /// @param addresses `host:port` of the control planes
    public ControlPlaneCalls(List<String> addresses, ChannelCredentials credentials) {
        this(addresses, RoutingCore.ownNetwork("control-plane-timer", credentials));
    }

    public ControlPlaneCalls(List<String> addresses, Network network) {
        this.network = network;
        timer = network.timer();
        controlPlane =
                new ControlPlaneClient(
                        addresses,
                        network::connect,
                        RoutingConfig.BACKOFF_DEFAULT,
                        timer,
                        network.random());
    }

    /// Makes an idempotent call, such as a read or a write that names what it creates.
    ///
    /// @throws RequestFailedException if the call was rejected, or no leader responded in time
    public <Q, R> R repeat(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return network.await(controlPlane.call(method, request, false, network.deadline(timeout)));
    }

    @Override
    public void close() {
        controlPlane.close();
        timer.shutdown();
    }
}
