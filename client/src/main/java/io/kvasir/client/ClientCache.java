package io.kvasir.client;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.cache.BatchMisses;
import io.kvasir.cache.CacheCounts;
import io.kvasir.cache.Fill;
import io.kvasir.cache.HeapSize;
import io.kvasir.cache.KeyConditions;
import io.kvasir.cache.ReplyCache;
import io.kvasir.cache.ReplyCache.Hit;
import io.kvasir.cache.SystemEnvironment;
import io.kvasir.cache.Token;
import io.kvasir.client.transport.Retries;
import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.client.transport.Transport;
import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.CacheBound;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.proto.v1.CacheGrpc;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.GetItemResponse;
import io.kvasir.proto.v1.ListChangedResponse;
import io.kvasir.proto.v1.PageResponse;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.rpc.CallResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The read path of a client's cache. It stores decoded results under the caller's own request, so
/// a hit encodes nothing and stays on the caller's thread.
final class ClientCache {
    /// @param bytesMax the approximate memory limit
    record Settings(long bytesMax, Duration bound) {
        Settings {
            if (bytesMax < ReplyCache.BYTES_MIN) {
                throw new IllegalArgumentException(
                        "the cache size is "
                                + bytesMax
                                + " bytes; it must be at least "
                                + ReplyCache.BYTES_MIN);
            }
            if (!CacheBound.isValid(bound)) {
                throw new IllegalArgumentException(
                        "the cache's staleness bound is "
                                + bound
                                + "; it must be from 100 ms to 5 s");
            }
        }
    }

    /// A cacheable read that missed, as the asynchronous client runs it.
    ///
    /// @param call sends the read
    /// @param result converts the response, and stores it if possible
    record Miss<R, T>(Supplier<CompletableFuture<R>> call, Function<R, T> result) {}

    private final ReplyCache cache;
    private final long boundNanos;
    private final Retries retries;
    private final Requests requests;
    private final ExpressionCache expressions = new ExpressionCache();

    ClientCache(ReplyCache cache, Duration bound, Retries retries, Requests requests) {
        this.cache = cache;
        this.boundNanos = bound.toNanos();
        this.retries = retries;
        this.requests = requests;
    }

    /// Creates a cache that polls through the transport.
    static ReplyCache polling(Transport transport, long bytesMax, ScheduledExecutorService timer) {
        return new ReplyCache(
                bytesMax,
                new SystemEnvironment(
                        (request, deadline) ->
                                transport
                                        .send(CacheGrpc.getListChangedMethod(), request, deadline)
                                        .thenApply(ClientCache::response),
                        timer));
    }

    private static ListChangedResponse response(CallResult<ListChangedResponse> result) {
        return switch (result) {
            case CallResult.Responded<ListChangedResponse> responded -> responded.reply();
            case CallResult.Failed<ListChangedResponse> failed ->
                    throw RetryRules.failureOf(failed, false).toException();
        };
    }

    static boolean serves(ReadSettings read) {
        return read.consistency() == Consistency.EVENTUAL && read.session().isEmpty();
    }

    /// Items are matched with their keys by attributes that a projection may omit. Hits must not
    /// hide that a batch has duplicates.
    static boolean serves(BatchGet batch) {
        Set<GetItem> seen = new HashSet<>();
        return serves(batch.read())
                && batch.keys().stream()
                        .allMatch(part ->
                                part.projection().equals(Expression.NONE)
                                        && part.keys().stream()
                                                .allMatch(key ->
                                                        seen.add(GetItem.from(part.table(), key))));
    }

    @Nullable GetResult hit(GetItem request) {
        Hit<GetResult> hit = cache.get(key(request), GetResult.class, boundNanos);
        return hit == null ? null : new GetResult(hit.value().item(), info(hit));
    }

    @Nullable PageResult hit(Query request) {
        Hit<PageResult> hit = cache.get(key(request), PageResult.class, boundNanos);
        return hit == null ? null : copy(hit.value(), info(hit));
    }

