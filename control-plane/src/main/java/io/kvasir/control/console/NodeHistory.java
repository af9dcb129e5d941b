package io.kvasir.control.console;

import io.kvasir.control.observed.NodeDelays;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Arrays;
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

    /// Below every figure, so any report replaces it.
    private static final float UNKNOWN = -1;

    @SuppressWarnings("ArrayRecordComponent")
    private record Step(long atMs, float[] peaks) {
        Step(long atMs) {
            this(atMs, new float[SERIES.size()]);
            Arrays.fill(peaks, UNKNOWN);
        }

        void add(double[] figures) {
            for (int i = 0; i < peaks.length; i++) {
                peaks[i] = Math.max(peaks[i], (float) figures[i]);
            }
        }

        Json json(int series) {
            return peaks[series] < 0 ? Json.NULL : Json.of((double) peaks[series]);
        }
    }

    private final Map<NodeId, Deque<Step>> steps = new HashMap<>();

    synchronized void observe(ClusterSnapshot snapshot) {
        steps.keySet().retainAll(snapshot.state().nodes().keySet());
        long atMs = snapshot.now().toEpochMilli() / STEP_MS * STEP_MS;
        for (Node node : snapshot.state().nodes().values()) {
            Deque<Step> own = steps.computeIfAbsent(node.id(), _ -> new ArrayDeque<>());
            // A clock that steps back must not leave the times unsorted.
            while (!own.isEmpty() && own.getLast().atMs() > atMs) {
                own.removeLast();
            }
            if (own.isEmpty() || own.getLast().atMs() < atMs) {
                own.addLast(new Step(atMs));
            }
            if (own.size() > STEPS_MAX) {
                own.removeFirst();
            }
            if (snapshot.health(node.id()) == NodeHealth.ALIVE) {
                own.getLast().add(figures(snapshot.observed().report(node.id()).orElseThrow()));
            }
        }
    }

    private static double[] figures(NodeReport report) {
        Optional<NodeDelays> delays = report.delays();
        return new double[] {
            100 * report.capacity().cpuLoad().orElse(UNKNOWN),
            delays.map(known -> known.syncMicros() / 1e3).orElse((double) UNKNOWN),
            delays.map(known -> known.pauseMicros() / 1e3).orElse((double) UNKNOWN),
            report.replicas().stream().filter(ReplicaReport::isLeader).count()
        };
    }

    /// `times`, and an array for each series: percent, milliseconds, milliseconds and a count. A
    /// figure is null where the node reported none.
    synchronized JsonObject json(NodeId node) {
        Deque<Step> own = steps.getOrDefault(node, new ArrayDeque<>());
        JsonObject json = Json.object().put("times", Json.array(own, Step::atMs));
        for (String name : SERIES) {
            json.put(name, Json.array(own, step -> step.json(SERIES.indexOf(name))));
        }
        return json;
    }
}
