package io.kvasir.chaos.simulation;

import io.kvasir.cache.ChangeList;
import io.kvasir.cache.ReplyCache;
import io.kvasir.cache.ReplyCache.Hit;
import io.kvasir.cache.Token;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.node.service.StorageService;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ChangedKeysResponse;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A real `ReplyCache` behind a router with a stale map. Responses to its polls and reads are
/// sometimes late by more than a poll interval, so they overtake each other.
final class SimulatedCache implements ReplyCache.Environment {
    static final Duration BOUND = Duration.ofMillis(300);
    static final Duration LATE_MAX = Duration.ofMillis(400);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);
    private static final int LATE_ONE_IN = 4;

    /// Nothing is evicted, which would depend on the library's randomness.
    private static final long BYTES = 1 << 20;

    /// The values that a read found, by key.
    record Found(Map<String, String> values) {}

    private final SimulatedNodes nodes;
    private final RandomGenerator random;
    private final LaggingRouter router;
    private final ReplyCache cache = new ReplyCache(BYTES, this);

    SimulatedCache(int id, SimulatedNodes nodes) {
        this.nodes = nodes;
        this.random = nodes.simulation.random("cache " + id);
        this.router = new LaggingRouter(nodes, random);
    }

    /// Looks up an item or a collection, and starts to fill the cache on a miss.
    Optional<Hit<Found>> read(CacheRun.Target target) {
        Hit<Found> hit = cache.get(target, Found.class, BOUND.toNanos());
        Token token = hit == null ? target.token(cache, BOUND.toNanos()) : null;
        if (token != null) {
            readStrongly(
                    target.range(),
                    new TreeMap<>(),
                    found -> deliver(() -> cache.put(target, token, found, 0, Token.NEVER)));
        }
        return Optional.ofNullable(hit);
    }

    /// Reads a range part by part. `done` is not called if the read fails.
    void readStrongly(KeyRange range, Map<String, String> values, Consumer<Found> done) {
        router.read(
                range,
                false,
                true,
                part ->
                        RangeRead.newBuilder()
                                .setStart(ItemCodec.toWire(part.start()))
                                .setEnd(ItemCodec.toWire(Objects.requireNonNull(part.end()))),
                (part, response) -> {
                    response.getItemsList()
                            .forEach(item ->
                                    CacheRun.add(ItemCodec.fromBytes(item.getItem()), values));
                    rest(range, part)
                            .ifPresentOrElse(
                                    rest -> readStrongly(rest, values, done),
                                    () -> done.accept(new Found(values)));
                },
                () -> {});
    }

    private static Optional<KeyRange> rest(KeyRange range, KeyRange part) {
        Bytes end = Objects.requireNonNull(part.end());
        return end.equals(range.end())
                ? Optional.empty()
                : Optional.of(new KeyRange(end, range.end()));
    }

    private void deliver(Runnable response) {
        if (random.nextInt(LATE_ONE_IN) == 0) {
            after(random.nextLong(LATE_MAX.toNanos()), response);
        } else {
            router.afterMessage(response);
        }
    }

    @Override
    public CompletableFuture<ListChangedResponse> listChanged(ListChangedRequest request) {
        Poll poll = new Poll(new ChangeList(CacheRun.TABLE, request));
        after(
                POLL_TIMEOUT.toNanos(),
                () ->
                        poll.result.completeExceptionally(
                                new RequestFailedException(
                                        ErrorCode.DEADLINE_EXCEEDED, "the poll timed out")));
        router.afterMessage(() -> poll.send(poll.list.keys()));
        return poll.result;
    }

    /// One poll of all partitions, one after the other.
    private final class Poll {
        private final ChangeList list;
        private final List<ChangedKeysResponse> parts = new ArrayList<>();
        private final CompletableFuture<ListChangedResponse> result = new CompletableFuture<>();

        Poll(ChangeList list) {
            this.list = list;
        }

        void send(KeyRange keys) {
            if (result.isDone()) {
                return;
            }
            Partition partition = router.first(keys, false);
            // Sometimes any node, which may be a deposed leader.
            String any = nodes.names.get(random.nextInt(nodes.names.size()));
            Optional<StorageService> service =
                    nodes.service(
                            random.nextInt(LATE_ONE_IN) == 0
                                    ? any
                                    : nodes.leader(partition.id()).orElse(any));
            if (service.isEmpty()) {
                router.again(() -> send(keys));
                return;
            }
            PartitionRef ref =
                    PartitionRef.newBuilder()
                            .setId(partition.id().value())
                            .setEpoch(partition.epoch().value())
                            .build();
            KeyRange part = Objects.requireNonNull(partition.range().intersection(keys));
            service.get()
                    .listChanged(
                            list.request(ref),
                            nodes.observer(response ->
                                    router.afterMessage(() -> take(keys, part, response))));
        }

        private void take(KeyRange keys, KeyRange part, ChangedKeysResponse response) {
            if (response.hasError()) {
                router.correct(response.getError().getPartitionsList());
                router.again(() -> send(keys));
                return;
            }
            parts.add(response);
            rest(keys, part)
                    .ifPresentOrElse(
                            this::send, () -> deliver(() -> result.complete(list.response(parts))));
        }
    }

    @Override
    public long nanoTime() {
        return nodes.simulation.nanoTime();
    }

    @Override
    public void after(long nanos, Runnable task) {
        nodes.simulation.scheduleNanos(nanos, task);
    }
}
