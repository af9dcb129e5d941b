package io.kvasir.router.region;

import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.DropLinkResponse;
import io.kvasir.proto.internal.v1.RegionCardsGrpc;
import io.kvasir.router.http.RemoteEnd;
import java.util.Optional;
import java.util.function.BiFunction;

/// The `RegionCards` service. Its callers are no users, so it authenticates them itself.
record RegionCardsService(RegionLinker linker, CardExchange cards) implements BindableService {
    private record Sender(RemoteEnd peer, Optional<LinkCredentials> credentials) {}

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(RegionCardsGrpc.getServiceDescriptor())
                .addMethod(
                        RegionCardsGrpc.getRedeemRegionTokenMethod(),
                        handler((request, sender) -> linker.redeem(request, sender.peer)))
                .addMethod(
                        RegionCardsGrpc.getExchangeCardsMethod(),
                        handler((card, sender) ->
                                cards.respond(
                                        sender.credentials.orElseThrow(RegionCardsService::unknown),
                                        card)))
                .addMethod(
                        RegionCardsGrpc.getDropLinkMethod(),
                        handler((_, sender) -> {
                            sender.credentials.ifPresent(linker::drop);
                            return DropLinkResponse.getDefaultInstance();
                        }))
                .build();
    }

    static RequestFailedException unknown() {
        return new RequestFailedException(
                ErrorCode.UNAUTHENTICATED, "it has no link with this secret");
    }

    private static <Q, R> ServerCallHandler<Q, R> handler(BiFunction<Q, Sender, R> work) {
        return (call, headers) -> {
            Sender sender =
                    new Sender(
                            RemoteEnd.of(
                                    call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                                    call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)
                                            != null),
                            LinkCredentials.ofHeader(headers.get(GrpcPeer.AUTHORIZATION)));
            ServerCalls.UnaryMethod<Q, R> method =
                    (request, observer) ->
                            RegionLinkService.respond(observer, () -> work.apply(request, sender));
            return ServerCalls.asyncUnaryCall(method).startCall(call, headers);
        };
    }
}
