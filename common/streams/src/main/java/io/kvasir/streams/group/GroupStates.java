package io.kvasir.streams.group;

import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.streams.Position;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.SortedMap;

/// The store for consumer group state. Updates are conditional on the shard's lease, so only one of
/// several concurrent updates succeeds.
interface GroupStates {
    /// A group in one stream of a table.
    ///
    /// @param table the table id, because the name can be reused
    record Reader(GroupName group, String table, int stream) {}

    /// Reads the state; empty if the group has not begun.
    Optional<GroupState> read(Reader reader, Caller caller);

    /// The highest number of a stream that the group has begun, expired streams included.
    ///
    /// @param table its id
    OptionalInt newestStream(GroupName group, String table, Caller caller);

    /// The [#newestStream] of each group of a table, by the group's name.
    SortedMap<String, Integer> newestStreams(Table table, Caller caller);

    /// Creates the state, unless the group has already begun.
    void begin(Reader reader, SequencedMap<String, Position> start, Caller caller);

    /// @param seen the expected lease; empty for none
    /// @return whether the lease is now `lease`
    boolean lease(
            Reader reader, String shard, String seen, String lease, Instant until, Caller caller);

    /// Records a position and releases the shard.
    ///
    /// @return false if the lease is no longer `seen`, and nothing was recorded
    boolean move(
            Reader reader,
            String shard,
            String seen,
            Position position,
            boolean isEnded,
            Caller caller);

    /// Deletes the recorded progress of shards.
    void remove(Reader reader, Collection<String> shards, Caller caller);
}
