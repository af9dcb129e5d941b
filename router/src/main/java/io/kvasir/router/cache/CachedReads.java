package io.kvasir.router.cache;

import com.google.protobuf.ByteString;
import io.kvasir.cache.BatchMisses;
import io.kvasir.cache.Fill;
import io.kvasir.cache.HeapSize;
import io.kvasir.cache.KeyConditions;
import io.kvasir.cache.ReplyCache;
import io.kvasir.cache.ReplyCache.Hit;
import io.kvasir.cache.Token;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.CacheBound;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.proto.StoredForm;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchGet.KeysOfTable;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.BatchGetReply.ItemsOfTable;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.Consistency;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.session.SessionToken;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The read path of a `CachedDataPlane`. Items are stored as bytes.
final class CachedReads {
    /// The most bytes of a batch's response that come from the cache. The data plane applies its
    /// size limit only to the other keys, so hits must add little to it.
    private static final long BATCH_HIT_BYTES_MAX = 1L << 20;

    private static final int ITEM_BYTES = 48;

    /// @param table the table's id, so that a recreated table has other keys
    private record Key(String table, boolean withExpired, Object request) {}

    /// A table that is cached for a request.
    private record Cached(Table table, long boundNanos) {}

    private record StoredItems(List<ByteString> items, SessionToken session) {
        /// Wraps the items again on each call. An `EncodedItem` keeps its decoded form, which would
        /// otherwise stay in the cache without being counted.
        List<EncodedItem> encoded() {
            return items.stream().map(EncodedItem::of).toList();
        }

        long bytes() {
            return items.stream().mapToLong(item -> item.size() + ITEM_BYTES).sum();
        }
    }

    /// @param rest the page without its items
    private record StoredPage(StoredItems items, Page rest) {}

    private final DataPlane data;
    private final ReplyCache cache;
    private final Function<TableName, Optional<Table>> tables;
    private final boolean withExpired;
    private final LongConsumer hitAges;
    private final ExpressionCache expressions = new ExpressionCache();

    CachedReads(
            DataPlane data,
            ReplyCache cache,
            Function<TableName, Optional<Table>> tables,
            boolean withExpired,
            LongConsumer hitAges) {
        this.data = data;
        this.cache = cache;
        this.tables = tables;
        this.withExpired = withExpired;
        this.hitAges = hitAges;
    }

    CompletableFuture<GetReply> get(GetItem request, Caller caller) {
        Cached cached = cached(request.table(), request.options());
        if (cached == null) {
            return data.get(request, caller);
        }
        Key key = key(cached, request);
        Hit<StoredItems> hit = cache.get(key, StoredItems.class, cached.boundNanos());
        if (hit != null) {
            return CompletableFuture.completedFuture(
                    new GetReply(
                            hit.value().encoded().stream().findFirst(), info(hit.value(), hit)));
        }
        Token token =
                cache.tokenForItem(request.table().value(), request.key(), cached.boundNanos());
        if (token == null) {
            return data.get(request, caller);
        }
        GetItem strong =
                new GetItem(
                        request.table(),
                        request.key(),
                        request.options().strong(),
                        request.projection(),
                        request.substitutions());
        return fill(
                caller,
                by -> data.get(strong, by),
                () -> data.get(request, caller),
                reply -> {
                    List<EncodedItem> items = reply.item().stream().toList();
                    StoredItems stored = stored(items, reply.info());
                    long bytes =
                            stored.bytes()
                                    + HeapSize.of(request.key())
                                    + bytes(request.projection(), request.substitutions());
                    cache.put(
                            key,
                            token,
                            stored,
                            bytes,
                            expiresAt(token, items, items.size(), request.projection()));
                });
    }

    CompletableFuture<Page> query(Query request, Caller caller) {
        PageOptions options = request.page();
        Cached cached = cached(request.table(), options.read());
        if (cached == null) {
            return data.query(request, caller);
        }
        Key key = key(cached, request);
        Hit<StoredPage> hit = cache.get(key, StoredPage.class, cached.boundNanos());
        if (hit != null) {
            StoredItems items = hit.value().items();
            return CompletableFuture.completedFuture(
                    with(hit.value().rest(), items.encoded(), info(items, hit)));
        }
        Token token =
                cache.tokenForQuery(
                        request.table().value(),
                        request.index().map(ByIndex::index).orElse(""),
                        () -> keyCondition(request),
                        cached.boundNanos());
        if (token == null) {
            return data.query(request, caller);
        }
        Query strong =
                new Query(
                        request.table(),
                        request.index().map(ByIndex::withoutBarrier),
                        request.keyCondition(),
                        request.backward(),
                        options.withRead(options.read().strong()));
        return fill(
                caller,
                by -> data.query(strong, by),
                () -> data.query(request, caller),
                page -> {
                    StoredItems items = stored(page.items(), page.info());
                    long bytes =
                            items.bytes()
                                    + bytes(
                                            request.keyCondition()
                                                    + options.filter()
                                                    + options.projection(),
                                            options.substitutions())
                                    + options.exclusiveStartKey().map(HeapSize::of).orElse(0L)
                                    + page.lastEvaluatedKey().map(HeapSize::of).orElse(0L);
                    cache.put(
                            key,
                            token,
                            new StoredPage(items, with(page, List.of(), ReplyInfo.NONE)),
                            bytes,
                            expiresAt(token, page.items(), page.count(), options.projection()));
                });
    }

