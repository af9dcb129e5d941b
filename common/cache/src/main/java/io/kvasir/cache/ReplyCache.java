package io.kvasir.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyHashes;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A size-limited cache of read results with bounded staleness (decision 40). Thread-safe.
///
/// Other routers and clients write too, so an [InvalidationFeed] polls the nodes for the keys that
/// have changed. Removing those keys from the cache would not be enough: a read that was in flight
/// during the change could store the old value just afterwards, and it would stay for good.
///
/// Each item and item collection therefore has a version counter, chosen by its hash from a fixed
/// array. A miss takes a [Token] with the counter's value, then reads strongly, and stores the
/// result with that token. A reported change increments the counter. A stored result is in one of
/// these states:
///
/// - *Valid*: its counter and its feed's generation are still those of the token, and the feed's
///   last successful poll is younger than the staleness bound. Only then is it a hit.
/// - *Unconfirmed*: nothing is known to have changed, but the last poll is too old. Reads bypass
///   the cache, and a successful poll can make the result valid again.
/// - *Invalid*: the counter or the generation has changed, the feed has ended, or one of its items
///   may have reached its TTL. It stays until it is overwritten or evicted.
///
/// Invariants:
///
/// - A hit reflects every write that was applied before the feed's last successful poll was sent.
/// - The token is taken before the read is sent, so a change that the read may have missed always
///   invalidates its result.
/// - Keys that share a counter cause extra misses, but never a stale hit.
///
/// Example: a get misses, takes a token at version 7, and reads the value "old" from the leader.
/// Before the response arrives, another router writes "new", and a poll reports the key, which
/// raises the counter to 8. The get returns "old", which was current when it was read. But its
/// token is outdated, so the value is not stored, and the next get reads "new".
public final class ReplyCache implements AutoCloseable {
    public static final long BYTES_MIN = 64 * 1024;

    /// The approximate memory of an entry and its key, apart from their items and expressions.
    private static final int ENTRY_BYTES = 512;

    /// The counters take a sixteenth of the memory, up to 64 MB.
    private static final int BYTES_PER_COUNTER = 16 * Integer.BYTES;

    private static final int COUNTERS_MAX = 1 << 24;

    /// The cache's access to the cluster and to time.
    public interface Environment {
        /// The future must complete within a few seconds, with a `RequestFailedException` on
        /// failure.
        CompletableFuture<ListChangedResponse> listChanged(ListChangedRequest request);

        /// A monotonic clock.
        long nanoTime();

        /// Runs a task after a delay, or never if the process is shutting down.
        void after(long nanos, Runnable task);
    }

    /// A cached result.
    ///
    /// @param ageMillis the result reflects every write that was applied earlier than this
    public record Hit<V>(V value, long ageMillis) {}

    private record Entry(Token token, Object value, long expiresAt, int bytes) {}

    private final Environment environment;
    private final Cache<Object, Entry> entries;
    private final AtomicIntegerArray versions;

    /// By table name. Each list is immutable.
    private final Map<String, List<InvalidationFeed>> feeds = new ConcurrentHashMap<>();

    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final LongAdder bypasses = new LongAdder();
    private final LongAdder hitAgeMillis = new LongAdder();
    private volatile boolean closed;

    /// @param bytesMax the approximate memory limit, at least `BYTES_MIN`
    public ReplyCache(long bytesMax, Environment environment) {
        this.environment = environment;
        this.versions =
                new AtomicIntegerArray(
                        Integer.highestOneBit(
                                Math.clamp(bytesMax / BYTES_PER_COUNTER, 1, COUNTERS_MAX)));
        this.entries =
                Caffeine.newBuilder()
                        // Callers do the maintenance, which is cheaper than waking another thread.
                        .executor(Runnable::run)
                        .maximumWeight(bytesMax - (long) versions.length() * Integer.BYTES)
                        .<Object, Entry>weigher((key, entry) -> entry.bytes())
                        .build();
    }

    /// Returns the result stored under a key, if it is valid and no older than the bound.
    public <V> @Nullable Hit<V> get(Object key, Class<V> type, long boundNanos) {
        Entry entry = entries.getIfPresent(key);
        if (entry == null) {
            return null;
        }
        Token token = entry.token();
        // Read the state before the counter. A poll increments the counters before it publishes its
        // time, so in this order a new time is never paired with an old counter.
        InvalidationFeed.State state = token.feed().state();
        if (state == null
                || state.generation() != token.generation()
                || version(token.hash()) != token.version()) {
            return null;
        }
        long age = environment.nanoTime() - state.polledNanos();
        if (age >= boundNanos || entry.expiresAt() <= state.ttlSeconds() + ttlMarginSeconds(age)) {
            return null;
        }
        token.feed().use(boundNanos);
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(age) + 1;
        hits.increment();
        hitAgeMillis.add(ageMillis);
        return new Hit<>(type.cast(entry.value()), ageMillis);
    }

