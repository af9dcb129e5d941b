package io.kvasir.replication.search;

import io.kvasir.replication.LogPosition;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// One leader's term: where its entries begin, its configurations, and the responses that have
/// reached it.
final class Term {
    /// The length of a lease, as decision 51 states it.
    static final long LEASE_NANOS = Duration.ofMillis(500).toNanos();

    /// @param sentNanos when the leader sent the request
    private record Grant(long round, long sentNanos) {}

    final long number;
    final String leader;

    /// The leader's last entry when it was elected.
    final LogPosition base;

    /// By index. The term's first entry is one.
    final NavigableMap<Long, Voters> configurations = new TreeMap<>();

    /// The last index that each follower has acknowledged.
    final Map<String, Long> matched = new HashMap<>();

    /// For each follower, when the last request was sent to which it responded in no later term.
    final Map<String, Long> confirmedNanos = new HashMap<>();

    private final Map<String, Grant> grants = new HashMap<>();

    /// The leader has given up the leases of this round and all earlier ones.
    long releasedRound = -1;

    Term(long number, String leader, LogPosition base) {
        this.number = number;
        this.leader = leader;
        this.base = base;
    }

    /// A position after all entries of the leader's log.
    LogPosition end() {
        return new LogPosition(number, Long.MAX_VALUE);
    }

    /// The configuration at an index, and the later ones, which take effect when they are appended.
    Collection<Voters> configurationsFrom(long index) {
        Long first = configurations.floorKey(index);
        return (first == null ? configurations : configurations.tailMap(first, true)).values();
    }

    boolean hasQuorumFrom(long index, Predicate<String> agrees) {
        return configurationsFrom(index).stream().anyMatch(voters -> voters.haveQuorum(agrees));
    }

    void granted(String follower, long round, long sentNanos) {
        grants.merge(
                follower,
                new Grant(round, sentNanos),
                (last, _) ->
                        new Grant(
                                Math.max(last.round(), round),
                                Math.max(last.sentNanos(), sentNanos)));
    }

    boolean isConfirmedBy(String follower, long sinceNanos) {
        Long sent = confirmedNanos.get(follower);
        return sent != null && sent - sinceNanos >= 0;
    }

    /// @param released the value of `releasedRound` at that time
    boolean isLeasedBy(String follower, long atNanos, long released) {
        Grant grant = grants.get(follower);
        return grant != null
                && grant.round() > released
                && atNanos - grant.sentNanos() < LEASE_NANOS;
    }
}
