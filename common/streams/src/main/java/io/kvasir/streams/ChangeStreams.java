package io.kvasir.streams;

import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.RoutingCore;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/// The API for reading tables' change streams, shard by shard. Futures behave like those of
/// `DataPlane`.
public interface ChangeStreams {
    /// Create one for each core, so that all readers of a shard share their polls.
    static ChangeStreams of(RoutingCore core) {
        return new RoutedChangeStreams(core.streamCalls(), System::nanoTime);
    }

    /// All shards of a stream that may have changes, parents before their children.
    CompletableFuture<List<Shard>> shards(Table table, ChangeStream stream, Caller caller);

    /// The same shards, each with the position at which future changes begin.
    CompletableFuture<SequencedMap<Shard, Position>> latest(
            Table table, ChangeStream stream, Caller caller);

    /// The position at which a shard's future changes begin, or its end if it is closed.
    CompletableFuture<Position> latest(
            Table table, ChangeStream stream, Shard shard, Caller caller);

    /// Reads a page of a shard's changes, which is empty if there are none yet. Fails with TRIMMED
    /// if the changes after the position may be gone, which never happens for `Position.BEGINNING`.
    CompletableFuture<ChangePage> read(ReadChanges request, Caller caller);
}
