package io.kvasir.control.capacity;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.UnitRates;
import java.util.Map;
import java.util.TreeMap;

/// The distribution of one throughput limit over the nodes, in proportion to their demand (adaptive
/// capacity). Not thread-safe.
///
/// A limit applies to a whole table, but each node enforces it alone, with its own token bucket.
/// Equal parts would throttle a table whose requests go mostly to one node, long before it reaches
/// its limit. So each heartbeat reports the node's demand, including the requests that it
/// throttled, and the response grants the node a part of the limit.
///
/// A node has a *claim* from its first report until it has been silent for five seconds. The part
/// that it should get depends on the total demand:
///
/// - From half of the limit upwards, its part is its fraction of the total demand.
/// - Below that, the difference to half of the limit counts as further demand, spread evenly. Quiet
///   nodes thus get a part too, and save up burst capacity.
///
/// Invariant: the granted parts add up to at most 1. A node's part changes only at its own
/// heartbeat, and it can grow only into what the others have already given up. [CapacityShares]
/// then raises tiny parts to a twentieth of an even share, so the nodes' rates together can exceed
/// the limit by up to 5%.
///
/// Example: the limit is 1,000 units per second. Nodes A and B each report a demand of 400, and
/// have half of it. A's demand rises to 1,200, so it should get three quarters, but B still holds
/// half, and A stays at half. B's next heartbeat lowers B to a quarter. A's next heartbeat then
/// raises A to three quarters.
final class LimitShares {
    /// While demand is below this part of the limit, the difference is spread evenly, so that every
    /// node accumulates burst capacity.
    private static final double EVEN_BELOW = 0.5;

    private final Map<NodeId, Claim> claims = new TreeMap<>();
    private double demand;
    private double granted;

    /// @param granted a part of the limit, 0 to 1
    private record Claim(UnitRates rates, double granted, long atNanos) {}

    /// Records a node's report.
    ///
    /// @param limit units per second; positive
    /// @return the node's part of the limit, 0 to 1
    double grant(NodeId node, UnitRates rates, long limit, long nowNanos) {
        Claim before = claims.remove(node);
        if (before != null) {
            demand -= before.rates.getDemand();
            granted -= before.granted;
        }
        demand += rates.getDemand();
        double spare = Math.max(0, limit * EVEN_BELOW - demand);
        double wanted = (rates.getDemand() + spare / (claims.size() + 1)) / (demand + spare);
        double part = Math.max(0, Math.min(wanted, 1 - granted));
        granted += part;
        claims.put(node, new Claim(rates, part, nowNanos));
        return part;
    }

    /// Drops the claims of silent nodes, and the rounding errors of the running sums.
    ///
    /// @return whether no claim is left
    boolean expire(long beforeNanos) {
        claims.values().removeIf(claim -> claim.atNanos - beforeNanos < 0);
        demand = claims.values().stream().mapToDouble(claim -> claim.rates.getDemand()).sum();
        granted = claims.values().stream().mapToDouble(Claim::granted).sum();
        return claims.isEmpty();
    }

    /// The units per second that all nodes consume.
    double consumed() {
        return claims.values().stream().mapToDouble(claim -> claim.rates.getConsumed()).sum();
    }
}
