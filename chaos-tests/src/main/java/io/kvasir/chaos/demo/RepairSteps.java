package io.kvasir.chaos.demo;

import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.ReplicaHealth;
import io.kvasir.chaos.cluster.Supervision;
import io.kvasir.chaos.judge.Replication;
import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.Operation;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.Scrub;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The steps of the [RepairDemo]. Each waits until the cluster is at rest again, for as long as it
/// makes progress.
final class RepairSteps {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration STALL_MAX = Duration.ofMinutes(3);

    /// A scrub reports no progress within a partition, and yields to requests. The partitions of a
    /// node share this rate.
    private static final long SCRUB_BYTES_PER_SECOND_MIN = 2 << 20;

    /// The planner needs a round of heartbeats to begin its next operation.
    private static final int POLLS_AT_REST = 5;

    /// Replicas report at different times, so under load they seem to lag.
    private static final long ENTRIES_BEHIND_MAX = 2_000;

    private static final int PARTITIONS = 4;

    private final DisposableCluster cluster;
    private final KvasirClient client;
    private final ClusterView view;
    private final String table;
    private final long bytes;

    RepairSteps(DisposableCluster cluster, KvasirClient client, String table, long bytes) {
        this.cluster = cluster;
        this.client = client;
        this.view = new ClusterView(client);
        this.table = table;
        this.bytes = bytes;
    }

    /// Starts all servers but the last node.
    void start() {
        Supervision.started(
                cluster.all().stream()
                        .filter(server -> !server.equals(cluster.nodes().getLast()))
                        .toList());
        settle();
    }

    void settle() {
        awaitRest(_ -> true);
    }

    /// One of the first nodes that does not lead the table.
    ServerProcess follower() {
        String leader = view.leaderOf(table).orElseThrow();
        return cluster.nodes().stream()
                .filter(node -> !node.name().equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /// Waits for the elections that the loss causes, so that they do not count for the rebuild.
    void wipe(ServerProcess node) throws IOException {
        node.kill();
        cluster.wipe(node);
        await(
                STALL_MAX,
                now ->
                        now.getPartitionsList().stream()
                                .map(each -> each.getPartition().getLeader())
                                .noneMatch(
                                        leader -> leader.isEmpty() || leader.equals(node.name())));
    }

    void rebuild(ServerProcess node) {
        String lost = view.storage(node.name());
        node.start();
        awaitRest(_ -> !view.storage(node.name()).equals(lost));
    }

    /// Halves every partition of the table until there are enough to spread over the nodes.
    void split() {
        do {
            for (long id : partitions(client.describeCluster())) {
                int before = partitions(client.describeCluster()).size();
                var _ = client.admin().split(id, Optional.empty());
                awaitRest(now -> partitions(now).size() > before);
            }
        } while (partitions(client.describeCluster()).size() < PARTITIONS);
    }

    void addNode() {
        ServerProcess node = cluster.nodes().getLast();
        node.start();
        awaitRest(now ->
                ClusterView.partitionsOf(now, table)
                        .flatMap(each -> each.getPartition().getReplicasList().stream())
                        .anyMatch(replica -> replica.startsWith(node.name() + ".")));
    }

    void drain() {
        String node = cluster.nodes().getFirst().name();
        client.admin().drain(node);
        awaitRest(now ->
                now.getNodesList().stream()
                        .anyMatch(each ->
                                each.getNode().getId().equals(node)
                                        && each.hasReplicas()
                                        && each.getReplicas() == 0));
    }

    void scrub() {
        long begunMs = System.currentTimeMillis();
        List<Long> requested = client.admin().scrub(List.of());
        await(
                STALL_MAX.plusSeconds(bytes / SCRUB_BYTES_PER_SECOND_MIN),
                now -> scrubs(now, requested).allMatch(scrub -> scrub.getFinishedMs() >= begunMs));
        List<Scrub.Result> results =
                scrubs(client.describeCluster(), requested).map(Scrub::getResult).toList();
        if (!Set.copyOf(results).equals(Set.of(Scrub.Result.CONSISTENT))) {
            throw new IllegalStateException("the scrubs ended as " + results);
        }
    }

    private static Stream<Scrub> scrubs(DescribeClusterResponse now, List<Long> partitions) {
        return now.getPartitionsList().stream()
                .filter(each -> partitions.contains(each.getPartition().getId()))
                .map(PartitionStatus::getScrub);
    }

    void crash() {
        ServerProcess node = cluster.server(view.leaderOf(table).orElseThrow());
        node.kill();
        node.start();
        // Until the node reports again, the control plane shows its state before the crash.
        node.awaitReplicas(STALL_MAX);
        settle();
    }

    private List<Long> partitions(DescribeClusterResponse now) {
        return ClusterView.partitionsOf(now, table)
                .map(each -> each.getPartition().getId())
                .toList();
    }

    private void awaitRest(Predicate<DescribeClusterResponse> wanted) {
        AtomicInteger polls = new AtomicInteger();
        await(
                STALL_MAX,
                now -> {
                    boolean rests =
                            wanted.test(now)
                                    && ReplicaHealth.lacks(now, ENTRIES_BEHIND_MAX).isEmpty()
                                    && running().isEmpty();
                    return polls.updateAndGet(count -> rests ? count + 1 : 0) >= POLLS_AT_REST;
                });
    }

    /// Progress is a state that this wait has not seen before, so going in circles is none.
    ///
    /// @throws IllegalStateException if progress stalls, a copy is repeated, or a server exits
    private void await(Duration stallMax, Predicate<DescribeClusterResponse> wanted) {
        long begun = System.nanoTime();
        Set<String> seen = new HashSet<>();
        AtomicBoolean reached = new AtomicBoolean();
        while (!reached.get()) {
            view.await(
                    "the cluster makes progress",
                    stallMax,
                    POLL,
                    now -> {
                        requireSound(begun);
                        reached.set(wanted.test(now));
                        return reached.get() || seen.addAll(progress(now));
                    });
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private List<String> progress(DescribeClusterResponse now) {
        List<String> states = new ArrayList<>();
        running()
                .forEach(each ->
                        states.add(each.getSubject() + each.getGoal() + each.getBytesDone()));
        for (PartitionStatus each : now.getPartitionsList()) {
            states.add(
                    each.getPartition().getId() + " scrubbed " + each.getScrub().getFinishedMs());
            each.getReplicasList().stream()
                    .filter(replica ->
                            replica.getAppliedIndex() < each.getAppliedIndex() - ENTRIES_BEHIND_MAX)
                    .forEach(replica ->
                            states.add(
                                    replica.getReplica()
                                            + " catches up to "
                                            + replica.getAppliedIndex()));
        }
        return states;
    }

    private List<Operation> running() {
        return client.admin().operations().stream().filter(each -> !each.getEnded()).toList();
    }

    private void requireSound(long sinceNanos) {
        List<String> wrong =
                new ArrayList<>(
                        Replication.repeats(
                                cluster.logs().pulls().stream()
                                        .filter(pull -> pull.begunNanos() >= sinceNanos)
                                        .toList(),
                                List.of()));
        cluster.all().stream()
                .filter(ServerProcess::hasEndedByItself)
                .forEach(server -> wrong.add(server.name() + " has exited: " + server.logTail()));
        if (!wrong.isEmpty()) {
            throw new IllegalStateException(String.join("; ", wrong));
        }
    }
}
