package io.kvasir.router.grpc;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.routing.node.NodeConnection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// The health check of a router without a control plane: a strong read of each partition that holds
/// a table, and a ping of each node.
final class PartitionProbes {
    private static final int CONCURRENCY = 256;
    private static final long TIMEOUT_SECONDS = 5;

    /// The errors that mean that a partition did not respond. Any other error comes from a node
    /// that is serving it.
    private static final Set<ErrorCode> NO_RESPONSE =
            Set.of(
                    ErrorCode.UNAVAILABLE,
                    ErrorCode.DEADLINE_EXCEEDED,
                    ErrorCode.NOT_LEADER,
                    ErrorCode.WRONG_PARTITION);

    private record Probe(PartitionId partition, Bytes key, Set<TableName> tables) {}

    private PartitionProbes() {}

    /// Blocks until all partitions have responded or timed out, or until the deadline.
    static HealthReport report(RoutingCore core, String cause, Deadline deadline) {
        List<CompletableFuture<ServerInfo>> pings =
                core.execution().calls().connections().stream()
                        .map(node -> ping(node, deadline))
                        .toList();
        List<HealthProblem> problems = new ArrayList<>();
        if (!core.map().isComplete()) {
            problems.add(
                    HealthReports.unavailable(
                            "no-map",
                            "this router has no partition map",
                            "start the control planes, or use another router"));
        }
        List<Probe> failed =
                probes(core.map()).stream()
                        .takeWhile(_ -> !deadline.isExpired())
                        .gather(
                                Gatherers.mapConcurrent(
                                        CONCURRENCY,
                                        (Probe probe) ->
                                                Optional.of(probe)
                                                        .filter(each ->
                                                                fails(core, each, deadline))))
                        .flatMap(Optional::stream)
                        .toList();
        if (!failed.isEmpty()) {
            problems.add(
                    HealthReports.noLeader(
                            failed.stream().map(Probe::partition).toList(),
                            failed.stream()
                                    .flatMap(each -> each.tables().stream())
                                    .distinct()
                                    .toList()));
        }
        List<ServerInfo> nodes = pings.stream().map(CompletableFuture::join).toList();
        List<String> silent =
                nodes.stream().filter(node -> !node.getAlive()).map(ServerInfo::getId).toList();
        problems.add(
                HealthReports.noControlPlane(
                        cause
                                + (silent.isEmpty()
                                        ? ""
                                        : "; this router cannot reach "
                                                + HealthReports.named("node", silent))));
        return HealthReports.of(problems).toBuilder().addAllServers(nodes).build();
    }

    private static CompletableFuture<ServerInfo> ping(
            NodeConnection connection, Deadline deadline) {
        return NodePing.send(
                        connection,
                        deadline.minimum(Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS)))
                .thenApply(failure ->
                        ServerInfo.newBuilder()
                                .setRole("node")
                                .setId(connection.node().id().value())
                                .setGrpcAddress(connection.node().storageAddress())
                                .setAlive(failure.isEmpty())
                                .build());
    }

    private static Collection<Probe> probes(ClusterMap map) {
        Map<PartitionId, Probe> probes = new TreeMap<>();
        for (Table table : map.tables()) {
            List<KeyRange> ranges =
                    Stream.concat(
                                    Stream.of(table.keyspace()),
                                    table.indexes().stream().map(Index::keyspace))
                            .map(GlobalKey::keyspaceRange)
                            .toList();
            for (KeyRange keys : ranges) {
                for (Partition partition : map.overlapping(keys)) {
                    Bytes first =
                            Objects.requireNonNull(keys.intersection(partition.range())).start();
                    probes.computeIfAbsent(
                                    partition.id(), id -> new Probe(id, first, new TreeSet<>()))
                            .tables()
                            .add(table.name());
                }
            }
        }
        return probes.values();
    }

    private static boolean fails(RoutingCore core, Probe probe, Deadline deadline) {
        try {
            var _ =
                    core.bulk()
                            .scan(
                                    new KeyRange(probe.key(), probe.key().successor()),
                                    0,
                                    false,
                                    deadline.minimum(
                                            Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS)));
            return false;
        } catch (RequestFailedException e) {
            return NO_RESPONSE.contains(e.code());
        }
    }
}
