package io.kvasir.node.feed;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.Partition;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.routing.FeedRouting;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.execute.index.FeedCalls.Outcome;
import io.kvasir.routing.node.Network;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client that reaches global index partitions the way routers do. It connects lazily, because
/// most clusters have no global index.
public final class RoutedIndexPartitions implements IndexPartitions, AutoCloseable {
    private final List<String> controlPlanes;
    private final Supplier<Network> network;
    private @Nullable FeedRouting routing;
    private boolean closed;

    /// @param controlPlanes `host:port` of each
    public RoutedIndexPartitions(List<String> controlPlanes, Supplier<Network> network) {
        this.network = network;
        this.controlPlanes = List.copyOf(controlPlanes);
    }

    private synchronized Optional<FeedRouting> routing() {
        if (routing == null && !closed) {
            routing = FeedRouting.start(RoutingConfig.of(controlPlanes), network.get());
        }
        return closed ? Optional.empty() : Optional.ofNullable(routing);
    }

    @Override
    public void connect() {
        var _ = routing();
    }

    @Override
    public Optional<Partition> at(Bytes key) {
        return routing().flatMap(core -> core.calls().at(key));
    }

    @Override
    public CompletableFuture<StepResult> send(Partition partition, FeedStep step) {
        return routing()
                .map(core -> core.calls().send(partition, step.toWire()))
                .orElseGet(() -> CompletableFuture.completedFuture(new Outcome.Rejected(false)))
                .thenApply(outcome ->
                        switch (outcome) {
                            case Outcome.Responded(var response) ->
                                    response.getTaken()
                                            ? StepResult.ACCEPTED
                                            : StepResult.SUPERSEDED;
                            case Outcome.Rejected(boolean redirected) ->
                                    redirected ? StepResult.REDIRECTED : StepResult.FAILED;
                        });
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (routing != null) {
            routing.close();
        }
    }
}
