package io.kvasir.chaos.cluster;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.CheckHealthRequest;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.ControlPlaneMember;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.testkit.history.MapObservation;
import io.kvasir.testkit.history.MapObservation.Tile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A poller that queries the cluster several times a second. It keeps the latest cluster status,
/// and every partition map that differs from the previous one from the same source.
public final class ClusterWatch implements AutoCloseable {
    private static final long POLL_MILLIS = 250;
    private static final long COMMAND_MILLIS_MAX = 5_000;
    private static final long REQUEST_MILLIS_MAX = 1_500;

    private final RoutingCore core;
    private final List<MapObservation> observations = new ArrayList<>();
    private final Map<String, List<Tile>> lastBySource = new LinkedHashMap<>();
    private final AtomicLong looks = new AtomicLong();
    private final Thread loop;
    private volatile @Nullable DescribeClusterResponse last;
    private volatile boolean closed;

    /// @param core the routing core of a direct client; owned by the caller
    public ClusterWatch(RoutingCore core) {
        this.core = core;
        this.loop = Thread.ofVirtual().name("cluster-watch").start(this::run);
    }

    private void run() {
        try {
            while (!closed) {
                look();
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            // It was closed.
        }
    }

    private void look() {
        if (core.map().isComplete()) {
            observe("direct client", /* cached= */ true, core.map().partitions());
        }
        now().ifPresent(now ->
                observe(
                        "control plane",
                        /* cached= */ false,
                        now.getPartitionsList().stream()
                                .map(PartitionStatus::getPartition)
                                .map(ClusterCodec::fromWire)
                                .toList()));
    }

    /// Sends a request to the control plane leader.
    ///
    /// @throws RequestFailedException if it is rejected or no leader responds
    public <Q, R> R command(MethodDescriptor<Q, R> method, Q request) {
        return DataPlane.await(
                core.controlPlane()
                        .call(
                                method,
                                request,
                                /* write= */ true,
                                Deadline.after(COMMAND_MILLIS_MAX, TimeUnit.MILLISECONDS)));
    }

    private DescribeClusterResponse query() {
        return DataPlane.await(
                core.controlPlane()
                        .call(
                                ClusterGrpc.getDescribeClusterMethod(),
                                DescribeClusterRequest.getDefaultInstance(),
                                /* write= */ false,
                                Deadline.after(REQUEST_MILLIS_MAX, TimeUnit.MILLISECONDS)));
    }

    private synchronized void observe(String source, boolean cached, List<Partition> partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        looks.incrementAndGet();
        List<Tile> tiles =
                partitions.stream().map(p -> new Tile(p.id(), p.epoch(), p.range())).toList();
        if (!tiles.equals(lastBySource.put(source, tiles))) {
            observations.add(new MapObservation(System.nanoTime(), source, cached, tiles));
        }
    }

    /// Every map that differed from the previous one from the same source.
    public synchronized List<MapObservation> observations() {
        return List.copyOf(observations);
    }

    /// The number of times a map was polled.
    public long looks() {
        return looks.get();
    }

    /// The latest cluster status; empty before the first response.
    public Optional<DescribeClusterResponse> last() {
        return Optional.ofNullable(last);
    }

    /// The cluster level in the last status.
    public Level level() {
        return Level.ofWire(last().map(DescribeClusterResponse::getLevel).orElse(0));
    }

    /// Fetches the current cluster status; empty if no control plane responds.
    public Optional<DescribeClusterResponse> now() {
        try {
            DescribeClusterResponse now = query();
            last = now;
            return Optional.of(now);
        } catch (RequestFailedException e) {
            return Optional.empty();
        }
    }

    /// The number of partitions that each node leads, as last reported. Omits nodes that lead none.
    public Map<String, Long> leadersByNode() {
        Map<String, Long> leaders = new LinkedHashMap<>();
        last().ifPresent(cluster ->
                cluster.getPartitionsList().stream()
                        .map(partition -> partition.getPartition().getLeader())
                        .filter(leader -> !leader.isEmpty())
                        .forEach(leader -> leaders.merge(leader, 1L, Long::sum)));
        return leaders;
    }

    public Optional<String> controlPlaneLeader() {
        return last().flatMap(cluster ->
                cluster.getControlPlanesList().stream()
                        .filter(ControlPlaneMember::getLeader)
                        .map(ControlPlaneMember::getId)
                        .findFirst());
    }

    /// Waits until the cluster is fully healthy.
    ///
    /// @param entriesBehindMax see [ReplicaHealth]
    /// @return the remaining problem on timeout; empty if the cluster is healthy
    public Optional<String> awaitWhole(long millisMax, long entriesBehindMax) {
        return await(
                millisMax,
                () ->
                        now().map(cluster -> ReplicaHealth.lacks(cluster, entriesBehindMax))
                                .orElse(Optional.of("no control plane leader responds")));
    }

    /// Waits for a status in which a check finds no problem, and returns it.
    ///
    /// @throws IllegalStateException on timeout
    public DescribeClusterResponse requireStatus(
            long millisMax, Function<DescribeClusterResponse, Optional<String>> check) {
        List<DescribeClusterResponse> seen = new ArrayList<>();
        Optional<String> problem =
                await(
                        millisMax,
                        () -> {
                            seen.clear();
                            now().ifPresent(seen::add);
                            return seen.isEmpty()
                                    ? Optional.of("no control plane leader responds")
                                    : check.apply(seen.getFirst());
                        });
        if (problem.isPresent()) {
            throw new IllegalStateException(problem.get());
        }
        return seen.getFirst();
    }

    /// Waits until the control plane considers no node slow.
    ///
    /// @return the remaining problem on timeout
    public Optional<String> awaitNoSlowNode(long millisMax) {
        return await(millisMax, this::slowNode);
    }

    /// Health's finding on a slow node, or the reason why it is unknown.
    public Optional<String> slowNode() {
        return health(report -> reason(report, "node-slow"));
    }

    /// Waits until a check of the health report finds no problem.
    ///
    /// @return the remaining problem on timeout
    public Optional<String> awaitHealth(
            long millisMax, Function<HealthReport, Optional<String>> check) {
        return await(millisMax, () -> health(check));
    }

    /// The reason of a report's first problem with a code.
    public static Optional<String> reason(HealthReport report, String code) {
        return report.getProblemsList().stream()
                .filter(problem -> problem.getCode().equals(code))
                .map(HealthProblem::getReason)
                .findFirst();
    }

    private Optional<String> health(Function<HealthReport, Optional<String>> check) {
        try {
            return check.apply(
                    command(
                            MaintenanceGrpc.getCheckHealthMethod(),
                            CheckHealthRequest.getDefaultInstance()));
        } catch (RequestFailedException e) {
            return Optional.of("the health check failed: " + e.getMessage());
        }
    }

    private static Optional<String> await(long millisMax, Supplier<Optional<String>> problem) {
        long start = System.nanoTime();
        while (true) {
            Optional<String> lacks = problem.get();
            if (lacks.isEmpty() || System.nanoTime() - start > millisMax * 1_000_000) {
                return lacks;
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.of("interrupted");
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        loop.interrupt();
    }
}
