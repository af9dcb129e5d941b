package io.kvasir.control.service;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeDelays;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReportedTables;
import io.kvasir.control.observed.RulesReport;
import io.kvasir.control.observed.Seal;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.Assignment;
import io.kvasir.control.reconcile.ClusterTime;
import io.kvasir.control.reconcile.MergeAssignment;
import io.kvasir.control.recovery.QuorumRecovery;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.StateCodec;
import io.kvasir.control.state.TableRulesCodec;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.TableSize;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.IndexLag;
import io.kvasir.proto.internal.v1.LocalIndexSize;
import io.kvasir.proto.internal.v1.TableCount;
import io.kvasir.proto.internal.v1.TableRulesReport;
import io.kvasir.replication.ReplicaStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The protobuf codec for heartbeats and their responses.
final class NodeReports {
    private NodeReports() {}

    /// @param baseline the replicas of the report that the heartbeat names as its baseline. For a
    ///   complete report they can be those of any earlier one, and only serve to share the memory
    ///   of unchanged tables.
    static NodeReport fromWire(
            HeartbeatRequest wire, Map<PartitionId, ReplicaReport> baseline, long atNanos) {
        NodeReport report =
                NodeReport.of(
                                ClusterCodec.fromWire(wire.getNode()),
                                atNanos,
                                wire.getReplicasList().stream()
                                        .map(each ->
                                                fromWire(each, baseline, wire.getBaseline() != 0))
                                        .toList(),
                                capacity(wire),
                                Level.ofWire(wire.getLevel()))
                        .withClock(
                                wire.getNowMs(),
                                wire.getPromptNowMs(),
                                wire.getPromptRoundTripMs());
        return wire.hasDelays() ? report.withDelays(fromWire(wire.getDelays())) : report;
    }

    private static NodeDelays fromWire(io.kvasir.proto.internal.v1.NodeDelays wire) {
        Map<NodeId, Long> peers = new HashMap<>();
        wire.getPeerMicrosMap().forEach((peer, micros) -> peers.put(new NodeId(peer), micros));
        Map<NodeId, NodeDelays.Pings> pings = new HashMap<>();
        wire.getPeerPingsMap()
                .forEach((peer, counts) ->
                        pings.put(
                                new NodeId(peer),
                                new NodeDelays.Pings(counts.getSent(), counts.getLost())));
        return new NodeDelays(
                wire.getSyncMicros(),
                wire.getPauseMicros(),
                wire.getRequestMicros(),
                peers,
                pings,
                Duration.ofMillis(wire.getUptimeMs()),
                wire.getCopying(),
                wire.getStopping(),
                wire.getAvoided());
    }

    private static NodeCapacity capacity(HeartbeatRequest wire) {
        return new NodeCapacity(
                wire.getDiskBytes(),
                wire.getDiskFreeBytes(),
                wire.hasReplicasRoom()
                        ? OptionalInt.of(wire.getReplicasRoom())
                        : OptionalInt.empty(),
                wire.hasCpuLoad() ? OptionalDouble.of(wire.getCpuLoad()) : OptionalDouble.empty(),
                wire.getDiskLoad());
    }

