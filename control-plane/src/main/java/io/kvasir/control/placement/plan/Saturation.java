package io.kvasir.control.placement.plan;

import io.kvasir.control.observed.NodeReport;
import io.kvasir.model.cluster.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// The lowered load thresholds for nodes that are saturated before a partition reaches the
/// configured ones (decision 24).
///
/// A node's load divided by its CPU or disk utilization estimates the most that it can serve. The
/// threshold becomes a quarter of that, so that a partition is small enough to move to another
/// node. For example, if a node serves 1,800 write units per second at 90% CPU, it can serve about
/// 2,000, and a partition that it leads is split at 500.
public final class Saturation {
    /// A resource can take more load up to this utilization.
    public static final double SPARE = 0.7;

    private static final double SATURATED = 0.9;

    /// From this utilization on, a merge must not produce a partition that would be split again.
    private static final double BUSY = 0.5;

    /// A partition's load should stay below its node's capacity divided by this, so that it fits on
    /// another node.
    private static final int PARTS = 4;

    /// A busy node causes lower thresholds only if its load is at least this fraction of the
    /// configured ones. With less, it is busy for other reasons than requests.
    private static final double HEAT_MIN = 0.001;

    /// The time until a new node's CPU load is an average, and comparable with those of others.
    private static final Duration STARTING = Duration.ofSeconds(30);

    private static final List<ToDoubleFunction<NodeReport>> RESOURCES =
            List.of(Saturation::cpuLoad, node -> node.capacity().diskLoad());

    private final ElasticLimits configured;

    /// For each node with lowered load thresholds, the factor below 1 by which they are multiplied.
    private final Map<NodeId, Double> factors = new HashMap<>();

    private double busiestFactor;

    private Saturation(ElasticLimits configured) {
        this.configured = configured;
    }

    /// Lowers the thresholds while a resource is saturated on one node and spare on another.
    public static Saturation of(Overview overview, ElasticLimits configured) {
        Saturation found = new Saturation(configured);
        List<NodeReport> nodes = reports(overview);
        for (ToDoubleFunction<NodeReport> resource : RESOURCES) {
            if (nodes.stream().anyMatch(node -> resource.applyAsDouble(node) <= SPARE)) {
                found.measure(nodes, resource, SATURATED);
            }
        }
        return found;
    }

    /// Returns the limits for merges. They are lowered as soon as a node is [#BUSY], not only while
    /// it is saturated. Otherwise the splits that ended a saturation would be undone by merges.
    public static ElasticLimits mergeLimits(Overview overview, ElasticLimits configured) {
        Saturation found = new Saturation(configured);
        if (configured.automaticSplit()) {
            RESOURCES.forEach(resource -> found.measure(reports(overview), resource, BUSY));
        }
        return found.limits();
    }

    private static List<NodeReport> reports(Overview overview) {
        return overview.leaderNodes().stream()
                .flatMap(node -> overview.snapshot().observed().report(node.id()).stream())
                .toList();
    }

    /// NaN if it is unknown, which is neither spare nor saturated.
    private static double cpuLoad(NodeReport node) {
        return node.delays().filter(own -> own.uptime().compareTo(STARTING) < 0).isPresent()
                ? Double.NaN
                : node.capacity().cpuLoad().orElse(Double.NaN);
    }

    /// Does nothing unless a node with load uses the resource at least to `utilizationMin`.
    private void measure(
            List<NodeReport> nodes, ToDoubleFunction<NodeReport> resource, double utilizationMin) {
        if (nodes.stream()
                .noneMatch(node ->
                        resource.applyAsDouble(node) >= utilizationMin && heat(node) >= HEAT_MIN)) {
            return;
        }
        for (NodeReport node : nodes) {
            double utilization = resource.applyAsDouble(node);
            double factor = Math.max(HEAT_MIN, heat(node)) / utilization / PARTS;
            if (factor < 1) {
                factors.merge(node.node().id(), factor, Math::min);
            }
            if (utilization >= utilizationMin) {
                busiestFactor = Math.max(busiestFactor, Math.min(1, factor));
            }
        }
    }

    private double heat(NodeReport node) {
        return node.replicas().stream().mapToDouble(each -> configured.heat(each.load())).sum();
    }

    /// Returns the limits for rebalancing. They come from the busy node with the highest estimated
    /// capacity. Another node's estimate may be too low, because it has just lost leaders or shares
    /// its machine.
    public ElasticLimits limits() {
        return busiestFactor == 0 ? configured : configured.withLoadThresholdsTimes(busiestFactor);
    }

    /// Whether the partition uses too large a part of its leader's node.
    public boolean callsForSplit(Overview.PartitionView seen, NodeId leader) {
        return configured.heat(seen) >= factors.getOrDefault(leader, Double.POSITIVE_INFINITY);
    }
}
