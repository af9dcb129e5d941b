package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.WatchOption;
import io.kvasir.cli.terminal.Figures;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.model.Plural;
import io.kvasir.proto.v1.ControlPlaneMember;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.proto.v1.Operation;
import io.kvasir.proto.v1.TlsStatus;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The `cluster` command, which shows the state of the whole cluster.
@Command(
        name = "cluster",
        description = "Inspect, diagnose or recover the cluster.",
        subcommands = {
            HealthCommand.class,
            DebugBundleCommand.class,
            LeaderZoneCommand.class,
            ReplicationFactorCommand.class,
            RecoverClusterCommand.class,
            RestoreConfigCommand.class
        },
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class ClusterCommand {
    /// A node's remaining replica capacity is shown when it is at most this.
    private static final int REPLICA_CAPACITY_LOW = 16;

    private final Screen screen;

    public ClusterCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "status",
            description = "Show nodes, control planes, totals and running operations.",
            mixinStandardHelpOptions = true)
    int status(@Mixin Connection connection, @Mixin Output output, @Mixin WatchOption watching)
            throws InterruptedException {
        try (KvasirClient client = connection.open()) {
            watching.show(screen, () -> show(client, output));
        }
        return 0;
    }

    @Command(
            name = "finalize-upgrade",
            description = "Raise a held cluster level. After that, no server can be rolled back.",
            mixinStandardHelpOptions = true)
    int finalizeUpgrade(@Mixin Connection connection) {
        try (KvasirClient client = connection.open()) {
            int level = client.admin().finalizeUpgrade().getLevel();
            screen.out().println("the cluster is at level " + level);
            return 0;
        }
    }

    /// Empty if the servers' release has no health check.
    private static Optional<HealthReport> health(KvasirClient client) {
        try {
            return Optional.of(client.admin().health());
        } catch (KvasirException e) {
            if (HealthCommand.isTransient(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private void show(KvasirClient client, Output output) {
        Optional<HealthReport> health = health(client);
        if (!output.isJson()) {
            health.ifPresent(report -> screen.out().println(HealthCommand.text(report) + "\n"));
        }
        DescribeClusterResponse cluster = client.describeCluster();
        List<Operation> running =
                client.admin().operations().stream().filter(each -> !each.getEnded()).toList();
        if (output.isJson()) {
            screen.out().println(json(cluster, running.size(), health).text());
        } else {
            print(cluster, running, output);
        }
    }

    private void print(DescribeClusterResponse cluster, List<Operation> running, Output output) {
        TextTable nodes =
                new TextTable(
                        List.of(
                                "node",
                                "state",
                                "zone",
                                "replicas",
                                "leaders",
                                "stored",
                                "disk free",
                                "cpu",
                                "reads",
                                "writes"));
        for (NodeStatus each : cluster.getNodesList()) {
            nodes.row(
                    List.of(
                            each.getNode().getId(),
                            state(each),
                            each.getNode().getZone(),
                            each.hasReplicas() ? Integer.toString(each.getReplicas()) : "?",
                            Integer.toString(each.getLeaders()),
                            Figures.bytes(each.getStoredBytes()),
                            each.getDiskBytes() == 0 ? "" : Figures.bytes(each.getDiskFreeBytes()),
                            each.hasCpuLoad() ? Math.round(100 * each.getCpuLoad()) + "%" : "",
                            Figures.rate(each.getReadUnits()),
                            Figures.rate(each.getWriteUnits())));
        }
        screen.out().print(nodes.rendered(screen.columns()));
        screen.out().println();
        for (ControlPlaneMember member : cluster.getControlPlanesList()) {
            screen.out()
                    .println(
                            "control plane "
                                    + member.getId()
                                    + " at "
                                    + member.getAddress()
                                    + (member.getLeader() ? ", leads" : ""));
        }
        screen.out()
                .println(
                        Plural.of(cluster.getPartitionsCount(), "partition")
                                + ", "
                                + Plural.of(cluster.getTablesCount(), "table")
                                + ", map version "
                                + cluster.getMapVersion());
        screen.out().println(level(cluster));
        printTls(cluster);
        if (running.isEmpty()) {
            screen.out().println("no operations in progress");
        } else {
            screen.out().println();
            OperationPrinter.print(screen, output, running);
        }
    }

    /// Prints nothing for a cluster that does not use TLS.
    private void printTls(DescribeClusterResponse cluster) {
        SequencedMap<String, TlsStatus> servers = new LinkedHashMap<>();
        cluster.getControlPlanesList()
                .forEach(each -> servers.put("control plane " + each.getId(), each.getTls()));
        cluster.getNodesList().forEach(each -> servers.put(each.getNode().getId(), each.getTls()));
        if (servers.values().stream().noneMatch(TlsStatus::hasPlainConnections)) {
            return;
        }
        TextTable table = new TextTable(List.of("server", "tls", "plain connections"));
        servers.forEach((server, tls) ->
                table.row(
                        List.of(
                                server,
                                tls.getMode().isEmpty() ? "?" : tls.getMode(),
                                tls.hasPlainConnections()
                                        ? Integer.toString(tls.getPlainConnections())
                                        : "")));
        screen.out().println();
        screen.out().print(table.rendered(screen.columns()));
        screen.out().println();
    }

    /// The cluster feature version (level), and what blocks its upgrade.
    private static String level(DescribeClusterResponse cluster) {
        String id = cluster.getClusterId().isEmpty() ? "" : " " + cluster.getClusterId();
        return "cluster"
                + id
                + " at level "
                + Math.max(1, cluster.getLevel())
                + (cluster.getLevelWaitsForCount() == 0
                        ? ""
                        : "; for level "
                                + cluster.getBuildLevel()
                                + ": "
                                + String.join(", ", cluster.getLevelWaitsForList()));
    }

    private static String state(NodeStatus node) {
        String alive = node.getAlive() ? "alive" : "silent";
        String draining = node.getDraining() ? ", draining" : "";
        boolean scarce = node.hasReplicasRoom() && node.getReplicasRoom() <= REPLICA_CAPACITY_LOW;
        return alive
                + draining
                + (node.getMaintenanceUntilMs() > 0 ? ", in maintenance" : "")
                + (scarce
                        ? ", memory for " + Plural.of(node.getReplicasRoom(), "more replica")
                        : "");
    }

    private static Json json(
            DescribeClusterResponse cluster, int running, Optional<HealthReport> health) {
        JsonObject keyspaces = Json.object();
        cluster.getTablesList()
                .forEach(each ->
                        keyspaces.put(each.getName(), Integer.toUnsignedLong(each.getKeyspace())));
        return Json.object()
                .put("nodes", Json.array(cluster.getNodesList(), ClusterCommand::json))
                .put(
                        "controlPlanes",
                        Json.array(cluster.getControlPlanesList(), ClusterCommand::json))
                .put("partitions", cluster.getPartitionsCount())
                .put("tables", cluster.getTablesCount())
                .putIf(cluster.getTablesCount() > 0, "keyspaces", keyspaces)
                .put("mapVersion", cluster.getMapVersion())
                .put("operationsUnderWay", running)
                .put("clusterId", cluster.getClusterId())
                .put("level", Math.max(1, cluster.getLevel()))
                .put("levelWaitsFor", cluster.getLevelWaitsForList())
                .putIfPresent("health", health.map(ClusterCommand::json));
    }

    private static Json json(HealthReport health) {
        return Json.raw(MessageJson.of(health.toBuilder().clearServers().build()));
    }

    private static Json json(ControlPlaneMember member) {
        return Json.object()
                .put("id", member.getId())
                .put("address", member.getAddress())
                .put("leader", member.getLeader())
                .putAll(json(member.getTls()));
    }

    private static Json json(NodeStatus node) {
        return Json.object()
                .put("id", node.getNode().getId())
                .put("zone", node.getNode().getZone())
                .put("alive", node.getAlive())
                .put("draining", node.getDraining())
                .putIf(
                        node.getMaintenanceUntilMs() > 0,
                        "maintenanceUntilMs",
                        node.getMaintenanceUntilMs())
                .put("replicas", node.hasReplicas() ? node.getReplicas() : Json.NULL)
                .put("leaders", node.getLeaders())
                .put("storedBytes", node.getStoredBytes())
                .put("diskBytes", node.getDiskBytes())
                .put("diskFreeBytes", node.getDiskFreeBytes())
                .put("readUnits", node.getReadUnits())
                .put("writeUnits", node.getWriteUnits())
                .putIf(node.hasReplicasRoom(), "replicasRoom", node.getReplicasRoom())
                .putIf(node.hasCpuLoad(), "cpuLoad", node.getCpuLoad())
                .putAll(json(node.getTls()));
    }

    private static JsonObject json(TlsStatus tls) {
        return Json.object()
                .putUnlessEmpty("tls", tls.getMode())
                .putIf(tls.hasPlainConnections(), "plainConnections", tls.getPlainConnections());
    }
}
