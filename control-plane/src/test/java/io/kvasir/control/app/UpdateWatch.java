package io.kvasir.control.app;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.WatchMapRequest;
import io.kvasir.routing.RoutingCore;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// A map watcher that receives every update and fails over to the next control plane when a stream
/// ends.
final class UpdateWatch implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Consumer<MapUpdate> updates;
    private final List<ManagedChannel> channels;
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private final Thread thread;

    UpdateWatch(List<String> addresses, Consumer<MapUpdate> updates) {
        this.updates = updates;
        this.channels =
                addresses.stream().map(address -> RoutingCore.channel(address).build()).toList();
        this.thread = Thread.ofVirtual().start(context.wrap(this::run));
    }

    private void run() {
        try {
            follow();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void follow() throws InterruptedException {
        for (int i = 0; !context.isCancelled(); i++) {
            try {
                ClusterGrpc.newBlockingStub(channels.get(i % channels.size()))
                        .watchMap(WatchMapRequest.newBuilder().setTableDeltas(true).build())
                        .forEachRemaining(updates);
            } catch (StatusRuntimeException ended) {
                Thread.sleep(PAUSE);
            }
        }
    }

    @Override
    public void close() {
        context.cancel(null);
        thread.interrupt();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
