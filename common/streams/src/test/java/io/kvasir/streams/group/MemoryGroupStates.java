package io.kvasir.streams.group;

import io.kvasir.model.table.Table;
import io.kvasir.routing.Caller;
import io.kvasir.streams.Position;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// An in-memory group state store with the same conditional updates as the table.
final class MemoryGroupStates implements GroupStates {
    private final Map<Reader, SequencedMap<String, Position>> starts = new HashMap<>();
    private final Map<Reader, SequencedMap<String, Progress>> shards = new HashMap<>();

    @Override
    public synchronized Optional<GroupState> read(Reader reader, Caller caller) {
        return Optional.ofNullable(starts.get(reader))
                .map(start -> new GroupState(start, shards.get(reader)));
    }

    @Override
    public synchronized OptionalInt newestStream(GroupName group, String table, Caller caller) {
        return starts.keySet().stream()
                .filter(reader -> reader.group().equals(group) && reader.table().equals(table))
                .mapToInt(Reader::stream)
                .max();
    }

    @Override
    public synchronized SortedMap<String, Integer> newestStreams(Table table, Caller caller) {
        SortedMap<String, Integer> newest = new TreeMap<>();
        starts.keySet().stream()
                .filter(reader -> reader.table().equals(table.id()))
                .forEach(
                        reader -> newest.merge(reader.group().value(), reader.stream(), Math::max));
        return newest;
    }

    @Override
    public synchronized void begin(
            Reader reader, SequencedMap<String, Position> start, Caller caller) {
        starts.putIfAbsent(reader, start);
        shards.putIfAbsent(reader, new LinkedHashMap<>());
    }

    @Override
    public synchronized boolean lease(
            Reader reader, String shard, String seen, String lease, Instant until, Caller caller) {
        Progress now = progress(reader, shard);
        if (!now.lease().equals(seen)) {
            return false;
        }
        shards.get(reader).put(shard, new Progress(now.position(), now.isEnded(), lease, until));
        return true;
    }

    @Override
    public synchronized boolean move(
            Reader reader,
            String shard,
            String seen,
            Position position,
            boolean isEnded,
            Caller caller) {
        if (!progress(reader, shard).lease().equals(seen)) {
            return false;
        }
        shards.get(reader)
                .put(
                        shard,
                        new Progress(
                                position, isEnded, UUID.randomUUID().toString(), Instant.EPOCH));
        return true;
    }

    @Override
    public synchronized void remove(Reader reader, Collection<String> gone, Caller caller) {
        shards.get(reader).keySet().removeAll(gone);
    }

    /// The shards with recorded progress.
    synchronized List<String> noted() {
        return shards.values().stream().flatMap(each -> each.keySet().stream()).toList();
    }

    private Progress progress(Reader reader, String shard) {
        Position start =
                starts.getOrDefault(reader, new LinkedHashMap<>())
                        .getOrDefault(shard, Position.BEGINNING);
        return shards.computeIfAbsent(reader, absent -> new LinkedHashMap<>())
                .getOrDefault(shard, Progress.none(start));
    }
}