    private static ReplicaReport fromWire(
            io.kvasir.proto.internal.v1.ReplicaReport wire,
            Map<PartitionId, ReplicaReport> baseline,
            boolean isDelta) {
        ReplicaReport before = baseline.get(new PartitionId(wire.getPartition()));
        return new ReplicaReport(
                new PartitionId(wire.getPartition()),
                new Epoch(wire.getEpoch()),
                role(wire),
                wire.getTerm(),
                wire.getAppliedIndex(),
                wire.getCommitIndex(),
                wire.getStoredBytes(),
                wire.getMembersList().stream().map(ReplicaId::parse).toList(),
                wire.getCaughtUpList().stream().map(ReplicaId::parse).toList(),
                ClusterCodec.range(wire.getRange().getStart(), wire.getRange().getEnd()),
                new ReplicaLoad(
                        wire.getReadUnits(),
                        wire.getWriteUnits(),
                        wire.getLoadNotDivisible(),
                        wire.getCopiedBytes(),
                        wire.getCopyBytes(),
                        wire.getLoadSettled()),
                wire.hasSeal()
                        ? Optional.of(
                                new Seal(
                                        new PartitionId(wire.getSeal().getInto()),
                                        new Epoch(wire.getSeal().getIntoEpoch())))
                        : Optional.empty(),
                tables(wire, before == null ? ReportedTables.NONE : before.tables(), isDelta),
                wire.hasCounts(),
                wire.getChangeBytes(),
                wire.getOpenShards());
    }

    private static ReportedTables tables(
            io.kvasir.proto.internal.v1.ReplicaReport wire,
            ReportedTables baseline,
            boolean isDelta) {
        ReportedTables tables = baseline;
        for (int keyspace : wire.getOutdatedKeyspacesList()) {
            tables = tables.without(keyspace);
        }
        for (int keyspace : wire.getDroppedKeyspacesList()) {
            tables = tables.withDropped(keyspace);
        }
        for (TableRulesReport rules : wire.getRulesList()) {
            tables = tables.with(fromWire(rules));
        }
        for (TableCount count : wire.getCounts().getTablesList()) {
            tables =
                    tables.with(
                            count.getKeyspace(), new TableSize(count.getItems(), count.getBytes()));
        }
        boolean hasUnlisted =
                tables.dropped().size() > wire.getDroppedKeyspacesCount()
                        || tables.rules().size() > wire.getRulesCount()
                        || tables.sizes().size() > wire.getCounts().getTablesCount();
        return !isDelta && hasUnlisted ? tables(wire, ReportedTables.NONE, false) : tables;
    }

    private static RulesReport fromWire(TableRulesReport rules) {
        return new RulesReport(
                new KeyspaceId(rules.getKeyspace()),
                rules.getVersion(),
                rules.getSettled(),
                rules.getIndexLagsList().stream()
                        .collect(
                                Collectors.toMap(
                                        IndexLag::getIndex, IndexLag::getLagMs, Math::max)),
                rules.getLocalIndexSizesList().stream()
                        .collect(
                                Collectors.toMap(
                                        LocalIndexSize::getIndex,
                                        size -> new TableSize(size.getItems(), size.getBytes()),
                                        TableSize::plus)),
                rules.getBackfilledBytesMap());
    }

    /// A follower that has lost its leader counts as a candidate, also between its attempts.
    private static ReplicaStatus.Role role(io.kvasir.proto.internal.v1.ReplicaReport wire) {
        return switch (wire.getRole()) {
            case LEADER -> ReplicaStatus.Role.LEADER;
            case FOLLOWER ->
                    wire.hasDetail() ? ReplicaStatus.Role.CANDIDATE : ReplicaStatus.Role.FOLLOWER;
            case CANDIDATE -> ReplicaStatus.Role.CANDIDATE;
            case LEARNER -> ReplicaStatus.Role.LEARNER;
            case STOPPED, REPLICA_ROLE_UNSPECIFIED, UNRECOGNIZED -> ReplicaStatus.Role.STOPPED;
        };
    }

