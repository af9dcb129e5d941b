package io.kvasir.testkit.simulation;

import io.kvasir.replication.LogPosition;
import java.util.ArrayList;
import java.util.List;

/// The persistent state of one replica: its term and its log above `base`. A crash loses the
/// entries above `synced`.
final class ReplicaDisk {
    private final List<LogEntry> entries = new ArrayList<>();
    private long term;
    private LogPosition base;
    private Configuration baseConfiguration;
    private long syncedIndex;

    ReplicaDisk(LogPosition base, Configuration configuration) {
        this.base = base;
        this.baseConfiguration = configuration;
        this.term = base.term();
        this.syncedIndex = base.index();
    }

    long term() {
        return term;
    }

    void setTerm(long newTerm) {
        if (newTerm < term) {
            throw new IllegalStateException("term " + term + " may not fall to " + newTerm);
        }
        term = newTerm;
    }

    LogPosition base() {
        return base;
    }

    long lastIndex() {
        return base.index() + entries.size();
    }

    LogPosition last() {
        return new LogPosition(termAt(lastIndex()), lastIndex());
    }

    long syncedIndex() {
        return syncedIndex;
    }

    void sync(long upTo) {
        syncedIndex = Math.max(syncedIndex, Math.min(upTo, lastIndex()));
    }

    boolean reaches(long index) {
        return index > base.index() && index <= lastIndex();
    }

    long termAt(long index) {
        return index == base.index() ? base.term() : entry(index).term();
    }

    LogEntry entry(long index) {
        return entries.get((int) (index - base.index() - 1));
    }

    /// Returns at most `count` entries, starting at `index`.
    List<LogEntry> from(long index, int count) {
        int start = (int) (index - base.index() - 1);
        return List.copyOf(entries.subList(start, Math.min(entries.size(), start + count)));
    }

    void append(LogEntry entry) {
        entries.add(entry);
    }

    /// Removes the entry at `index` and all later ones.
    void truncateFrom(long index) {
        entries.subList((int) (index - base.index() - 1), entries.size()).clear();
        syncedIndex = Math.min(syncedIndex, lastIndex());
    }

    /// Returns the latest configuration in the log, committed or not.
    Configuration configuration() {
        return configurationAt(lastIndex());
    }

    Configuration configurationAt(long index) {
        for (long i = index; i > base.index(); i--) {
            if (entry(i) instanceof LogEntry.Reconfiguration change) {
                return change.configuration();
            }
        }
        return baseConfiguration;
    }

    /// Discards the entries up to and including `index`.
    void purgeUpTo(long index) {
        if (index <= base.index()) {
            return;
        }
        Configuration configuration = configurationAt(index);
        LogPosition newBase = new LogPosition(termAt(index), index);
        entries.subList(0, (int) (index - base.index())).clear();
        base = newBase;
        baseConfiguration = configuration;
    }

    /// Moves the start of the log to an installed snapshot at `position`. Later entries are kept
    /// only if the log matches that position.
    void installed(LogPosition position, Configuration configuration) {
        if (reaches(position.index()) && termAt(position.index()) == position.term()) {
            purgeUpTo(position.index());
            return;
        }
        entries.clear();
        base = position;
        baseConfiguration = configuration;
        syncedIndex = position.index();
        term = Math.max(term, position.term());
    }

    /// Returns what a crash would leave now.
    ReplicaDisk snapshot() {
        ReplicaDisk copy = new ReplicaDisk(base, baseConfiguration);
        copy.entries.addAll(entries);
        copy.term = term;
        copy.syncedIndex = syncedIndex;
        copy.crash();
        return copy;
    }

    void crash() {
        if (syncedIndex < lastIndex()) {
            truncateFrom(syncedIndex + 1);
        }
    }
}