    /// How far the nodes' time may have advanced since a poll; both values are rounded down.
    private static long ttlMarginSeconds(long ageNanos) {
        return TimeUnit.NANOSECONDS.toSeconds(ageNanos) + 2;
    }

    /// Starts a miss of an item.
    ///
    /// @return null if the read must bypass the cache
    public @Nullable Token tokenForItem(String table, Item key, long boundNanos) {
        return token(
                table,
                "",
                boundNanos,
                order -> KeyHashes.item(ItemKeys.ofKey(order.table(), key), 0));
    }

    /// Starts a miss of a query.
    ///
    /// @param index empty for the table
    /// @return null if the read must bypass the cache
    public @Nullable Token tokenForQuery(
            String table, String index, Supplier<KeyCondition> condition, long boundNanos) {
        return token(
                table,
                index,
                boundNanos,
                order ->
                        KeyHashes.collection(
                                order.collection(condition.get().partitionKey(order)), 0));
    }

    private @Nullable Token token(
            String table, String index, long boundNanos, ToLongFunction<ItemOrder> hashOf) {
        InvalidationFeed feed = feed(table, index, boundNanos);
        InvalidationFeed.State state = feed.state();
        if (state != null && environment.nanoTime() - state.polledNanos() < boundNanos) {
            try {
                long hash = hashOf.applyAsLong(state.order());
                misses.increment();
                return new Token(feed, state.generation(), state.order(), hash, version(hash));
            } catch (InvalidArgumentException invalid) {
                // The read reports the error itself.
            }
        }
        bypasses.increment();
        return null;
    }

    /// Stores the result of a strong read that was sent after the token was taken.
    ///
    /// @param bytes the memory that the items and expressions of key and value take
    /// @param expiresAt from [Token#expiresAt]
    public void put(Object key, Token token, Object value, long bytes, long expiresAt) {
        Token stored = Safeguard.CACHE_TOKEN.isOff() ? token.at(version(token.hash())) : token;
        if (!closed && expiresAt > 0 && version(stored.hash()) == stored.version()) {
            entries.put(
                    key,
                    new Entry(
                            stored,
                            value,
                            expiresAt,
                            Math.clamp(bytes + ENTRY_BYTES, 0, Integer.MAX_VALUE)));
        }
    }

    /// Invalidates an item and the queries of its collection, other than those of global indexes.
    /// Call it when a write has ended, whatever its outcome.
    ///
    /// @param item supplies at least the key attributes; not called unless the table is cached
    public void invalidate(String table, Supplier<Item> item) {
        for (InvalidationFeed feed : feeds.getOrDefault(table, List.of())) {
            InvalidationFeed.State state = feed.state();
            if (state == null || state.order().index().filter(Index::isGlobal).isPresent()) {
                continue;
            }
            try {
                Bytes key = ItemKeys.ofItem(state.order().table(), item.get());
                changed(KeyHashes.item(key, 0));
                changed(KeyHashes.collection(key, 0));
            } catch (InvalidArgumentException invalid) {
                // The write was rejected.
            }
        }
    }

    /// Invalidates all results of a table.
    public void invalidate(String table) {
        feeds.getOrDefault(table, List.of()).forEach(InvalidationFeed::invalidateAll);
    }

    public CacheCounts counts() {
        long bytes = entries.policy().eviction().orElseThrow().weightedSize().orElse(0);
        return new CacheCounts(hits.sum(), misses.sum(), bypasses.sum(), hitAgeMillis.sum(), bytes);
    }

    @Override
    public void close() {
        closed = true;
        entries.invalidateAll();
    }

    private int version(long hash) {
        return versions.get(slot(hash));
    }

    void changed(long hash) {
        versions.incrementAndGet(slot(hash));
    }

    private int slot(long hash) {
        return (int) hash & (versions.length() - 1);
    }

    boolean isClosed() {
        return closed;
    }

    private InvalidationFeed feed(String table, String index, long boundNanos) {
        InvalidationFeed feed = find(feeds.getOrDefault(table, List.of()), index);
        if (feed == null) {
            InvalidationFeed created =
                    new InvalidationFeed(this, environment, table, index, boundNanos);
            List<InvalidationFeed> all =
                    feeds.merge(
                            table,
                            List.of(created),
                            (known, added) ->
                                    find(known, index) != null
                                            ? known
                                            : Stream.concat(known.stream(), added.stream())
                                                    .toList());
            feed = Objects.requireNonNull(find(all, index));
            if (feed.equals(created)) {
                created.poll();
            }
        }
        feed.use(boundNanos);
        return feed;
    }

    private static @Nullable InvalidationFeed find(List<InvalidationFeed> ofTable, String index) {
        for (InvalidationFeed feed : ofTable) {
            if (feed.index().equals(index)) {
                return feed;
            }
        }
        return null;
    }

    void remove(String table, InvalidationFeed ended) {
        feeds.computeIfPresent(
                table,
                (name, known) -> {
                    List<InvalidationFeed> rest =
                            known.stream().filter(feed -> !feed.equals(ended)).toList();
                    return rest.isEmpty() ? null : rest;
                });
    }
}
