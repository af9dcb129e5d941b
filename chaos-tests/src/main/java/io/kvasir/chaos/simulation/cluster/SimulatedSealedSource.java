package io.kvasir.chaos.simulation.cluster;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.SealedSource;
import io.kvasir.node.replica.Seals;
import io.kvasir.node.replica.SnapshotSource;
import io.kvasir.testkit.simulation.SimulatedServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;

/// The sender of a neighbour's snapshots to a merge, in the place of a node's transfer service.
final class SimulatedSealedSource implements SealedSource {
    static final Duration USUAL_DELAY_MAX = Duration.ofMillis(10);

    private final SimulatedNodes nodes;
    private final SimulatedServer receiver;
    private final RandomGenerator random;
    private final Duration delayMax;
    private final BiPredicate<Replica, Request> admits;

    /// @param delayMax the longest wait for each snapshot
    /// @param admits a further check of the neighbour, before it is read or sealed
    SimulatedSealedSource(
            SimulatedNodes nodes,
            String receiver,
            RandomGenerator random,
            Duration delayMax,
            BiPredicate<Replica, Request> admits) {
        this.nodes = nodes;
        this.receiver = nodes.cluster.server(receiver);
        this.random = random;
        this.delayMax = delayMax;
        this.admits = admits;
    }

    @Override
    public void pull(NodeId node, Request request, SnapshotSource.ChunkReader reader)
            throws IOException {
        try {
            nodes.simulation.block(
                    new CompletableFuture<>(),
                    Duration.ofNanos(random.nextLong(delayMax.toNanos())));
            Replica right = nodes.reach(receiver, node, request.partition());
            if (!Seals.isSealed(right, request) && !prepare(right, request)) {
                throw new IOException(node + " rejects the request");
            }
            SimulatedNodes.sendSnapshot(
                    nodes.reach(receiver, node, request.partition()), 0, reader);
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    private boolean prepare(Replica right, Request request) throws InterruptedException {
        return right.leadership().ready()
                && right.state().epoch().equals(request.epoch())
                && admits.test(right, request)
                && (request.ahead() || Seals.seal(right, request));
    }
}
