package io.kvasir.router.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.kvasir.jobs.region.LocalPeer;
import io.kvasir.jobs.region.Region;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.BuildHeader;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.internal.v1.RegionLinkGrpc;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RegionLinkServiceTest {
    private static final String ADMITTED = "the caller was admitted";

    @Test
    void onlyALinksSecretIsTiedToItsRegion() {
        assertThat(joinAsEu("Region ap:00").getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(joinAsEu("Region eu:00").getDescription()).contains(ADMITTED);
        assertThat(joinAsEu("Basic YTpi").getDescription()).contains(ADMITTED);
    }

    @Test
    void rejectsARegionBelowTheMinimumLevel() {
        assertThat(joinAsEu("Region eu:00", Level.MINIMUM.value() - 1).getDescription())
                .contains("the calling region is too old");
    }

    private static Status joinAsEu(String authorization) {
        return joinAsEu(authorization, Level.MINIMUM.value());
    }

    @SuppressWarnings("unchecked") // The handler is that of the call's method.
    private static Status joinAsEu(String authorization, int level) {
        Region us =
                new Region(
                        "us",
                        null,
                        null,
                        null,
                        _ -> {
                            throw new InvalidArgumentException(ADMITTED);
                        },
                        Duration.ZERO);
        Call call = new Call();
        var handler =
                (ServerCallHandler<PeerJoinRequest, PeerReport>)
                        RegionLinkService.of(new LocalPeer(us), null)
                                .bindService()
                                .getMethod(call.getMethodDescriptor().getFullMethodName())
                                .getServerCallHandler();
        Metadata headers = new Metadata();
        headers.put(GrpcPeer.AUTHORIZATION, authorization);
        headers.put(BuildHeader.KEY, Integer.toString(level));
        PeerJoinRequest.Builder join = PeerJoinRequest.newBuilder();
        join.getRouteBuilder().setTable("Carts").setRegion("us").setFrom("a").setTo("b");
        join.getGroupBuilder().addMembersBuilder().setId("a").setRegion("eu");
        ServerCall.Listener<PeerJoinRequest> listener = handler.startCall(call, headers);
        listener.onMessage(join.build());
        listener.onHalfClose();
        return call.status;
    }

    private static final class Call extends ServerCall<PeerJoinRequest, PeerReport> {
        private Status status;

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(PeerReport message) {}

        @Override
        public void close(Status closed, Metadata trailers) {
            status = closed;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<PeerJoinRequest, PeerReport> getMethodDescriptor() {
            return RegionLinkGrpc.getJoinMethod();
        }
    }
}
