package io.kvasir.node.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvasir.model.Bytes;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.Projection;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.LastDeletes;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.format.StoredValue;
import io.kvasir.node.partition.ttl.TtlEntries;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.PathSelection;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A reader of keys and ranges in one partition's store. Cache-only pages are also limited in size,
/// because they run on shared network threads.
public final class Reader {
    static final int BRIEF_ITEMS_MAX = 100;
    static final long BRIEF_BYTES_MAX = 128 * 1024;

    private final ExpressionBinder expressions;

    Reader(ExpressionBinder expressions) {
        this.expressions = expressions;
    }

    /// A predicate for stored items that reads must hide because their TTL has expired.
    @FunctionalInterface
    interface Hidden {
        Hidden NONE = (key, item) -> false;

        /// @param key the store key
        boolean is(Bytes key, Supplier<StoredItem> item);

        static Hidden of(KnownTables tables, long nowSeconds) {
            return tables.rules().isEmpty()
                    ? NONE
                    : (key, item) ->
                            TtlEntries.isHidden(tables, Space.inner(key), item, nowSeconds);
        }

        /// The predicate for entries of a global index.
        ///
        /// @param attribute the TTL attribute of the entry's item
        static Hidden by(String attribute, long nowSeconds) {
            TtlRule rule = TtlRule.by(attribute);
            return (key, item) ->
                    rule.isExpired(item.get().attributes(), nowSeconds)
                            || rule.isExpired(item.get().ttl(), nowSeconds);
        }
    }

    /// Whether the read is small enough to run on a network thread.
    static boolean isBrief(KeysRead read) {
        return read.getKeysCount() <= BRIEF_ITEMS_MAX;
    }

    /// @param memory receives the size of each item that the response keeps
    /// @return empty if the tier is insufficient
    Optional<ReadResponse.Builder> keys(
            StoreReader store, KeysRead read, Tier tier, Hidden hidden, IntConsumer memory) {
        // Single gets: a RocksDB multi-get saves less than a microsecond per key.
        Projection projection =
                read.hasProjection() ? expressions.projection(read.getProjection()) : null;
        Encoder encoder = new Encoder(projection);
        long itemBytes = 0;
        ReadResponse.Builder response = ReadResponse.newBuilder();
        for (int i = 0; i < read.getKeysCount(); i++) {
            Bytes key = Space.ITEM.key(BackingArray.of(read.getKeys(i)));
            switch (store.get(key, tier)) {
                case Lookup.NotCached _ -> {
                    return Optional.empty();
                }
                case Lookup.Absent _ ->
                        response.addItems(
                                io.kvasir.proto.internal.v1.StoredItem.getDefaultInstance());
                case Lookup.Found(Bytes value) -> {
                    itemBytes += value.length();
                    if (projection != null && tier == Tier.CACHE && itemBytes >= BRIEF_BYTES_MAX) {
                        return Optional.empty();
                    }
                    StoredValue item = new StoredValue(key, value);
                    response.addItems(
                            hidden.is(key, item)
                                    ? hidden(item)
                                    : limited(encoder.wire(item), read.getItemBytesMax()));
                    memory.accept(response.getItems(i).getItem().size());
                }
            }
        }
        return Optional.of(response);
    }

    /// Omits an item for which the caller has no memory.
    private static io.kvasir.proto.internal.v1.StoredItem limited(
            io.kvasir.proto.internal.v1.StoredItem item, int bytesMax) {
        int bytes = item.getItem().size();
        return ResponseSizes.exceeds(bytes, bytesMax)
                ? item.toBuilder().clearItem().setOmittedBytes(bytes).build()
                : item;
    }

    /// Omits the items of a page for which the caller has no memory.
    static ReadResponse.Builder limited(ReadResponse.Builder page, RangeRead read) {
        int bytes = ResponseSizes.of(page);
        return ResponseSizes.exceeds(bytes, read.getResponseBytesMax())
                ? page.clear().setOmittedBytes(bytes)
                : page;
    }

