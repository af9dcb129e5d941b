package io.kvasir.replication.search;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// The checker of one group. It records the one history that all replicas and callers must agree
/// on, and reports the first observation that contradicts it.
final class Ledger {
    /// @param write the id of the write; 0 for an entry of Raft's own
    /// @param hash of this entry and all earlier ones
    private record Entry(long term, long write, long hash) {}

    private final GroupId group;
    private final Journal journal;
    private final NavigableMap<Long, Entry> committed = new TreeMap<>();
    private final Map<Long, Long> indexOfWrite = new HashMap<>();
    private final Set<Long> rejected = new HashSet<>();
    private final Map<Long, ReplicaId> leaders = new HashMap<>();

    Ledger(GroupId group, Journal journal) {
        this.group = group;
        this.journal = journal;
    }

    /// The last index that any replica has applied.
    synchronized long lastIndex() {
        return committed.isEmpty() ? 0 : committed.lastKey();
    }

    /// State machine safety: all replicas apply the same entries, and each write at most once.
    synchronized void applied(ReplicaId replica, LogPosition position, long write, long hash) {
        Entry entry = new Entry(position.term(), write, hash);
        Entry known = committed.putIfAbsent(position.index(), entry);
        if (known != null) {
            journal.require(
                    known.equals(entry),
                    "%s: committed logs differ: %s applied %s at %d, another replica %s",
                    group,
                    replica,
                    entry,
                    position.index(),
                    known);
        } else if (write != 0) {
            journal.require(
                    indexOfWrite.put(write, position.index()) == null,
                    "%s: write %d was applied twice",
                    group,
                    write);
            journal.require(
                    !rejected.contains(write),
                    "%s: write %d was rejected, but applied",
                    group,
                    write);
        }
    }

    /// An acknowledged write is in the history, and a rejected one never is.
    synchronized void ended(long write, AppendResult result) {
        Long index = indexOfWrite.get(write);
        switch (result) {
            case AppendResult.Committed(LogPosition position, _) ->
                    journal.require(
                            Long.valueOf(position.index()).equals(index),
                            "%s: write %d was acknowledged at %s, but applied at %s",
                            group,
                            write,
                            position,
                            index);
            case AppendResult.Rejected(String reason) -> {
                rejected.add(write);
                journal.require(
                        index == null,
                        "%s: write %d was applied, but rejected: %s",
                        group,
                        write,
                        reason);
            }
            case AppendResult.Unknown _ -> {}
        }
    }

    /// Election safety: a term has one leader.
    synchronized void leads(long term, ReplicaId leader) {
        ReplicaId known = leaders.putIfAbsent(term, leader);
        if (known == null) {
            journal.event("elections", group + " " + leader + " in term " + term);
        }
        journal.require(
                known == null || known.equals(leader),
                "%s: two leaders in term %d: %s and %s",
                group,
                term,
                known,
                leader);
    }

    /// Leader completeness: a leader that is ready has all that earlier terms committed.
    synchronized void ready(ReplicaId leader, long term, long appliedIndex) {
        var next = committed.higherEntry(appliedIndex);
        journal.require(
                next == null || next.getValue().term() >= term,
                "%s: %s leads term %d without the committed entry %s",
                group,
                leader,
                term,
                next);
    }
}
