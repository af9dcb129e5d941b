package io.kvasir.control.service;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.control.health.NodeHealth;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.verdict.ClusterHealth;
import io.kvasir.control.verdict.OrphanedData;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.InspectRequest;
import io.kvasir.proto.internal.v1.InspectionGrpc;
import io.kvasir.proto.v1.Diagnostics;
import io.kvasir.proto.v1.GetDiagnosticsRequest;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.runtime.diagnostics.InspectionService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The directory of the cluster's servers, as they last described themselves to the leader.
public final class Servers {
    private static final long INSPECT_SECONDS_MAX = 10;
    private static final int DIAGNOSTICS_BYTES_MAX = 32 << 20;

    private final LiveCluster cluster;
    private final MemberAddresses members;
    private final LastHeartbeats heartbeats = new LastHeartbeats();
    private final OrphanedData orphans = new OrphanedData();
    private final InspectionService own;
    private final ChannelCredentials credentials;
    private final Map<String, ServerInfo> peers = new ConcurrentHashMap<>();
    private volatile Supplier<List<ServerInfo>> routers = List::of;
    private volatile List<HealthProblem> membership = List.of();
    private volatile Supplier<Collection<HealthProblem>> problems = List::of;

    public Servers(
            LiveCluster cluster,
            MemberAddresses members,
            InspectionService own,
            ChannelCredentials credentials) {
        this.cluster = cluster;
        this.members = members;
        this.own = own;
        this.credentials = credentials;
    }

    public InspectionService own() {
        return own;
    }

    public LastHeartbeats heartbeats() {
        return heartbeats;
    }

    /// Sets the source of the connected routers, and of the problems that they report.
    public void listRouters(
            Supplier<List<ServerInfo>> connected, Supplier<Collection<HealthProblem>> reported) {
        routers = connected;
        problems = reported;
    }

    public HealthReport health(PlacementLimits limits) {
        List<HealthProblem> reported = new ArrayList<>();
        orphans.problem(cluster.snapshot()).ifPresent(reported::add);
        reported.addAll(membership);
        reported.addAll(problems.get());
        cluster.scrubs().problems(cluster.snapshot()).forEach(reported::add);
        HealthReport report = ClusterHealth.of(cluster.snapshot(), limits, reported);
        return report.toBuilder().addAllServers(members()).addAllServers(routers.get()).build();
    }

    public void recordMembership(List<HealthProblem> found) {
        membership = found;
    }

    /// @param described empty if the control plane did not respond
    public void recordPeer(String id, Optional<ServerInfo> described) {
        peers.put(
                id, described.orElse(peer(id)).toBuilder().setAlive(described.isPresent()).build());
    }

    private ServerInfo peer(String id) {
        return id.equals(own.server().getId())
                ? own.server()
                : peers.getOrDefault(id, ServerInfo.getDefaultInstance());
    }

    private List<ServerInfo> members() {
        ClusterSnapshot snapshot = cluster.snapshot();
        List<ServerInfo> servers = new ArrayList<>();
        members.all()
                .forEach((id, address) ->
                        servers.add(
                                peer(id).toBuilder()
                                        .setRole("control-plane")
                                        .setId(id)
                                        .setGrpcAddress(address)
                                        .build()));
        for (Node node : snapshot.state().nodes().values()) {
            servers.add(
                    heartbeats.server(node.id()).toBuilder()
                            .setRole("node")
                            .setId(node.id().value())
                            .setGrpcAddress(node.storageAddress())
                            .setAlive(snapshot.health(node.id()) == NodeHealth.ALIVE)
                            .build());
        }
        return servers;
    }

    Diagnostics inspect(GetDiagnosticsRequest request) {
        if (request.getId().isEmpty()) {
            return own.diagnostics();
        }
        ServerInfo server =
                members().stream()
                        .filter(each ->
                                each.getRole().equals(request.getRole())
                                        && each.getId().equals(request.getId()))
                        .findFirst()
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "no node or control plane has the id '"
                                                + ErrorText.value(request.getId())
                                                + "' in that role"));
        ManagedChannel channel =
                NettyChannelBuilder.forTarget("dns:///" + server.getGrpcAddress(), credentials)
                        .maxInboundMessageSize(DIAGNOSTICS_BYTES_MAX)
                        .build();
        try {
            return InspectionGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(INSPECT_SECONDS_MAX, TimeUnit.SECONDS)
                    .inspect(InspectRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    server.getId() + " sent no diagnostics: " + e.getStatus().getCode());
        } finally {
            channel.shutdownNow();
        }
    }
}
