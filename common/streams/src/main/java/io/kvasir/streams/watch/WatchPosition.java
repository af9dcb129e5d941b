package io.kvasir.streams.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ShardPosition;
import io.kvasir.streams.Position;
import io.kvasir.streams.Shard;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/// A position in all changes of a table: a version up to which everything was sent, plus later
/// positions in some shards. It stays small if only a few of many shards are busy.
///
/// @param table the table id
/// @param completeTo all changes up to this version were sent; 0 if none were
/// @param beyond the later positions, by shard id
record WatchPosition(
        String table, int stream, long completeTo, SequencedMap<String, Position> beyond) {
    static final int BYTES_MAX = 1 << 20;

    WatchPosition {
        beyond = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(beyond));
    }

    /// The position at which a shard's unsent changes begin.
    Position of(Shard shard) {
        Position known = beyond.get(shard.id());
        if (known != null) {
            return known;
        }
        if (completeTo == 0) {
            return Position.BEGINNING;
        }
        Position complete = Position.behind(completeTo);
        Position opened = Position.behind(shard.opened());
        return complete.compareTo(opened) > 0 ? complete : opened;
    }

    /// Whether the whole shard was sent.
    boolean isBehind(Shard shard) {
        return !shard.isOpen() && Long.compareUnsigned(of(shard).version(), shard.closed()) > 0;
    }

    /// Whether a shard has expired before all its changes were sent. Such a shard is no longer
    /// listed. It is detected through its children, which name it as their parent and opened at the
    /// version at which it closed.
    boolean missesShardOf(Collection<Shard> retained) {
        Set<String> ids = retained.stream().map(Shard::id).collect(Collectors.toSet());
        for (Shard shard : retained) {
            String parent = shard.parent().orElse(shard.id());
            if (!ids.contains(parent) && !beyond.containsKey(shard.id())) {
                Position inParent = beyond.get(parent);
                if (inParent == null
                        ? completeTo != 0 && completeTo < shard.opened()
                        : inParent.version() <= shard.opened()) {
                    return true;
                }
            }
        }
        return false;
    }

    ByteString toBytes() {
        var wire =
                io.kvasir.proto.internal.v1.WatchPosition.newBuilder()
                        .setTable(table)
                        .setStream(stream)
                        .setCompleteTo(completeTo);
        for (Map.Entry<String, Position> each : beyond.entrySet()) {
            wire.addShards(
                    ShardPosition.newBuilder()
                            .setShard(each.getKey())
                            .setVersion(each.getValue().version())
                            .setRank(each.getValue().rank()));
        }
        return wire.build().toByteString();
    }

    /// @throws InvalidArgumentException if the bytes are not a position
    static WatchPosition parse(ByteString bytes) {
        if (bytes.size() > BYTES_MAX) {
            throw new InvalidArgumentException(
                    "position has " + bytes.size() + " bytes; the limit is " + BYTES_MAX);
        }
        try {
            var wire = io.kvasir.proto.internal.v1.WatchPosition.parseFrom(bytes);
            if (wire.getTable().isEmpty() || wire.getStream() == 0) {
                throw new InvalidArgumentException(
                        "position is invalid; pass one from a Watch response");
            }
            LinkedHashMap<String, Position> beyond = new LinkedHashMap<>();
            wire.getShardsList()
                    .forEach(shard ->
                            beyond.put(
                                    shard.getShard(),
                                    new Position(shard.getVersion(), shard.getRank())));
            return new WatchPosition(
                    wire.getTable(), wire.getStream(), wire.getCompleteTo(), beyond);
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException(
                    "position is invalid; pass one from a Watch response: " + e.getMessage());
        }
    }
}
