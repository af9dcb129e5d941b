package io.kvasir.node.service;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.Projection;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.format.StoredValue;
import io.kvasir.node.partition.index.VectorEntry;
import io.kvasir.node.service.Reader.Hidden;
import io.kvasir.node.store.Space;
import io.kvasir.proto.EncodedSize;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.PointedItem;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A builder for one page of a range read.
final class RangePageBuilder {
    private final ReadResponse.Builder response = ReadResponse.newBuilder();
    private final @Nullable Predicate<StoredItem> filter;
    private final Reader.Encoder encoder;
    private final boolean hasExpression;
    private final boolean countOnly;
    private final boolean pointed;
    private final int limit;
    private final long bytesMax;
    private final Set<String> entryAttributes;
    private final boolean fetchesItems;
    private final long itemBytesMax;
    private final boolean brief;
    private final Hidden hidden;
    private int scanned;
    private int passed;
    private long scannedBytes;
    private long itemBytes;
    private boolean tooLong;

    /// @param brief whether to abandon the page if it needs much work
    RangePageBuilder(
            RangeRead read,
            Hidden hidden,
            boolean brief,
            @Nullable BoundCondition filter,
            @Nullable Projection projection) {
        this.brief = brief;
        this.hidden = hidden;
        this.filter = filter == null ? null : Reader.matcher(filter);
        this.encoder = new Reader.Encoder(projection);
        this.hasExpression = filter != null || projection != null;
        this.countOnly = read.getCountOnly();
        this.pointed = read.getLocalIndex().getWithPointers();
        this.entryAttributes =
                read.hasLocalIndex()
                        ? Set.copyOf(read.getLocalIndex().getEntryAttributesList())
                        : Set.of();
        this.fetchesItems = read.getLocalIndex().getFetchesItems();
        this.itemBytesMax =
                Math.clamp(
                        read.getLocalIndex().getItemBytesMax(),
                        1,
                        Limits.LOCAL_INDEX_PAGE_ITEM_BYTES_MAX);
        this.limit = read.getLimit() == 0 ? Integer.MAX_VALUE : read.getLimit();
        this.bytesMax =
                read.getBytesMax() == 0
                        ? Limits.PAGE_BYTES_MAX
                        : Math.min(read.getBytesMax(), Limits.PAGE_BYTES_MAX);
    }

    /// Adds the next item.
    ///
    /// @param key the store key
    /// @param pointer the item's position in a local index; null for a page in key order
    /// @return whether the page can take another item
    boolean take(Bytes key, StoredValue item, @Nullable Bytes pointer) {
        if (VectorEntry.is(item)) {
            // The node must check this, because older routers and direct clients mistake a vector
            // index for an ordinary one.
            throw new InvalidArgumentException("a vector index cannot be queried or scanned");
        }
        boolean decodes = hasExpression || !entryAttributes.isEmpty();
        if (brief && decodes && item.attributeBytes() >= Reader.BRIEF_BYTES_MAX) {
            tooLong = true;
            return false;
        }
        int sizeBytes = item.sizeBytes();
        int wholeBytes = 0;
        if (!entryAttributes.isEmpty()) {
            wholeBytes = fetchesItems ? CapacityUnits.fetchedBytes(sizeBytes) : sizeBytes;
            sizeBytes =
                    EncodedSize.of(item.get().attributes(), entryAttributes)
                            + (fetchesItems ? wholeBytes : 0);
        }
        scanned++;
        scannedBytes += sizeBytes;
        itemBytes += wholeBytes;
        boolean passes = passes(key, item);
        if (pointed) {
            response.addPointed(
                    PointedItem.newBuilder()
                            .setPointer(ItemCodec.toWire(position(key, pointer)))
                            .setSizeBytes(sizeBytes)
                            .setItemBytes(wholeBytes)
                            .setPassed(passes));
        }
        if (scanned >= limit || scannedBytes >= bytesMax || itemBytes >= itemBytesMax) {
            endAt(position(key, pointer));
            return false;
        }
        tooLong =
                brief
                        && (scanned >= Reader.BRIEF_ITEMS_MAX
                                || Math.max(scannedBytes, itemBytes) >= Reader.BRIEF_BYTES_MAX);
        return !tooLong;
    }

    private static Bytes position(Bytes key, @Nullable Bytes pointer) {
        return pointer == null ? Space.inner(key) : pointer;
    }

    private boolean passes(Bytes key, StoredValue item) {
        if (hidden.is(key, item)) {
            // Counts as scanned, like a filtered item, so that the page stays bounded.
            return false;
        }
        if (filter != null && !filter.test(item.get())) {
            return false;
        }
        passed++;
        if (!countOnly) {
            response.addItems(encoder.wire(item));
        }
        return true;
    }

    /// Ends the page here; more items may follow.
    void endAt(Bytes at) {
        response.setLastKey(ItemCodec.toWire(at));
    }

    /// Whether a brief page exceeded its limits and is incomplete.
    boolean isTooLong() {
        return tooLong;
    }

    ReadResponse.Builder finish() {
        return response.setScannedCount(scanned)
                .setCount(passed)
                .setScannedBytes(scannedBytes)
                .setItemBytes(itemBytes);
    }
}
