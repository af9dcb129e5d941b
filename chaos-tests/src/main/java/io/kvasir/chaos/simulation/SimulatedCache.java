package io.kvasir.chaos.simulation;

import io.kvasir.cache.ChangeList;
import io.kvasir.cache.ReplyCache;
import io.kvasir.cache.ReplyCache.Hit;
import io.kvasir.cache.Token;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import java.time.Duration;
import java.util.Map;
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
    private final SimulatedRouter router;
    private final ReplyCache cache = new ReplyCache(BYTES, this);

    SimulatedCache(int id, SimulatedNodes nodes, SimulatedRouter router) {
        this.nodes = nodes;
        this.random = nodes.simulation.random("cache " + id);
        this.router = router;
    }

    /// Looks up an item or a collection, and starts to fill the cache on a miss.
    Optional<Hit<Found>> read(CacheRun.Target target) {
        Hit<Found> hit = cache.get(target, Found.class, BOUND.toNanos());
        Token token = hit == null ? target.token(cache, BOUND.toNanos()) : null;
        if (token != null) {
            readStrongly(
                    target.range(),
                    found -> deliver(() -> cache.put(target, token, found, 0, Token.NEVER)));
        }
        return Optional.ofNullable(hit);
    }

    /// `done` is not called if the read fails.
    void readStrongly(KeyRange range, Consumer<Found> done) {
        router.read(
                SimulatedRouter.Read.strong(range),
                found -> {
                    Map<String, String> values = new TreeMap<>();
                    found.items().forEach(item -> CacheRun.add(item, values));
                    done.accept(new Found(values));
                },
                () -> {});
    }

    private void deliver(Runnable response) {
        after(random.nextInt(LATE_ONE_IN) == 0 ? random.nextLong(LATE_MAX.toNanos()) : 0, response);
    }

    @Override
    public CompletableFuture<ListChangedResponse> listChanged(ListChangedRequest request) {
        ChangeList list = new ChangeList(CacheRun.TABLE, request);
        CompletableFuture<ListChangedResponse> result = new CompletableFuture<>();
        router.call(
                _ ->
                        router.core
                                .streamCalls()
                                .changedKeys(
                                        list.keys(),
                                        list::request,
                                        router.host.deadline(POLL_TIMEOUT)),
                parts -> deliver(() -> result.complete(list.response(parts))),
                () ->
                        result.completeExceptionally(
                                new RequestFailedException(
                                        ErrorCode.UNAVAILABLE, "the poll failed")));
        return result;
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
