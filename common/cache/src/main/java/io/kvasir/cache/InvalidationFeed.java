package io.kvasir.cache;

import com.google.protobuf.ByteString;
import io.kvasir.model.Safeguard;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The poll loop for the changes of one table or index. It has one poll in flight at a time, and
/// ends when the table is gone or has not been read for a minute.
final class InvalidationFeed {
    private static final Logger LOG = LoggerFactory.getLogger(InvalidationFeed.class);
    private static final int POLLS_PER_BOUND = 3;
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /// The delay before asking again whether older servers have been upgraded.
    private static final long UNSUPPORTED_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// @param generation increases whenever all results become invalid
    /// @param polledNanos when the last successful poll was sent
    /// @param ttlSeconds the nodes' time for TTL at that poll
    record State(long generation, ItemOrder order, long polledNanos, long ttlSeconds) {}

    private final ReplyCache cache;
    private final ReplyCache.Environment environment;
    private final String table;
    private final String index;
    private volatile @Nullable State state;
    private volatile long boundNanos;
    private volatile boolean used;
    private long generation;
    private long usedNanos;
    private ByteString position = ByteString.EMPTY;

    InvalidationFeed(
            ReplyCache cache,
            ReplyCache.Environment environment,
            String table,
            String index,
            long boundNanos) {
        this.cache = cache;
        this.environment = environment;
        this.table = table;
        this.index = index;
        this.boundNanos = boundNanos;
        this.usedNanos = environment.nanoTime();
    }

    String index() {
        return index;
    }

    /// Null until the first poll has succeeded, and after the feed has ended.
    @Nullable State state() {
        return state;
    }

    /// Keeps the feed running. Writes rarely, because every hit calls it.
    void use(long wantedBoundNanos) {
        if (!used || boundNanos != wantedBoundNanos) {
            used = true;
            boundNanos = wantedBoundNanos;
        }
    }

    synchronized void invalidateAll() {
        State known = state;
        if (known != null) {
            state = new State(++generation, known.order(), known.polledNanos(), known.ttlSeconds());
        }
    }

    void poll() {
        long sent = environment.nanoTime();
        ListChangedRequest request = request(sent);
        if (request == null) {
            end();
            return;
        }
        var unused =
                environment
                        .listChanged(request)
                        .thenAccept(response -> apply(response, sent))
                        .whenComplete((done, thrown) -> scheduleNext(sent, thrown));
    }

    /// @return null if the feed is no longer needed
    private synchronized @Nullable ListChangedRequest request(long nowNanos) {
        if (used) {
            used = false;
            usedNanos = nowNanos;
        }
        return cache.isClosed() || nowNanos - usedNanos > IDLE_NANOS_MAX
                ? null
                : ListChangedRequest.newBuilder()
                        .setTable(table)
                        .setIndex(index)
                        .setPosition(position)
                        .build();
    }

    private synchronized void apply(ListChangedResponse response, long sentNanos) {
        ItemOrder order;
        if (response.hasReset()) {
            order =
                    ItemOrder.of(
                            ClusterCodec.fromWire(response.getReset()),
                            Optional.of(index).filter(name -> !name.isEmpty()));
            generation++;
        } else {
            order = Objects.requireNonNull(state, "the first response must be a reset").order();
        }
        for (int i = 0;
                i < response.getHashesCount() && !Safeguard.CACHE_INVALIDATION.isOff();
                i++) {
            cache.changed(response.getHashes(i));
        }
        position = response.getPosition();
        state = new State(generation, order, sentNanos, response.getExpirySeconds());
    }

    private void scheduleNext(long sentNanos, @Nullable Throwable thrown) {
        long interval = boundNanos / POLLS_PER_BOUND;
        if (thrown == null) {
            environment.after(
                    Math.max(0, sentNanos + interval - environment.nanoTime()), this::poll);
            return;
        }
        LOG.debug("Cannot poll the changes of table {}, index '{}'", table, index, thrown);
        switch (Errors.of(Errors.cause(thrown)).code()) {
            case TABLE_NOT_FOUND, INVALID_ARGUMENT -> {
                clear();
                // Until then, reads of the missing table or index start no other feed.
                environment.after(interval, this::end);
            }
            case PERMISSION_DENIED, UNAUTHENTICATED -> {
                clear();
                // Retry rarely, because every denial is audited.
                environment.after(IDLE_NANOS_MAX, this::end);
            }
            case UNSUPPORTED -> environment.after(UNSUPPORTED_PAUSE_NANOS, this::poll);
            default -> environment.after(interval, this::poll);
        }
    }

    private synchronized void clear() {
        state = null;
    }

    private void end() {
        clear();
        cache.remove(table, this);
    }
}
