package io.kvasir.routing.control;

import io.grpc.Deadline;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.RequiredLevel;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.UpdateTableRequest;
import java.util.concurrent.CompletableFuture;

/// A check that the control plane's leader understands a table request. During a rolling upgrade, a
/// leader of the previous release would ignore newer settings and report success.
final class LeaderBuildCheck {
    private final ControlPlaneClient controlPlane;

    /// A level that needs no check: at first the previous release's, then the cluster's.
    private volatile Level supported = Level.STREAMS;

    LeaderBuildCheck(ControlPlaneClient controlPlane) {
        this.controlPlane = controlPlane;
    }

    /// Fails with INVALID_ARGUMENT if the leader's build is too old for the request.
    CompletableFuture<Void> check(Object request, Deadline deadline) {
        Level needed =
                switch (request) {
                    case CreateTableRequest create -> RequiredLevel.of(create);
                    case UpdateTableRequest update -> RequiredLevel.of(update);
                    default -> Level.FIRST;
                };
        if (supported.has(needed)) {
            return CompletableFuture.completedFuture(null);
        }
        return controlPlane
                .call(
                        ClusterGrpc.getDescribeClusterMethod(),
                        DescribeClusterRequest.getDefaultInstance(),
                        false,
                        deadline)
                .thenAccept(cluster -> require(cluster, needed));
    }

    private void require(DescribeClusterResponse cluster, Level needed) {
        Level build = Level.ofWire(cluster.getBuildLevel());
        if (!build.has(needed)) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_ARGUMENT,
                    "a setting in this request requires cluster level "
                            + needed
                            + ", but the control plane's leader supports only level "
                            + build
                            + "; upgrade all servers first");
        }
        Level level = Level.ofWire(cluster.getLevel());
        if (level.has(needed)) {
            supported = level;
        }
    }
}
