package io.kvasir.jobs.backup;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.PeekingIterator;
import com.google.protobuf.ByteString;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.ItemChange;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.model.Bytes;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.v1.ItemDifference;
import io.kvasir.proto.v1.RestoreItemsRequest;
import io.kvasir.proto.v1.RestoreItemsResponse;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One page of a comparison of chosen live items with an earlier state. It compares as a rewind
/// does, but reads and writes with item requests, so that the caller's policies apply to each item.
/// A page is compared before any of it is written.
final class ItemRestore {
    private static final int KEYS_MAX = 100;
    private static final int ITEMS_MAX = 1000;
    private static final int BYTES_MAX = 3 << 20;

    /// One at a time, the writes of a page would outlast the request if a commit takes 100 ms.
    private static final int WRITES_IN_FLIGHT_MAX = 64;

    /// Keeps a condition within the limits of expressions.
    private static final int CONDITION_TERMS_MAX = 100;

    private final DataPlane data;
    private final Table table;
    private final Caller caller;

    ItemRestore(DataPlane data, Table table, Caller caller) {
        this.data = data;
        this.table = table;
        this.caller = caller;
    }

    RestoreItemsResponse run(
            RestoreItemsRequest request, RestorePoints points, RestorePoint point) {
        requireValid(request, point);
        ByteString after =
                request.hasExclusiveStartKey()
                        ? archiveKey(
                                ItemKeys.ofKey(
                                        table, ItemCodec.fromWire(request.getExclusiveStartKey())))
                        : ByteString.EMPTY;
        List<Selected> keys = selected(request.getKeysList());
        RestoreItemsResponse.Builder response =
                RestoreItemsResponse.newBuilder().setTimeMs(Versions.millis(point.getVersion()));
        List<ItemChange> page;
        KeySelection prefixes =
                KeySelection.withPrefixes(
                        keys.stream().map(each -> archiveKey(each.range.start())).toList());
        try (Cursor<ArchiveRecord> archived = points.items(point, prefixes.startingAfter(after))) {
            PeekingIterator<ItemChange> all =
                    Iterators.peekingIterator(
                            ItemChange.between(
                                    Iterators.filter(
                                            archived,
                                            item ->
                                                    keys.stream()
                                                            .anyMatch(each ->
                                                                    each.range.contains(
                                                                            globalKey(
                                                                                    item
                                                                                            .getKey())))),
                                    Iterators.concat(
                                            Iterators.transform(
                                                    keys.iterator(),
                                                    each -> live(each, globalKey(after))))));
            page = page(all);
            if (all.hasNext() && !request.getPaged()) {
                throw new RequestFailedException(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the keys select more than %d items or %d MB; name fewer keys, or set paged"
                                .formatted(ITEMS_MAX, BYTES_MAX >> 20));
            }
            if (all.hasNext()) {
                response.setLastEvaluatedKey(
                        ItemCodec.toWire(ItemKeys.keyOf(table, globalKey(page.getLast().key()))));
            }
        }
        List<ItemChange> changed = page.stream().filter(change -> !change.isUnchanged()).toList();
        for (List<ItemChange> wave : Lists.partition(changed, WRITES_IN_FLIGHT_MAX)) {
            var sent = wave.stream().map(change -> difference(change, request.getApply())).toList();
            sent.forEach(each -> response.addDifferences(DataPlane.await(each)));
        }
        return response.setUnchanged(page.size() - response.getDifferencesCount()).build();
    }

    private void requireValid(RestoreItemsRequest request, RestorePoint point) {
        if (request.getKeysCount() == 0 || request.getKeysCount() > KEYS_MAX) {
            throw new InvalidArgumentException(
                    "keys has "
                            + request.getKeysCount()
                            + " elements; it must have 1 to "
                            + KEYS_MAX);
        }
        if (!ClusterCodec.fromWire(point.getTable().getKeySchema()).equals(table.keySchema())) {
            throw new InvalidArgumentException(
                    "table "
                            + table.name()
                            + " has a different key schema than the source of the restore");
        }
    }

