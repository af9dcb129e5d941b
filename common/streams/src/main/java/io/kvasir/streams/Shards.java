package io.kvasir.streams;

import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.ListShardsResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/// A merge of the shard listings of several partitions. Pure.
public final class Shards {
    /// A child is opened after its parent was.
    private static final Comparator<Shard> PARENTS_FIRST =
            (one, other) -> Long.compareUnsigned(one.opened(), other.opened());

    private Shards() {}

    /// Returns each shard once, parents first, with the position at which changes after the listing
    /// begin. If two partitions disagree, the shard is closed: one of them is out of date.
    public static SequencedMap<Shard, Position> join(List<ListShardsResponse> responses) {
        TreeMap<String, Shard> shards = new TreeMap<>();
        TreeMap<String, Long> versions = new TreeMap<>();
        for (ListShardsResponse response : responses) {
            for (var wire : response.getShardsList()) {
                shards.merge(wire.getId(), of(wire), Shards::later);
                versions.merge(wire.getId(), response.getVersion(), Shards::later);
            }
        }
        List<Shard> ordered = new ArrayList<>(shards.values());
        ordered.sort(PARENTS_FIRST.thenComparing(Shard::id));
        LinkedHashMap<Shard, Position> joined = new LinkedHashMap<>();
        for (Shard shard : ordered) {
            long end = shard.isOpen() ? versions.getOrDefault(shard.id(), 0L) : shard.closed();
            joined.put(shard, Position.behind(end));
        }
        return Collections.unmodifiableSequencedMap(joined);
    }

    static Shard of(io.kvasir.proto.internal.v1.Shard wire) {
        return new Shard(
                wire.getId(),
                wire.getParent().isEmpty() ? Optional.empty() : Optional.of(wire.getParent()),
                ClusterCodec.range(wire.getStart(), wire.getEnd()),
                wire.getOpened(),
                wire.getClosed());
    }

    static Shard later(Shard one, Shard other) {
        return Long.compareUnsigned(one.closed(), other.closed()) >= 0 ? one : other;
    }

    private static long later(long one, long other) {
        return Long.compareUnsigned(one, other) >= 0 ? one : other;
    }
}
