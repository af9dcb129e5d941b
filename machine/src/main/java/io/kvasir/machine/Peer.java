package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.kvasir.control.machine.Admissions;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.GetIncarnationRequest;
import io.kvasir.proto.internal.v1.Incarnation;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MachineAgentGrpc;
import io.kvasir.proto.internal.v1.MachineAgentGrpc.MachineAgentBlockingStub;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PinnedKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Another machine's agent.
///
/// @param address its `host:port`
/// @param keys the keys that may respond there
record Peer(String address, List<ByteString> keys) {
    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(4);

    /// The process that responds with a key, compared with an incarnation.
    enum Responder {
        SAME,
        OTHER,
        NONE
    }

    static Peer of(Machine machine) {
        return at(MachineAddresses.current(machine).getHost(), machine);
    }

    static Peer at(String host, Machine machine) {
        return new Peer(
                Admissions.agent(machine.getAddress().toBuilder().setHost(host).build()),
                List.of(machine.getKey()));
    }

    <R> StatusOr<R> call(
            MemberTls tls, Duration timeout, Function<MachineAgentBlockingStub, R> method) {
        return call(tls.credentialsFor(keys), timeout, method);
    }

    private <R> StatusOr<R> call(
            ChannelCredentials credentials,
            Duration timeout,
            Function<MachineAgentBlockingStub, R> method) {
        ManagedChannel channel = RoutingCore.channel(address, credentials).build();
        try {
            return StatusOr.fromValue(
                    method.apply(
                            MachineAgentGrpc.newBlockingStub(channel).withDeadlineAfter(timeout)));
        } catch (StatusRuntimeException e) {
            return StatusOr.fromStatus(e.getStatus());
        } finally {
            channel.shutdownNow();
        }
    }

    /// Calls the peers at once, and returns the responses of those that have given one.
    static <R> Map<Peer, R> callAll(
            Collection<Peer> peers,
            MemberTls tls,
            Duration timeout,
            Function<MachineAgentBlockingStub, R> method) {
        Map<Peer, CompletableFuture<StatusOr<R>>> calls = new LinkedHashMap<>();
        for (Peer each : peers) {
            calls.put(
                    each,
                    CompletableFuture.supplyAsync(
                            () -> each.call(tls, timeout, method), Thread::startVirtualThread));
        }
        Map<Peer, R> responses = new LinkedHashMap<>();
        calls.forEach((peer, call) -> {
            if (call.join().hasValue()) {
                responses.put(peer, call.join().getValue());
            }
        });
        return responses;
    }

    /// Whether an agent with one of the keys runs there, even one that does not know this machine.
    /// It would end a handshake with an unknown key, so this call shows none.
    boolean isAlive(Duration timeout) {
        PinnedKeys expected = new PinnedKeys();
        expected.set(keys);
        StatusOr<Incarnation> response =
                call(
                        TlsChannelCredentials.newBuilder().trustManager(expected).build(),
                        timeout,
                        agent -> agent.getIncarnation(GetIncarnationRequest.getDefaultInstance()));
        return response.getStatus().getCode() == Status.Code.UNAUTHENTICATED;
    }

    Responder identify(MemberTls tls, ByteString incarnation) {
        StatusOr<Incarnation> response =
                call(
                        tls,
                        IDENTIFY_TIMEOUT,
                        agent -> agent.getIncarnation(GetIncarnationRequest.getDefaultInstance()));
        if (!response.hasValue()) {
            return Responder.NONE;
        }
        return response.getValue().getId().equals(incarnation) ? Responder.SAME : Responder.OTHER;
    }
}
