package io.kvasir.replication.ratis;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.age.AgeLedger;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.storage.LogReader;
import io.kvasir.replication.ratis.transport.ExtensionFields;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.apache.ratis.server.raftlog.segmented.SharedLog;

/// A follower's check that its leader continues the same history (decision 61).
///
/// If a disk goes back in time and no running server can know, its group may elect a leader that
/// lacks committed entries. The log then has a *fork*. When the member that has those entries
/// returns, Raft would have it discard them. Worse, the new leader may have the same term as the
/// former one, and Raft would take different entries for equal.
///
/// The leader of a current term has forked from this replica if:
///
/// - it has an entry of another term where this replica has a committed one;
/// - it has an entry of the same term and index with other content. A leader sends the checksum of
///   the previous entry until the follower has accepted entries, for this comparison;
/// - this replica is *wary*, and the leader would replace any of its entries, or its state. A
///   replica does not know of the last commits before it stopped, and a snapshot does not show
///   which entries it contains.
///
/// A replica is wary from the moment that a member turns out to have misled others, until it leads,
/// or its whole log matches a leader's. Only that rule can err, and it errs toward keeping data.
///
/// The same requests can show that this disk is the one that went back, by too little for the ages
/// to differ.
final class ForkCheck {
    private final RaftServer.Division replica;
    private final StateMachineAdapter adapter;
    private final LogReader reader;
    private final AgeLedger ages;

    /// The commit index that the previous process knew. Ratis's own starts at the flushed state.
    private final long marked;

    /// The misleading servers at the last time that this replica was known to agree with its group.
    private volatile Set<ReplicaId> cleared = Set.of();

    /// The misleading servers that [#leads] has last seen, and since when.
    private Set<ReplicaId> noticed = Set.of();

    private long noticedNanos;

    ForkCheck(
            RaftServer.Division replica,
            StateMachineAdapter adapter,
            LogReader reader,
            AgeLedger ages,
            long marked) {
        // A missing marker reads as 0, which is also the index of the first entry.
        this.marked = marked == 0 ? RaftLog.INVALID_LOG_INDEX : marked;
        this.replica = replica;
        this.adapter = adapter;
        this.reader = reader;
        this.ages = ages;
    }

    /// Whether the request needs no [#evidence]. That is so if it only extends the log of a
    /// follower that keeps up, as nearly all do. Never blocks.
    boolean isPlain(AppendEntriesRequestProto request) {
        boolean extendsLog =
                request.getEntriesCount() == 0
                        || request.getEntries(0).getIndex()
                                > CachedEntries.lastIndex(replica.getRaftLog());
        return extendsLog
                && ExtensionFields.previousChecksum(request).isEmpty()
                && !isWary()
                && !hasForgotten(request);
    }

    /// Whether the log lacks entries that this disk has acknowledged to the leader, after syncing
    /// them. A delayed request may speak of a replica that was removed here, as its tombstone
    /// shows.
    private boolean hasForgotten(AppendEntriesRequestProto request) {
        long matched = ExtensionFields.matched(request);
        SharedLog log = (SharedLog) replica.getRaftLog();
        return matched > adapter.applied().index()
                && matched > CachedEntries.lastIndex(log)
                && matched > log.tombstone().lastEntry().getIndex();
    }

    /// Ends the wariness of a leader, once a quorum has responded after it began. Until then, the
    /// leader may be a deposed one that was suspended. Only the timer thread calls it.
    ///
    /// @param silentNanos the time since a quorum has last responded
    void leads(long silentNanos, long nowNanos) {
        Set<ReplicaId> known = ages.misleading();
        if (!known.equals(noticed)) {
            noticed = known;
            noticedNanos = nowNanos;
        } else if (silentNanos < nowNanos - noticedNanos) {
            cleared = known;
        }
    }

    /// Whether deleting the replica may lose entries that its group lacks.
    boolean mayHaveForked() {
        return isWary() && adapter.applied().index() > 0;
    }

