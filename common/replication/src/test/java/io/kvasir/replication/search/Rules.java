package io.kvasir.replication.search;

import com.google.errorprone.annotations.FormatMethod;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.apache.ratis.server.RaftConfiguration;

/// The checker of Raft's rules in one group, at the steps to which they apply.
///
/// A broken rule loses data only if several more faults follow in the right order, so the [Ledger]
/// alone would miss most. This class does not use the replicas' own bookkeeping. It derives what
/// each may do from the messages that it has sent and received ([Messages]), and from what its disk
/// has synced ([SyncedRecords]). [Acceptor] has the rules for followers and voters. A leader:
///
/// - is the only one of its term, and has the votes of a quorum and all committed entries;
/// - sends only entries of its own log;
/// - commits only an entry of its own term, which a quorum has acknowledged;
/// - serves a read only with a lease from a quorum, or after a quorum has confirmed its term in
///   response to requests that it sent after the read began;
/// - begins with the last configuration in its log, and changes the members only through a joint
///   configuration, once the previous one is committed.
///
/// Any other replica commits only as far as a leader has allowed, and all apply only what is
/// committed. This object's monitor guards it, its [Logs] and its acceptors.
final class Rules {
    private final GroupId group;
    private final Journal journal;
    private final Logs logs = new Logs();
    private final Map<String, Acceptor> acceptors = new HashMap<>();

    private record Candidacy(long term, String candidate) {}

    /// The votes that have reached each candidate.
    private final Map<Candidacy, Set<String>> votes = new HashMap<>();

    private LogPosition committed = Logs.EMPTY;

    Rules(GroupId group, Journal journal) {
        this.group = group;
        this.journal = journal;
    }

    /// @param seed the position of the state with which the group begins
    synchronized void formed(Voters initial, LogPosition seed) {
        committed = Logs.position(seed.term(), seed.index());
        logs.initial = initial;
    }

    synchronized void at(String replica, Consumer<Acceptor> event) {
        event.accept(acceptor(replica));
    }

    synchronized long durableTerm(String replica) {
        return acceptor(replica).durableTerm();
    }

    private Acceptor acceptor(String replica) {
        return acceptors.computeIfAbsent(replica, id -> new Acceptor(group, id, logs, journal));
    }

    /// @see Acceptor#starting
    synchronized BiConsumer<Long, LogPosition> starting(String replica) {
        var check = acceptor(replica).starting();
        return (term, last) -> at(replica, _ -> check.accept(term, last));
    }

    // --- elections and members

    synchronized void receivesVote(String candidate, long term, String voter) {
        votes.computeIfAbsent(new Candidacy(term, candidate), _ -> new HashSet<>()).add(voter);
    }

    /// A leader appends a configuration after the entry `last`.
    synchronized void configures(String leader, long number, LogPosition last, Voters next) {
        Term term = logs.terms.get(number);
        if (term == null) {
            term = new Term(number, leader, last);
            requireElected(term, next);
            logs.terms.put(number, term);
        } else {
            require(
                    term.leader.equals(leader),
                    "%s and %s both lead term %d",
                    term.leader,
                    leader,
                    number);
            requireChange(term, next);
        }
        term.configurations.put(last.index() + 1, next);
    }

    private void requireElected(Term term, Voters first) {
        String leader = term.leader;
        Voters voters = logs.voters(term.base);
        Set<String> granted = votes.getOrDefault(new Candidacy(term.number, leader), Set.of());
        // The only member that adds a second is in every quorum of both configurations.
        boolean isAlone =
                voters.old().equals(Set.of(leader))
                        && voters.current().size() == 2
                        && voters.current().contains(leader);
        require(
                isAlone || voters.haveQuorum(each -> each.equals(leader) || granted.contains(each)),
                "%s leads term %d with the votes of %s in %s",
                leader,
                term.number,
                granted,
                voters);
        require(
                first.equals(voters),
                "%s begins term %d with %s, but its log has %s",
                leader,
                term.number,
                first,
                voters);
        acceptor(leader).votes(term.number, leader, null);
        acceptor(leader).elects(term.number);
        requireComplete(term);
    }

    private void requireComplete(Term term) {
        require(
                term.number <= committed.term() || logs.contains(term.base, committed),
                "%s is elected in term %d with a log up to %s, but %s is committed",
                term.leader,
                term.number,
                term.base,
                committed);
    }

    private void requireChange(Term term, Voters next) {
        var last = term.configurations.lastEntry();
        Voters before = last.getValue();
        require(
                before.isJoint()
                        ? next.equals(new Voters(before.current(), Set.of()))
                        : next.old().equals(before.current()),
                "%s changes the members from %s to %s",
                term.leader,
                before,
                next);
        require(
                isReplicated(term, last.getKey()),
                "%s appends %s before %s is committed",
                term.leader,
                next,
                before);
    }

    /// A replica never returns to a configuration from before its state.
    synchronized void uses(String replica, LogPosition applied, RaftConfiguration used) {
        Term term = logs.terms.get(applied.term());
        var due = term == null ? null : term.configurations.floorEntry(applied.index());
        require(
                due == null
                        || used.getLogEntryIndex() >= due.getKey()
                        || Voters.of(used).equals(due.getValue()),
                "earlier membership: %s has applied %s, but uses %s instead of %s",
                replica,
                applied,
                used,
                due);
    }

