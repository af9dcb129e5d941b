package io.kvasir.routing.execute.page;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Expression;
import io.kvasir.proto.internal.v1.Projection;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.request.ReadOptions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A request for one page of a global key range, in key order or local index order.
///
/// @param limit the maximum number of items to evaluate; 0 for as many as fit in `bytesMax`
/// @param bytesMax the page ends with the item that takes the evaluated size to this limit
/// @param localIndex the index to read by. If present, the last key is a pointer, and `range`
///   covers the item collection or all scanned collections
public record RangeScan(
        KeyRange range,
        boolean backward,
        int limit,
        long bytesMax,
        Optional<Expression> filter,
        Optional<Projection> projection,
        boolean countOnly,
        ReadOptions options,
        Optional<LocalIndexRange> localIndex) {
    /// A scan in key order.
    public RangeScan(
            KeyRange range,
            boolean backward,
            int limit,
            long bytesMax,
            Optional<Expression> filter,
            Optional<Projection> projection,
            boolean countOnly,
            ReadOptions options) {
        this(
                range,
                backward,
                limit,
                bytesMax,
                filter,
                projection,
                countOnly,
                options,
                Optional.empty());
    }

    /// The same scan with strong consistency.
    public RangeScan strong() {
        return with(options.strong());
    }

    public RangeScan with(Allowance allowance) {
        return with(options.withAllowance(allowance));
    }

    private RangeScan with(ReadOptions other) {
        return new RangeScan(
                range, backward, limit, bytesMax, filter, projection, countOnly, other, localIndex);
    }

    /// Builds the request for one partition.
    ///
    /// @param part the part of the range that the partition holds
    /// @param itemsMax the maximum number of items to evaluate; 0 for no limit
    RangeRead.Builder read(KeyRange part, int itemsMax, long partBytesMax) {
        RangeRead.Builder read =
                RangeRead.newBuilder()
                        .setStart(ItemCodec.toWire(part.start()))
                        .setBackward(backward)
                        .setLimit(itemsMax)
                        .setBytesMax((int) partBytesMax)
                        .setCountOnly(countOnly);
        if (part.end() != null) {
            read.setEnd(ItemCodec.toWire(part.end()));
        }
        filter.ifPresent(read::setFilter);
        projection.ifPresent(read::setProjection);
        return read;
    }

    /// The remainder of the range after a part, or after a key in it. The part's bounds come from
    /// the map, so the responding partition must have held all of it.
    ///
    /// @param last null if the part was read to its end
    /// @return null if nothing is left
    public @Nullable KeyRange rest(KeyRange part, @Nullable Bytes last) {
        if (backward) {
            Bytes end = last == null ? part.start() : last;
            return end.compareTo(range.start()) <= 0 ? null : new KeyRange(range.start(), end);
        }
        Bytes start = last == null ? part.end() : last.successor();
        if (start == null || (range.end() != null && start.compareTo(range.end()) >= 0)) {
            return null;
        }
        return new KeyRange(start, range.end());
    }
}
