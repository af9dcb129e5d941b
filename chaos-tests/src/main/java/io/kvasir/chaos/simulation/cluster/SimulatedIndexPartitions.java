package io.kvasir.chaos.simulation.cluster;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.partition.Partition;
import io.kvasir.node.feed.IndexPartitions;
import io.kvasir.node.feed.IndexPartitions.StepResult;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.internal.v1.FeedRequest;
import io.kvasir.proto.internal.v1.FeedResponse;
import io.kvasir.proto.internal.v1.PartitionRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// The transport from one node to the partitions of global secondary indexes. Its map is usually
/// stale, and its network drops steps, duplicates them and delays them for seconds, regardless of
/// what happens to the sending node.
public final class SimulatedIndexPartitions implements IndexPartitions {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final Duration QUICK = Duration.ofMillis(4);
    private static final Duration LATE = Duration.ofSeconds(6);

    private static final Duration SLOW = Duration.ofMillis(450);

    /// The speed at which a partition processes steps.
    public enum Pace {
        USUAL,
        /// Responds just before the timeout.
        SLOW,
        /// Does not respond.
        SILENT
    }

    private final SimulatedNodes nodes;
    private final RandomGenerator random;
    private final BooleanSupplier rough;
    private final Function<Bytes, Pace> paces;
    private Consumer<FeedStep> observer = _ -> {};
    private List<Partition> known = List.of();

    /// @param rough whether network faults are still enabled
    /// @param paces the current pace of the partition that holds a key
    public SimulatedIndexPartitions(
            SimulatedNodes nodes,
            String sender,
            BooleanSupplier rough,
            Function<Bytes, Pace> paces) {
        this.nodes = nodes;
        this.paces = paces;
        this.rough = rough;
        this.random = nodes.simulation.random("feeds of " + sender);
    }

    /// Reports each step that is sent.
    public void observe(Consumer<FeedStep> newObserver) {
        observer = newObserver;
    }

    private void look() {
        List<Partition> seen = new ArrayList<>();
        for (Replica leader : nodes.leaders()) {
            PartitionState state = leader.state();
            if (state.isSealed()) {
                continue;
            }
            seen.add(
                    new Partition(
                            state.partition(),
                            state.epoch(),
                            state.range(),
                            List.of(),
                            Optional.empty()));
        }
        known = seen;
    }

    @Override
    public Optional<Partition> at(Bytes key) {
        Optional<Partition> found = holder(key);
        if (found.isEmpty()) {
            look();
        }
        return found.or(() -> holder(key));
    }

    private Optional<Partition> holder(Bytes key) {
        return known.stream().filter(each -> each.range().contains(key)).findFirst();
    }

    @Override
    public CompletableFuture<StepResult> send(Partition partition, FeedStep step) {
        observer.accept(step);
        FeedRequest request =
                step.toWire()
                        .setPartition(
                                PartitionRef.newBuilder()
                                        .setId(partition.id().value())
                                        .setEpoch(partition.epoch().value()))
                        .build();
        CompletableFuture<StepResult> response = new CompletableFuture<>();
        nodes.simulation.schedule(TIMEOUT, () -> response.complete(StepResult.FAILED));
        Pace pace = step.keys().stream().map(paces).max(Comparator.naturalOrder()).orElseThrow();
        if (pace != Pace.USUAL) {
            if (pace == Pace.SLOW) {
                nodes.simulation.schedule(SLOW, () -> deliver(partition, request, response));
            }
            return response;
        }
        int copies = !isRough(6) ? 1 : isRough(3) ? 0 : 2;
        for (int i = 0; i < copies; i++) {
            later(() -> deliver(partition, request, response));
        }
        return response;
    }

    private void later(Runnable action) {
        Duration most = isRough(8) ? LATE : QUICK;
        nodes.simulation.scheduleNanos(random.nextLong(most.toNanos()), action);
    }

    private boolean isRough(int oneIn) {
        return rough.getAsBoolean() && random.nextInt(oneIn) == 0;
    }

    private void deliver(
            Partition partition, FeedRequest request, CompletableFuture<StepResult> reply) {
        nodes.leader(partition.id())
                .flatMap(nodes::service)
                .ifPresentOrElse(
                        service ->
                                service.feed(
                                        request,
                                        nodes.observer(response ->
                                                later(() -> reply.complete(judged(response))))),
                        this::look);
    }

    private StepResult judged(FeedResponse response) {
        if (!response.hasError()) {
            return response.getTaken() ? StepResult.ACCEPTED : StepResult.SUPERSEDED;
        }
        if (response.getError().getCode() == ErrorCode.WRONG_PARTITION.number()) {
            look();
            return StepResult.REDIRECTED;
        }
        return StepResult.FAILED;
    }
}
