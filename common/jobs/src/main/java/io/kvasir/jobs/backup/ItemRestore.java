package io.kvasir.jobs.backup;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.Cursor;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/// One comparison of chosen live items with an earlier state. The caller's policies apply to its
/// reads and writes.
final class ItemRestore {
    private static final int KEYS_MAX = 100;
    private static final int ITEMS_MAX = 1000;
    private static final int BYTES_MAX = 3 << 20;

    /// Keeps a condition within the limits of expressions.
    private static final int CONDITION_TERMS_MAX = 100;

    private final DataPlane data;
    private final Table table;
    private final Caller caller;
    private final SortedMap<Bytes, Item> live = new TreeMap<>();
    private final SortedMap<Bytes, Item> archived = new TreeMap<>();
    private long bytes;

    ItemRestore(DataPlane data, Table table, Caller caller) {
        this.data = data;
        this.table = table;
        this.caller = caller;
    }

    RestoreItemsResponse run(
            RestoreItemsRequest request, RestorePoints points, RestorePoint point) {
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
        List<Item> keys = request.getKeysList().stream().map(ItemCodec::fromWire).toList();
        List<KeyRange> ranges = keys.stream().map(this::range).toList();
        keys.forEach(this::readLive);
        readArchived(ranges, points, point);
        SortedSet<Bytes> all = new TreeSet<>(live.keySet());
        all.addAll(archived.keySet());
        RestoreItemsResponse.Builder response =
                RestoreItemsResponse.newBuilder().setTimeMs(Versions.millis(point.getVersion()));
        all.stream()
                .filter(key -> !Objects.equals(live.get(key), archived.get(key)))
                .forEach(key -> response.addDifferences(difference(key, request.getApply())));
        return response.setUnchanged(all.size() - response.getDifferencesCount()).build();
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

    private void readLive(Item key) {
        Optional<AttributeValue> collection = collection(key);
        if (collection.isEmpty()) {
            DataPlane.await(data.get(new GetItem(table.name(), key, ReadOptions.STRONG), caller))
                    .item()
                    .ifPresent(item -> add(live, item));
            return;
        }
        PageOptions options =
                PageOptions.DEFAULT
                        .withRead(ReadOptions.STRONG)
                        .withSubstitutions(
                                new Substitutions(
                                        Map.of("#key", table.keySchema().partitionKey().name()),
                                        Map.of(":key", collection.get())));
        Optional<Item> after = Optional.empty();
        do {
            Page page =
                    DataPlane.await(
                            data.query(
                                    new Query(
                                            table.name(),
                                            "#key = :key",
                                            false,
                                            options.startingAfter(after)),
                                    caller));
            page.items().forEach(item -> add(live, item));
            after = page.lastEvaluatedKey();
        } while (after.isPresent());
    }

    private void readArchived(List<KeyRange> ranges, RestorePoints points, RestorePoint point) {
        Bytes keyspace = GlobalKey.keyspaceRange(table.keyspace()).start();
        List<ByteString> prefixes =
                ranges.stream()
                        .map(range ->
                                ItemCodec.toWire(range.start().from(GlobalKey.KEYSPACE_BYTES)))
                        .toList();
        try (Cursor<ArchiveRecord> records =
                points.items(point, KeySelection.withPrefixes(prefixes))) {
            records.forEachRemaining(record -> {
                Bytes key = keyspace.concat(ItemCodec.fromWire(record.getKey()));
                if (ranges.stream().anyMatch(range -> range.contains(key))) {
                    add(archived, EncodedItem.of(record.getItem()));
                }
            });
        }
    }

    private void add(Map<Bytes, Item> items, EncodedItem item) {
        if (items.put(ItemKeys.ofItem(table, item.item()), item.item()) == null) {
            bytes += item.bytes().size();
        }
        if (items.size() > ITEMS_MAX || bytes > BYTES_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the keys select more than %d items or %d MB; name fewer keys, or restore into a new table"
                            .formatted(ITEMS_MAX, BYTES_MAX >> 20));
        }
    }

    private ItemDifference difference(Bytes globalKey, boolean apply) {
        Item key = ItemKeys.keyOf(table, globalKey);
        Item now = live.getOrDefault(globalKey, Item.EMPTY);
        Item then = archived.getOrDefault(globalKey, Item.EMPTY);
        ItemDifference.Builder difference =
                ItemDifference.newBuilder().setKey(ItemCodec.toWire(key));
        if (!now.isEmpty()) {
            difference.setLive(ItemCodec.toWire(now));
        }
        if (!then.isEmpty()) {
            difference.setArchived(ItemCodec.toWire(then));
        }
        if (!apply) {
            return difference.build();
        }
        try {
            WriteOptions options = ifUnchanged(key, now, then);
            WriteReply reply =
                    DataPlane.await(
                            then.isEmpty()
                                    ? data.delete(
                                            new DeleteItem(table.name(), key, options), caller)
                                    : data.put(
                                            new PutItem(
                                                    table.name(), EncodedItem.of(then), options),
                                            caller));
            // No condition detects a new attribute, so the response shows what was really replaced.
            reply.attributes()
                    .ifPresent(replaced -> difference.setLive(ItemCodec.toWire(replaced.item())));
            return difference.setOutcome(ItemDifference.Outcome.APPLIED).build();
        } catch (RequestFailedException | InvalidArgumentException e) {
            RequestFailure failure = Errors.of(e);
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
