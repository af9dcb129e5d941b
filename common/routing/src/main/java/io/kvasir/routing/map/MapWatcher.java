package io.kvasir.routing.map;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.WatchMapRequest;
import io.kvasir.routing.retry.Backoff;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A subscriber to the map stream of any one control plane. Between streams the last map stays in
/// use. If a control plane's map is older than the cached one, the watcher tries another. If all
/// are older, the control plane was rolled back, and its map is accepted.
public final class MapWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MapWatcher.class);

    private final Supplier<List<Channel>> sources;
    private final MapCache cache;
    private final Backoff backoff;
    private final ScheduledExecutorService timer;
    private final RandomGenerator random;

    private List<Channel> controlPlanes;
    private int at;
    private int failures;
    private int consecutiveRejections;
    private boolean closed;
    private boolean connected;
    private @Nullable Stream stream;

    /// @param sources the possible sources of the next stream; not closed by the watcher
    public MapWatcher(
            Supplier<List<Channel>> sources,
            MapCache cache,
            Backoff backoff,
            ScheduledExecutorService timer,
            RandomGenerator random) {
        this.sources = sources;
        this.controlPlanes = sources.get();
        this.cache = cache;
        this.backoff = backoff;
        this.timer = timer;
        this.random = random;
        this.at = controlPlanes.isEmpty() ? 0 : random.nextInt(controlPlanes.size());
    }

    public synchronized void start() {
        if (closed || controlPlanes.isEmpty()) {
            return;
        }
        Stream next = new Stream();
        stream = next;
        controlPlanes = sources.get();
        at %= controlPlanes.size();
        Channel channel = controlPlanes.get(at);
        ClientCall<WatchMapRequest, MapUpdate> call =
                channel.newCall(ClusterGrpc.getWatchMapMethod(), CallOptions.DEFAULT);
        ClientCalls.asyncServerStreamingCall(
                call, WatchMapRequest.newBuilder().setTableDeltas(true).build(), next);
    }

    /// Whether a stream is open and has delivered an update.
    public synchronized boolean isConnected() {
        return connected;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (stream != null) {
            stream.cancel("closed");
        }
    }

    private synchronized void received(Stream from, MapUpdate update) {
        if (from != stream || from.cancelled || closed) {
            return;
        }
        long own = cache.map().cluster();
        // A map without partitions may be that of an empty control plane, which is recovered later.
        if (own != 0 && cache.map().isComplete() && update.getCluster() != own) {
            LOG.error(
                    "The control plane at {} has the map of cluster {}, and this router belongs to {}. If the control plane"
                            + " lost its state, follow docs/DISASTER-RECOVERY.md. On a separate router, check the setting"
                            + " control-planes, or delete the cached map file to join another cluster",
                    controlPlanes.get(at).authority(),
                    name(update.getCluster()),
                    name(own));
            from.cancel("its map is of another cluster");
            return;
        }
        try {
            if (consecutiveRejections >= controlPlanes.size()) {
                cache.update(update);
            } else if (!cache.offer(update)) {
                consecutiveRejections++;
                from.cancel("its map is older than the one held");
                return;
            }
            consecutiveRejections = 0;
            failures = 0;
            connected = true;
        } catch (InvalidArgumentException rejection) {
            LOG.error(
                    "Rejected a map update and kept the previous map: {}", rejection.getMessage());
            from.cancel("an update was rejected");
        }
    }

    private static String name(long cluster) {
        return cluster == 0 ? "none" : new ClusterId(cluster).toString();
    }

    private synchronized void ended(Stream which, String why) {
        if (which != stream || closed) {
            return;
        }
        stream = null;
        connected = false;
        failures++;
        at++;
        LOG.debug("The map stream ended: {}", why);
        var unused =
                timer.schedule(
                        this::start, backoff.pauseNanos(failures, random), TimeUnit.NANOSECONDS);
    }

    private final class Stream implements ClientResponseObserver<WatchMapRequest, MapUpdate> {
        private @Nullable ClientCallStreamObserver<WatchMapRequest> call;

        /// Updates that were already queued build on one that was not applied.
        private boolean cancelled;

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchMapRequest> started) {
            call = started;
        }

        @Override
        public void onNext(MapUpdate update) {
            received(this, update);
        }

        @Override
        public void onError(Throwable thrown) {
            ended(this, thrown.toString());
        }

        @Override
        public void onCompleted() {
            ended(this, "completed");
        }

        void cancel(String why) {
            cancelled = true;
            if (call != null) {
                call.cancel(why, null);
            }
        }
    }
}
