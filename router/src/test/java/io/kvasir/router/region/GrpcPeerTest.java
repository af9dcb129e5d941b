package io.kvasir.router.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.PeerForwardRequest;
import io.kvasir.proto.internal.v1.PeerForwardResponse;
import io.kvasir.proto.internal.v1.RegionLinkGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrpcPeerTest {
    private static final class Failing extends RegionLinkGrpc.RegionLinkImplBase {
        private final RequestFailure failure;

        Failing(RequestFailure failure) {
            this.failure = failure;
        }

        @Override
        public void forward(PeerForwardRequest request, StreamObserver<PeerForwardResponse> reply) {
            reply.onError(Errors.toStatus(failure));
        }
    }

    private static Server router(RequestFailure failure) throws IOException {
        return NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        InsecureServerCredentials.create())
                .addService(new Failing(failure))
                .build()
                .start();
    }

    @ParameterizedTest
    @CsvSource({
        "PERMISSION_DENIED, NONE, PERMISSION_DENIED: region eu: no",
        "PERMISSION_DENIED, NO_CREDENTIALS, PERMISSION_DENIED: region eu: no",
        "UNAUTHENTICATED, NONE, rejects the credentials"
    })
    void distinguishesADenialFromBadCredentials(ErrorCode code, FailureCause cause, String message)
            throws Exception {
        Server router = router(RequestFailure.of(code, "no").withCause(cause));
        try {
            assertThat(failure("127.0.0.1:" + router.getPort())).hasMessageContaining(message);
        } finally {
            router.shutdownNow().awaitTermination();
        }
    }

    @Test
    void onlyACallWithoutAConnectionHasReachedNobody() throws Exception {
        // It cannot reach a third region.
        Server router =
                router(
                        RequestFailure.of(ErrorCode.UNAVAILABLE, "no route")
                                .withCause(FailureCause.UNREACHABLE));
        String address = "127.0.0.1:" + router.getPort();
        try {
            assertThat(failure(address))
                    .hasMessageContaining("no route")
                    .matches(each -> !GrpcPeer.reachedNobody(each));
        } finally {
            router.shutdownNow().awaitTermination();
        }

        assertThat(failure(address)).matches(GrpcPeer::reachedNobody);
    }

    private static RequestFailedException failure(String router) {
        var region =
                new RegionsFile.Entry("eu", List.of(router), Optional.empty(), Optional.empty());
        try (GrpcPeer peer = new GrpcPeer(region)) {
            return assertThrows(
                    RequestFailedException.class,
                    () -> peer.forward(PeerForwardRequest.getDefaultInstance()));
        }
    }
}
