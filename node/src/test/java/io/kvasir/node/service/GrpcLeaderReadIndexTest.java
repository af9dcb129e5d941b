package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.PassFenceRequest;
import io.kvasir.proto.internal.v1.PassFenceResponse;
import io.kvasir.proto.internal.v1.ReplicaTransferGrpc;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.replication.LogPosition;
import io.kvasir.runtime.rpc.RpcServer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GrpcLeaderReadIndexTest {
    private final CountDownLatch released = new CountDownLatch(1);

    private final class Leader extends ReplicaTransferGrpc.ReplicaTransferImplBase {
        @Override
        public void passFence(
                PassFenceRequest request, StreamObserver<PassFenceResponse> observer) {
            try {
                released.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            observer.onNext(PassFenceResponse.newBuilder().setTerm(2).setAppliedIndex(7).build());
            observer.onCompleted();
        }
    }

    /// Eventually consistent reads do not wait for the ReadIndex that they start.
    @Test
    void readIndexOutlivesRequestThatStartedIt() throws Exception {
        try (RpcServer leader = RpcServer.start("127.0.0.1", 0, List.of(new Leader()), List.of());
                GrpcLeaderReadIndex barriers =
                        new GrpcLeaderReadIndex(
                                node -> Optional.of("127.0.0.1:" + leader.port()),
                                new ClusterIdCheck(Optional.empty()),
                                TlsMaterial.PLAIN_TEXT)) {
            Context.CancellableContext request = Context.current().withCancellation();
            CompletableFuture<LogPosition> index =
                    request.call(() -> barriers.pass(new NodeId("leader"), new PartitionId(1)));
            request.cancel(null);
            released.countDown();
            assertThat(index.get(10, TimeUnit.SECONDS)).isEqualTo(new LogPosition(2, 7));
        }
    }
}
