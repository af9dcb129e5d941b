package io.kvasir.control.console;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.SlowNodes.Outlier;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.HealthReports;
import io.kvasir.runtime.json.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The latest events of nodes and leaderships, which the control plane's leader derives from
/// consecutive snapshots. Thread-safe.
final class EventLog {
    private static final int EVENTS_MAX = 200;

    private record Event(long atMs, String kind, String node, String text) {}

    private final Deque<Event> events = new ArrayDeque<>();

    /// The last known leader of each partition. Unlike a snapshot, this keeps the entry while the
    /// partition has no leader, so that the election's event can name the former one.
    private final Map<PartitionId, GroupReport> led = new HashMap<>();

    private @Nullable ClusterSnapshot last;

    synchronized void observe(ClusterSnapshot now) {
        ClusterSnapshot before = last;
        last = now;
        if (before == null) {
            add(
                    now,
                    "election",
                    "",
                    "the control plane has a new leader, which knows no earlier events");
        } else {
            now.state().nodes().keySet().forEach(node -> compare(before, now, node));
        }
        Map<NodeId, List<String>> won = new TreeMap<>();
        now.observed()
                .groups()
                .forEach((partition, group) -> {
                    GroupReport known = led.put(partition, group);
                    if (known != null && known.term() < group.term()) {
                        won.computeIfAbsent(group.leader(), _ -> new ArrayList<>())
                                .add(partition + " (from " + known.leader() + ")");
                    }
                });
        won.forEach((node, partitions) ->
                add(
                        now,
                        "election",
                        node.value(),
                        "leads " + HealthReports.named("partition", partitions)));
        led.keySet().retainAll(now.state().partitions().keySet());
    }

    private void compare(ClusterSnapshot before, ClusterSnapshot now, NodeId node) {
        String id = node.value();
        boolean wasDead = before.health(node) == NodeHealth.DEAD;
        if (before.state().node(node).isEmpty()) {
            add(now, "joined", id, "has registered");
        } else if (hasRestarted(before, now, node)) {
            add(now, "restart", id, "has restarted");
        } else if (wasDead != (now.health(node) == NodeHealth.DEAD)) {
            add(now, wasDead ? "alive" : "silent", id, wasDead ? "is back" : "sends no heartbeats");
        }
        Outlier slow = now.observed().slowNodes().slow().get(node);
        if ((slow != null) != before.observed().slowNodes().slow().containsKey(node)) {
            add(
                    now,
                    slow != null ? "slow" : "healthy",
                    id,
                    slow != null ? "is slow: " + slow.describe() : "no longer counts as slow");
        }
        if (!now.maintenanceEnd(node).equals(before.maintenanceEnd(node))) {
            add(
                    now,
                    "maintenance",
                    id,
                    now.maintenanceEnd(node)
                            .map(end -> "is in maintenance until " + end)
                            .orElse("has left maintenance"));
        }
    }

    /// Whether the node's process has restarted between two snapshots. It has if its uptime has
    /// decreased, or if it is back after a silence that was longer than its uptime.
    private static boolean hasRestarted(ClusterSnapshot before, ClusterSnapshot now, NodeId node) {
        boolean returned =
                before.health(node) == NodeHealth.DEAD && now.health(node) == NodeHealth.ALIVE;
        long silence = returned ? before.observed().silentNanos(node, before.nowNanos()) : 0;
        long earlier = Math.max(silence, uptimeNanos(before, node).orElse(0L));
        return uptimeNanos(now, node).filter(uptime -> uptime < earlier).isPresent();
    }

    private static Optional<Long> uptimeNanos(ClusterSnapshot snapshot, NodeId node) {
        return snapshot.observed()
                .report(node)
                .flatMap(NodeReport::delays)
                .map(delays -> delays.uptime().toNanos());
    }

    private void add(ClusterSnapshot now, String kind, String node, String text) {
        events.addFirst(new Event(now.now().toEpochMilli(), kind, node, text));
        if (events.size() > EVENTS_MAX) {
            events.removeLast();
        }
    }

    /// The events whose texts pass a test, newest first.
    synchronized Json json(Predicate<String> isShown) {
        return Json.array(
                events.stream().filter(each -> isShown.test(each.text())).toList(),
                each ->
                        Json.object()
                                .put("at", each.atMs())
                                .put("kind", each.kind())
                                .put("node", each.node())
                                .put("text", each.text()));
    }
}
