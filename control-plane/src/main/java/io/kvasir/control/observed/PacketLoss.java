package io.kvasir.control.observed;

import io.kvasir.control.observed.NodeDelays.Pings;
import io.kvasir.control.observed.SlowNodes.Cause;
import io.kvasir.control.observed.SlowNodes.Outlier;
import io.kvasir.model.cluster.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The rule that attributes lost pings to a node (decision 50). A lost ping does not show which of
/// the two nodes is at fault. A node is therefore blamed only if pings are lost on most of its
/// paths to other nodes, and far more often than on the paths that do not involve it.
final class PacketLoss {
    /// The lowest loss rate that counts. A lower one does not affect the 99th percentile of
    /// latency.
    private static final double RATE_MIN = 0.01;

    private static final int LOST_MIN = 6;
    private static final int USUAL_FACTOR = 6;

    /// Replaces [#USUAL_FACTOR] for a node that is already avoided. It is lower, so that a few
    /// chance losses on other paths do not make the node look healthy again.
    private static final int AVOIDED_FACTOR = 2;

    private PacketLoss() {}

    static Map<NodeId, Outlier> outliers(Map<NodeId, NodeDelays> all) {
        Map<Set<NodeId>, Pings> paths = new HashMap<>();
        all.forEach((node, own) ->
                own.peerPings()
                        .forEach((peer, pings) -> {
                            if (all.containsKey(peer) && !peer.equals(node) && pings.sent() > 0) {
                                paths.merge(Set.of(node, peer), pings, Pings::plus);
                            }
                        }));
        Map<NodeId, List<Pings>> byNode = new HashMap<>();
        paths.forEach((ends, pings) ->
                ends.forEach(
                        node -> byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(pings)));
        Map<NodeId, Outlier> outliers = new HashMap<>();
        byNode.forEach((node, own) ->
                judge(
                                node,
                                Objects.requireNonNull(all.get(node)).avoided()
                                        ? AVOIDED_FACTOR
                                        : USUAL_FACTOR,
                                own,
                                paths)
                        .ifPresent(found -> outliers.put(node, found)));
        return outliers;
    }

    private static Optional<Outlier> judge(
            NodeId node, int factor, List<Pings> own, Map<Set<NodeId>, Pings> paths) {
        // Leave out the node's worst path, because the node at its other end may be at fault.
        Pings seen = best(own, own.size() - 1);
        if (seen.lost() < LOST_MIN
                || seen.lossRate() < RATE_MIN
                || 2 * own.stream().filter(path -> path.lossRate() > seen.lossRate() / 3).count()
                        <= own.size()) {
            return Optional.empty();
        }
        List<Pings> others =
                paths.entrySet().stream()
                        .filter(path -> !path.getKey().contains(node))
                        .map(Map.Entry::getValue)
                        .toList();
        Pings usual = best(others, (others.size() + 1) / 2);
        // Add one lost ping to the usual rate. A few pings without a loss do not prove that the
        // rate is zero, and any loss would exceed a multiple of zero.
        return seen.lossRate() > factor * usual.plus(new Pings(1, 1)).lossRate()
                ? Optional.of(new Outlier(Cause.LOSS, percent(seen), percent(usual)))
                : Optional.empty();
    }

    private static Pings best(List<Pings> paths, int count) {
        return paths.stream()
                .sorted(
                        Comparator.comparingDouble(Pings::lossRate)
                                .thenComparingLong(path -> -path.sent()))
                .limit(count)
                .reduce(Pings.NONE, Pings::plus);
    }

    private static long percent(Pings pings) {
        return Math.round(100 * pings.lossRate());
    }
}
