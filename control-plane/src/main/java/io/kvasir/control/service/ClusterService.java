package io.kvasir.control.service;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LevelUpgrade;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.Registry;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.BuildHeader;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.ChangeNodeRequest;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.ControlPlaneMember;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.ListOperationsRequest;
import io.kvasir.proto.v1.ListOperationsResponse;
import io.kvasir.proto.v1.MergePartitionsRequest;
import io.kvasir.proto.v1.MovePartitionRequest;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.proto.v1.OperationResponse;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.ReplicaStatus;
import io.kvasir.proto.v1.SplitPartitionRequest;
import io.kvasir.proto.v1.TransferLeaderRequest;
import io.kvasir.proto.v1.WatchMapRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// The kvasir.v1.Cluster service: status and administration for operators, and the partition map
/// for routers.
public final class ClusterService implements BindableService, ClusterGrpc.AsyncService {
    private final LiveCluster cluster;
    private final LeaderGate gate;
    private final MapPublisher publisher;
    private final MemberAddresses members;
    private final TlsReports tls;
    private final OperatorCalls operators;

    public ClusterService(
            LiveCluster cluster,
            LeaderGate gate,
            MapPublisher publisher,
            MemberAddresses members,
            TlsReports tls,
            OperatorCalls operators) {
        this.cluster = cluster;
        this.gate = gate;
        this.publisher = publisher;
        this.members = members;
        this.tls = tls;
        this.operators = operators;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return WatchMapMethod.in(ClusterGrpc.bindService(this), this::watch);
    }

    private void watch(WatchMapRequest request, StreamObserver<EncodedUpdate> updates) {
        try {
            // Routers and direct clients have asked for deltas since 0.5.0.
            if (!request.getTableDeltas()) {
                throw BuildHeader.tooOld(ClusterGuard.CALLER);
            }
            gate.requireLeading();
            publisher.add(request, (ServerCallStreamObserver<EncodedUpdate>) updates);
        } catch (RuntimeException rejection) {
            updates.onError(Calls.status(rejection));
        }
    }