    /// @return null if the read bypasses the cache
    @Nullable Miss<GetItemResponse, GetResult> miss(GetItem request, Deadline deadline) {
        Token token = cache.tokenForItem(request.table(), request.key(), boundNanos);
        if (token == null) {
            return null;
        }
        Fill fill = new Fill();
        return new Miss<>(
                () ->
                        read(
                                fill,
                                DataGrpc.getGetItemMethod(),
                                requests.of(request.strong()),
                                () -> requests.of(request),
                                deadline),
                reply -> {
                    GetResult result = Replies.of(reply, Optional.empty());
                    if (fill.isStorable()) {
                        store(key(request), token, result.item());
                    }
                    return result;
                });
    }

    private void store(GetItem key, Token token, Optional<Item> item) {
        long bytes =
                item.map(HeapSize::of).orElse(0L)
                        + HeapSize.of(key.key())
                        + bytes(key.projection());
        long expiresAt =
                token.expiresAt(
                        item.stream(),
                        item.isPresent() ? 1 : 0,
                        !key.projection().text().isEmpty());
        cache.put(key, token, new GetResult(item, ReplyInfo.NONE), bytes, expiresAt);
    }

    /// @return null if the read bypasses the cache
    @Nullable Miss<PageResponse, PageResult> miss(Query request, Deadline deadline) {
        Token token =
                cache.tokenForQuery(
                        request.table(),
                        request.index().orElse(""),
                        () -> keyCondition(request),
                        boundNanos);
        if (token == null) {
            return null;
        }
        Fill fill = new Fill();
        return new Miss<>(
                () ->
                        read(
                                fill,
                                DataGrpc.getQueryMethod(),
                                requests.of(request.strong()).toBuilder()
                                        .setSkipIndexBarrier(true)
                                        .build(),
                                () -> requests.of(request),
                                deadline),
                reply -> {
                    PageResult page = Replies.of(reply, Optional.empty());
                    if (fill.isStorable()) {
                        store(key(request), token, page);
                    }
                    return page;
                });
    }

    private KeyCondition keyCondition(Query request) {
        // As on the wire, the request's expressions share their placeholders.
        Expression all =
                request.keyCondition()
                        .joined(request.page().filter(), "")
                        .joined(request.page().projection(), "");
        return KeyConditions.bind(
                expressions, request.keyCondition().text(), all.names(), all.values());
    }

    private void store(Query key, Token token, PageResult page) {
        PageSettings settings = key.page();
        long bytes =
                page.items().stream().mapToLong(HeapSize::of).sum()
                        + bytes(key.keyCondition())
                        + bytes(settings.filter())
                        + bytes(settings.projection())
                        + Stream.concat(settings.start().stream(), page.next().stream())
                                .mapToLong(cursor -> cursor.text().length())
                                .sum();
        long expiresAt =
                token.expiresAt(
                        page.items().stream(),
                        page.count(),
                        !settings.projection().text().isEmpty());
        cache.put(key, token, copy(page, ReplyInfo.NONE), bytes, expiresAt);
    }

    /// Looks up the keys of a batch that the cache [serves][#serves(BatchGet)].
    Miss<BatchGetResult, BatchGetResult> lookUp(BatchGet request, Deadline deadline) {
        Map<String, List<Item>> hits = new LinkedHashMap<>();
        List<BatchGet.Keys> rest = new ArrayList<>();
        BatchMisses misses = new BatchMisses();
        ReplyInfo info = ReplyInfo.NONE;
        for (BatchGet.Keys part : request.keys()) {
            List<Item> found = hits.computeIfAbsent(part.table(), table -> new ArrayList<>());
            List<Item> missing = new ArrayList<>();
            for (Item key : part.keys()) {
                GetItem get = GetItem.from(part.table(), key);
                GetResult hit = hit(get);
                if (hit != null) {
                    hit.item().ifPresent(found::add);
                    info = info.and(hit.info());
                    continue;
                }
                missing.add(key);
                Token token = cache.tokenForItem(part.table(), key, boundNanos);
                if (token != null) {
                    misses.add(get, token, key);
                }
            }
            rest.add(new BatchGet.Keys(part.table(), missing, part.projection()));
        }
        BatchGetResult cached = new BatchGetResult(new LinkedHashMap<>(hits), List.of(), info);
        return new Miss<>(
                () -> read(new BatchGet(rest, request.read()), misses, deadline),
                read -> merged(cached, read));
    }

