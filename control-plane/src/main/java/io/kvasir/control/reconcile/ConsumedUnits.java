package io.kvasir.control.reconcile;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.KeyspaceUse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// The capacity that each table and global index consumes, from the nodes' latest heartbeats.
public final class ConsumedUnits {
    private static final long FRESH_NANOS = Duration.ofSeconds(5).toNanos();

    /// Capacity units per second.
    public record Rates(double reads, double writes) {
        public static final Rates NONE = new Rates(0, 0);

        private double units() {
            return reads + writes;
        }
    }

    private record Report(List<KeyspaceUse> uses, long atNanos) {}

    private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();

    public void record(NodeId node, List<KeyspaceUse> uses, long nowNanos) {
        reports.put(node, new Report(uses, nowNanos));
    }

    /// The ids of the keyspaces that consume capacity, the busiest first.
    public List<Integer> busy(long nowNanos) {
        return at(nowNanos).entrySet().stream()
                .filter(each -> each.getValue().units() > 0)
                .sorted(Comparator.comparingDouble(each -> -each.getValue().units()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The sums over all nodes, by keyspace id.
    public Map<Integer, Rates> at(long nowNanos) {
        reports.values().removeIf(report -> nowNanos - report.atNanos > FRESH_NANOS);
        return reports.values().stream()
                .flatMap(report -> report.uses.stream())
                .collect(
                        Collectors.toMap(
                                KeyspaceUse::getKeyspace,
                                use ->
                                        new Rates(
                                                use.getRead().getConsumed(),
                                                use.getWrite().getConsumed()),
                                (a, b) -> new Rates(a.reads + b.reads, a.writes + b.writes)));
    }
}
