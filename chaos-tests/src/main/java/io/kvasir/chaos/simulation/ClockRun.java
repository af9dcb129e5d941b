package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.ClusterTime;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.node.app.ClockReports;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// A simulation of cluster time. Heartbeats and their responses are delayed, the control plane's
/// leader changes, and one clock of three may be wrong. On nodes with correct clocks, a later write
/// must not get an earlier timestamp. Deterministic for a given seed.
final class ClockRun {
    private static final Duration LENGTH = Duration.ofMinutes(2);
    private static final Duration HEARTBEAT = Duration.ofSeconds(1);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final Duration LATENCY = Duration.ofMillis(1);
    private static final Duration DISTANCE_MAX = Duration.ofMillis(200);
    private static final Duration SLOW_MAX = Duration.ofMillis(300);
    private static final Duration STALLED_MAX = Duration.ofSeconds(1);
    private static final int WRONG_MS_MAX = 10_000;
    private static final int ELECTION_ONE_IN = 100;

    /// Readings and the durations added to them are each truncated to milliseconds.
    private static final long ROUNDING_MS_MAX = 2;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final long distanceNanos;
    private final List<String> setBacks = new ArrayList<>();
    private ClusterState state = ClusterState.EMPTY;
    private Observed observed = Observed.since(0);
    private long latestMs;
    private long checked;

    ClockRun(Seed seed) {
        simulation = new Simulation(seed);
        random = simulation.random("clocks");
        distanceNanos = random.nextBoolean() ? 0 : upTo(DISTANCE_MAX);
    }

    /// Runs the simulation. Call only once.
    RunResult run() {
        join("a", 0);
        if (random.nextInt(3) > 0) {
            join("b", 0);
            join("c", random.nextBoolean() ? 0 : random.nextInt(-WRONG_MS_MAX, WRONG_MS_MAX));
        }
        simulation.runFor(LENGTH);
        return RunResult.of(verdict(), "timestamp-order", simulation.traceHash());
    }

    private Verdict verdict() {
        if (!setBacks.isEmpty()) {
            return new Verdict.Violated("a later write got an earlier timestamp", setBacks);
        }
        return checked == 0
                ? new Verdict.Undecided("no node got the cluster time")
                : new Verdict.Holds(checked);
    }

    private void join(String name, long offsetMs) {
        Node node = new Node(new NodeId(name), new StorageId(name), name + ":1", name + ":2", "");
        state =
                state.apply(
                        new EntryStamp(1, state.version() + 1),
                        List.of(new StateRecord.NodePut(node)));
        simulation.scheduleNanos(upTo(HEARTBEAT), new Member(node, offsetMs)::beat);
    }

    private long upTo(Duration most) {
        return random.nextLong(most.toNanos());
    }

    private long delayNanos() {
        return distanceNanos
                + switch (random.nextInt(10)) {
                    case 0 -> upTo(STALLED_MAX);
                    case 1, 2 -> upTo(SLOW_MAX);
                    default -> upTo(LATENCY);
                };
    }

    /// The control plane's handling of a heartbeat.
    private Optional<ClusterTime> receive(Node node, HeartbeatRequest request) {
        long now = simulation.nanoTime();
        if (random.nextInt(ELECTION_ONE_IN) == 0) {
            observed = Observed.since(now);
        }
        observed =
                observed.with(
                        NodeReport.of(node, now, List.of(), NodeCapacity.UNKNOWN)
                                .withClock(
                                        request.getNowMs(),
                                        request.getPromptNowMs(),
                                        request.getPromptRoundTripMs()));
        return ClusterTime.of(
                new ClusterSnapshot(state, observed, now, SILENCE_MAX, Instant.EPOCH));
    }

    /// A node, which timestamps a write just before and just after each response.
    private final class Member {
        private final Node node;
        private final long offsetMs;
        private final ClockReports reports = new ClockReports();
        private final ClusterClock clock =
                new ClusterClock(simulation::nanoTime, this::wallMs, true);

        Member(Node node, long offsetMs) {
            this.node = node;
            this.offsetMs = offsetMs;
        }

        private long wallMs() {
            return simulation.clock().instant().toEpochMilli() + offsetMs;
        }

        void beat() {
            long sentNanos = simulation.nanoTime();
            HeartbeatRequest request = reports.stamp(HeartbeatRequest.newBuilder(), wallMs());
            simulation.scheduleNanos(
                    delayNanos(),
                    () -> {
                        Optional<ClusterTime> time = receive(node, request);
                        simulation.scheduleNanos(
                                delayNanos(), () -> received(request, sentNanos, time));
                    });
        }

        private void received(
                HeartbeatRequest request, long sentNanos, Optional<ClusterTime> time) {
            reports.received(request, simulation.nanoTime() - sentNanos);
            time.ifPresent(now -> {
                write();
                clock.update(now.ms(), now.lagMsMax(), sentNanos);
                write();
            });
            simulation.schedule(HEARTBEAT, this::beat);
        }

        private void write() {
            long ms = clock.millis();
            simulation.trace(node.id() + " writes at " + ms);
            if (offsetMs == 0) {
                if (ms < latestMs - ROUNDING_MS_MAX && setBacks.isEmpty()) {
                    setBacks.add(
                            "%s is %d ms behind an earlier write"
                                    .formatted(node.id(), latestMs - ms));
                }
                latestMs = Math.max(latestMs, ms);
                checked++;
            }
        }
    }
}
