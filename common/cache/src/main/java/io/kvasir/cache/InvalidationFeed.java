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

/// The poll loop that tells a [ReplyCache] which keys of one table or index have changed (decision
/// 40).
///
/// If nodes pushed invalidations, they would have to track every cache, and a write would wait for
/// one that is unreachable. Instead, the cache asks for the changes since its last position, three
/// times per staleness bound. A cache that cannot ask just stops serving hits. The feed is in one
/// of these states:
///
/// - *Starting*: no poll has succeeded, so `state` is null and reads bypass the cache.
/// - *Current*: the last successful poll is younger than the bound, and the cache serves hits.
/// - *Behind*: it is older, so reads bypass the cache. Polling continues.
/// - *Ended*: the table has not been read for a minute, it is gone, or polling is not permitted.
///   Its results are invalid, and a later read starts a new feed.
///
/// A response either lists the hashes of all changed keys, or is a *reset*: the first response, or
/// one for which a partition could not list every change. A reset increases the generation, which
/// invalidates all results of this feed.
///
/// Invariants:
///
/// - One poll is in flight at a time, and each continues from the position of the last successful
///   one, so no change is skipped.
/// - A poll's age counts from when it was sent, because its response may lack any later change.
/// - A poll's changes are applied to the cache before its time is published.
///
/// Example: the bound is 900 ms, so polls are sent every 300 ms. The poll at 0 ms succeeds, and
/// then a partition's leader crashes. Until 900 ms the cache still serves hits, and after that
/// reads bypass it. The new leader cannot list the changes since the old position, so the next
/// successful poll is a reset, and the table's cache fills again from empty.
final class InvalidationFeed {
    private static final Logger LOG = LoggerFactory.getLogger(InvalidationFeed.class);
    private static final int POLLS_PER_BOUND = 3;
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /// The delay before asking again a router that does not let indexes be cached.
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

    /// Marks the feed as in use, which keeps it running. Every hit calls this, so it writes the
    /// volatile fields only if they change.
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
                // The feed stays registered for one more interval, so that reads of the missing
                // table or index do not each start a new feed.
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