    static HeartbeatResponse toWire(
            ClusterSnapshot snapshot,
            NodeReport report,
            List<Assignment> assignments,
            int underReplicated) {
        HeartbeatResponse.Builder wire =
                HeartbeatResponse.newBuilder()
                        .setVersion(snapshot.state().version())
                        .setUnderReplicated(underReplicated)
                        .setLevel(snapshot.state().level().value())
                        .setCluster(snapshot.state().id().map(ClusterId::value).orElse(0L))
                        .setReplicationFactor(snapshot.state().replicationFactor());
        ClusterTime.of(snapshot)
                .ifPresent(now -> wire.setNowMs(now.ms()).setNowLagMsMax(now.lagMsMax()));
        for (ReplicaReport replica : report.replicas()) {
            if (snapshot.state().retired().contains(replica.partition())) {
                if (!QuorumRecovery.isSource(snapshot, replica.partition())) {
                    wire.addRetiredPartitions(replica.partition().value());
                }
            } else if (snapshot.state().isGone(replica.partition())
                    && (replica.role() != ReplicaStatus.Role.STOPPED
                            || QuorumRecovery.servesAllKeys(snapshot))) {
                wire.addGonePartitions(replica.partition().value());
            }
        }
        snapshot.observed().avoided().forEach(node -> wire.addAvoidedNodes(node.value()));
        snapshot.observed()
                .slowNodes()
                .strained()
                .forEach(node -> wire.addStrainedNodes(node.value()));
        Set<NodeId> named = new TreeSet<>();
        for (Assignment assignment : assignments) {
            wire.addAssignments(toWire(assignment, snapshot.readyLeader(assignment.partition())));
            assignment.partition().replicas().forEach(replica -> named.add(replica.node()));
            assignment
                    .merge()
                    .ifPresent(merge ->
                            merge.right().replicas().forEach(replica -> named.add(replica.node())));
            // Include the members that are leaving: one of them may be the leader from which a new
            // replica must fetch its snapshot.
            snapshot.group(assignment.partition().id())
                    .ifPresent(group -> {
                        named.add(group.leader());
                        group.members().forEach(member -> named.add(member.node()));
                    });
        }
        for (NodeId node : named) {
            snapshot.state()
                    .node(node)
                    .ifPresent(known -> wire.addNodes(ClusterCodec.toWire(known)));
        }
        return wire.build();
    }

    private static io.kvasir.proto.internal.v1.Assignment toWire(
            Assignment assignment, Optional<NodeId> preferred) {
        PartitionEntry entry = assignment.partition();
        io.kvasir.proto.internal.v1.Assignment.Builder wire =
                io.kvasir.proto.internal.v1.Assignment.newBuilder()
                        .setPartition(ClusterCodec.toWire(entry.toPartition(assignment.leader())))
                        .setBootstrap(entry.formation().startsInitialMembers())
                        .setReleased(assignment.released())
                        .setPreferredLeader(preferred.map(NodeId::value).orElse(""));
        assignment.members().forEach(replica -> wire.addMembers(replica.toString()));
        entry.origin()
                .ifPresent(origin ->
                        wire.setOrigin(
                                io.kvasir.proto.internal.v1.PartitionOrigin.newBuilder()
                                        .setParent(origin.parent().value())
                                        .setParentEpoch(origin.parentEpoch().value())));
        assignment.split().ifPresent(split -> wire.setSplit(StateCodec.splitCommand(split)));
        assignment.merge().ifPresent(merge -> wire.setMerge(toWire(merge)));
        assignment
                .unseal()
                .ifPresent(seal ->
                        wire.setUnseal(
                                io.kvasir.proto.internal.v1.Seal.newBuilder()
                                        .setInto(seal.into().value())
                                        .setIntoEpoch(seal.intoEpoch().value())));
        assignment.dropped().forEach(keyspace -> wire.addDropKeyspaces(keyspace.value()));
        assignment.rules().forEach(table -> wire.addRules(TableRulesCodec.toWire(table)));
        return wire.build();
    }

    private static io.kvasir.proto.internal.v1.MergeOrder toWire(MergeAssignment command) {
        return io.kvasir.proto.internal.v1.MergeOrder.newBuilder()
                .setEpoch(command.entry().leftEpoch().value())
                .setRight(ClusterCodec.toWire(command.right()))
                .setBytesMax(command.entry().bytesMax())
                .setAbandon(command.entry().abandoned())
                .build();
    }
}
