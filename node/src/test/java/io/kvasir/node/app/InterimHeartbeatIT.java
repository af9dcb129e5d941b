package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.StreamObserver;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.Assignment;
import io.kvasir.proto.internal.v1.ControlPlaneGrpc;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.ReplicaRole;
import io.kvasir.runtime.rpc.RpcServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterimHeartbeatIT {
    @TempDir Path directory;

    private final List<HeartbeatRequest> reports = new CopyOnWriteArrayList<>();

    /// Assigns a partition, and a second one once the first has a leader.
    private final class AssigningControlPlane extends ControlPlaneGrpc.ControlPlaneImplBase {
        @Override
        public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
            reports.add(request);
            var node = ClusterCodec.fromWire(request.getNode());
            ReplicaId self = new ReplicaId(node.id(), node.storageId());
            var response =
                    HeartbeatResponse.newBuilder()
                            .addNodes(request.getNode())
                            .addAssignments(assignment(1, self).setBootstrap(true));
            if (request.getReplicasList().stream().anyMatch(each -> each.getMembersCount() > 0)) {
                response.addAssignments(assignment(2, self));
            }
            reply.onNext(response.build());
            reply.onCompleted();
        }
    }

    private static Assignment.Builder assignment(long id, ReplicaId self) {
        return Assignment.newBuilder()
                .setPartition(
                        ClusterCodec.toWire(
                                new Partition(
                                        new PartitionId(id),
                                        Epoch.FIRST,
                                        KeyRange.ALL,
                                        List.of(self),
                                        Optional.empty())));
    }

    @Test
    void heartbeatsContinueWhileAnAssignmentWaitsForTheDisk() throws Exception {
        CompletableFuture<Integer> hungAtReport = new CompletableFuture<>();
        CompletableFuture<Void> diskWorks = new CompletableFuture<>();
        var hooks =
                StorageNode.Hooks.NONE.withMoveSteps((_, partition) -> {
                    if (partition.value() == 2) {
                        hungAtReport.complete(reports.size());
                        diskWorks.join();
                    }
                });
        List<Throwable> faults = new CopyOnWriteArrayList<>();
        try (RpcServer control =
                        RpcServer.start(
                                "127.0.0.1", 0, List.of(new AssigningControlPlane()), List.of());
                StorageNode _ =
                        StorageNode.start(
                                FirstReportIT.config(directory, "127.0.0.1:" + control.port()),
                                (_, cause) -> faults.add(cause),
                                hooks)) {
            try {
                int before = hungAtReport.get(1, TimeUnit.MINUTES);
                await().atMost(Duration.ofSeconds(30)).until(() -> reports.size() > before + 2);
                assertThat(reports.getLast().getReplicasList())
                        .extracting(ReplicaReport::getRole)
                        .containsExactly(ReplicaRole.LEADER);
                assertThat(reports.getLast().getDelays().getUptimeMs())
                        .isGreaterThan(reports.get(before).getDelays().getUptimeMs());
            } finally {
                diskWorks.complete(null);
            }
        }
        assertThat(faults).isEmpty();
    }
}
