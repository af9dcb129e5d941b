package io.kvasir.router.grpc;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.kvasir.routing.node.NodeConnection;
import io.kvasir.routing.rpc.CallResult;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// A call that tests whether a node responds at all. An error from the node counts as a response.
public final class NodePing {
    private static final Set<Status.Code> NO_RESPONSE =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

    private NodePing() {}

    /// Completes with the reason why the node did not respond; empty if it did.
    public static CompletableFuture<Optional<Status>> send(
            NodeConnection connection, Deadline deadline) {
        return connection
                .probe(
                        HealthGrpc.getCheckMethod(),
                        HealthCheckRequest.getDefaultInstance(),
                        deadline)
                .thenApply(result ->
                        result instanceof CallResult.Failed<?> failed
                                ? failed.status().getStatus()
                                : Status.OK)
                .thenApply(status ->
                        Optional.of(status).filter(each -> NO_RESPONSE.contains(each.getCode())));
    }
}
