package io.kvasir.control.console;

import io.kvasir.control.observed.NodeDelays;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The last 15 minutes of each node's figures, as the peaks of 5-second steps. A node takes 10 KB.
/// Thread-safe.
final class NodeHistory {
    private static final long STEP_MS = 5_000;
    private static final int STEPS_MAX = 180;
    private static final List<String> SERIES = List.of("cpu", "sync", "pause", "leaders");

    @SuppressWarnings("ArrayRecordComponent")
    private record Step(long atMs, float[] peaks) {}

    private final Map<NodeId, Deque<Step>> steps = new HashMap<>();

    synchronized void observe(ClusterSnapshot snapshot) {
        steps.keySet().retainAll(snapshot.state().nodes().keySet());
        long atMs = snapshot.now().toEpochMilli() / STEP_MS * STEP_MS;
        for (Node node : snapshot.aliveNodes()) {
            Deque<Step> own = steps.computeIfAbsent(node.id(), _ -> new ArrayDeque<>());
            // A clock that steps back must not leave the times unsorted.
            while (!own.isEmpty() && own.getLast().atMs() > atMs) {
                own.removeLast();
            }
            if (own.isEmpty() || own.getLast().atMs() < atMs) {
                own.addLast(new Step(atMs, new float[SERIES.size()]));
            }
            if (own.size() > STEPS_MAX) {
                own.removeFirst();
            }
            double[] figures = figures(snapshot.observed().report(node.id()).orElseThrow());
            float[] peaks = own.getLast().peaks();
            for (int i = 0; i < peaks.length; i++) {
                peaks[i] = Math.max(peaks[i], (float) figures[i]);
            }
        }
    }

    private static double[] figures(NodeReport report) {
        Optional<NodeDelays> delays = report.delays();
        return new double[] {
            100 * report.capacity().cpuLoad().orElse(0),
            delays.map(NodeDelays::syncMicros).orElse(0L) / 1e3,
            delays.map(NodeDelays::pauseMicros).orElse(0L) / 1e3,
            report.replicas().stream().filter(ReplicaReport::isLeader).count()
        };
    }

    /// `times`, and an array for each series: percent, milliseconds, milliseconds and a count.
    synchronized JsonObject json(NodeId node) {
        Deque<Step> own = steps.getOrDefault(node, new ArrayDeque<>());
        JsonObject json = Json.object().put("times", Json.array(own, Step::atMs));
        for (String name : SERIES) {
            json.put(name, Json.array(own, step -> (double) step.peaks()[SERIES.indexOf(name)]));
        }
        return json;
    }
}
