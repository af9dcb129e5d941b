package io.kvasir.replication.search;

import io.kvasir.replication.LogPosition;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A model of all logs that a group can have.
///
/// Each leader appends to the log with which it was elected, so all entries form a tree, with one
/// branch for each term. By Raft's log matching property, a replica's log is the path from the root
/// to its last entry. One position therefore stands for a whole log.
///
/// Example: term 2 begins after entry 5 of term 1, and term 3 after entry 7 of term 1. Logs that
/// end in the terms 2 and 3 then have the first five entries in common.
final class Logs {
    static final LogPosition EMPTY = new LogPosition(0, -1);

    /// The order in which voters compare logs.
    static final Comparator<LogPosition> UP_TO_DATE =
            Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

    /// The terms that have had a leader.
    final NavigableMap<Long, Term> terms = new TreeMap<>();

    /// The configuration before the first entry.
    Voters initial;

    static LogPosition position(long term, long index) {
        return term <= 0 ? EMPTY : new LogPosition(term, index);
    }

    boolean contains(LogPosition log, LogPosition entry) {
        return common(log, entry).equals(entry);
    }

    /// The last entry that both logs have.
    LogPosition common(LogPosition one, LogPosition other) {
        if (one.term() == other.term()) {
            return one.index() <= other.index() ? one : other;
        }
        return one.term() > other.term() ? common(base(one), other) : common(one, base(other));
    }

    /// A seeded state has a term, but no leader.
    private LogPosition base(LogPosition entry) {
        Term term = terms.get(entry.term());
        return term == null || term.base.term() >= entry.term() ? EMPTY : term.base;
    }

    /// The last configuration in a log.
    Voters voters(LogPosition log) {
        Term term = terms.get(log.term());
        var last = term == null ? null : term.configurations.floorEntry(log.index());
        return last == null ? initial : last.getValue();
    }

    /// What a replica must still have of a log that it acknowledged in a term. Only the leaders of
    /// later terms, up to `lastTerm`, may have replaced entries.
    LogPosition retained(LogPosition acknowledged, long term, long lastTerm) {
        LogPosition rest = acknowledged;
        for (Term later : terms.subMap(term, false, lastTerm, true).values()) {
            rest = common(rest, later.end());
        }
        return rest;
    }
}
