package io.kvasir.control.service;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.SlowRequest;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The latest heartbeat of each running node, including rejected ones, for disaster recovery and
/// the console.
public final class LastHeartbeats {
    private static final int NODES_MAX = 10_000;
    private static final int SLOW_REQUESTS_MAX = 200;

    private record Received(HeartbeatRequest request, long atNanos) {}

    /// Oldest first.
    private final SequencedMap<String, Received> byNode = new LinkedHashMap<>();

    synchronized void record(HeartbeatRequest request, long atNanos) {
        byNode.putLast(
                request.getNode().getId(),
                new Received(request.toBuilder().clearHotKeys().clearUses().build(), atNanos));
        if (byNode.size() > NODES_MAX) {
            byNode.pollFirstEntry();
        }
    }

    synchronized List<HeartbeatRequest> recent(ClusterSnapshot snapshot) {
        return byNode.values().stream()
                .filter(each ->
                        snapshot.nowNanos() - each.atNanos() <= snapshot.silenceMax().toNanos())
                .map(Received::request)
                .toList();
    }

    /// The latest slow requests of all nodes, newest first.
    public synchronized List<SlowRequest> slowRequests() {
        return byNode.values().stream()
                .flatMap(each -> each.request().getSlowRequestsList().stream())
                .sorted(Comparator.comparingLong(SlowRequest::getAtMs).reversed())
                .limit(SLOW_REQUESTS_MAX)
                .toList();
    }

    synchronized HeartbeatRequest of(NodeId node) {
        Received last = byNode.get(node.value());
        return last == null ? HeartbeatRequest.getDefaultInstance() : last.request();
    }
}
