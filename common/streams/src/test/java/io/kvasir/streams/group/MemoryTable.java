package io.kvasir.streams.group;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.routing.Caller;
import io.kvasir.routing.TableAdmin;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import io.kvasir.testkit.cluster.FakeCluster;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// One in-memory table whose stream can be disabled and enabled again.
final class MemoryTable implements TableAdmin, ChangeStreams {
    private final TreeMap<Integer, ChangeStream> listed = new TreeMap<>();
    private final List<MemoryStream> streams = new ArrayList<>();

    /// Disables the current stream, if there is one, and enables the next.
    MemoryStream enable(StreamView view) {
        streams.forEach(MemoryStream::close);
        listed.replaceAll((number, stream) -> stream.in(ChangeStream.State.DISABLED));
        streams.add(
                new MemoryStream(item -> EncodedItem.of(Item.of("pk", AttributeValue.of(item)))));
        int number = streams.size();
        listed.put(
                number,
                new ChangeStream(
                        number,
                        Instant.EPOCH,
                        view,
                        ChangeStream.State.ENABLED,
                        24,
                        Optional.empty()));
        return streams.getLast();
    }

    void setState(int stream, ChangeStream.State state) {
        listed.put(stream, listed.get(stream).in(state));
    }

    void expire(int stream) {
        listed.remove(stream);
    }

    private MemoryStream of(ChangeStream stream) {
        return streams.get(stream.number() - 1);
    }

    @Override
    public CompletableFuture<List<Shard>> shards(Table table, ChangeStream stream, Caller caller) {
        return of(stream).shards(table, stream, caller);
    }

    @Override
    public CompletableFuture<SequencedMap<Shard, Position>> latest(
            Table table, ChangeStream stream, Caller caller) {
        return of(stream).latest(table, stream, caller);
    }

    @Override
    public CompletableFuture<Position> latest(
            Table table, ChangeStream stream, Shard shard, Caller caller) {
        return of(stream).latest(table, stream, shard, caller);
    }

    @Override
    public CompletableFuture<ChangePage> read(ReadChanges request, Caller caller) {
        return of(request.stream()).read(request, caller);
    }

    @Override
    public Collection<Table> cached() {
        return cached(FakeCluster.TABLE.name()).stream().toList();
    }

    @Override
    public Optional<Table> cached(TableName name) {
        return Optional.of(FakeCluster.TABLE.withStreams(List.copyOf(listed.values())));
    }

    @Override
    public CompletableFuture<Table> serving(TableName name, Caller caller) {
        return CompletableFuture.completedFuture(cached(name).orElseThrow());
    }

    @Override
    public CompletableFuture<Table> describe(TableName name, Caller caller) {
        return serving(name, caller);
    }

    @Override
    public CompletableFuture<Table> create(
            TableName name,
            KeySchema schema,
            List<Index> indexes,
            TableSettings settings,
            Optional<StreamSettings> stream,
            Caller caller) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Table> update(TableName name, TableChange change, Caller caller) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Table> delete(TableName name, Caller caller) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<TablePage> list(Optional<TableName> after, int limit, Caller caller) {
        throw new UnsupportedOperationException();
    }
}
