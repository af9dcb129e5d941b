package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.ControlPlaneGrpc;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.rpc.RpcServer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ControlPlaneLinkTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long SLOW_MILLIS = 400;

    private final List<HeartbeatRequest> reports = new CopyOnWriteArrayList<>();
    private volatile long responseMillis;

    private final class ControlPlane extends ControlPlaneGrpc.ControlPlaneImplBase {
        @Override
        public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
            reports.add(request);
            CompletableFuture.delayedExecutor(responseMillis, TimeUnit.MILLISECONDS)
                    .execute(() -> {
                        reply.onNext(HeartbeatResponse.getDefaultInstance());
                        reply.onCompleted();
                    });
        }
    }

    @Test
    void confirmsPreviousClockSampleOnlyAfterPromptResponse() throws Exception {
        try (RpcServer control =
                        RpcServer.start("127.0.0.1", 0, List.of(new ControlPlane()), List.of());
                ControlPlaneLink link =
                        new ControlPlaneLink(
                                List.of("127.0.0.1:" + control.port()),
                                InstantSource.system(),
                                RoutingCore.ownNetwork("timer", TlsMaterial.PLAIN_TEXT))) {
            await().atMost(TIMEOUT)
                    .until(() ->
                            link.report(HeartbeatRequest.newBuilder()).isPresent()
                                    && reports.getLast().getPromptNowMs() != 0);
            assertThat(reports.getLast().getPromptNowMs())
                    .isEqualTo(reports.get(reports.size() - 2).getNowMs());

            responseMillis = SLOW_MILLIS;
            assertThat(link.report(HeartbeatRequest.newBuilder())).isPresent();
            assertThat(link.report(HeartbeatRequest.newBuilder())).isPresent();
            assertThat(reports.getLast().getPromptNowMs()).isZero();
        }
    }
}
