package io.kvasir.routing.execute.page;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.routing.session.SessionToken;
import java.util.ArrayList;
import java.util.Optional;

/// An accumulator for one page, filled from one or more partitions.
final class PageBuilder {
    private final int limit;
    private final long bytesMax;
    private final boolean fetchesItems;
    private final ArrayList<ByteString> items = new ArrayList<>();
    private int count;
    private int scannedCount;
    private long scannedBytes;
    private long itemBytes;
    private long stalenessMillis;
    private SessionToken session = SessionToken.NONE;

    PageBuilder(RangeScan scan) {
        limit = scan.limit();
        bytesMax = scan.bytesMax();
        fetchesItems = scan.localIndex().filter(LocalIndexRange::fetchesItems).isPresent();
    }

    /// Adds a partition's whole response.
    void take(Partition partition, ReadResponse reply) {
        items.ensureCapacity(items.size() + reply.getItemsCount());
        for (StoredItem item : reply.getItemsList()) {
            items.add(item.getItem());
        }
        count += reply.getCount();
        scannedCount += reply.getScannedCount();
        scannedBytes += reply.getScannedBytes();
        itemBytes += reply.getItemBytes();
        recordFreshness(partition, reply);
    }

    /// Records only the staleness and position of a response whose items are added one by one.
    void recordFreshness(Partition partition, ReadResponse reply) {
        stalenessMillis = Math.max(stalenessMillis, reply.getStalenessMs());
        session = session.and(partition.id(), partition.epoch(), reply.getAppliedIndex());
    }

    /// Adds one evaluated item.
    void take(IndexParts.Found found) {
        scannedCount++;
        scannedBytes += found.sizeBytes();
        itemBytes += found.itemBytes();
        count += found.passed() ? 1 : 0;
        if (found.item() != null) {
            items.add(found.item());
        }
    }

    boolean isFull() {
        return (limit > 0 && scannedCount >= limit)
                || scannedBytes >= bytesMax
                || itemBytesLeft() <= 0;
    }

    /// The number of items that may still be evaluated; 0 for no limit.
    int limitLeft() {
        return limit == 0 ? 0 : limit - scannedCount;
    }

    long bytesLeft() {
        return bytesMax - scannedBytes;
    }

    /// The total size of the items that a local index may still point to.
    long itemBytesLeft() {
        return Limits.LOCAL_INDEX_PAGE_ITEM_BYTES_MAX - itemBytes;
    }

    /// @param last the last key evaluated, if the page ends before the range does
    RangePage end(Optional<Bytes> last) {
        return new RangePage(
                items,
                count,
                scannedCount,
                scannedBytes,
                fetchesItems ? itemBytes : 0,
                last,
                session,
                stalenessMillis);
    }
}
