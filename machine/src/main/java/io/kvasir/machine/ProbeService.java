package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.kvasir.control.machine.JoinSecret;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.proto.internal.v1.MachineProbeGrpc;
import io.kvasir.proto.internal.v1.MachineProbeRequest;
import io.kvasir.proto.internal.v1.MachineProbeResponse;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.tls.PinnedKeys;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;

/// The server side of probes, for empty machines and members. It responds only to a caller that has
/// shown the key of the current join secret. It checks that for each call, because a connection or
/// a TLS session can outlast a revocation.
final class ProbeService
        implements BindableService, ServerCallHandler<MachineProbeRequest, MachineProbeResponse> {
    private record Offer(JoinSecret secret, MachineProbeResponse response) {}

    private volatile Optional<Offer> offer = Optional.empty();

    void publish(JoinSecret secret, MachineProbeResponse response) {
        offer = Optional.of(new Offer(secret, response));
    }

    /// Responds as a member from now on, or not at all if the list has no secret.
    void publish(MemberList members, TlsMaterial own) {
        MachineProbeResponse.Builder response =
                MachineProbeResponse.newBuilder()
                        .addAllAddresses(members.getListed().getAddressesList());
        response.getMemberBuilder()
                .setCluster(members.getCluster())
                .setAuthority(JoinTokens.authority(members))
                .setKey(PinnedKeys.fingerprint(own.chain().getFirst().getPublicKey().getEncoded()));
        offer = JoinSecret.of(members).map(secret -> new Offer(secret, response.build()));
    }

    /// The fingerprint that the port must trust, besides those of the members.
    Optional<ByteString> key() {
        return offer.map(each -> each.secret().fingerprint());
    }

    /// The key manager for the agent port of a member.
    X509ExtendedKeyManager keyManager(TlsMaterial own) {
        return new ProbeKeys(() -> offer.map(Offer::secret), Optional.of(own.keyManager()));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(MachineProbeGrpc.getServiceDescriptor())
                .addMethod(MachineProbeGrpc.getProbeMethod(), this)
                .build();
    }

    /// The request has no fields, so it is not read.
    @Override
    public ServerCall.Listener<MachineProbeRequest> startCall(
            ServerCall<MachineProbeRequest, MachineProbeResponse> call, Metadata headers) {
        Optional<ByteString> caller =
                Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                        .flatMap(PinnedKeys::peer);
        Optional<Offer> granted =
                offer.filter(each -> caller.equals(Optional.of(each.secret().fingerprint())));
        if (granted.isPresent()) {
            call.sendHeaders(new Metadata());
            call.sendMessage(granted.get().response());
        }
        call.close(granted.isPresent() ? Status.OK : Status.UNAUTHENTICATED, new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