    /// The configurations that the group may still need a quorum of.
    synchronized List<Voters> openConfigurations() {
        List<Voters> open = new ArrayList<>(List.of(logs.voters(committed)));
        for (Term term : logs.terms.tailMap(committed.term(), true).values()) {
            open.addAll(term.configurationsFrom(committed.index()));
        }
        return open;
    }

    // --- entries

    /// A replica sends a request as the leader of a term.
    ///
    /// @param entries those that the request carries or names
    synchronized void sends(String leader, long number, Iterable<LogPosition> entries) {
        Term term = logs.terms.get(number);
        if (term == null || !term.leader.equals(leader)) {
            journal.violated(
                    "%s: %s acts as the leader of term %d".formatted(group, leader, number));
            return;
        }
        for (LogPosition entry : entries) {
            require(
                    logs.contains(term.end(), entry),
                    "%s sends %s, which is not in the log of term %d",
                    leader,
                    entry,
                    number);
        }
    }

    /// Records a response that has reached the leader of a term.
    synchronized void in(long number, Consumer<Term> event) {
        Term term = logs.terms.get(number);
        if (term != null) {
            event.accept(term);
        }
    }

    /// The last term that a replica has led; 0 if there is none.
    synchronized long lastTermOf(String leader) {
        for (Term term : logs.terms.descendingMap().values()) {
            if (term.leader.equals(leader)) {
                return term.number;
            }
        }
        return 0;
    }

    /// A replica has raised its commit index to an entry.
    synchronized void commits(String replica, LogPosition entry) {
        if (entry.index() > acceptor(replica).commitIndexMax) {
            Term term = logs.terms.get(entry.term());
            require(
                    term != null && entry.term() == lastTermOf(replica),
                    "%s commits %s, which is not of its own term, and which no leader has sent it"
                            + " as committed",
                    replica,
                    entry);
            if (term != null && !isReplicated(term, entry.index())) {
                journal.violated(
                        "%s: %s commits %s with the acknowledgements %s in %s"
                                .formatted(
                                        group,
                                        replica,
                                        entry,
                                        term.matched,
                                        term.configurationsFrom(entry.index())));
            }
        }
        relies(replica, entry);
    }

    /// A replica treats an entry as committed.
    synchronized void relies(String replica, LogPosition entry) {
        require(
                isCommitted(entry.index()) && logs.contains(committed, entry),
                "%s treats %s as committed, but the committed log ends at %s",
                replica,
                entry,
                committed);
    }

    synchronized void announces(String leader, long commitIndex) {
        require(
                isCommitted(commitIndex),
                "%s sends the commit index %d, but the committed log ends at %s",
                leader,
                commitIndex,
                committed);
    }

    /// Moves `committed` up to the index, if the rules let some leader commit it.
    private boolean isCommitted(long index) {
        if (index <= committed.index()) {
            return true;
        }
        for (Term term : logs.terms.tailMap(committed.term(), true).descendingMap().values()) {
            var own = new LogPosition(term.number, Math.max(index, term.base.index() + 1));
            if (isReplicated(term, own.index())) {
                committed = own;
                if (acceptor(term.leader).hasSynced(own)) {
                    acceptor(term.leader).holds(term.number, own);
                }
                logs.terms.tailMap(term.number, false).values().forEach(this::requireComplete);
                return true;
            }
        }
        return false;
    }

    private boolean isReplicated(Term term, long index) {
        return term.hasQuorumFrom(
                index,
                each ->
                        each.equals(term.leader)
                                ? acceptor(each).hasSynced(new LogPosition(term.number, index))
                                : term.matched.getOrDefault(each, -1L) >= index);
    }

    // --- reads

    /// Call before a read begins.
    ///
    /// @param configurationIndex that of the configuration which the replica uses
    /// @param voter the replica that is about to vote for the read; null if there is none
    /// @return the check of the index at which the read has passed
    synchronized LongConsumer reading(String leader, long configurationIndex, String voter) {
        long voterTerm = voter == null ? 0 : acceptor(voter).durableTerm();
        long begunNanos = System.nanoTime();
        Term first = logs.terms.get(lastTermOf(leader));
        long released = first.releasedRound;
        long known = committed.index();
        Predicate<Term> isConfirmed =
                term ->
                        term.hasQuorumFrom(
                                term == first ? configurationIndex : -1,
                                each ->
                                        each.equals(leader)
                                                || (each.equals(voter) && voterTerm <= term.number)
                                                || term.isConfirmedBy(each, begunNanos)
                                                || term.isLeasedBy(
                                                        each,
                                                        begunNanos,
                                                        term == first ? released : -1));
        return index -> passed(first, isConfirmed, index, known);
    }

    private synchronized void passed(
            Term first, Predicate<Term> isConfirmed, long index, long known) {
        require(
                logs.terms.tailMap(first.number).values().stream()
                        .filter(term -> term.leader.equals(first.leader))
                        .anyMatch(isConfirmed),
                "%s serves a read in term %d, which no quorum has confirmed or leased",
                first.leader,
                first.number);
        require(index >= known, "stale read: %s passed at %d after %d", first.leader, index, known);
    }

    @FormatMethod
    private void require(boolean holds, String format, Object... arguments) {
        if (!holds) {
            journal.violated(group + ": " + format.formatted(arguments));
        }
    }
}
