package io.kvasir.routing.node;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.routing.map.ClusterMap;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A pool with one connection per storage node. A connection is opened on first use, and closed
/// when its node leaves the map or changes its address.
public final class StorageNodes implements AutoCloseable {
    private final Network network;
    private final LongSupplier nanoTime;
    private final ConcurrentHashMap<NodeId, NodeConnection> connections = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public StorageNodes(Network network, LongSupplier nanoTime) {
        this.network = network;
        this.nanoTime = nanoTime;
    }

    /// Empty if the node is not in the map.
    public Optional<NodeConnection> connection(ClusterMap map, NodeId id) {
        @Nullable NodeConnection known = connections.get(id);
        Optional<Node> node = map.node(id);
        if (node.isEmpty() || closed) {
            return Optional.empty();
        }
        if (known != null && isAt(known, node.get())) {
            return Optional.of(known);
        }
        return Optional.ofNullable(
                connections.compute(
                        id,
                        (key, present) -> {
                            if (present != null && isAt(present, node.get())) {
                                return present;
                            }
                            if (present != null) {
                                present.close();
                            }
                            return new NodeConnection(node.get(), network, nanoTime);
                        }));
    }

    /// Closes connections to nodes that are no longer in the map.
    public void keepOnly(ClusterMap map) {
        for (NodeId id : connections.keySet()) {
            if (map.node(id).isEmpty()) {
                @Nullable NodeConnection gone = connections.remove(id);
                if (gone != null) {
                    gone.close();
                }
            }
        }
    }

    public Network network() {
        return network;
    }

    public Collection<NodeConnection> connections() {
        return connections.values();
    }

    /// Runs a task that calls a node, after a delay. The task must not block.
    ///
    /// @throws RejectedExecutionException if the network is closing
    public void after(long nanos, Runnable task) {
        network.after(nanos, task);
    }

    @Override
    public void close() {
        closed = true;
        connections.values().forEach(NodeConnection::close);
    }

    private static boolean isAt(NodeConnection connection, Node node) {
        return connection.node().storageAddress().equals(node.storageAddress());
    }
}
