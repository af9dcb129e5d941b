package io.kvasir.chaos.demo;

import io.kvasir.cli.terminal.Figures;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.control.placement.balance.ProjectedUsage;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.partition.PartitionMap;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The elasticity demo. Partitions split under load, nodes join, one is lost permanently and one is
/// drained, all under a self-checking counter workload.
final class ElasticDemo {
    private static final String COUNTERS = "Counters";
    private static final int NODES_AT_FIRST = 3;
    private static final int NODES_LATER = 6;
    private static final int REPLICATION = 3;
    private static final int PARTITIONS_WANTED = 8;
    private static final long SPLIT_BYTES_MIN = 1L << 20;
    private static final int WRITERS = 4;
    private static final int COUNTERS_EACH = 32;
    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    /// The highest allowed ratio of the fullest node to the mean.
    private static final double SPREAD_MAX = 1.15;

    private final DemoReport report;
    private final LocalCluster cluster;
    private final KvasirClient client;
    private final ClusterView view;
    private final long bytes;

    private ElasticDemo(DemoReport report, LocalCluster cluster, KvasirClient client, long bytes) {
        this.report = report;
        this.cluster = cluster;
        this.client = client;
        this.view = new ClusterView(client);
        this.bytes = bytes;
    }

    /// Runs the demo in its own directory, and stops all its servers before returning.
    ///
    /// @param bytes the volume of items to load
    static DemoReport run(Screen screen, Path directory, long bytes) throws Exception {
        DemoReport report = new DemoReport(screen);
        screen.err().println(Figures.bytes(bytes) + " of items; the cluster is in " + directory);
        LocalCluster cluster =
                LocalCluster.create(
                        directory.resolve("cluster"),
                        LocalLayout.of(1, NODES_LATER, 1),
                        new LoopbackPorts(new SecureRandom()));
        for (ServerProcess control : cluster.servers(Role.CONTROL_PLANE)) {
            control.change("initial-nodes", Integer.toString(NODES_AT_FIRST));
            control.change("split-size", Long.toString(splitBytes(bytes)));
            control.change("split-settle", "5s");
            control.change("repair-after", "15s");
        }
        Thread onExit = Thread.ofPlatform().unstarted(cluster::killAll);
        Runtime.getRuntime().addShutdownHook(onExit);
        try (KvasirClient client =
                KvasirClient.builder()
                        .endpoints(cluster.endpoints())
                        .timeout(REQUEST_TIMEOUT)
                        .build()) {
            new ElasticDemo(report, cluster, client, bytes).run();
        } finally {
            cluster.killAll();
            Runtime.getRuntime().removeShutdownHook(onExit);
        }
        return report;
    }

    private static long splitBytes(long bytes) {
        return Math.max(SPLIT_BYTES_MIN, bytes / PARTITIONS_WANTED);
    }

    private void run() throws Exception {
        report.step("a control plane, three nodes and a router start", this::start);
        var _ = client.createTable(COUNTERS, KeySchema.of("id", KeyType.S));
        SkewedLoad load = SkewedLoad.create(client, bytes);
        CheckedCounters counters = CheckedCounters.start(client, COUNTERS, WRITERS, COUNTERS_EACH);
        try (counters) {
            report.step("skewed data is loaded", load::run);
            report.step("partitions split automatically by size", this::awaitSplits);
            slowest(counters, "slowestMsWhileDividing");
            MeasuredSplits splits =
                    new MeasuredSplits(client, view, COUNTERS, counters, this::isAtRest, TIMEOUT);
            report.step("the counters' partitions are split, one by one", () -> splits.run(report));
            report.check("three nodes join, and the cluster rebalances", this::grow);
            slowest(counters, "slowestMsWhileGrowing");
            report.step(
                    "a node fails permanently, and its replicas are rebuilt on others", this::lose);
            slowest(counters, "slowestMsWhileRepairing");
            report.step("a node is drained of all replicas", this::drain);
            slowest(counters, "slowestMsWhileDraining");
        }
        report.figure("checkedOperations", counters.operations());
        report.check("no client saw an error", counters::errors);
        report.check("no response was wrong", counters::violations);
        report.check("every loaded item exists exactly once", load::differences);
        report.check("the partitions cover all keys without overlap", this::tiling);
    }

    private void start() {
        for (ServerProcess server : cluster.servers()) {
            if (!laterNodes().contains(server)) {
                server.start();
            }
        }
        for (ServerProcess server : cluster.servers()) {
            if (!laterNodes().contains(server)) {
                server.awaitReady(TIMEOUT);
            }
        }
        view.awaitWhole(TIMEOUT);
    }

