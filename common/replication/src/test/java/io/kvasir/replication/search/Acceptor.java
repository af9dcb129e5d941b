package io.kvasir.replication.search;

import com.google.errorprone.annotations.FormatMethod;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// The checker of Raft's rules for one voter and follower, across its restarts and removals. It
/// compares what the replica sends with what its disk has synced, and with what it has sent before.
///
/// - It responds in a term only once that is durable, and never accepts an earlier term again.
/// - It votes once in a term, durably, and only for a log as up to date as all that it has
///   acknowledged. It elects nobody while a lease that it has granted may be in use.
/// - It acknowledges only entries that are synced, and that follow an entry which it has.
/// - It restarts with its term, and with all that it has acknowledged.
///
/// The group's [Rules] guard it.
final class Acceptor {
    /// @param last the candidate's last entry; null for the replica's vote for itself
    private record Vote(String candidate, LogPosition last) {}

    private record Ballot(long term, String candidate) {}

    /// A round of a leader's term queries.
    record Round(long term, long number) {
        boolean isAfter(Round other) {
            return term > other.term || (term == other.term && number > other.number);
        }
    }

    private final String name;
    private final Logs logs;
    private final Journal journal;

    private final Set<Ballot> durableVotes = new HashSet<>();
    private final Set<LogPosition> synced = new HashSet<>();
    private final NavigableMap<Long, Vote> votes = new TreeMap<>();

    /// The last entry that was acknowledged to the leader of each term.
    private final NavigableMap<Long, LogPosition> acknowledged = new TreeMap<>();

    private long durableTerm;

    /// The last term in which a replica was removed here, together with its log.
    private long removedTerm;

    private Round promised = new Round(0, 0);
    private Round released = promised;
    private long promisedNanos;

    /// The highest index that a leader has allowed the replica to commit.
    long commitIndexMax = -1;

    Acceptor(GroupId group, String id, Logs logs, Journal journal) {
        this.name = group + ": " + id;
        this.logs = logs;
        this.journal = journal;
    }

    long durableTerm() {
        return durableTerm;
    }

    void syncedVote(long term, String candidate) {
        durableTerm = Math.max(durableTerm, term);
        durableVotes.add(new Ballot(term, candidate));
    }

    /// The disk has an entry, or a state that ends with it.
    void synced(LogPosition entry) {
        synced.add(entry);
    }

    boolean hasSynced(LogPosition entry) {
        return synced.contains(entry);
    }

    /// @param termBefore the durable term when the request arrived
    void accepts(long term, long termBefore) {
        require(term >= termBefore, "accepts a request of term %d in term %d", term, termBefore);
        require(term <= durableTerm, "responds in term %d, but has synced %d", term, durableTerm);
    }

    void reportsTerm(long term, long termBefore) {
        require(term >= termBefore, "reports term %d in term %d", term, termBefore);
    }

    /// @param previous the entry that the request names before its own; null if it names none
    void acknowledges(long term, LogPosition previous, List<LogPosition> entries) {
        require(
                previous == null || hasSynced(previous),
                "appends after %s, which it does not have",
                previous);
        for (LogPosition entry : entries) {
            require(hasSynced(entry), "acknowledges %s before it is synced", entry);
        }
        holds(term, entries.getLast());
    }

    /// The replica counts as having an entry, for the leader of a term.
    void holds(long term, LogPosition entry) {
        acknowledged.merge(term, entry, (one, other) -> one.index() > other.index() ? one : other);
        votes.tailMap(term, false)
                .forEach((later, vote) -> requireUpToDate(later, vote, term, entry));
    }

    /// @param last null if the replica is the candidate
    void votes(long term, String candidate, LogPosition last) {
        require(
                durableVotes.contains(new Ballot(term, candidate)),
                "votes for %s in term %d before that is synced",
                candidate,
                term);
        Vote vote = new Vote(candidate, last);
        Vote earlier = votes.putIfAbsent(term, vote);
        require(
                earlier == null || earlier.candidate().equals(candidate),
                "votes twice in term %d: %s and %s",
                term,
                earlier,
                vote);
        acknowledged
                .headMap(term)
                .forEach((before, entry) -> requireUpToDate(term, vote, before, entry));
    }

    private void requireUpToDate(long term, Vote vote, long before, LogPosition entry) {
        if (vote.last() == null || Logs.UP_TO_DATE.compare(vote.last(), entry) >= 0) {
            return;
        }
        // The candidate's own victory is no excuse.
        Term elected = logs.terms.get(term);
        boolean won = elected != null && elected.leader.equals(vote.candidate());
        LogPosition held = logs.retained(entry, before, won ? term - 1 : term);
        require(
                Logs.UP_TO_DATE.compare(vote.last(), held) >= 0,
                "casts %s in term %d, but acknowledges %s in term %d",
                vote,
                term,
                held,
                before);
    }

    /// @param nanos a time before the replica received the request for the lease
    void grantsLease(Round round, long nanos) {
        if (round.isAfter(promised)) {
            promised = round;
        }
        promisedNanos = nanos;
    }

    void released(Round round) {
        if (round.isAfter(released)) {
            released = round;
        }
    }

    /// Its vote takes effect: it sends it, or begins to lead.
    void elects(long term) {
        long nanos = System.nanoTime() - promisedNanos;
        require(
                promised.term() >= term || !promised.isAfter(released) || nanos >= Term.LEASE_NANOS,
                "elects a leader of term %d only %d ms after it granted a lease in %s",
                term,
                nanos / 1_000_000,
                promised);
    }

    /// The replica is about to begin with an empty log.
    void created(LogPosition seed) {
        synced(seed);
        removedTerm = durableTerm;
    }

    /// Call before the replica starts.
    ///
    /// @return the check of its term and its last entry once it has started
    BiConsumer<Long, LogPosition> starting() {
        commitIndexMax = -1;
        long termBefore = durableTerm;
        Map<Long, LogPosition> owed = new HashMap<>(acknowledged.tailMap(removedTerm, false));
        return (term, last) -> {
            require(term >= termBefore, "starts in term %d after %d", term, termBefore);
            owed.forEach((before, entry) -> {
                LogPosition held = logs.retained(entry, before, Long.MAX_VALUE);
                require(
                        logs.contains(last, held),
                        "starts with a log up to %s, but has acknowledged %s",
                        last,
                        held);
            });
        };
    }

    @FormatMethod
    private void require(boolean holds, String format, Object... arguments) {
        if (!holds) {
            journal.violated(name + " " + format.formatted(arguments));
        }
    }
}
