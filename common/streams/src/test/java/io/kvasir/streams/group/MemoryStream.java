package io.kvasir.streams.group;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.streams.Change;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/// An in-memory stream of integer items. Its shards split between two integers.
final class MemoryStream implements ChangeStreams {
    private final IntFunction<EncodedItem> keys;
    private final SequencedMap<String, Shard> shards = new LinkedHashMap<>();
    private final SequencedMap<String, List<Change>> changes = new LinkedHashMap<>();

    /// The open shards by the first item that they have.
    private final TreeMap<Integer, String> open = new TreeMap<>();

    private int opened;
    private long version = 1;

    /// @param keys of the items
    MemoryStream(IntFunction<EncodedItem> keys) {
        this.keys = keys;
        open(0, Optional.empty());
    }

    private void open(int first, Optional<String> parent) {
        String id = "s" + opened++;
        shards.put(
                id,
                new Shard(
                        id,
                        parent,
                        GlobalKey.keyspaceRange(FakeCluster.TABLE.keyspace()),
                        version,
                        0));
        changes.put(id, new ArrayList<>());
        open.put(first, id);
    }

    /// @return its version
    synchronized long change(int item) {
        version++;
        changes.get(open.floorEntry(item).getValue())
                .add(
                        new Change(
                                new Position(version, 1),
                                Change.Kind.INSERT,
                                false,
                                keys.apply(item),
                                Optional.empty(),
                                Optional.empty()));
        return version;
    }

    synchronized void split(int at) {
        version++;
        int first = open.floorKey(at);
        if (first == at) {
            return;
        }
        String parent = open.get(first);
        Shard shard = shards.get(parent);
        shards.put(
                parent, new Shard(parent, shard.parent(), shard.range(), shard.opened(), version));
        open(first, Optional.of(parent));
        open(at, Optional.of(parent));
    }

    /// Closes all shards, as disabling the stream does.
    synchronized void close() {
        shards.replaceAll((id, shard) ->
                shard.isOpen()
                        ? new Shard(id, shard.parent(), shard.range(), shard.opened(), version)
                        : shard);
    }

    /// Removes the shards that are closed.
    synchronized void trim() {
        List<Shard> closed = shards.values().stream().filter(shard -> !shard.isOpen()).toList();
        closed.forEach(shard -> {
            shards.remove(shard.id());
            changes.remove(shard.id());
        });
    }

    synchronized Set<String> shards() {
        return Set.copyOf(shards.keySet());
    }

    @Override
    public synchronized CompletableFuture<List<Shard>> shards(
            Table table, ChangeStream stream, Caller caller) {
        return CompletableFuture.completedFuture(List.copyOf(shards.values()));
    }

    @Override
    public synchronized CompletableFuture<SequencedMap<Shard, Position>> latest(
            Table table, ChangeStream stream, Caller caller) {
        SequencedMap<Shard, Position> latest = new LinkedHashMap<>();
        shards.values().forEach(shard -> latest.put(shard, Position.behind(version)));
        return CompletableFuture.completedFuture(latest);
    }

    @Override
    public synchronized CompletableFuture<Position> latest(
            Table table, ChangeStream stream, Shard shard, Caller caller) {
        return CompletableFuture.completedFuture(Position.behind(version));
    }

    @Override
    public synchronized CompletableFuture<ChangePage> read(ReadChanges request, Caller caller) {
        String shard = request.shard().id();
        if (!shards.containsKey(shard)) {
            return CompletableFuture.failedFuture(
                    new RequestFailedException(ErrorCode.TRIMMED, shard + " is gone"));
        }
        List<Change> later =
                changes.get(shard).stream()
                        .filter(change -> change.position().compareTo(request.after()) > 0)
                        .toList();
        List<Change> page = later.subList(0, Math.min(request.limit(), later.size()));
        Optional<Position> next = Optional.of(Position.behind(version));
        if (page.size() < later.size()) {
            next = Optional.of(page.getLast().position());
        } else if (!shards.get(shard).isOpen()) {
            next = Optional.empty();
        }
        return CompletableFuture.completedFuture(new ChangePage(page, next));
    }
}
