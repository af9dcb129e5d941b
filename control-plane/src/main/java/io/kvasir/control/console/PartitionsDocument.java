package io.kvasir.control.console;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.PartitionLoad;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.reason.PlanExplainer;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.runtime.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/// The partitions document: the busiest, largest or first partitions, or a single partition with
/// the planner's full explanation.
record PartitionsDocument(
        ClusterSnapshot snapshot,
        PlacementLimits limits,
        Plan plan,
        RangeTables tables,
        Query query,
        TableFilter filter) {

    /// @param only a single partition's id; 0 lists partitions in the given order
    /// @param node lists only the partitions with a replica there; empty for all
    record Query(Order order, int limit, long only, String node) {
        boolean selects(PartitionEntry entry) {
            return node.isEmpty()
                    || entry.replicas().stream().anyMatch(each -> each.node().value().equals(node));
        }
    }

    /// The sort order.
    enum Order {
        HEAT,
        SIZE,
        KEY
    }

    private record PartitionRow(PartitionEntry entry, PartitionLoad load, long bytes) {}

    Json json() {
        Predicate<KeyRange> isShown = filter.ranges(snapshot.state().catalog());
        Predicate<PartitionEntry> isListed =
                entry -> query.selects(entry) && isShown.test(entry.range());

        return Json.object()
                .put(
                        "count",
                        snapshot.state().partitions().values().stream().filter(isListed).count())
                .put("partitions", Json.array(chosen(isListed), this::json));
    }

    private List<PartitionRow> chosen(Predicate<PartitionEntry> isListed) {
        if (query.only() != 0) {
            return snapshot
                    .state()
                    .partition(new PartitionId(query.only()))
                    .filter(isListed)
                    .map(this::shown)
                    .stream()
                    .toList();
        }
        List<PartitionRow> all = new ArrayList<>();
        for (PartitionEntry entry : snapshot.state().overlapping(KeyRange.ALL)) {
            if (query.order() == Order.KEY && all.size() == query.limit()) {
                break;
            }
            if (isListed.test(entry)) {
                all.add(shown(entry));
            }
        }
        switch (query.order()) {
            case HEAT ->
                    all.sort(
                            Comparator.comparingDouble((PartitionRow each) -> -units(each.load())));
            case SIZE -> all.sort(Comparator.comparingLong((PartitionRow each) -> -each.bytes()));
            case KEY -> {}
        }
        return all.subList(0, Math.min(all.size(), query.limit()));
    }

    private static double units(PartitionLoad load) {
        return load.readUnits() + load.writeUnits();
    }

    private PartitionRow shown(PartitionEntry entry) {
        return new PartitionRow(entry, snapshot.load(entry), snapshot.storedBytes(entry.id()));
    }

    private Json json(PartitionRow each) {
        PartitionEntry entry = each.entry();
        KeyRange range = entry.range();
        Optional<NodeId> leader = snapshot.group(entry.id()).map(GroupReport::leader);
        List<String> whyNot =
                query.only() == 0
                        ? PlanExplainer.of(plan, entry)
                        : PlanExplainer.of(snapshot, limits, plan, entry);
        return Json.object()
                .put("id", entry.id().toString())
                .put("epoch", entry.epoch().value())
                .put("start", GlobalKey.shown(range.start()))
                .put("end", range.end() == null ? "" : GlobalKey.shown(range.end()))
                .putAll(tables.json(range))
                .putIf(leader.isPresent(), "storedBytes", each.bytes())
                .putIf(leader.isPresent(), "readUnits", each.load().readUnits())
                .putIf(leader.isPresent(), "writeUnits", each.load().writeUnits())
                .put("leader", leader.map(NodeId::value).orElse(""))
                .put("settled", snapshot.isSettled(entry))
                .put("replicas", Json.array(entry.replicas(), replica -> json(entry, replica)))
                // The reasons quote figures of whole nodes.
                .put("whyNot", filter.isRestricted() ? List.of() : whyNot);
    }

    private Json json(PartitionEntry entry, ReplicaId replica) {
        return Json.object().put("node", replica.node().value()).put("role", role(entry, replica));
    }

    private String role(PartitionEntry entry, ReplicaId replica) {
        return snapshot.observed()
                .replica(replica.node(), entry.id())
                .map(report -> report.role().name().toLowerCase(Locale.ROOT))
                .orElse("not reported");
    }
}
