package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.ControlPlaneGrpc;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.tls.TlsConfig;
import io.kvasir.runtime.trace.TracingConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstReportIT {
    private static final long RESPONSE_MILLIS = 500;

    @TempDir Path directory;

    private final AtomicInteger reports = new AtomicInteger();
    private volatile boolean responded;

    private final class SlowControlPlane extends ControlPlaneGrpc.ControlPlaneImplBase {
        @Override
        public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
            if (request.hasNode() && reports.incrementAndGet() == 1) {
                reply.onError(Status.INVALID_ARGUMENT.asRuntimeException());
                return;
            }
            CompletableFuture.delayedExecutor(RESPONSE_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> {
                        responded = request.hasNode();
                        reply.onNext(HeartbeatResponse.getDefaultInstance());
                        reply.onCompleted();
                    });
        }
    }

    /// Otherwise its own clock, which may be wrong, would timestamp the first writes.
    @Test
    void waitsForClusterTimeWhenFirstHeartbeatFails() throws Exception {
        try (RpcServer control =
                RpcServer.start("127.0.0.1", 0, List.of(new SlowControlPlane()), List.of())) {
            String address = "127.0.0.1:" + control.port();
            // A process's first call can take longer than a node waits.
            try (ControlPlaneLink link =
                    new ControlPlaneLink(
                            List.of(address),
                            InstantSource.system(),
                            RoutingCore.ownNetwork("timer", TlsMaterial.PLAIN_TEXT))) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> link.report(HeartbeatRequest.newBuilder()).isPresent());
            }
            try (StorageNode node = StorageNode.start(config(directory, address))) {
                assertThat(responded).as("%s serves after the answer", node.id()).isTrue();
            }
        }
    }

    static NodeConfig config(Path directory, String controlPlane) {
        return new NodeConfig(
                new NodeId("n1"),
                "127.0.0.1",
                "127.0.0.1",
                0,
                0,
                0,
                directory,
                "",
                List.of(controlPlane),
                new NodeConfig.Memory(32 << 20, 8 << 20, 8 << 20),
                new NodeConfig.Timing(
                        Duration.ofMillis(200),
                        Duration.ofSeconds(5),
                        NodeConfig.Timing.DEFAULT.electionMin(),
                        NodeConfig.Timing.DEFAULT.electionMax(),
                        Duration.ZERO,
                        NodeConfig.Timing.DEFAULT.slowRequest(),
                        false),
                NodeConfig.COPY_BYTES_PER_SECOND_DEFAULT,
                0,
                TlsConfig.OFF,
                TracingConfig.OFF,
                Optional.empty());
    }
}
