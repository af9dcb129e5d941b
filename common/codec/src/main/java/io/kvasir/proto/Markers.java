package io.kvasir.proto;

import io.kvasir.proto.internal.v1.MarkerSet;
import java.util.List;
import java.util.stream.Stream;

/// The markers by which a Raft group proves to an archive that it has not gone back (decision 62).
///
/// A group whose disks were restored from snapshots continues from an old state, and its versions
/// soon pass those in the archive. Comparing versions therefore shows nothing. So a writer first
/// commits a *marker*, a number that identifies the group's present state, and stores it with what
/// it archives. The next writer reads it there, and checks that the group still knows it.
///
/// - A marker is *pending* when it is committed. It may never reach the archive, and several
///   writers can have one each.
/// - A writer *confirms* the marker that it found in the archive. The group then forgets the lower
///   ones, and vouches for all of them.
///
/// Invariant: only a marker that the group has stored can be confirmed. Neither time nor further
/// markers can therefore make a lost one known. Only a new history can, by confirming its own.
///
/// Example: the archive ends with marker 20, and the group is restored from a snapshot in which 10
/// is confirmed. A writer adds 30. The group now knows 10 and 30, but not 20.
///
/// @param confirmed 0 if there is none
/// @param pending ascending, and above `confirmed`
public record Markers(long confirmed, List<Long> pending) {
    public static final Markers NONE = new Markers(0, List.of());

    /// Markers pile up only while the archive rejects writes, and then none of them is archived.
    private static final int PENDING_MAX = 32;

    public Markers {
        List<Long> sorted =
                pending.stream().filter(marker -> marker > confirmed).distinct().sorted().toList();
        pending = sorted.stream().skip(Math.max(0, sorted.size() - PENDING_MAX)).toList();
    }

    public static Markers fromWire(MarkerSet wire) {
        return new Markers(wire.getConfirmed(), wire.getPendingList());
    }

    public MarkerSet toWire() {
        return MarkerSet.newBuilder().setConfirmed(confirmed).addAllPending(pending).build();
    }

    public boolean knows(long marker) {
        return marker <= confirmed || pending.contains(marker);
    }

    /// Returns the highest marker, or 0.
    public long newest() {
        return pending.isEmpty() ? confirmed : pending.getLast();
    }

    public Markers with(long marker) {
        return new Markers(confirmed, Stream.concat(pending.stream(), Stream.of(marker)).toList());
    }

    /// Changes nothing unless the marker is pending.
    public Markers confirming(long marker) {
        return pending.contains(marker) ? new Markers(marker, pending) : this;
    }

    /// Returns the markers that both know, for two partitions that merge.
    public Markers and(Markers other) {
        return new Markers(
                Math.min(confirmed, other.confirmed),
                Stream.of(pending, other.pending, List.of(confirmed, other.confirmed))
                        .flatMap(List::stream)
                        .filter(marker -> knows(marker) && other.knows(marker))
                        .toList());
    }
}
