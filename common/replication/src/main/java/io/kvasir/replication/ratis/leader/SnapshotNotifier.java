package io.kvasir.replication.ratis.leader;

import io.kvasir.replication.ratis.transport.LogConnections;
import io.kvasir.replication.ratis.transport.LogConnections.Connection;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The rate-limited sender of snapshot notifications to one follower. Used by its appender's
/// thread.
final class SnapshotNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotNotifier.class);

    private static final long INTERVAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    private final FollowerInfo follower;
    private final LogConnections connections;
    private final long timeoutNanos;
    private long sentNanos = System.nanoTime() - INTERVAL_NANOS_MIN;

    SnapshotNotifier(FollowerInfo follower, LogConnections connections, long timeoutNanos) {
        this.follower = follower;
        this.connections = connections;
        this.timeoutNanos = timeoutNanos;
    }

    /// Blocks for the response; empty if the call failed.
    Optional<InstallSnapshotReplyProto> send(Supplier<InstallSnapshotRequestProto> notification)
            throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(sentNanos + INTERVAL_NANOS_MIN - System.nanoTime());
        sentNanos = System.nanoTime();
        follower.updateLastRpcSendTime(false);
        Connection connection = connections.take(follower.getPeer().getAddress());
        try {
            var method = RaftServerProtocolServiceGrpc.getInstallSnapshotMethod();
            CallOptions options =
                    CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
            InstallSnapshotReplyProto reply =
                    ClientCalls.futureUnaryCall(
                                    connection.channel().newCall(method, options),
                                    notification.get())
                            .get(2 * timeoutNanos, TimeUnit.NANOSECONDS);
            follower.updateLastRpcResponseTime();
            follower.getErrorState().updateErrorCount(false);
            return Optional.of(reply);
        } catch (ExecutionException | TimeoutException e) {
            if (follower.getErrorState().updateErrorCount(true) == 1) {
                LOG.info(
                        "{}: the snapshot notification failed: {}",
                        follower.getName(),
                        e.toString());
            }
            return Optional.empty();
        } finally {
            connections.giveBack(connection, System.nanoTime());
        }
    }
}
