package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.node.service.StorageService;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The read barrier of a global secondary index, passed for each table partition in turn through a
/// router with a stale map.
final class LaggingReadIndex {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int ATTEMPTS_MAX = 400;

    private final SimulatedNodes nodes;
    private final LaggingRouter router;
    private final KeyspaceId index;
    private final Runnable passed;
    private final Runnable givenUp;
    private KeyRange items;
    private long version;
    private int attempts;

    /// @param items the items of the index's table
    /// @param passed called when the index reflects all earlier writes
    /// @param givenUp called after too many rejections
    LaggingReadIndex(
            SimulatedNodes nodes,
            LaggingRouter router,
            KeyRange items,
            KeyspaceId index,
            Runnable passed,
            Runnable givenUp) {
        this.nodes = nodes;
        this.router = router;
        this.items = items;
        this.index = index;
        this.passed = passed;
        this.givenUp = givenUp;
    }

    void next() {
        if (++attempts > ATTEMPTS_MAX) {
            givenUp.run();
            return;
        }
        Partition partition = router.first(items, false);
        KeyRange part = partition.range().intersection(items);
        if (part == null) {
            throw new IllegalStateException(partition + " does not meet " + items);
        }
        boolean[] over = {false};
        nodes.simulation.schedule(TIMEOUT, () -> once(over, this::next));
        router.afterMessage(() -> {
            Optional<StorageService> service = nodes.leader(partition.id()).flatMap(nodes::service);
            service.ifPresent(leader ->
                    leader.passFeed(
                            request(partition, part),
                            nodes.observer(response ->
                                    router.afterMessage(
                                            () -> once(over, () -> take(part, response))))));
        });
    }

    private static void once(boolean[] over, Runnable action) {
        if (!over[0]) {
            over[0] = true;
            action.run();
        }
    }

    private PassFeedRequest request(Partition partition, KeyRange part) {
        PassFeedRequest.Builder request =
                PassFeedRequest.newBuilder()
                        .setPartition(
                                PartitionRef.newBuilder()
                                        .setId(partition.id().value())
                                        .setEpoch(partition.epoch().value()))
                        .setStart(ItemCodec.toWire(part.start()))
                        .setIndex(index.value())
                        .setVersion(version);
        return (part.end() == null ? request : request.setEnd(ItemCodec.toWire(part.end())))
                .build();
    }

    private void take(KeyRange part, PassFeedResponse response) {
        if (response.hasError()) {
            if (response.getError().getCode() == ErrorCode.WRONG_PARTITION.number()) {
                router.correct(response.getError().getPartitionsList());
            }
            router.again(this::next);
        } else if (response.getPassed()) {
            passed(part);
        } else {
            version = response.getVersion();
            router.again(this::next);
        }
    }

    private void passed(KeyRange part) {
        io.kvasir.model.@Nullable Bytes end = part.end();
        if (end == null || end.equals(items.end())) {
            passed.run();
        } else {
            items = new KeyRange(end, items.end());
            version = 0;
            next();
        }
    }
}
