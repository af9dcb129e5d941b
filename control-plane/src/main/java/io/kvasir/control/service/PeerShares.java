package io.kvasir.control.service;

import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.v1.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The relay of the shares that nodes leave for background work (decision 23). A leader's restore
/// loads its followers, so the leader must yield to their clients too. Thread-safe.
final class PeerShares {
    /// A node that has stopped reporting has no clients.
    static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Reported(double share, long atNanos) {}

    private final Map<String, Reported> byNode = new HashMap<>();

    /// Records a node's share, and returns the lowest of its peers. A share of 0 stands for a node
    /// without clients, and as the result for peers without any.
    ///
    /// @param peers may include the node itself
    synchronized double exchange(HeartbeatRequest heartbeat, List<Node> peers, long nowNanos) {
        String node = heartbeat.getNode().getId();
        byNode.put(node, new Reported(heartbeat.getDelays().getBackgroundShare(), nowNanos));
        byNode.values().removeIf(each -> each.share <= 0 || nowNanos - each.atNanos >= VALID_NANOS);
        return peers.stream()
                .map(Node::getId)
                .filter(peer -> !peer.equals(node))
                .flatMap(peer -> Stream.ofNullable(byNode.get(peer)))
                .mapToDouble(Reported::share)
                .min()
                .orElse(0);
    }
}