    private static List<ItemChange> page(PeekingIterator<ItemChange> rest) {
        List<ItemChange> page = new ArrayList<>();
        long bytes = 0;
        int archived = 0;
        int live = 0;
        while (rest.hasNext()) {
            ItemChange next = rest.peek();
            archived += next.oldItem().isPresent() ? 1 : 0;
            live += next.newItem().isPresent() ? 1 : 0;
            bytes += size(next.oldItem()) + size(next.newItem());
            if (Math.max(archived, live) > ITEMS_MAX || bytes > BYTES_MAX) {
                break;
            }
            page.add(rest.next());
        }
        return page;
    }

    private static int size(Optional<ByteString> item) {
        return item.map(ByteString::size).orElse(0);
    }

    /// A key of the request, and the global keys that it selects.
    private record Selected(Item key, KeyRange range) {}

    /// Sorts the keys, and drops those that another one covers.
    private List<Selected> selected(List<io.kvasir.proto.v1.Item> keys) {
        List<Selected> sorted = new ArrayList<>();
        keys.stream()
                .map(ItemCodec::fromWire)
                .map(key -> new Selected(key, range(key)))
                .sorted(Comparator.comparing(each -> each.range.start()))
                .forEachOrdered(each -> {
                    if (sorted.isEmpty() || !sorted.getLast().range.contains(each.range)) {
                        sorted.add(each);
                    }
                });
        return sorted;
    }

    private static ByteString archiveKey(Bytes globalKey) {
        return ItemCodec.toWire(globalKey.from(GlobalKey.KEYSPACE_BYTES));
    }

    private Bytes globalKey(ByteString archiveKey) {
        return GlobalKey.keyspaceRange(table.keyspace())
                .start()
                .concat(ItemCodec.fromWire(archiveKey));
    }

    /// Returns the partition key's value if the key selects an item collection.
    private Optional<AttributeValue> collection(Item key) {
        return Optional.ofNullable(key.get(table.keySchema().partitionKey().name()))
                .filter(_ ->
                        key.attributes().size() == 1 && table.keySchema().sortKey().isPresent());
    }

    private KeyRange range(Item key) {
        Optional<AttributeValue> collection = collection(key);
        if (collection.isPresent()) {
            return KeyRange.ofPrefix(
                    GlobalKey.itemCollection(
                            table.keyspace(),
                            ItemKeys.partitionKey(table.keySchema(), collection.get())));
        }
        Bytes exact = ItemKeys.ofKey(table, key);
        return new KeyRange(exact, exact.successor());
    }

    /// Reads the live items of a key that follow `after`, one page at a time.
    private Iterator<ArchiveRecord> live(Selected selected, Bytes after) {
        if (!selected.range.contains(after) && selected.range.start().compareTo(after) < 0) {
            return Collections.emptyIterator();
        }
        Optional<Item> start =
                Optional.of(after)
                        .filter(selected.range::contains)
                        .map(key -> ItemKeys.keyOf(table, key));
        Optional<AttributeValue> collection = collection(selected.key);
        if (collection.isEmpty()) {
            return start.isPresent()
                    ? Collections.emptyIterator()
                    : DataPlane.await(
                                    data.get(
                                            new GetItem(
                                                    table.name(), selected.key, ReadOptions.STRONG),
                                            caller))
                            .item()
                            .map(this::record)
                            .stream()
                            .iterator();
        }
        Iterator<Page> pages =
                new AbstractIterator<>() {
                    private @Nullable Page last;

                    @Override
                    protected @Nullable Page computeNext() {
                        if (last != null && last.lastEvaluatedKey().isEmpty()) {
                            return endOfData();
                        }
                        last =
                                query(
                                        collection.get(),
                                        last == null ? start : last.lastEvaluatedKey());
                        return last;
                    }
                };
        return Iterators.concat(
                Iterators.transform(
                        pages, page -> page.items().stream().map(this::record).iterator()));
    }

