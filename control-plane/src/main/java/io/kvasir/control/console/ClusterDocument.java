package io.kvasir.control.console;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.SlowNodes.Outlier;
import io.kvasir.control.operation.ClusterOperation;
import io.kvasir.control.operation.OperationHistory;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.Rejection;
import io.kvasir.model.cluster.Node;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The cluster overview document: members, totals, nodes, tables, operations and the last plan's
/// rejections. Lists are truncated to the fullest or most recent entries.
record ClusterDocument(
        ClusterSnapshot snapshot,
        TablesDocument tables,
        HealthReport report,
        OperationHistory operations,
        Plan plan,
        Duration planning,
        Members members) {
    private static final int NODES_SHOWN_MAX = 500;
    private static final int OPERATIONS_SHOWN_MAX = 100;
    private static final int REJECTIONS_SHOWN_MAX = 100;

    /// The control plane members.
    ///
    /// @param self the member that serves the document
    record Members(String self, Optional<String> leader, List<String> all) {}

    /// @param figures those of its last report; empty if this leader has received none
    private record NodeRow(
            Node node, NodeHealth health, Optional<Figures> figures, long silentMillis) {}

    private record Figures(
            int replicas,
            int leaders,
            long stored,
            NodeCapacity capacity,
            double reads,
            double writes) {
        static Figures of(NodeReport report) {
            int leaders = 0;
            long stored = 0;
            double reads = 0;
            double writes = 0;
            for (ReplicaReport replica : report.replicas()) {
                leaders += replica.isLeader() ? 1 : 0;
                stored += replica.storedBytes();
                reads += replica.load().readUnits();
                writes += replica.load().writeUnits();
            }
            return new Figures(
                    report.replicas().size(), leaders, stored, report.capacity(), reads, writes);
        }
    }

    Json json() {
        List<ClusterOperation> running = shown(operations.running().sequencedValues());
        return Json.object()
                .putIf(isRestricted(), "restricted", true)
                .put("at", snapshot.now().toEpochMilli())
                .put("answeredBy", members.self())
                .put("leader", members.leader().orElse(""))
                .put("controlPlanes", members.all())
                .put("mapVersion", snapshot.state().version())
                .put("partitions", snapshot.state().partitions().size())
                .putAll(nodes())
                .putAll(tables.json())
                .put("health", Json.raw(ProtoJson.print(report)))
                .put("operationsRunning", running.size())
                .put("operations", latestOperations(running))
                .put("plan", json(plan));
    }

    private JsonObject nodes() {
        List<NodeRow> nodes = new ArrayList<>();
        int alive = 0;
        for (Node node : snapshot.state().nodes().values()) {
            NodeHealth health = snapshot.health(node.id());
            alive += health == NodeHealth.ALIVE ? 1 : 0;
            Optional<NodeReport> report = snapshot.observed().report(node.id());
            nodes.add(
                    new NodeRow(
                            node,
                            health,
                            report.map(Figures::of),
                            report.map(this::silentMillis).orElse(-1L)));
        }

        if (nodes.size() > NODES_SHOWN_MAX) {
            // Unhealthy nodes come first.
            nodes.sort(
                    Comparator.comparing((NodeRow each) -> each.health() == NodeHealth.ALIVE)
                            .thenComparingLong(
                                    each -> -each.figures().map(Figures::stored).orElse(0L)));
        }
        return Json.object()
                .put("nodeCount", nodes.size())
                .put("nodesAlive", alive)
                .put("nodes", nodes.stream().limit(NODES_SHOWN_MAX).map(this::json).toList());
    }

    private long silentMillis(NodeReport report) {
        return Duration.ofNanos(snapshot.nowNanos() - report.atNanos()).toMillis();
    }

    private Json json(NodeRow each) {
        return Json.object()
                .put("id", each.node().id().value())
                .put("zone", each.node().zone())
                .put(
                        "address",
                        snapshot.state()
                                .registry()
                                .shown(each.node().id().value(), each.node().storageAddress()))
                .put("health", each.health().name().toLowerCase(Locale.ROOT))
                .put("draining", snapshot.state().draining().contains(each.node().id()))
                .putIf(snapshot.maintenanceEnd(each.node().id()).isPresent(), "maintenance", true)
                .putIfPresent(
                        "slow",
                        Optional.ofNullable(
                                        snapshot.observed()
                                                .slowNodes()
                                                .slow()
                                                .get(each.node().id()))
                                .map(Outlier::describe))
                .put("silentMs", each.silentMillis())
                .putAll(figures(each));
    }

    /// Omits the figures that are unknown. A dead node keeps the stored data of its last report,
    /// but has no leaders and no load.
    private JsonObject figures(NodeRow each) {
        Optional<Figures> last = each.figures();
        Optional<Figures> current = last.filter(_ -> each.health() == NodeHealth.ALIVE);
        Optional<NodeCapacity> disk =
                last.map(Figures::capacity).filter(known -> known.diskBytes() > 0);
        boolean isSeen = each.health() != NodeHealth.UNKNOWN;
        OptionalDouble cpu =
                current.map(known -> known.capacity().cpuLoad()).orElse(OptionalDouble.empty());
        return Json.object()
                .put(
                        "replicas",
                        last.map(Figures::replicas)
                                .orElseGet(() -> snapshot.state().replicasOn(each.node().id())))
                .putIf(isSeen, "leaders", current.map(Figures::leaders).orElse(0))
                .putIfPresent("storedBytes", last.map(Figures::stored).filter(_ -> !isRestricted()))
                .putIfPresent("diskBytes", disk.map(NodeCapacity::diskBytes))
                .putIfPresent("diskFreeBytes", disk.map(NodeCapacity::diskFreeBytes))
                .putIf(cpu.isPresent(), "cpuLoad", cpu.orElse(0))
                .putIf(
                        isSeen && !isRestricted(),
                        "readUnits",
                        current.map(Figures::reads).orElse(0.0))
                .putIf(
                        isSeen && !isRestricted(),
                        "writeUnits",
                        current.map(Figures::writes).orElse(0.0));
    }

    /// A restricted user gets no figure that sums up tables, and none of the planner's reasons,
    /// which quote such figures and can name tables.
    private boolean isRestricted() {
        return tables.filter().isRestricted();
    }

    private List<ClusterOperation> shown(Collection<ClusterOperation> all) {
        Predicate<String> showsPartitions = tables.filter().partitionsIn(snapshot.state());
        return all.stream()
                .filter(each ->
                        each.kind() == ClusterOperation.Kind.BACKFILL
                                ? tables.filter().shows(each.subject())
                                : showsPartitions.test(each.subject() + " " + each.goal()))
                .toList();
    }

    private List<Json> latestOperations(List<ClusterOperation> running) {
        return Stream.concat(running.stream(), shown(operations.ended()).stream())
                .limit(OPERATIONS_SHOWN_MAX)
                .map(this::json)
                .toList();
    }

    private Json json(ClusterOperation each) {
        return Json.object()
                .put("kind", each.kind().name().toLowerCase(Locale.ROOT))
                .put("subject", each.subject())
                .put("goal", each.goal())
                .put("step", each.step())
                .putUnlessEmpty("reason", isRestricted() ? "" : each.reason())
                .putIf(each.isInherited(), "inherited", true)
                .put("begunAt", each.begunAt().toEpochMilli())
                .putIfPresent("endedAt", each.endedAt().map(Instant::toEpochMilli))
                .putIf(!isRestricted(), "bytesDone", each.bytesDone())
                .putIf(!isRestricted(), "bytesTotal", each.bytesTotal())
                .put("etaMs", each.etaMillis(snapshot.now()));
    }

    private Json json(Plan last) {
        List<Rejection> shown =
                last.rejections().stream()
                        .limit(isRestricted() ? 0 : REJECTIONS_SHOWN_MAX)
                        .toList();
        return Json.object()
                .put("tookMs", planning.toNanos() / 1e6)
                .put("actions", last.actions().size())
                .put("rejections", last.rejections().size())
                .put("whyNot", Json.array(shown, this::json));
    }

    private Json json(Rejection each) {
        return Json.object()
                .put("subject", each.subject())
                .put("candidate", each.candidate())
                .put("reason", each.reason());
    }
}
