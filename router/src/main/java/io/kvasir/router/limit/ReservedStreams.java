package io.kvasir.router.limit;

import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/// Change streams that reserve memory for each page.
record ReservedStreams(ChangeStreams streams, ReservedRequests memory) implements ChangeStreams {
    @Override
    public CompletableFuture<List<Shard>> shards(Table table, ChangeStream stream, Caller caller) {
        return streams.shards(table, stream, caller);
    }

    @Override
    public CompletableFuture<SequencedMap<Shard, Position>> latest(
            Table table, ChangeStream stream, Caller caller) {
        return streams.latest(table, stream, caller);
    }

    @Override
    public CompletableFuture<Position> latest(
            Table table, ChangeStream stream, Shard shard, Caller caller) {
        return streams.latest(table, stream, shard, caller);
    }

    @Override
    public CompletableFuture<ChangePage> read(ReadChanges request, Caller caller) {
        return memory.run(request, caller, reserved -> streams.read(request, reserved));
    }
}
