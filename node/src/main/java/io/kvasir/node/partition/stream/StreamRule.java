package io.kvasir.node.partition.stream;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.StreamView;
import java.util.List;
import java.util.Optional;

/// A partition's view of one stream of a table.
///
/// @param number unique among all streams that the table ever had
/// @param ended whether the stream has stopped recording changes
/// @param shards parents first; may be stale for keys that another partition owns
public record StreamRule(
        int number, StreamView view, int retentionHours, boolean ended, List<ShardSpan> shards) {
    private static final String WIRE_PREFIX = "STREAM_";

    public StreamRule {
        shards = List.copyOf(shards);
    }

    public StreamRule with(List<ShardSpan> other) {
        return new StreamRule(number, view, retentionHours, ended, other);
    }

    public Optional<ShardSpan> shard(String id) {
        return shards.stream().filter(shard -> shard.id().equals(id)).findFirst();
    }

    /// Returns the shards that overlap a range of global keys.
    public List<ShardSpan> shardsOf(KeyRange owned) {
        return shards.stream().filter(shard -> shard.range().overlaps(owned)).toList();
    }

    public static StreamRule fromWire(io.kvasir.proto.internal.v1.StreamRule wire) {
        return new StreamRule(
                wire.getNumber(),
                StreamView.valueOf(wire.getView().name().substring(WIRE_PREFIX.length())),
                wire.getRetentionHours(),
                wire.getEnded(),
                wire.getShardsList().stream().map(ShardSpan::fromWire).toList());
    }

    public io.kvasir.proto.internal.v1.StreamRule toWire() {
        return io.kvasir.proto.internal.v1.StreamRule.newBuilder()
                .setNumber(number)
                .setView(io.kvasir.proto.v1.StreamView.valueOf(WIRE_PREFIX + view.name()))
                .setRetentionHours(retentionHours)
                .setEnded(ended)
                .addAllShards(shards.stream().map(ShardSpan::toWire).toList())
                .build();
    }
}
