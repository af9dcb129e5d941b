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
import io.kvasir.node.proposer.PeerClocks;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.ReadClockResponse;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// A simulation of cluster time. Heartbeats and their responses are delayed, the control plane's
/// leader changes or is missing, nodes restart, and one clock of three may be wrong. On nodes with
/// correct clocks, a later write must not get an earlier timestamp. No node's timestamps may follow
/// a clock that is a day off. Deterministic for a given seed.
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
    private static final int RESTART_ONE_IN = 20;
    private static final Duration LEADERLESS_MAX = Duration.ofSeconds(30);

    /// Above the lag of a report and the round trips by which peers pass it on.
    private static final Duration ERROR_MAX = Duration.ofMinutes(1);

    /// Readings and the durations added to them are each truncated to milliseconds.
    private static final long ROUNDING_MS_MAX = 2;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final long distanceNanos;
    private final List<String> violations = new ArrayList<>();
    private final SequencedMap<NodeId, Member> members = new LinkedHashMap<>();
    private long leaderlessUntilNanos;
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
            join("c", wrongOffsetMs());
        }
        simulation.runFor(LENGTH);
        return RunResult.of(verdict(), "timestamp-order", simulation.traceHash());
    }

    private long wrongOffsetMs() {
        return switch (random.nextInt(3)) {
            case 0 -> 0;
            case 1 -> random.nextInt(-WRONG_MS_MAX, WRONG_MS_MAX);
            default -> Duration.ofDays(random.nextBoolean() ? 1 : -1).toMillis();
        };
    }

    private Verdict verdict() {
        if (!violations.isEmpty()) {
            return new Verdict.Violated("a write got a wrong timestamp", violations);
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
        Member member = new Member(node, offsetMs);
        members.put(node.id(), member);
        simulation.scheduleNanos(upTo(HEARTBEAT), member::beat);
        simulation.scheduleNanos(upTo(PeerClocks.PAUSE), member::poll);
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
            leaderlessUntilNanos = now + (random.nextBoolean() ? 0 : upTo(LEADERLESS_MAX));
            observed = Observed.since(leaderlessUntilNanos);
        }
        if (now < leaderlessUntilNanos) {
            return Optional.empty();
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

    /// A machine, whose node restarts now and then.
    private final class Member {
        private final Node node;
        private final long offsetMs;
        private Incarnation running;

        Member(Node node, long offsetMs) {
            this.node = node;
            this.offsetMs = offsetMs;
            running = new Incarnation(this);
        }

        long wallMs() {
            return trueMs() + offsetMs;
        }

        void beat() {
            if (random.nextInt(RESTART_ONE_IN) == 0) {
                running = new Incarnation(this);
            }
            Incarnation sender = running;
            long sentNanos = simulation.nanoTime();
            HeartbeatRequest request =
                    sender.reports.stamp(HeartbeatRequest.newBuilder(), wallMs());
            simulation.scheduleNanos(
                    delayNanos(),
                    () -> {
                        Optional<ClusterTime> time = receive(node, request);
                        simulation.scheduleNanos(
                                delayNanos(),
                                () -> {
                                    sender.received(request, sentNanos, time);
                                    simulation.schedule(HEARTBEAT, this::beat);
                                });
                    });
        }

        void poll() {
            running.peerClocks.poll();
            running.write();
            simulation.schedule(PeerClocks.PAUSE, this::poll);
        }
    }

    /// A node's process. It timestamps a write just before and just after each response of the
    /// control plane, and at each poll of its peers.
    private final class Incarnation {
        private final Member machine;
        private final ClockReports reports = new ClockReports();
        private final ClusterClock clock;
        private final PeerClocks peerClocks;

        Incarnation(Member machine) {
            this.machine = machine;
            clock = new ClusterClock(simulation::nanoTime, machine::wallMs, true);
            peerClocks =
                    new PeerClocks(
                            clock, simulation::nanoTime, this::peers, ClockRun.this::readClock);
        }

        private List<NodeId> peers() {
            return members.keySet().stream().filter(id -> !id.equals(machine.node.id())).toList();
        }

        void received(HeartbeatRequest request, long sentNanos, Optional<ClusterTime> time) {
            reports.received(request, simulation.nanoTime() - sentNanos);
            time.ifPresent(now -> {
                write();
                clock.update(now.ms(), now.lagMsMax(), sentNanos);
                write();
            });
        }

        void write() {
            if (!peerClocks.mayAssignVersions()) {
                return;
            }
            NodeId id = machine.node.id();
            long ms = clock.millis();
            simulation.trace(id + " writes at " + ms);
            if (Math.abs(ms - trueMs()) > ERROR_MAX.toMillis()) {
                fail("%s is %d ms off the true time".formatted(id, ms - trueMs()));
            }
            if (machine.offsetMs == 0) {
                if (ms < latestMs - ROUNDING_MS_MAX) {
                    fail("%s is %d ms behind an earlier write".formatted(id, latestMs - ms));
                }
                latestMs = Math.max(latestMs, ms);
                checked++;
            }
        }
    }

    private CompletableFuture<ReadClockResponse> readClock(NodeId peer) {
        CompletableFuture<ReadClockResponse> response = new CompletableFuture<>();
        simulation.scheduleNanos(
                delayNanos(),
                () -> {
                    ReadClockResponse reading =
                            Objects.requireNonNull(members.get(peer)).running.clock.reading();
                    simulation.scheduleNanos(delayNanos(), () -> response.complete(reading));
                });
        return response;
    }

    private long trueMs() {
        return simulation.clock().instant().toEpochMilli();
    }

    private void fail(String violation) {
        if (violations.isEmpty()) {
            violations.add(violation);
        }
    }
}
