package io.kvasir.control.recovery;

import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Counters;
import io.kvasir.control.state.StateCodec;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A plan that rebuilds the control plane's state. Everything that nodes know comes from their
/// heartbeats. The map supplies the rest of the table definitions, and may be old.
///
/// @param records the state, without the cluster's identity
/// @param finish the command that activates the state
public record ClusterRecovery(
        RecoverClusterResponse findings, List<StateRecord> records, Command.FinishRecovery finish) {
    /// How far the recovered state's version lies above the highest reported one. Nodes and routers
    /// ignore versions below the last that they saw, and one that has not reported may have seen a
    /// higher version than the others.
    private static final long VERSION_MARGIN = 1_000_000;

    /// Leaves room in a log entry for one more table of any size.
    private static final int PART_BYTES = 128 << 10;

    /// Adds a risk that is only that nodes are missing, or that partitions have no quorum. Any
    /// other risk concerns the tables.
    static void addQuorumRisk(RecoverClusterResponse.Builder findings, String risk) {
        findings.addRisks(risk).addQuorumRisks(risk);
    }

    /// The commands that carry out the plan, in order.
    public List<Command> commands() {
        List<Command> commands = new ArrayList<>(List.of(new Command.BeginRecovery()));
        int from = 0;
        int bytes = 0;
        for (int to = 1; to <= records.size(); to++) {
            bytes +=
                    StateCodec.entry(ClusterState.EMPTY.lastEntry(), records.subList(to - 1, to))
                            .length;
            if (bytes >= PART_BYTES || to == records.size()) {
                commands.add(new Command.AddRecovered(records.subList(from, to)));
                from = to;
                bytes = 0;
            }
        }
        commands.add(finish);
        return commands;
    }

    /// @param heartbeats the latest of each running node
    /// @throws RequestFailedException if the reports allow no recovery, or none yet
    public static ClusterRecovery plan(
            RecoverClusterRequest request, List<HeartbeatRequest> heartbeats, Instant now) {
        MapUpdate map = request.getMap();
        ClusterId cluster = cluster(map, heartbeats);
        List<HeartbeatRequest> own =
                heartbeats.stream()
                        .filter(each -> each.hasInventory() && each.getCluster() == cluster.value())
                        .sorted(Comparator.comparingLong(ClusterRecovery::version))
                        .toList();
        RecoverClusterResponse.Builder findings = RecoverClusterResponse.newBuilder();
        Instant at = now.truncatedTo(ChronoUnit.MILLIS);
        RecoveredPartitions partitions = new RecoveredPartitions(map, own, findings, at);
        RecoveredTables tables = new RecoveredTables(request, own, findings, at);
        List<StateRecord> records = new ArrayList<>(partitions.records());
        records.addAll(tables.records());
        factor(own.getLast()).ifPresent(records::add);
        nodes(map, own, partitions, findings)
                .forEach(node -> records.add(new StateRecord.NodePut(node)));
        records.add(
                new StateRecord.CountersPut(
                        new Counters(tables.lastKeyspace(), partitions.lastId())));
        long newest = Math.max(map.getVersion(), version(own.getLast()));
        if (map.getVersion() < newest) {
            findings.addNotes(
                    "the map has version %d and the nodes %d: check the tables' policies, tags, capacity and recovery periods, and create newer empty tables again"
                            .formatted(map.getVersion(), newest));
        }
        findings.setClusterId(cluster.toString())
                .setNodes(own.size())
                .setPartitions(partitions.entries().size())
                .setTables(tables.records().size());
        return new ClusterRecovery(
                findings.build(),
                records,
                new Command.FinishRecovery(cluster, newest + VERSION_MARGIN));
    }

    /// Recovers the replication factor from the newest assignments. Counting the partitions'
    /// replicas would give too low a factor if all of them are short of replicas.
    private static Optional<StateRecord> factor(HeartbeatRequest newest) {
        int factor = newest.getInventory().getAssignments().getReplicationFactor();
        return factor == 0
                ? Optional.empty()
                : Optional.of(new StateRecord.ReplicationFactorPut(factor));
    }

    private static long version(HeartbeatRequest heartbeat) {
        return heartbeat.getInventory().getAssignments().getVersion();
    }

    private static ClusterId cluster(MapUpdate map, List<HeartbeatRequest> heartbeats) {
        List<ClusterId> reported =
                heartbeats.stream()
                        .filter(each -> each.hasInventory() && each.getCluster() != 0)
                        .map(each -> new ClusterId(each.getCluster()))
                        .distinct()
                        .toList();
        if (reported.isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "no node with data has reported; nodes must run the control plane's release and reach it");
        }
        List<ClusterId> matching =
                reported.stream()
                        .filter(each -> map.getCluster() == 0 || each.value() == map.getCluster())
                        .toList();
        if (matching.size() != 1) {
            throw new InvalidArgumentException(
                    "the map is of cluster %016x, but the nodes belong to %s"
                            .formatted(map.getCluster(), reported));
        }
        return matching.getFirst();
    }

    /// The nodes that have reported, and the missing ones that hold replicas.
    private static Collection<Node> nodes(
            MapUpdate map,
            List<HeartbeatRequest> heartbeats,
            RecoveredPartitions partitions,
            RecoverClusterResponse.Builder findings) {
        Set<NodeId> missing = new TreeSet<>();
        partitions
                .entries()
                .forEach(entry -> entry.replicas().forEach(replica -> missing.add(replica.node())));
        Map<NodeId, Node> nodes = new TreeMap<>();
        Stream.concat(
                        map.getNodesList().stream(),
                        heartbeats.stream()
                                .flatMap(each ->
                                        each
                                                .getInventory()
                                                .getAssignments()
                                                .getNodesList()
                                                .stream()))
                .map(ClusterCodec::fromWire)
                .filter(node -> missing.contains(node.id()))
                .forEach(node -> nodes.put(node.id(), node));
        for (HeartbeatRequest heartbeat : heartbeats) {
            Node node = ClusterCodec.fromWire(heartbeat.getNode());
            nodes.put(node.id(), node);
            missing.remove(node.id());
        }
        if (!missing.isEmpty()) {
            addQuorumRisk(
                    findings,
                    "nodes "
                            + missing
                            + " have not reported; start them, or make sure that they are stopped");
        }
        return nodes.values();
    }
}
