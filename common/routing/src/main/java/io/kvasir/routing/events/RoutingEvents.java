package io.kvasir.routing.events;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.partition.PartitionId;

/// A listener for attempts, redirects, retries and map changes.
public interface RoutingEvents {
    RoutingEvents NONE = new RoutingEvents() {};

    /// An attempt at a node ended, successfully or not.
    default void attempted(NodeId node, String method, long nanos, boolean responded) {}

    /// Like `attempted`, with what the attempt carried.
    default void called(NodeId node, PartitionId partition, Object request, long nanos) {}

    /// A node corrected the cached map or leader.
    default void redirected(ErrorCode correction) {}

    /// An attempt will be retried after a backoff.
    default void retried(ErrorCode reason) {}

    default void mapChanged(long version, int partitions, int nodes) {}
}
