package io.kvasir.machine;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvasir.control.log.StoredState;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.node.app.StoredMembership;
import io.kvasir.proto.internal.v1.InspectRequest;
import io.kvasir.proto.internal.v1.InspectionGrpc;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.RoutingCore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The check that keeps a server out of a cluster that an earlier release still runs below
/// [Level#MINIMUM].
///
/// This release serves no requests below that level, and the level cannot rise while earlier
/// servers run. In a rolling upgrade, every partition that the new server came to lead would
/// therefore be unavailable. So the server exits before it changes its directory, and the earlier
/// release can start there again. The check runs only at the start: an earlier server that returns
/// later ends no other.
///
/// The control plane's leader knows the level. If there is no leader, the level in the server's own
/// directory counts, and a server without data starts.
///
/// Example: a cluster of 0.5.0 is at level 10. Its only control plane is restarted with this
/// release. It finds level 10 in its directory, and calls the nodes that are listed there. They
/// lack the call that names the build, so it exits. Once they are stopped too, it starts.
///
/// @param controlPlanes their gRPC addresses
public record EarlierServers(StoredMembership stored, List<String> controlPlanes) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int SERVERS_CALLED_MAX = 32;

    /// Reads a control plane's data directory, and changes no file. The control plane itself
    /// reports a file that is corrupt.
    public static StoredMembership ofControlPlane(Path directory) {
        try {
            ClusterState state = StoredState.read(directory, _ -> {});
            return state.isRecoverable()
                    ? StoredMembership.NONE
                    : new StoredMembership(
                            state.level(),
                            state.nodes().values().stream().map(Node::storageAddress).toList());
        } catch (IOException | RuntimeException _) {
            return StoredMembership.NONE;
        }
    }

    /// False if the directory shows that the cluster has reached the minimum.
    public boolean arePossible() {
        return !stored.level().has(Level.MINIMUM);
    }

    /// @throws IOException if there are any; a service manager then tries again
    public void requireNone(ChannelCredentials credentials) throws IOException {
        if (!arePossible()) {
            return;
        }
        Optional<DescribeClusterResponse> cluster = describe(credentials);
        Level level = cluster.map(each -> Level.ofWire(each.getLevel())).orElse(stored.level());
        boolean hasData =
                cluster.map(each -> each.getPartitionsCount() > 0)
                        .orElse(!stored.nodes().isEmpty());
        if (level.has(Level.MINIMUM) || !hasData) {
            return;
        }
        // A router's certificate permits no other call than that to the leader.
        boolean isLeaderEarlier =
                cluster.filter(each -> each.getBuildLevel() < Level.OF_BUILD.value()).isPresent();
        List<String> earlier =
                isLeaderEarlier ? List.of("the control plane's leader") : find(credentials);
        if (!earlier.isEmpty()) {
            throw new IOException(
                    "the cluster is at level %s, and an earlier release still runs on %s. Start the previous version here again, and finalize the upgrade to each release up to %s; or stop all servers, and then start this release on each (docs/DATA.md#upgrades)"
                            .formatted(level, String.join(", ", earlier), Level.MINIMUM_RELEASE));
        }
    }

    private Optional<DescribeClusterResponse> describe(ChannelCredentials credentials) {
        try (ControlPlaneCalls calls = new ControlPlaneCalls(controlPlanes, credentials)) {
            return calls
                    .callAll(
                            ClusterGrpc.getDescribeClusterMethod(),
                            DescribeClusterRequest.getDefaultInstance(),
                            TIMEOUT)
                    .values()
                    .stream()
                    .findFirst();
        }
    }

    private List<String> find(ChannelCredentials credentials) {
        List<CompletableFuture<Optional<String>>> calls =
                Stream.concat(controlPlanes.stream(), stored.nodes().stream())
                        .limit(SERVERS_CALLED_MAX)
                        .map(address ->
                                CompletableFuture.supplyAsync(
                                        () ->
                                                Optional.of(address)
                                                        .filter(_ ->
                                                                isEarlier(address, credentials)),
                                        Thread::startVirtualThread))
                        .toList();
        return calls.stream().flatMap(call -> call.join().stream()).toList();
    }

    private static boolean isEarlier(String address, ChannelCredentials credentials) {
        ManagedChannel channel = RoutingCore.channel(address, credentials).build();
        try {
            return InspectionGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(TIMEOUT)
                            .getBuild(InspectRequest.getDefaultInstance())
                            .getLevel()
                    < Level.OF_BUILD.value();
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
        } finally {
            channel.shutdownNow();
        }
    }
}
