package io.kvasir.control.observed;

import io.kvasir.model.cluster.NodeId;
import java.time.Duration;
import java.util.Map;

/// The delays that a node measured in the last second, and the circumstances that may explain them.
///
/// @param syncMicros the time to sync a small write
/// @param pauseMicros the mean wait that pauses of its process cause for a request
/// @param requestMicros the mean latency of its requests for single items; 0 if there were none
/// @param peerMicros for each of a few peers, by how much its response time exceeded its best one
/// @param peerPings its pings of those peers in about the last 20 s
/// @param copying whether it sends or receives a snapshot
/// @param avoided whether the last response that it got listed it as avoided
public record NodeDelays(
        long syncMicros,
        long pauseMicros,
        long requestMicros,
        Map<NodeId, Long> peerMicros,
        Map<NodeId, Pings> peerPings,
        Duration uptime,
        boolean copying,
        boolean stopping,
        boolean avoided) {
    /// @param lost those that waited for a retransmission
    public record Pings(long sent, long lost) {
        static final Pings NONE = new Pings(0, 0);

        Pings plus(Pings other) {
            return new Pings(sent + other.sent, lost + other.lost);
        }

        double lossRate() {
            return (double) lost / Math.max(1, sent);
        }
    }

    public NodeDelays {
        peerPings = Map.copyOf(peerPings);
        peerMicros = Map.copyOf(peerMicros);
    }
}