    /// An expired item keeps its version. Otherwise a read transaction could not notice that the
    /// item was replaced by one that has expired too, and was present in between.
    private static io.kvasir.proto.internal.v1.StoredItem hidden(StoredValue item) {
        return io.kvasir.proto.internal.v1.StoredItem.newBuilder()
                .setVersion(item.version())
                .build();
    }

    /// Reports, for each key without an item, the latest time at which one may have been deleted.
    ///
    /// @param before the state before the read
    /// @param after an upper bound of the state at the end of the read
    public static void reportLastDeletes(
            KeysRead read, ReadResponse.Builder response, LastDeletes before, LastDeletes after) {
        for (int i = 0; i < read.getKeysCount(); i++) {
            if (!response.getItems(i).getFound()) {
                Bytes key = BackingArray.of(read.getKeys(i));
                response.getItemsBuilder(i)
                        .setLastDeleteBefore(before.of(key))
                        .setLastDeleteAfter(after.of(key));
            }
        }
    }

    /// Reads one page of `range`.
    ///
    /// @return empty if the tier is insufficient
    Optional<ReadResponse.Builder> range(
            StoreReader store, RangeRead read, KeyRange range, Tier tier, Hidden hidden) {
        if (read.hasSearch()) {
            // A slice takes too long for a network thread.
            return tier == Tier.CACHE
                    ? Optional.empty()
                    : Optional.of(
                            new SearchSlice(read, expressions, hidden).read(store, range, tier));
        }
        RangePageBuilder page = page(read, tier, hidden);
        ScanEnd end =
                store.scan(
                        Space.ITEM.range(range),
                        read.getBackward() ? Direction.BACKWARD : Direction.FORWARD,
                        tier,
                        (key, value) -> page.take(key, new StoredValue(key, value), null));
        return end == ScanEnd.NOT_CACHED || page.isTooLong()
                ? Optional.empty()
                : Optional.of(page.finish());
    }

    private RangePageBuilder page(RangeRead read, Tier tier, Hidden hidden) {
        return new RangePageBuilder(
                read,
                hidden,
                tier == Tier.CACHE,
                read.hasFilter() ? expressions.filter(read.getFilter()) : null,
                read.hasProjection() ? expressions.projection(read.getProjection()) : null);
    }

    /// Reads one page of the requested part of `owned`, in local index order.
    ///
    /// @return empty if the tier is insufficient
    Optional<ReadResponse.Builder> range(
            PartitionStore store,
            RangeRead read,
            KeyRange owned,
            Index index,
            Tier tier,
            Hidden hidden) {
        return new PointedPage(page(read, tier, hidden), read, owned, index, tier).read(store);
    }

    static Predicate<StoredItem> matcher(BoundCondition filter) {
        PathSelection selection = PathSelection.of(filter.paths());
        return item -> filter.test(selection.decode(item.attributes()));
    }

    /// The encoder of one response's items. Without a projection, they share the stored bytes.
    static final class Encoder {
        private final io.kvasir.proto.internal.v1.StoredItem.Builder wire =
                io.kvasir.proto.internal.v1.StoredItem.newBuilder().setFound(true);
        private final Function<StoredValue, ByteString> attributes;

        Encoder(@Nullable Projection projection) {
            if (projection == null) {
                attributes =
                        item ->
                                UnsafeByteOperations.unsafeWrap(
                                        item.array(),
                                        StoredItem.HEADER_BYTES,
                                        item.attributeBytes());
            } else {
                PathSelection selection = PathSelection.of(projection.paths());
                attributes =
                        item ->
                                ItemCodec.toBytes(
                                        projection.project(
                                                selection.decode(item.get().attributes())));
            }
        }

        io.kvasir.proto.internal.v1.StoredItem wire(StoredValue item) {
            return wire.setItem(attributes.apply(item))
                    .setVersion(item.version())
                    .setSizeBytes(item.sizeBytes())
                    .build();
        }
    }

    static ByteString bytes(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }
}