    private List<ServerProcess> laterNodes() {
        return cluster.servers(Role.NODE).subList(NODES_AT_FIRST, NODES_LATER);
    }

    private void slowest(CheckedCounters counters, String figure) {
        report.figure(figure, counters.takeSlowestMillis());
    }

    private void awaitSplits() {
        view.await(
                "all partitions are below the split size",
                TIMEOUT,
                now ->
                        now.getPartitionsCount() > NODES_AT_FIRST
                                && now.getPartitionsList().stream()
                                        .allMatch(each -> each.getStoredBytes() < splitBytes(bytes))
                                && isAtRest(now));
        report.figure("partitions", client.describeCluster().getPartitionsCount());
    }

    private List<String> grow() {
        laterNodes().forEach(ServerProcess::start);
        view.await(
                "the new nodes hold replicas and the cluster is stable",
                TIMEOUT,
                now ->
                        now.getNodesCount() == NODES_LATER
                                && now.getNodesList().stream()
                                        .allMatch(node -> node.getReplicas() > 0)
                                && isAtRest(now)
                                && spread(now, ElasticDemo::weight) <= SPREAD_MAX
                                && areLeadersEven(now));
        DescribeClusterResponse now = client.describeCluster();
        double disk = spread(now, NodeStatus::getStoredBytes);
        double leaders = spread(now, NodeStatus::getLeaders);
        report.figure("fullestNodeToMean", rounded(disk));
        report.figure("mostLeadersToMean", rounded(leaders));
        return List.of();
    }

    /// The weight that the control plane balances: stored bytes plus a fixed cost per replica.
    private static long weight(NodeStatus node) {
        return node.getStoredBytes() + node.getReplicas() * ProjectedUsage.PARTITION_BYTES;
    }

    /// Whether leaders are as balanced as whole partitions allow.
    private static boolean areLeadersEven(DescribeClusterResponse cluster) {
        long most = alive(cluster).mapToLong(NodeStatus::getLeaders).max().orElse(0);
        double mean = alive(cluster).mapToLong(NodeStatus::getLeaders).average().orElse(0);
        return most <= Math.max(Math.ceil(mean), SPREAD_MAX * mean);
    }

    private static Stream<NodeStatus> alive(DescribeClusterResponse cluster) {
        return cluster.getNodesList().stream().filter(NodeStatus::getAlive);
    }

    private static String rounded(double ratio) {
        return String.format(Locale.ROOT, "%.2f", ratio);
    }

    private static double spread(
            DescribeClusterResponse cluster, ToLongFunction<NodeStatus> figure) {
        double mean = alive(cluster).mapToLong(figure).average().orElse(0);
        long max = alive(cluster).mapToLong(figure).max().orElse(0);
        return mean == 0 ? 1 : max / mean;
    }

    private void lose() {
        ServerProcess lost = cluster.servers(Role.NODE).get(1);
        lost.kill();
        view.await(
                lost.name() + " holds no replicas",
                TIMEOUT,
                now -> isWithout(now, lost.name()) && isAtRest(now));
        client.admin().remove(lost.name());
    }

    private void drain() {
        String drained = cluster.servers(Role.NODE).getFirst().name();
        client.admin().drain(drained);
        view.await(
                drained + " is empty",
                TIMEOUT,
                now ->
                        isWithout(now, drained)
                                && isAtRest(now)
                                && now.getNodesList().stream()
                                        .filter(node -> node.getNode().getId().equals(drained))
                                        .allMatch(node ->
                                                node.hasReplicas() && node.getReplicas() == 0));
    }

    private static boolean isWithout(DescribeClusterResponse cluster, String node) {
        return cluster.getPartitionsList().stream()
                .flatMap(each -> each.getPartition().getReplicasList().stream())
                .noneMatch(replica -> replica.startsWith(node + "."));
    }

    /// Whether no operation is running, and every partition has a leader and all its replicas.
    private boolean isAtRest(DescribeClusterResponse cluster) {
        return cluster.getPartitionsList().stream().allMatch(ElasticDemo::isWhole)
                && client.admin().operations().stream().allMatch(each -> each.getEnded());
    }

    private static boolean isWhole(PartitionStatus partition) {
        return partition.getPartition().getReplicasCount() == REPLICATION
                && !partition.getPartition().getLeader().isEmpty();
    }

    private List<String> tiling() {
        List<String> differences = new ArrayList<>();
        try {
            PartitionMap.of(
                    client.describeCluster().getPartitionsList().stream()
                            .map(each -> ClusterCodec.fromWire(each.getPartition()))
                            .toList());
        } catch (IllegalArgumentException gap) {
            differences.add(String.valueOf(gap.getMessage()));
        }
        return differences;
    }
}
