package io.kvasir.routing;

import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.routing.control.ControlPlaneClient;
import io.kvasir.routing.node.Network;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.UnaryCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;

/// A standalone blocking client for the control plane's leader, for callers without a routing core.
public final class ControlPlaneCalls implements AutoCloseable {
    private static final Set<Status.Code> SILENCE =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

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

    /// @param isComplete no control plane was unreachable or silent
    public record Responses<R>(List<R> values, boolean isComplete) {}

    /// Makes an idempotent call to every control plane, leader or not. If they name others, it is
    /// made once more, to those too.
    public <Q, R> Responses<R> callAll(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        List<Channel> known = controlPlane.all();
        Responses<R> responses = call(known, method, request, timeout);
        List<Channel> learned = controlPlane.all();
        return learned.size() > known.size() ? call(learned, method, request, timeout) : responses;
    }

    private <Q, R> Responses<R> call(
            List<Channel> channels, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        List<R> values = new ArrayList<>();
        boolean isComplete = true;
        for (var call :
                channels.stream()
                        .map(each ->
                                UnaryCall.send(each, method, request, network.deadline(timeout)))
                        .toList()) {
            switch (network.await(call)) {
                case CallResult.Responded<R> responded -> values.add(responded.reply());
                case CallResult.Failed<R> failed ->
                        isComplete &= !SILENCE.contains(failed.status().getStatus().getCode());
            }
        }
        return new Responses<>(values, isComplete);
    }

    @Override
    public void close() {
        controlPlane.close();
        timer.shutdown();
    }
}
