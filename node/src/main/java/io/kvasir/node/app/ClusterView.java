package io.kvasir.node.app;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.proposer.PeerClocks;
import io.kvasir.node.service.GrpcLeaderReadIndex;
import io.kvasir.node.service.GrpcSnapshotSource;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ScheduledExecutorService;

/// A node's knowledge of its cluster, restored from disk and updated by heartbeats, and the factory
/// of its clients for other nodes.
final class ClusterView {
    private final NodeRuntime runtime;
    private final Assignments assignments;
    private final ClusterClock clock;
    private final ClusterMembership membership;

    ClusterView(NodeRuntime runtime, InstantSource wallClock) {
        this.runtime = runtime;
        assignments = new Assignments(runtime.directory(), System::nanoTime);
        clock = new ClusterClock(System::nanoTime, wallClock::millis, hasControlPlane());
        clock.restore(assignments.keptMs());
        membership = new ClusterMembership(runtime.directory());
    }

    boolean hasControlPlane() {
        return !runtime.config().controlPlanes().isEmpty();
    }

    OptionalInt underReplicated() {
        return hasControlPlane() ? assignments.underReplicated() : OptionalInt.of(0);
    }

    /// A client with its own connections, which close with the node.
    GrpcLeaderReadIndex newPeerClient() {
        return runtime.own(
                new GrpcLeaderReadIndex(
                        this::addressOf, membership.cluster(), runtime.tls().credentials()));
    }

    /// Starts to poll the peers' clocks. A node without a control plane uses its own.
    PeerClocks startPeerClocks(GrpcLeaderReadIndex client) {
        var clocks =
                new PeerClocks(
                        clock,
                        System::nanoTime,
                        () ->
                                assignments.peers(
                                        runtime.config().id(),
                                        hasControlPlane() ? PeerClocks.PEERS_MAX : 0),
                        client::readClock);
        ScheduledExecutorService thread = runtime.threads().loop("peer-clocks-");
        runtime.threads()
                .every(
                        thread,
                        PeerClocks.PAUSE,
                        () -> {
                            clocks.poll();
                            if (clocks.isDone()) {
                                thread.shutdown();
                            }
                        });
        return clocks;
    }

    GrpcSnapshotSource newSnapshotSource() {
        return new GrpcSnapshotSource(
                this::addressOf, membership.cluster(), runtime.tls().credentials());
    }

    private Optional<String> addressOf(NodeId node) {
        return assignments.node(node).map(Node::storageAddress);
    }

    Assignments assignments() {
        return assignments;
    }

    ClusterClock clock() {
        return clock;
    }

    ClusterMembership membership() {
        return membership;
    }
}