    private CompletableFuture<BatchGetResult> read(
            BatchGet request, BatchMisses misses, Deadline deadline) {
        Supplier<CompletableFuture<BatchGetResult>> eventual =
                () -> new BatchGetCall(retries, request, deadline).start();
        if (misses.outcomes().isEmpty()) {
            return eventual.get();
        }
        Fill fill = new Fill();
        return fill.read(
                        deadline,
                        until -> new BatchGetCall(retries, request.strong(), until).start(),
                        eventual)
                .thenCompose(read -> {
                    if (!fill.isStorable()) {
                        return CompletableFuture.completedFuture(read);
                    }
                    store(misses, read);
                    // The fill had only a part of the caller's time.
                    return new BatchGetCall(
                                    retries,
                                    new BatchGet(read.unprocessed(), request.read()),
                                    deadline)
                            .start()
                            .thenApply(last -> merged(read, last));
                });
    }

    private void store(BatchMisses misses, BatchGetResult read) {
        read.items().forEach((table, items) -> items.forEach(item -> misses.found(table, item)));
        read.unprocessed()
                .forEach(part -> part.keys().forEach(key -> misses.unprocessed(part.table(), key)));
        misses.outcomes()
                .forEach(miss ->
                        store(
                                (GetItem) miss.cacheKey(),
                                miss.token(),
                                Optional.ofNullable(miss.item())));
    }

    /// Only `last` has unprocessed keys.
    private static BatchGetResult merged(BatchGetResult first, BatchGetResult last) {
        SequencedMap<String, List<Item>> items = new LinkedHashMap<>();
        for (BatchGetResult each : List.of(first, last)) {
            each.items()
                    .forEach((table, found) ->
                            items.computeIfAbsent(table, name -> new ArrayList<>()).addAll(found));
        }
        return new BatchGetResult(items, last.unprocessed(), first.info().and(last.info()));
    }

    CacheStatistics statistics() {
        CacheCounts counts = cache.counts();
        Duration meanAge =
                Duration.ofMillis(counts.hitAgeMillis()).dividedBy(Math.max(1, counts.hits()));
        return new CacheStatistics(
                counts.hits(), counts.misses(), counts.bypasses(), meanAge, counts.bytes());
    }

    private <Q, R> CompletableFuture<R> read(
            Fill fill,
            MethodDescriptor<Q, R> method,
            Q strong,
            Supplier<Q> eventual,
            Deadline deadline) {
        return fill.read(
                deadline,
                until -> retries.call(method, strong, Kind.READ, until),
                () -> retries.call(method, eventual.get(), Kind.READ, deadline));
    }

    /// The timeout does not affect the result.
    private static GetItem key(GetItem request) {
        return request.read().timeout().isEmpty()
                ? request
                : request.withRead(ReadSettings.DEFAULT);
    }

    private static Query key(Query request) {
        return request.read().timeout().isEmpty()
                ? request
                : request.withRead(ReadSettings.DEFAULT);
    }

    /// Callers may modify the list of a page.
    private static PageResult copy(PageResult page, ReplyInfo info) {
        return new PageResult(
                new ArrayList<>(page.items()),
                page.count(),
                page.scannedCount(),
                page.next(),
                info);
    }

    private static ReplyInfo info(Hit<?> hit) {
        return new ReplyInfo(Duration.ofMillis(hit.ageMillis()), 0, Map.of(), true);
    }

    private static long bytes(Expression expression) {
        return HeapSize.of(expression.text(), expression.names(), expression.values());
    }
}
