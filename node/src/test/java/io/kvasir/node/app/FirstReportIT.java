package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ControlPlaneGrpc;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.WriteOperation;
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

    @Test
    void takesTheTimeFromAPeerWhileNoControlPlaneServes() {
        PartitionId partition = new PartitionId(1);
        try (RpcServer useless = RpcServer.start("127.0.0.1", 0, List.of(), List.of());
                TestNodes nodes = new TestNodes(directory)) {
            nodes.controlPlanes.add("127.0.0.1:" + useless.port());
            InstantSource dayAhead =
                    InstantSource.offset(InstantSource.system(), Duration.ofDays(1));
            nodes.start("n1", StorageNode.Hooks.NONE.withWallClock(dayAhead));
            nodes.start("n2");
            nodes.bootstrap(partition, "n1");
            Replica leader = nodes.replicaOf(nodes.leader(partition), partition);

            WriteOperation.Builder put =
                    WriteOperation.newBuilder()
                            .setKey(
                                    ItemCodec.toWire(
                                            GlobalKey.of(
                                                    KeyspaceId.ofCounter(1),
                                                    Bytes.utf8("k"),
                                                    Bytes.EMPTY)));
            put.getPutBuilder()
                    .setItem(ItemCodec.toBytes(Item.of("k", AttributeValue.of("k"))))
                    .setSizeBytes(2);
            nodes.writeAll(partition, List.of(put.build()));

            assertThat(
                            List.of(
                                    HybridTime.millis(leader.state().hybridTime()),
                                    leader.proposer().clock().nowMs()))
                    .allSatisfy(ms ->
                            assertThat(ms)
                                    .isCloseTo(
                                            System.currentTimeMillis(),
                                            within(Duration.ofHours(1).toMillis())));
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
                        false,
                        NodeConfig.Timing.DEFAULT.erasePeriod()),
                NodeConfig.COPY_BYTES_PER_SECOND_DEFAULT,
                0,
                TlsConfig.OFF,
                TracingConfig.OFF,
                Optional.empty());
    }
}