    @Override
    public void describeCluster(
            DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    gate.requireLeading();
                    return request.getExplainPartition() == 0
                            ? describe(cluster.snapshot())
                            : explain(
                                    cluster.snapshot(),
                                    new PartitionId(request.getExplainPartition()));
                });
    }

    @Override
    public void splitPartition(
            SplitPartitionRequest request, StreamObserver<OperationResponse> reply) {
        Calls.respond(reply, () -> operators.split(request));
    }

    @Override
    public void mergePartitions(
            MergePartitionsRequest request, StreamObserver<OperationResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    gate.requireLeading();
                    return operators.merge(request);
                });
    }

    @Override
    public void movePartition(
            MovePartitionRequest request, StreamObserver<OperationResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    gate.requireLeading();
                    return operators.move(request);
                });
    }

    @Override
    public void transferLeader(
            TransferLeaderRequest request, StreamObserver<OperationResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    gate.requireLeading();
                    return operators.transfer(request);
                });
    }

    @Override
    public void changeNode(ChangeNodeRequest request, StreamObserver<OperationResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    gate.requireLeading();
                    return operators.change(request);
                });
    }

    @Override
    public void listOperations(
            ListOperationsRequest request, StreamObserver<ListOperationsResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    gate.requireLeading();
                    return operators.operations();
                });
    }

    private DescribeClusterResponse describe(ClusterSnapshot snapshot) {
        DescribeClusterResponse.Builder wire =
                DescribeClusterResponse.newBuilder().setMapVersion(snapshot.state().version());
        for (Node node : snapshot.state().nodes().values()) {
            wire.addNodes(nodeStatus(snapshot, node));
        }
        for (PartitionEntry entry : snapshot.state().partitions().values()) {
            wire.addPartitions(partitionStatus(snapshot, entry));
        }
        for (TableEntry entry : snapshot.state().tables().values()) {
            wire.addTables(ClusterCodec.toWire(entry.table()));
        }
        LevelUpgrade level = LevelUpgrade.of(snapshot);
        wire.setClusterId(snapshot.state().id().map(ClusterId::toString).orElse(""))
                .setLevel(snapshot.state().level().value())
                .setBuildLevel(Level.OF_BUILD.value())
                .setReplicationFactor(operators.replicationFactor(snapshot))
                .addAllLevelWaitsFor(level.waitsFor());
        Optional<String> leader = gate.leader();
        for (Map.Entry<String, String> member : members.all().entrySet()) {
            ControlPlaneMember.Builder status =
                    ControlPlaneMember.newBuilder()
                            .setId(member.getKey())
                            .setAddress(
                                    snapshot.state()
                                            .registry()
                                            .shown(member.getKey(), member.getValue()))
                            .setLeader(leader.isPresent() && leader.get().equals(member.getKey()));
            tls.controlPlane(member.getKey()).ifPresent(status::setTls);
            wire.addControlPlanes(status);
        }
        return wire.build();
    }

    private DescribeClusterResponse explain(ClusterSnapshot snapshot, PartitionId id) {
        DescribeClusterResponse.Builder wire =
                DescribeClusterResponse.newBuilder().setMapVersion(snapshot.state().version());
        snapshot.state()
                .partition(id)
                .ifPresent(entry ->
                        wire.addPartitions(
                                partitionStatus(snapshot, entry).toBuilder()
                                        .clearWhyNot()
                                        .addAllWhyNot(operators.explain(snapshot, entry))));
        return wire.build();
    }

    private static io.kvasir.proto.v1.Node shown(Registry registry, Node node) {
        String id = node.id().value();
        return ClusterCodec.toWire(node).toBuilder()
                .setStorageAddress(registry.shown(id, node.storageAddress()))
                .setRaftAddress(registry.shown(id, node.raftAddress()))
                .build();
    }

    private NodeStatus nodeStatus(ClusterSnapshot snapshot, Node node) {
        NodeStatus.Builder wire =
                NodeStatus.newBuilder()
                        .setNode(shown(snapshot.state().registry(), node))
                        .setAlive(snapshot.health(node.id()) == NodeHealth.ALIVE)
                        .setDraining(snapshot.state().draining().contains(node.id()))
                        .setLastHeartbeatAgeMs(-1);
        snapshot.maintenanceEnd(node.id())
                .ifPresent(end -> wire.setMaintenanceUntilMs(end.toEpochMilli()));
        Optional<NodeReport> report = snapshot.observed().report(node.id());
        if (report.isPresent()) {
            long age = snapshot.nowNanos() - report.get().atNanos();
            wire.setLastHeartbeatAgeMs(Duration.ofNanos(age).toMillis())
                    .setReplicas(report.get().replicas().size());
            NodeCapacity capacity = report.get().capacity();
            wire.setDiskBytes(capacity.diskBytes()).setDiskFreeBytes(capacity.diskFreeBytes());
            capacity.capacity().ifPresent(wire::setReplicasRoom);
            capacity.cpuLoad().ifPresent(wire::setCpuLoad);
            tls.node(node.id()).filter(_ -> wire.getAlive()).ifPresent(wire::setTls);
            for (ReplicaReport replica : report.get().replicas()) {
                wire.setStoredBytes(wire.getStoredBytes() + replica.storedBytes())
                        .setReadUnits(wire.getReadUnits() + replica.load().readUnits())
                        .setWriteUnits(wire.getWriteUnits() + replica.load().writeUnits());
                if (replica.isLeader()) {
                    wire.setLeaders(wire.getLeaders() + 1);
                }
            }
        }
        if (!wire.getAlive()) {
            wire.clearLeaders()
                    .clearCpuLoad()
                    .clearReadUnits()
                    .clearWriteUnits()
                    .clearReplicasRoom();
        }
        return wire.build();
    }

    private PartitionStatus partitionStatus(ClusterSnapshot snapshot, PartitionEntry entry) {
        Optional<GroupReport> group = snapshot.group(entry.id());
        PartitionStatus.Builder wire =
                PartitionStatus.newBuilder()
                        .setPartition(
                                ClusterCodec.toWire(
                                        entry.toPartition(group.map(GroupReport::leader))));
        for (ReplicaId replica : entry.replicas()) {
            Optional<ReplicaReport> report =
                    snapshot.observed().replica(replica.node(), entry.id());
            report.filter(_ -> snapshot.health(replica.node()) == NodeHealth.ALIVE)
                    .ifPresent(seen -> wire.addReplicas(replicaStatus(replica, seen)));
            if (group.filter(known -> known.isFollowedBy(replica)).isEmpty()) {
                wire.addLagging(replica.toString());
            }
            boolean leads = group.isPresent() && group.get().leader().equals(replica.node());
            if (leads && report.isPresent()) {
                wire.setAppliedIndex(report.get().appliedIndex())
                        .setStoredBytes(report.get().storedBytes())
                        .setWriteUnits(report.get().load().writeUnits());
            }
        }
        wire.setReadUnits(snapshot.load(entry).readUnits());
        wire.setScrub(cluster.scrubs().status(entry.id().value()));
        return wire.addAllWhyNot(operators.whyNot(entry)).build();
    }

    private static ReplicaStatus replicaStatus(ReplicaId replica, ReplicaReport report) {
        return ReplicaStatus.newBuilder()
                .setReplica(replica.toString())
                .setRole(report.role().name())
                .setTerm(report.term())
                .setAppliedIndex(report.appliedIndex())
                .setCommitIndex(report.commitIndex())
                .build();
    }
}