    private Page query(AttributeValue partitionKey, Optional<Item> after) {
        PageOptions options =
                PageOptions.DEFAULT
                        .withRead(ReadOptions.STRONG)
                        .withSubstitutions(
                                new Substitutions(
                                        Map.of("#key", table.keySchema().partitionKey().name()),
                                        Map.of(":key", partitionKey)));
        return DataPlane.await(
                data.query(
                        new Query(table.name(), "#key = :key", false, options.startingAfter(after)),
                        caller));
    }

    private ArchiveRecord record(EncodedItem item) {
        return ArchiveRecord.newBuilder()
                .setKey(archiveKey(ItemKeys.ofItem(table, item.item())))
                .setItem(item.bytes())
                .build();
    }

    /// Starts the write, if there is to be one. The result never fails.
    private CompletableFuture<ItemDifference> difference(ItemChange change, boolean apply) {
        Item key = ItemKeys.keyOf(table, globalKey(change.key()));
        Item now = change.newItem().map(ItemCodec::fromBytes).orElse(Item.EMPTY);
        Item then = change.oldItem().map(ItemCodec::fromBytes).orElse(Item.EMPTY);
        ItemDifference.Builder difference =
                ItemDifference.newBuilder().setKey(ItemCodec.toWire(key));
        if (!now.isEmpty()) {
            difference.setLive(ItemCodec.toWire(now));
        }
        if (!then.isEmpty()) {
            difference.setArchived(ItemCodec.toWire(then));
        }
        if (!apply) {
            return CompletableFuture.completedFuture(difference.build());
        }
        return CompletableFuture.completedFuture(ifUnchanged(key, now, then))
                .thenCompose(options ->
                        then.isEmpty()
                                ? data.delete(new DeleteItem(table.name(), key, options), caller)
                                : data.put(
                                        new PutItem(table.name(), EncodedItem.of(then), options),
                                        caller))
                .handle((reply, thrown) ->
                        thrown == null
                                ? applied(difference, reply)
                                : failed(difference, Errors.of(Errors.cause(thrown))));
    }

    private static ItemDifference applied(ItemDifference.Builder difference, WriteReply reply) {
        // No condition detects a new attribute, so the response shows what was really replaced.
        reply.attributes()
                .ifPresent(replaced -> difference.setLive(ItemCodec.toWire(replaced.item())));
        return difference.setOutcome(ItemDifference.Outcome.APPLIED).build();
    }

    private static ItemDifference failed(
            ItemDifference.Builder difference, RequestFailure failure) {
        if (failure.code() == ErrorCode.CONDITION_FAILED) {
            return difference.setOutcome(ItemDifference.Outcome.CONFLICT).build();
        }
        return difference
                .setError(failure.message())
                .setOutcome(
                        failure.code().effect() == ErrorCode.Effect.UNKNOWN
                                ? ItemDifference.Outcome.UNKNOWN
                                : ItemDifference.Outcome.REJECTED)
                .build();
    }

    private static WriteOptions ifUnchanged(Item key, Item now, Item then) {
        Map<String, String> names = new LinkedHashMap<>();
        Map<String, AttributeValue> values = new LinkedHashMap<>();
        StringJoiner condition = new StringJoiner(" AND ");
        for (String name :
                Stream.of(key, now, then)
                        .flatMap(item -> item.attributes().keySet().stream())
                        .distinct()
                        .limit(CONDITION_TERMS_MAX)
                        .toList()) {
            String placeholder = "a" + names.size();
            names.put("#" + placeholder, name);
            AttributeValue value = now.get(name);
            if (value == null) {
                condition.add("attribute_not_exists(#" + placeholder + ")");
            } else {
                values.put(":" + placeholder, value);
                condition.add("#" + placeholder + " = :" + placeholder);
            }
        }
        return WriteOptions.DEFAULT
                .withCondition(condition.toString(), new Substitutions(names, values))
                .withReturnValues(ReturnValues.ALL_OLD)
                .withClientRequestToken(UUID.randomUUID().toString());
    }
}
