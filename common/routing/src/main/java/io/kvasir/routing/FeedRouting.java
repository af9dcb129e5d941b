package io.kvasir.routing;

import io.kvasir.routing.control.ControlPlaneClient;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.index.FeedCalls;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.map.MapWatcher;
import io.kvasir.routing.node.Network;
import io.kvasir.routing.node.StorageNodes;
import java.util.concurrent.ScheduledExecutorService;
import java.util.random.RandomGenerator;

/// The subset of the routing core that a storage node uses to update global indexes: a watched map
/// and calls to other nodes.
public final class FeedRouting implements AutoCloseable {
    private final ScheduledExecutorService timer;
    private final StorageNodes nodes;
    private final ControlPlaneClient controlPlane;
    private final MapWatcher watcher;
    private final FeedCalls calls;

    private FeedRouting(RoutingConfig config, Network network) {
        RandomGenerator random = network.random();
        timer = network.timer();
        nodes = new StorageNodes(network, network::nanoTime);
        MapCache cache = new MapCache(RoutingEvents.NONE);
        controlPlane =
                new ControlPlaneClient(
                        config.controlPlanes(), network::connect, config.backoff(), timer, random);
        watcher = new MapWatcher(controlPlane::all, cache, config.backoff(), timer, random);
        calls =
                new FeedCalls(
                        new Execution(
                                cache,
                                nodes,
                                config.zone(),
                                config.backoff(),
                                config.timeouts(),
                                timer,
                                RoutingEvents.NONE,
                                network::nanoTime,
                                random));
        var unused = cache.watch(nodes::keepOnly);
    }

    /// Starts watching the map, which is known once a control plane responds.
    public static FeedRouting start(RoutingConfig config, Network network) {
        FeedRouting routing = new FeedRouting(config, network);
        routing.watcher.start();
        return routing;
    }

    public FeedCalls calls() {
        return calls;
    }

    @Override
    public void close() {
        watcher.close();
        timer.shutdown();
        nodes.close();
        controlPlane.close();
    }
}
