package io.kvasir.streams;

import io.kvasir.model.Versions;
import java.time.Instant;

/// A position in a shard, just after the change with this version and rank.
///
/// @param version the change's version
/// @param rank the change's rank among those of its version in the shard, from 1; 0 is before all
///   of them
public record Position(long version, int rank) implements Comparable<Position> {
    /// The position before the oldest retained change.
    public static final Position BEGINNING = new Position(0, 0);

    /// The position just after all changes of this version.
    public static Position behind(long version) {
        return new Position(version + 1, 0);
    }

    /// The position before all changes made at or after this time.
    public static Position at(Instant time) {
        return new Position(Versions.startOf(Math.max(0, time.toEpochMilli())), 0);
    }

    /// When the change was made.
    public Instant time() {
        return Versions.instant(version);
    }

    @Override
    public int compareTo(Position other) {
        int byVersion = Long.compareUnsigned(version, other.version);
        return byVersion == 0 ? Integer.compare(rank, other.rank) : byVersion;
    }
}
