package io.kvasir.streams.group;

import io.kvasir.streams.Position;
import io.kvasir.streams.Shard;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/// A group's progress in one stream.
///
/// @param start its start positions in the shards that existed then; later shards are read in full
/// @param shards the recorded progress, by shard id
record GroupState(SequencedMap<String, Position> start, SequencedMap<String, Progress> shards) {
    GroupState {
        start = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(start));
        shards = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(shards));
    }

    Progress of(Shard shard) {
        Progress noted = shards.get(shard.id());
        return noted != null
                ? noted
                : Progress.none(
                        Objects.requireNonNullElse(start.get(shard.id()), Position.BEGINNING));
    }

    /// Whether the group has started a shard and not finished it.
    boolean hasUnendedShard() {
        return shards.values().stream().anyMatch(progress -> !progress.isEnded());
    }

    /// The shards that have or may get changes to process, and whose parents are finished.
    ///
    /// @param all parents before their children
    List<Shard> readable(Collection<Shard> all) {
        Map<String, Shard> byId =
                all.stream().collect(Collectors.toMap(Shard::id, shard -> shard, (a, b) -> b));
        Set<String> unended =
                byId.values().stream()
                        .filter(shard -> !of(shard).isEnded())
                        .map(Shard::id)
                        .collect(Collectors.toSet());
        return all.stream()
                .filter(shard -> unended.contains(shard.id()))
                .filter(shard -> shard.parent().filter(unended::contains).isEmpty())
                .toList();
    }

    /// Shards with recorded progress that the stream no longer has.
    ///
    /// @param read those that were fully processed
    /// @param unread those that were removed before they were fully processed
    record Gone(List<String> read, List<String> unread) {
        boolean isEmpty() {
            return read.isEmpty() && unread.isEmpty();
        }
    }

    /// @param all the existing shards
    /// @param max the limit for each of the two lists
    Gone gone(Collection<Shard> all, int max) {
        Set<String> there = all.stream().map(Shard::id).collect(Collectors.toSet());
        List<String> read = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        shards.forEach((shard, progress) -> {
            List<String> kind = progress.isEnded() ? read : unread;
            if (!there.contains(shard) && kind.size() < max) {
                kind.add(shard);
            }
        });
        return new Gone(read, unread);
    }
}
