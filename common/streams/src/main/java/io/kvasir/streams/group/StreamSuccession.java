package io.kvasir.streams.group;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.Shard;
import io.kvasir.streams.group.GroupStates.Reader;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;

/// The order in which a group reads the streams of a table that was disabled and enabled again.
///
/// A group reads the newest stream that it has begun, and begins the next one only after it has
/// processed all of that. It never returns to an older stream, which would reorder an item's
/// changes.
record StreamSuccession(
        GroupStates states, ChangeStreams streams, GroupName group, Table table, Caller caller) {
    /// A shard id that no stream has. It is recorded in the group's state for a new stream if
    /// changes of the previous one expired unread. The group treats an unfinished shard that is
    /// missing from its stream as a gap, so it then reports that loss.
    private static final String EXPIRED_SHARD = "expired";

    /// The stream that a group reads, and its progress there.
    record Current(Reader reader, ChangeStream stream, GroupState state) {}

    /// @param start applies only to a group that has never read this table
    Current current(TakeChanges.Start start) {
        ChangeStream newest =
                table.stream()
                        .orElseThrow(() ->
                                new RequestFailedException(
                                        ErrorCode.PRECONDITION_FAILED,
                                        "table "
                                                + table.name()
                                                + " has no change stream; enable one first"));
        Optional<GroupState> known = states.read(reader(newest.number()), caller);
        if (known.isPresent()) {
            return new Current(reader(newest.number()), newest, known.get());
        }
        OptionalInt begun = states.newestStream(group, table.id(), caller);
        Current current = begun.isPresent() ? resume(begun.getAsInt()) : create(newest, start);
        // Move on to the next stream only if this one is DISABLED. In any other state, a partition
        // may still open another shard.
        while (current.stream().number() != newest.number()
                && current.stream().state() == ChangeStream.State.DISABLED) {
            List<Shard> shards = DataPlane.await(streams.shards(table, current.stream(), caller));
            if (!current.state().readable(shards).isEmpty()) {
                break;
            }
            current = beginAfter(current.stream().number(), current.state().hasUnendedShard());
        }
        return current;
    }

    private Current resume(int number) {
        GroupState state = state(number);
        return table.streams().stream()
                .filter(stream -> stream.number() == number)
                .findFirst()
                .map(stream -> new Current(reader(number), stream, state))
                .orElseGet(() ->
                        beginAfter(number, state.shards().isEmpty() || state.hasUnendedShard()));
    }

    /// A new group skips older streams with another view type: its handler was not written for
    /// their records.
    private Current create(ChangeStream newest, TakeChanges.Start start) {
        SequencedMap<String, Position> positions = new LinkedHashMap<>();
        if (start == TakeChanges.Start.NOW) {
            requireReadable(newest);
            DataPlane.await(streams.latest(table, newest, caller))
                    .forEach((shard, latest) -> positions.put(shard.id(), latest));
            return begin(newest, positions);
        }
        ChangeStream oldest =
                table.streams().reversed().stream()
                        .takeWhile(stream -> stream.view() == newest.view())
                        .toList()
                        .getLast();
        requireReadable(oldest);
        return begin(oldest, positions);
    }

    /// @param isGap whether changes of stream `number` may have expired unread
    private Current beginAfter(int number, boolean isGap) {
        ChangeStream next =
                table.streams().stream()
                        .filter(stream -> stream.number() > number)
                        .findFirst()
                        // The cached table is older than the group's state.
                        .orElseThrow(this::beingEnabled);
        requireReadable(next);
        if (isGap || next.number() > number + 1) {
            Reader reader = reader(next.number());
            states.lease(reader, EXPIRED_SHARD, "", EXPIRED_SHARD, Instant.EPOCH, caller);
        }
        return begin(next, new LinkedHashMap<>());
    }

    private Current begin(ChangeStream stream, SequencedMap<String, Position> positions) {
        states.begin(reader(stream.number()), positions, caller);
        return new Current(reader(stream.number()), stream, state(stream.number()));
    }

    private GroupState state(int stream) {
        return states.read(reader(stream), caller)
                .orElseThrow(() ->
                        new RequestFailedException(
                                ErrorCode.UNAVAILABLE,
                                "the group was concurrently deleted from kvasir.groups"));
    }

    private Reader reader(int stream) {
        return new Reader(group, table.id(), stream);
    }

    private void requireReadable(ChangeStream stream) {
        if (stream.state() == ChangeStream.State.ENABLING) {
            throw beingEnabled();
        }
    }

    private RequestFailedException beingEnabled() {
        return new RequestFailedException(
                ErrorCode.UNAVAILABLE,
                "the stream of table " + table.name() + " is still being enabled; retry shortly");
    }
}