    private boolean isWary() {
        Set<ReplicaId> known = ages.misleading();
        if (known.isEmpty() || cleared.containsAll(known)) {
            return false;
        }
        boolean hasMember =
                known.stream()
                        .filter(each -> !cleared.contains(each))
                        .anyMatch(each ->
                                replica.getRaftConf().getPeer(RatisNames.peer(each)) != null);
        if (!hasMember) {
            cleared = known;
        }
        return hasMember;
    }

    /// May read the log's files. The caller excludes other appends.
    ///
    /// @param message any request from another member
    /// @return empty unless it shows a fork
    Optional<String> evidence(Object message) throws IOException {
        return switch (message) {
            case AppendEntriesRequestProto append when isCurrent(append.getLeaderTerm()) ->
                    evidence(append);
            case InstallSnapshotRequestProto install
                    when isCurrent(install.getLeaderTerm()) && mayHaveForked() ->
                    Optional.of("a snapshot would replace entries that the leader may lack");
            default -> Optional.empty();
        };
    }

    /// A deposed leader may well contradict committed entries. And until a replica has resumed from
    /// a snapshot, its log may contradict its own state.
    private boolean isCurrent(long leaderTerm) {
        return leaderTerm >= replica.getInfo().getCurrentTerm() && !adapter.isReplacing();
    }

    private Optional<String> evidence(AppendEntriesRequestProto request) throws IOException {
        if (hasForgotten(request)) {
            ages.convict(
                    "the leader of %s had its acknowledgement of entry %d"
                            .formatted(adapter.group(), ExtensionFields.matched(request)));
            throw new IOException("the log lacks acknowledged entries");
        }
        Set<ReplicaId> known = ages.misleading();
        RaftLog log = replica.getRaftLog();
        TermIndex last = null;
        if (request.hasPreviousLog()) {
            last = TermIndex.valueOf(request.getPreviousLog());
            if (contradicts(last, ExtensionFields.previousChecksum(request))) {
                return Optional.of("the leader has another entry at " + last);
            }
            if (!log.contains(last) && !isApplied(last)) {
                // Ratis rejects the request, and the leader tries an earlier position.
                return Optional.empty();
            }
        }
        for (LogEntryProto entry : request.getEntriesList()) {
            last = TermIndex.valueOf(entry);
            if (last.getIndex() < log.getNextIndex()
                    && contradicts(last, OptionalLong.of(ExtensionFields.checksum(entry)))) {
                return Optional.of("the leader has another entry at " + last);
            }
        }
        if (last != null && last.getIndex() + 1 >= log.getNextIndex()) {
            cleared = known;
        }
        return Optional.empty();
    }

    private boolean isApplied(TermIndex position) {
        return adapter.applied().equals(new LogPosition(position.getTerm(), position.getIndex()));
    }

    private boolean contradicts(TermIndex theirs, OptionalLong checksum) throws IOException {
        RaftLog log = replica.getRaftLog();
        long index = theirs.getIndex();
        TermIndex own = log.getTermIndex(index);
        if (own == null) {
            // The entry is purged, or still to come. Terms never decrease along a log. An empty
            // state has the index of the first entry, but not that entry.
            LogPosition applied = adapter.applied();
            return !applied.equals(LogPosition.NONE)
                    && index <= applied.index()
                    && theirs.getTerm() > applied.term();
        }
        if (own.getTerm() != theirs.getTerm()) {
            return index <= Math.max(marked, log.getLastCommittedIndex()) || isWary();
        }
        if (checksum.isEmpty()) {
            return false;
        }
        List<LogEntryProto> entry = CachedEntries.onHeap(log, index, 1);
        return (entry.isEmpty() ? reader.read(log, index, 1) : entry)
                .stream().anyMatch(each -> ExtensionFields.checksum(each) != checksum.getAsLong());
    }
}
