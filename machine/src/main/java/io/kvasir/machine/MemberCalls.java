package io.kvasir.machine;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.machine.takeover.Quorums;
import io.kvasir.machine.takeover.RollCall;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.ConfigStoreGrpc;
import io.kvasir.proto.internal.v1.FetchConfigRequest;
import io.kvasir.proto.internal.v1.FetchConfigResponse;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.RecoverPartitionsRequest;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.runtime.tls.MemberTls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A take-over's calls to the control planes. They use the machine's own key, and so need no
/// running router. Methods throw [RequestFailedException] if no leader responds.
public final class MemberCalls implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// Longer than a leader needs, by default, to see that a node is dead.
    private static final Duration VERDICT_WAIT_MAX = Duration.ofSeconds(15);

    private static final Duration POLL = Duration.ofSeconds(1);

    private final Members members;
    private final TlsMaterial material;
    private final MemberTls tls;
    private final ControlPlaneCalls leader;

    MemberCalls(MachineDirectory directory, Members members) {
        this.members = members;
        material = TlsMaterial.loadIgnoringDates(directory.tls());
        tls = new MemberTls(material);
        tls.admit(members.keys());
        tls.setAddresses(members.list());
        leader = new ControlPlaneCalls(members.controlPlaneAddresses(), tls.credentials());
    }

    /// Takes several seconds if there is no leader.
    ///
    /// @param withPartitions whether to get the leader's list of partitions without a quorum
    public Quorums quorums(RollCall peers, boolean withPartitions) throws InterruptedException {
        if (!members.hasLeader(tls)) {
            return members.withoutLeader(tls);
        }
        return new Quorums(
                true, Map.of(), List.of(), withPartitions ? lostPartitions(peers) : List.of());
    }

    /// Waits until the leader has noticed the silent machines. Leaves out the partitions of a
    /// survivor whose node is stopped, because they may regain their quorum when it starts.
    private List<PartitionRecovery> lostPartitions(RollCall peers) throws InterruptedException {
        Deadline end = Deadline.after(VERDICT_WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
        for (; ; Thread.sleep(POLL)) {
            try {
                List<String> alive = aliveNodes();
                if (peers.silent().stream().noneMatch(alive::contains) || end.isExpired()) {
                    List<String> stopped =
                            peers.responding().stream().filter(id -> !alive.contains(id)).toList();
                    return call(
                                    MaintenanceGrpc.getRecoverPartitionsMethod(),
                                    RecoverPartitionsRequest.getDefaultInstance())
                            .getPartitionsList()
                            .stream()
                            .filter(each ->
                                    stopped.stream().noneMatch(each.getLostNodesList()::contains))
                            .toList();
                }
            } catch (RequestFailedException e) {
                // The plan then judges by the map, as it does without a leader.
                if (end.isExpired()) {
                    return List.of();
                }
            }
        }
    }

    private List<String> aliveNodes() {
        return call(
                        ClusterGrpc.getDescribeClusterMethod(),
                        DescribeClusterRequest.getDefaultInstance())
                .getNodesList()
                .stream()
                .filter(NodeStatus::getAlive)
                .map(each -> each.getNode().getId())
                .toList();
    }

    /// Returns the leader's users and settings, without its secrets.
    public FetchConfigResponse config() {
        return call(
                ConfigStoreGrpc.getFetchConfigMethod(),
                FetchConfigRequest.newBuilder().setUsersVersion(0).build());
    }

    /// Hands a copy back, as a router does. A recovered control plane takes it if it is the newest.
    public void restoreConfig(ClusterConfig copy) {
        var _ = call(ConfigStoreGrpc.getRestoreConfigMethod(), copy);
    }

    /// Returns the control plane's users, with their secrets.
    public ConfigDocument users() {
        var request = FetchConfigRequest.newBuilder().setUsersVersion(0).build();
        return call(ConfigStoreGrpc.getFetchConfigMethod(), request).getConfig().getUsers();
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return leader.repeat(method, request, TIMEOUT);
    }

    @Override
    public void close() {
        leader.close();
        material.close();
    }
}
