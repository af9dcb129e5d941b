package io.kvasir.router.dynamodb;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.streams.Change;
import io.kvasir.streams.ChangePage;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.Position;
import io.kvasir.streams.ReadChanges;
import io.kvasir.streams.Shard;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/// An in-memory fake of streams. Each change has its own version, one second after the previous
/// one. A shard covers all keys until it is split.
final class MemoryStreams implements ChangeStreams {
    private static final Instant FIRST = Instant.parse("2026-01-01T00:00:00.001Z");
    private static final long SECOND = 1000L << 16;

    private record Recorded(String table, int stream, String shard, Change change) {}

    private final List<Recorded> changes = new ArrayList<>();
    private final List<Shard> children = new ArrayList<>();
    private long version = FIRST.toEpochMilli() << 16;
    private long splitVersion;
    private long trimmedTo;
    private boolean expires;
    private boolean parentExpired;

    static Table begun(Table table, StreamSettings wanted) {
        int number = table.streams().size() + 1;
        return replaced(
                table,
                new ChangeStream(
                        number,
                        FIRST.plus(Duration.ofHours(number)),
                        wanted.view(),
                        ChangeStream.State.ENABLED,
                        wanted.retentionHours(),
                        Optional.empty()));
    }

    static Table changed(Table table, StreamChange change) {
        return switch (change) {
            case StreamChange.Enable(StreamSettings wanted) -> begun(table, wanted);
            case StreamChange.Disable _ -> {
                ChangeStream stream = table.stream().orElseThrow();
                yield replaced(
                        table,
                        stream.ended(stream.createdAt().plusSeconds(1))
                                .in(ChangeStream.State.DISABLED));
            }
            case StreamChange.Retain(int hours) ->
                    replaced(table, table.stream().orElseThrow().retaining(hours));
        };
    }

    static Table replaced(Table table, ChangeStream stream) {
        List<ChangeStream> streams = new ArrayList<>(table.streams());
        streams.removeIf(each -> each.number() == stream.number());
        streams.add(stream);
        return table.withStreams(streams);
    }

    /// Closes the first shard and opens two children, of which the first receives all changes.
    synchronized void split(Table table) {
        splitVersion = version;
        for (int child = 1; child <= 2; child++) {
            children.add(
                    new Shard(
                            id(child),
                            Optional.of(id(0)),
                            GlobalKey.keyspaceRange(table.keyspace()),
                            splitVersion,
                            0));
        }
    }

    /// Trims all changes recorded so far.
    synchronized void trim() {
        trimmedTo = version + 1;
        changes.clear();
    }

    /// Expires the first shard, which `split` closed.
    synchronized void expireParent() {
        parentExpired = true;
    }

    /// Makes the next deletion count as a TTL expiry.
    synchronized void expireNext() {
        expires = true;
    }

    synchronized void changed(Table table, Optional<Item> old, Optional<Item> now) {
        Optional<ChangeStream> stream = table.stream().filter(each -> each.state().isOn());
        if (stream.isEmpty() || old.equals(now)) {
            return;
        }
        version += SECOND;
        Change.Kind kind = Change.Kind.MODIFY;
        if (old.isEmpty()) {
            kind = Change.Kind.INSERT;
        } else if (now.isEmpty()) {
            kind = Change.Kind.REMOVE;
        }
        Change change =
                new Change(
                        new Position(version, 1),
                        kind,
                        expires && now.isEmpty(),
                        EncodedItem.of(key(table, now.or(() -> old).orElseThrow())),
                        old.filter(_ -> stream.get().view().hasOldImage()).map(EncodedItem::of),
                        now.filter(_ -> stream.get().view().hasNewImage()).map(EncodedItem::of));
        changes.add(
                new Recorded(
                        table.id(), stream.get().number(), id(splitVersion == 0 ? 0 : 1), change));
    }

    private static Item key(Table table, Item item) {
        SequencedMap<String, AttributeValue> key = new LinkedHashMap<>();
        String partition = table.keySchema().partitionKey().name();
        key.put(partition, item.attributes().get(partition));
        table.keySchema()
                .sortKey()
                .ifPresent(sort -> key.put(sort.name(), item.attributes().get(sort.name())));
        return new Item(key);
    }

    static String id(int number) {
        return String.format("shardId-%020d-%08x", FIRST.toEpochMilli() + number, number);
    }

    @Override
    public synchronized CompletableFuture<List<Shard>> shards(
            Table table, ChangeStream stream, Caller caller) {
        List<Shard> shards = new ArrayList<>();
        shards.add(
                new Shard(
                        id(0),
                        Optional.empty(),
                        GlobalKey.keyspaceRange(table.keyspace()),
                        0,
                        splitVersion));
        shards.addAll(children);
        return CompletableFuture.completedFuture(parentExpired ? children : shards);
    }

    @Override
    public CompletableFuture<SequencedMap<Shard, Position>> latest(
            Table table, ChangeStream stream, Caller caller) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("latest"));
    }

    @Override
    public synchronized CompletableFuture<Position> latest(
            Table table, ChangeStream stream, Shard shard, Caller caller) {
        return CompletableFuture.completedFuture(Position.behind(version));
    }

    @Override
    public synchronized CompletableFuture<ChangePage> read(ReadChanges request, Caller caller) {
        Position after = request.after();
        boolean isExpired = parentExpired && request.shard().id().equals(id(0));
        if (isExpired || (!after.equals(Position.BEGINNING) && after.version() < trimmedTo)) {
            return CompletableFuture.failedFuture(
                    new RequestFailedException(ErrorCode.TRIMMED, "trimmed"));
        }
        KeyRange range = request.shard().range();
        List<Change> page = new ArrayList<>();
        for (Recorded each : changes) {
            if (each.table().equals(request.table().id())
                    && each.stream() == request.stream().number()
                    && each.shard().equals(request.shard().id())
                    && range.equals(GlobalKey.keyspaceRange(request.table().keyspace()))
                    && each.change().position().compareTo(after) > 0
                    && page.size() < request.limit()) {
                page.add(each.change());
            }
        }
        boolean isClosed = splitVersion > 0 && request.shard().id().equals(id(0));
        if (isClosed && page.size() < request.limit()) {
            return CompletableFuture.completedFuture(new ChangePage(page, Optional.empty()));
        }
        Position next = page.isEmpty() ? after : page.getLast().position();
        return CompletableFuture.completedFuture(new ChangePage(page, Optional.of(next)));
    }
}
