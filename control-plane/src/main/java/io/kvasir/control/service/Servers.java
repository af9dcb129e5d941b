package io.kvasir.control.service;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.control.health.CheckedServer;
import io.kvasir.control.health.ClusterHealth;
import io.kvasir.control.health.OrphanedData;
import io.kvasir.control.health.ServerChecks;
import io.kvasir.control.machine.MachineHealth;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.Registry;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.internal.v1.InspectRequest;
import io.kvasir.proto.internal.v1.InspectionGrpc;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.tls.Dialer;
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
import java.util.stream.Stream;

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
    private final Map<String, CheckedServer> peers = new ConcurrentHashMap<>();
    private volatile Supplier<List<CheckedServer>> routers = List::of;
    private volatile Supplier<List<HealthProblem>> membership = List::of;
    private volatile Supplier<List<HealthProblem>> rivals = List::of;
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
            Supplier<List<CheckedServer>> connected, Supplier<Collection<HealthProblem>> reported) {
        routers = connected;
        problems = reported;
    }

    public HealthReport health(PlacementLimits limits) {
        List<HealthProblem> reported = new ArrayList<>();
        orphans.problem(cluster.snapshot()).ifPresent(reported::add);
        reported.addAll(rivals.get());
        reported.addAll(membership.get());
        reported.addAll(problems.get());
        cluster.scrubs().problems(cluster.snapshot()).forEach(reported::add);
        boolean isManaged = cluster.snapshot().state().registry().exists();
        checkedProblems()
                .forEach(each -> reported.add(isManaged ? MachineHealth.adapted(each) : each));
        HealthReport report = ClusterHealth.of(cluster.snapshot(), limits, reported);
        return report.toBuilder().addAllServers(all().map(CheckedServer::server).toList()).build();
    }

    /// The problems that the self-checks of the running servers show.
    public List<HealthProblem> checkedProblems() {
        return ServerChecks.problems(
                cluster.snapshot(), all().filter(each -> each.server().getAlive()).toList());
    }

    public Stream<CheckedServer> all() {
        Registry registry = cluster.snapshot().state().registry();
        Stream<CheckedServer> seen = Stream.concat(members().stream(), routers.get().stream());
        return registry.exists() ? MachineHealth.servers(registry, seen.toList()) : seen;
    }

    /// Sets the source of the problems with other leaders of the control planes' group.
    public void recordRivals(Supplier<List<HealthProblem>> found) {
        rivals = found;
    }

    public void recordMembership(Supplier<List<HealthProblem>> found) {
        membership = found;
    }

    /// @param described empty if the control plane did not respond
    public void recordPeer(String id, Optional<IdentifyResponse> described) {
        ServerInfo server =
                described.map(IdentifyResponse::getServer).orElseGet(() -> peer(id).server());
        SelfCheck check = described.orElse(IdentifyResponse.getDefaultInstance()).getSelfCheck();
        peers.put(
                id,
                new CheckedServer(
                        server.toBuilder().setAlive(described.isPresent()).build(), check));
    }

    private CheckedServer peer(String id) {
        return id.equals(own.server().getId())
                ? new CheckedServer(own.server(), own.selfCheck())
                : peers.getOrDefault(
                        id,
                        new CheckedServer(
                                ServerInfo.getDefaultInstance(), SelfCheck.getDefaultInstance()));
    }

    private List<CheckedServer> members() {
        ClusterSnapshot snapshot = cluster.snapshot();
        List<CheckedServer> servers = new ArrayList<>();
        for (var member : members.all().entrySet()) {
            CheckedServer peer = peer(member.getKey());
            ServerInfo.Builder server =
                    peer.server().toBuilder()
                            .setRole("control-plane")
                            .setId(member.getKey())
                            .setGrpcAddress(member.getValue());
            servers.add(new CheckedServer(server.build(), peer.check()));
        }
        for (Node node : snapshot.state().nodes().values()) {
            HeartbeatRequest last = heartbeats.of(node.id());
            ServerInfo.Builder server =
                    last.getServer().toBuilder()
                            .setRole("node")
                            .setId(node.id().value())
                            .setGrpcAddress(node.storageAddress())
                            .setAlive(snapshot.health(node.id()) == NodeHealth.ALIVE);
            servers.add(new CheckedServer(server.build(), last.getSelfCheck()));
        }
        return servers;
    }

    Diagnostics inspect(GetDiagnosticsRequest request) {
        if (request.getId().isEmpty()) {
            return own.diagnostics();
        }
        ServerInfo server =
                members().stream()
                        .map(CheckedServer::server)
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
                Dialer.channel(server.getGrpcAddress(), credentials, NettyChannelBuilder::forTarget)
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
