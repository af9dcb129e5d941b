package io.kvasir.testkit.simulation;

import io.kvasir.replication.LogPosition;
import java.util.List;

/// A message between the replicas of a group.
sealed interface Message {
    long term();

    /// A counter that increases with every message of a leader in its term and is echoed in the
    /// response.
    long round();

    /// The leader's request to append zero or more entries after `previous`.
    record Append(
            long term, LogPosition previous, List<LogEntry> entries, long commitIndex, long round)
            implements Message {
        public Append {
            entries = List.copyOf(entries);
        }
    }

    /// The leader's request to install a snapshot at `atLeast` or later, sent when the entries that
    /// the follower needs have been purged.
    record Install(long term, LogPosition atLeast, long round) implements Message {}

    /// The follower's response: its log matches up to `matchIndex` or, on a mismatch, the leader
    /// should retry from there. A response in a later term than its request belongs to no round,
    /// because the same node may be leader again and have restarted its round counter.
    record Response(long term, boolean matches, long matchIndex, long round) implements Message {}
}
