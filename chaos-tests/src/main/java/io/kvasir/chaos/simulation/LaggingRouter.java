package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.service.StorageService;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.map.MapCache;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// A router that receives no control plane updates after it starts. Only the nodes' rejections
/// correct its partition map.
final class LaggingRouter {
    private static final Duration MESSAGE_MAX = Duration.ofMillis(3);
    private static final Duration AGAIN_MAX = Duration.ofMillis(30);
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(2);
    private static final long STALENESS_MS_MAX = 60_000;
    private static final long NANOS_PER_MS = 1_000_000;
    private static final int ATTEMPTS_MAX = 400;

    private final SimulatedNodes nodes;
    private final RandomGenerator random;
    private final MapCache cache = new MapCache(RoutingEvents.NONE);

    LaggingRouter(SimulatedNodes nodes, RandomGenerator random) {
        this.nodes = nodes;
        this.random = random;
        cache.update(
                MapUpdate.newBuilder()
                        .setVersion(1)
                        .setFull(true)
                        .addPartitions(ClusterCodec.toWire(nodes.whole()))
                        .build());
    }

    /// The partition that holds the first part of a range, according to the map.
    Partition first(KeyRange range, boolean backward) {
        var map = cache.map();
        return (backward ? map.below(range.end()) : map.at(range.start())).orElseThrow();
    }

    /// Runs the action after a message delay.
    void afterMessage(Runnable action) {
        after(MESSAGE_MAX, action);
    }

    /// Runs the action after the backoff between a rejection and the next attempt.
    void again(Runnable action) {
        after(AGAIN_MAX, action);
    }

    /// Updates the map with the partitions that a node reported holding.
    void correct(List<io.kvasir.proto.v1.Partition> owners) {
        cache.correct(owners.stream().map(ClusterCodec::fromWire).toList());
    }

    private void after(Duration most, Runnable action) {
        nodes.simulation.scheduleNanos(random.nextLong(most.toNanos()), action);
    }

    /// Reads the first part of a range, as determined by the map.
    ///
    /// @param strong whether to read from a leader that has passed a read barrier
    /// @param read builds the request for a part
    /// @param taken receives the part and its results
    /// @param givenUp called after too many rejections
    void read(
            KeyRange range,
            boolean backward,
            boolean strong,
            Function<KeyRange, RangeRead.Builder> read,
            BiConsumer<KeyRange, ReadResponse> taken,
            Runnable givenUp) {
        new Attempts(range, backward, strong, read, taken, givenUp).next();
    }

    private final class Attempts {
        private final KeyRange range;
        private final boolean backward;
        private final boolean strong;
        private final Function<KeyRange, RangeRead.Builder> read;
        private final BiConsumer<KeyRange, ReadResponse> taken;
        private final Runnable givenUp;
        private int count;

        Attempts(
                KeyRange range,
                boolean backward,
                boolean strong,
                Function<KeyRange, RangeRead.Builder> read,
                BiConsumer<KeyRange, ReadResponse> taken,
                Runnable givenUp) {
            this.range = range;
            this.backward = backward;
            this.strong = strong;
            this.read = read;
            this.taken = taken;
            this.givenUp = givenUp;
        }

        void next() {
            Partition partition = first(range, backward);
            KeyRange part = partition.range().intersection(range);
            if (part == null) {
                throw new IllegalStateException(partition + " does not meet " + range);
            }
            String anywhere = nodes.names.get(random.nextInt(nodes.names.size()));
            String node = strong ? nodes.leader(partition.id()).orElse(anywhere) : anywhere;
            after(MESSAGE_MAX, () -> reach(node, partition, part));
        }

        private void reach(String node, Partition partition, KeyRange part) {
            Optional<Replica> replica = nodes.replica(node, partition.id());
            if (!strong || replica.isEmpty()) {
                query(node, partition, part);
                return;
            }
            boolean[] over = {false};
            nodes.simulation.schedule(BARRIER_TIMEOUT, () -> once(over, this::again));
            nodes.simulation.when(
                    replica.get().log().readBarrier(),
                    barrier ->
                            once(
                                    over,
                                    barrier instanceof ReadIndexResult.Passed
                                            ? () -> query(node, partition, part)
                                            : this::again));
        }

        private static void once(boolean[] over, Runnable action) {
            if (!over[0]) {
                over[0] = true;
                action.run();
            }
        }

        private void query(String node, Partition partition, KeyRange part) {
            Optional<StorageService> service = nodes.service(node);
            boolean reports =
                    nodes.replica(node, partition.id())
                            .map(replica -> replica.stalenessNanos(nodes.simulation.nanoTime()))
                            .map(nanos -> nanos < STALENESS_MS_MAX * NANOS_PER_MS)
                            // The node reports that it holds no such replica.
                            .orElse(true);
            if (service.isEmpty() || !reports) {
                again();
                return;
            }
            // Nothing in this read blocks.
            ReadResponse response =
                    SimulatedNodes.<ReadRequest, ReadResponse>invoke(
                                    service.get()::read, request(partition, read.apply(part)))
                            .resultNow();
            after(MESSAGE_MAX, () -> take(part, response));
        }

        private void take(KeyRange part, ReadResponse response) {
            if (!response.hasError()) {
                taken.accept(part, response);
                return;
            }
            if (response.getError().getCode() == ErrorCode.WRONG_PARTITION.number()) {
                correct(response.getError().getPartitionsList());
            }
            again();
        }

        private void again() {
            if (++count > ATTEMPTS_MAX) {
                givenUp.run();
            } else {
                after(AGAIN_MAX, this::next);
            }
        }
    }

    private static ReadRequest request(Partition partition, RangeRead.Builder range) {
        return ReadRequest.newBuilder()
                .setPartition(
                        PartitionRef.newBuilder()
                                .setId(partition.id().value())
                                .setEpoch(partition.epoch().value()))
                .setConsistency(Consistency.EVENTUAL)
                .setStalenessMaxMs(STALENESS_MS_MAX)
                .setRange(range)
                .build();
    }
}
