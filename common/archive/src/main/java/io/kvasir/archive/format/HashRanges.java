package io.kvasir.archive.format;

import com.google.protobuf.ByteString;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.HashRange;
import java.util.List;
import java.util.stream.IntStream;

/// The division of a table into equal ranges of partition key hashes.
public final class HashRanges {
    private HashRanges() {}

    public static List<HashRange> of(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> HashRange.newBuilder().setIndex(i).setCount(count).build())
                .toList();
    }

    public static KeyRange keys(int keyspace, HashRange range) {
        return GlobalKey.segmentRange(new KeyspaceId(keyspace), range.getIndex(), range.getCount());
    }

    /// The archived keys of a range that follow a key.
    ///
    /// @param after empty for all
    public static KeySelection selection(HashRange range, ByteString after) {
        int next = range.getIndex() + 1;
        return new KeySelection(
                after.isEmpty() ? start(range) : after,
                next == range.getCount()
                        ? ByteString.EMPTY
                        : start(range.toBuilder().setIndex(next).build()),
                List.of());
    }

    /// A hash alone sorts before all keys that have it.
    private static ByteString start(HashRange range) {
        return ItemCodec.toWire(keys(1, range).start()).substring(GlobalKey.KEYSPACE_BYTES);
    }

    /// Estimates the share of a range up to one of its keys, from 0 to 1. Hashes are uniform.
    public static double fraction(HashRange range, ByteString key) {
        double ofTable = (double) (KeySelection.hash(key) >>> 11) / (1L << 53);
        return Math.clamp(ofTable * range.getCount() - range.getIndex(), 0, 1);
    }
}
