package io.kvasir.node.partition.stream;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import java.util.Locale;
import java.util.Optional;

/// A stream shard: the changes to a key range during a span of versions. Shards split but never
/// merge, so each has at most one parent, and an open shard lies in a single partition.
///
/// @param id the id, in the format of the DynamoDB Streams API
/// @param range the range of global keys
/// @param opened all changes in the shard have higher versions
/// @param closed the last version that can belong to the shard; 0 if it is open
public record ShardSpan(
        String id, Optional<String> parent, KeyRange range, long opened, long closed) {
    private static final String PREFIX = "shardId-";
    private static final int MILLIS_DIGITS = 20;

    /// Builds an id that is unique in the stream, provided that `millis` is later than in all ids
    /// that the partition built before.
    public static String id(long millis, PartitionId partition) {
        return String.format(Locale.ROOT, "%s%020d-%08x", PREFIX, millis, (int) partition.value());
    }

    /// Returns the timestamp in the id.
    public long namedAtMs() {
        return Long.parseLong(id.substring(PREFIX.length(), PREFIX.length() + MILLIS_DIGITS));
    }

    public boolean isOpen() {
        return closed == 0;
    }

    /// @param version the last version assigned before the shard closes
    public ShardSpan closedAt(long version) {
        return isOpen() ? new ShardSpan(id, parent, range, opened, Math.max(1, version)) : this;
    }

    static ShardSpan fromWire(io.kvasir.proto.internal.v1.Shard wire) {
        return new ShardSpan(
                wire.getId(),
                wire.getParent().isEmpty() ? Optional.empty() : Optional.of(wire.getParent()),
                ClusterCodec.range(wire.getStart(), wire.getEnd()),
                wire.getOpened(),
                wire.getClosed());
    }

    public io.kvasir.proto.internal.v1.Shard toWire() {
        var wire =
                io.kvasir.proto.internal.v1.Shard.newBuilder()
                        .setId(id)
                        .setParent(parent.orElse(""))
                        .setStart(ItemCodec.toWire(range.start()))
                        .setOpened(opened)
                        .setClosed(closed);
        if (range.end() != null) {
            wire.setEnd(ItemCodec.toWire(range.end()));
        }
        return wire.build();
    }
}