    private KeyCondition keyCondition(Query request) {
        Substitutions given = request.page().substitutions();
        return KeyConditions.bind(
                expressions, request.keyCondition(), given.names(), given.values());
    }

    private static Page with(Page page, List<EncodedItem> items, ReplyInfo info) {
        return new Page(
                items,
                page.count(),
                page.scannedCount(),
                page.scannedBytes(),
                page.lastEvaluatedKey(),
                info);
    }

    /// Uses the cache key by key, if it applies to all tables of the batch.
    CompletableFuture<BatchGetReply> batchGet(BatchGet request, Caller caller) {
        List<Cached> cached = new ArrayList<>();
        for (KeysOfTable part : request.parts()) {
            Cached table = cached(part.table(), part.options());
            if (table == null
                    || !part.projection().isEmpty()
                    || !part.substitutions().equals(Substitutions.NONE)) {
                return data.batchGet(request, caller);
            }
            cached.add(table);
        }
        return isValid(request)
                ? new Batch(request, cached).run(caller)
                : data.batchGet(request, caller);
    }

    /// Whether the batch has a valid number of keys and no duplicates. An invalid one bypasses the
    /// cache, so that the data plane sees all its keys and rejects it.
    private static boolean isValid(BatchGet request) {
        List<Map.Entry<TableName, Item>> keys =
                request.parts().stream()
                        .flatMap(part ->
                                part.keys().stream().map(key -> Map.entry(part.table(), key)))
                        .toList();
        return !keys.isEmpty()
                && keys.size() <= Limits.BATCH_GET_KEYS_MAX
                && new HashSet<>(keys).size() == keys.size();
    }

    /// The execution of one batch get.
    private final class Batch {
        private final BatchGet request;
        private final List<List<EncodedItem>> hits = new ArrayList<>();
        private final List<KeysOfTable> rest = new ArrayList<>();
        private final BatchMisses misses = new BatchMisses();
        private ReplyInfo hitInfo = ReplyInfo.NONE;
        private long hitBytes;

        Batch(BatchGet request, List<Cached> cached) {
            this.request = request;
            for (int i = 0; i < cached.size(); i++) {
                lookUp(request.parts().get(i), cached.get(i));
            }
        }

        private void lookUp(KeysOfTable part, Cached cached) {
            List<EncodedItem> found = new ArrayList<>();
            List<Item> missing = new ArrayList<>();
            for (Item itemKey : part.keys()) {
                Key key = key(cached, new GetItem(part.table(), itemKey, part.options()));
                boolean fits =
                        hitBytes < Math.min(BATCH_HIT_BYTES_MAX, request.encodedBytesMax() / 4);
                Hit<StoredItems> hit =
                        fits ? cache.get(key, StoredItems.class, cached.boundNanos()) : null;
                if (hit != null) {
                    found.addAll(hit.value().encoded());
                    hitBytes +=
                            hit.value().items().stream()
                                    .mapToLong(item -> StoredForm.plainBytes(item) + ITEM_BYTES)
                                    .sum();
                    hitInfo = hitInfo.and(info(hit.value(), hit));
                    continue;
                }
                missing.add(itemKey);
                Token token =
                        fits
                                ? cache.tokenForItem(
                                        part.table().value(), itemKey, cached.boundNanos())
                                : null;
                if (token != null) {
                    misses.add(key, token, itemKey);
                }
            }
            hits.add(found);
            rest.add(part.withKeys(missing));
        }

