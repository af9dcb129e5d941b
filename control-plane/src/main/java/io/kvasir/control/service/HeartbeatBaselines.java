package io.kvasir.control.service;

import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The acknowledged reports of each node, its *baselines*. A heartbeat names one of them, and lists
/// only the tables that have changed since. Thread-safe.
public final class HeartbeatBaselines {
    private record Baseline(long id, NodeReport report) {}

    /// For each node, its latest report and the baseline on which that was built. The second is
    /// kept because the node names it again if the response to the latest heartbeat is lost.
    private final Map<NodeId, List<Baseline>> byNode = new ConcurrentHashMap<>();

    private final AtomicLong ids;

    /// @param random keeps the ids apart from those of other control planes and earlier processes
    public HeartbeatBaselines(RandomGenerator random) {
        ids = new AtomicLong(random.nextLong() >>> 2);
    }

    /// Returns the complete report; empty if the heartbeat's baseline is unknown.
    Optional<NodeReport> decode(HeartbeatRequest request, long atNanos) {
        Optional<Baseline> known =
                request.getBaseline() == 0
                        ? ofNode(request).findFirst()
                        : named(request).findFirst();
        if (known.isEmpty() && request.getBaseline() != 0) {
            return Optional.empty();
        }
        return Optional.of(
                NodeReports.fromWire(
                        request,
                        known.isPresent() ? known.get().report.byPartition() : Map.of(),
                        atNanos));
    }

    private Stream<Baseline> ofNode(HeartbeatRequest request) {
        return byNode.getOrDefault(new NodeId(request.getNode().getId()), List.of()).stream();
    }

    private Stream<Baseline> named(HeartbeatRequest request) {
        return ofNode(request).filter(known -> known.id == request.getBaseline());
    }

    /// Makes a report its node's baseline, and returns its id.
    long acknowledge(HeartbeatRequest request, NodeReport report, ClusterState state) {
        Baseline latest = new Baseline(ids.incrementAndGet(), report);
        byNode.put(report.node().id(), Stream.concat(Stream.of(latest), named(request)).toList());
        if (byNode.size() > state.nodes().size()) {
            byNode.keySet().retainAll(state.nodes().keySet());
        }
        return latest.id;
    }
}