        CompletableFuture<BatchGetReply> run(Caller caller) {
            if (rest.stream().allMatch(part -> part.keys().isEmpty())) {
                List<ItemsOfTable> none =
                        rest.stream()
                                .map(part -> new ItemsOfTable(part.table(), List.of(), 0))
                                .toList();
                return CompletableFuture.completedFuture(
                        merged(new BatchGetReply(none, List.of(), ReplyInfo.NONE)));
            }
            long bytesMax = request.encodedBytesMax() - hitBytes;
            Supplier<CompletableFuture<BatchGetReply>> eventual =
                    () -> data.batchGet(new BatchGet(rest, bytesMax), caller);
            if (misses.outcomes().isEmpty()) {
                return eventual.get().thenApply(this::merged);
            }
            BatchGet strong = new BatchGet(withOptions(rest, ReadOptions.STRONG), bytesMax);
            return fill(
                            caller,
                            by -> data.batchGet(strong, by).thenApply(this::requireProgress),
                            eventual,
                            this::store)
                    .thenApply(this::merged);
        }

        /// A batch reports unavailable keys as unprocessed, where a single read would fail.
        private BatchGetReply requireProgress(BatchGetReply reply) {
            if (count(reply.unprocessed()) == count(rest)) {
                throw new RequestFailedException(
                        ErrorCode.UNAVAILABLE, "no leader served the keys");
            }
            return reply;
        }

        private void store(BatchGetReply reply) {
            reply.tables()
                    .forEach(part ->
                            part.items()
                                    .forEach(item ->
                                            misses.found(part.table().value(), item.item())));
            reply.unprocessed()
                    .forEach(part ->
                            part.keys()
                                    .forEach(key -> misses.unprocessed(part.table().value(), key)));
            for (BatchMisses.Outcome miss : misses.outcomes()) {
                List<EncodedItem> items =
                        Optional.ofNullable(miss.item()).map(EncodedItem::of).stream().toList();
                StoredItems stored = stored(items, reply.info());
                cache.put(
                        miss.cacheKey(),
                        miss.token(),
                        stored,
                        stored.bytes() + HeapSize.of(miss.key()),
                        expiresAt(miss.token(), items, items.size(), ""));
            }
        }

        private BatchGetReply merged(BatchGetReply read) {
            List<ItemsOfTable> all = new ArrayList<>();
            for (int i = 0; i < hits.size(); i++) {
                ItemsOfTable part = read.tables().get(i);
                all.add(
                        new ItemsOfTable(
                                part.table(),
                                Stream.concat(hits.get(i).stream(), part.items().stream()).toList(),
                                part.capacityUnits()));
            }
            return new BatchGetReply(
                    all,
                    withOptions(read.unprocessed(), ReadOptions.EVENTUAL),
                    hitInfo.and(read.info()));
        }
    }

    private static int count(List<KeysOfTable> parts) {
        return parts.stream().mapToInt(part -> part.keys().size()).sum();
    }

    private static List<KeysOfTable> withOptions(List<KeysOfTable> parts, ReadOptions options) {
        return parts.stream()
                .map(part -> new KeysOfTable(part.table(), part.keys(), options))
                .toList();
    }

    /// @return null if the read bypasses the cache
    private @Nullable Cached cached(TableName name, ReadOptions options) {
        if (options.consistency() != Consistency.EVENTUAL || !options.session().isEmpty()) {
            return null;
        }
        return tables.apply(name)
                .filter(table -> table.state() != Table.State.DELETING)
                .flatMap(table ->
                        CacheBound.of(table.settings().tags())
                                .map(bound -> new Cached(table, bound.toNanos())))
                .orElse(null);
    }

    private Key key(Cached cached, Object request) {
        return new Key(cached.table().id(), withExpired, request);
    }

    private static <R> CompletableFuture<R> fill(
            Caller caller,
            Function<Caller, CompletableFuture<R>> strong,
            Supplier<CompletableFuture<R>> eventual,
            Consumer<R> store) {
        Fill fill = new Fill();
        return fill.read(
                        caller.deadline(),
                        deadline -> strong.apply(caller.withDeadline(deadline)),
                        eventual)
                .thenApply(reply -> {
                    if (fill.isStorable()) {
                        store.accept(reply);
                    }
                    return reply;
                });
    }

    private ReplyInfo info(StoredItems stored, Hit<?> hit) {
        hitAges.accept(hit.ageMillis());
        return new ReplyInfo(stored.session(), hit.ageMillis(), 0, true);
    }

    private static StoredItems stored(List<EncodedItem> items, ReplyInfo info) {
        return new StoredItems(items.stream().map(EncodedItem::bytes).toList(), info.session());
    }

    private long expiresAt(Token token, List<EncodedItem> items, int count, String projection) {
        return withExpired
                ? Token.NEVER
                : token.expiresAt(
                        items.stream().map(EncodedItem::item), count, !projection.isEmpty());
    }

    private static long bytes(String expressions, Substitutions substitutions) {
        return HeapSize.of(expressions, substitutions.names(), substitutions.values());
    }
}
