package io.kvasir.replication.ratis;

import io.kvasir.model.Bytes;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.storage.ConfigurationFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Configurations;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/// The membership that belongs to a replica's state.
///
/// A *configuration* is a log entry that names the group's members. Like any other entry, it is
/// purged in time, or skipped by a snapshot, so the members must be stored with the state.
/// Otherwise a replica could restart with outdated members, and form a second quorum with them. For
/// example, if a cluster grew from one machine, that machine alone is a quorum of the initial
/// members.
///
/// The state machine makes its state durable at times of its own, and a crash takes it back to the
/// last of them. So this class keeps a short *history* with one *record* for each recently
/// committed configuration, by log index. A replica starts with the last record at or before its
/// state's index. The invariant is:
///
/// **A configuration is durable in the history before the state passes its index**, whether by
/// applying the entry or by installing a snapshot. A record that is ahead of the state is harmless.
///
/// Example: the state is at index 20, with the record {a} of index 0. A snapshot at 90 brings the
/// record {a, b, c} of index 55, which is saved first. If the replica crashes before the snapshot
/// is durable, it starts at 20 with {a}, and its log has whatever it knew beyond that. If it
/// crashes afterwards, it starts at 90 with {a, b, c}.
///
/// Releases up to 0.5.0 stored only the newest configuration that they had seen, which may come
/// from a leader's notification of a snapshot. Such a configuration is *assumed* for the state, and
/// marked by the term 0. It may be later than the state's own, which is safe: a majority of those
/// members has the entries that the replica lacks, and will not elect it.
final class AppliedMembers {
    /// The number of older records that are kept besides the one for the durable state. A snapshot
    /// that was begun just before a flush needs the members at its own, earlier index.
    private static final int SPARE_RECORDS = 4;

    private static final long ASSUMED = 0;

    private final ConfigurationFile file;
    private final FileOwnership ownership;
    private final LogEntryProto initial;
    private final long base;
    private long openedIndex;

    /// The configurations by log index. The map is replaced and never changed, so that senders of
    /// snapshots can read it without the lock, which is held during disk writes.
    private volatile NavigableMap<Long, LogEntryProto> history = new TreeMap<>();

    private @Nullable Configurations configurations;

    /// @param initialMembers empty for a replica that joined later, or has installed a snapshot
    /// @param base the index up to which the state came from a seed or a snapshot
    AppliedMembers(
            ConfigurationFile file,
            FileOwnership ownership,
            List<Member> initialMembers,
            long base) {
        this.base = base;
        this.file = file;
        this.ownership = ownership;
        this.initial =
                LogEntryProto.newBuilder()
                        .setIndex(RaftLog.INVALID_LOG_INDEX)
                        .setConfigurationEntry(
                                RaftConfigurationProto.newBuilder()
                                        .addAllPeers(
                                                ProtoUtils.toRaftPeerProtos(
                                                        RatisNames.peers(initialMembers))))
                        .build();
    }

    /// Loads the history, and gives Ratis the state's configuration. Call before the log is opened.
    synchronized Configurations open(RaftServer.Division replica, LogPosition state) {
        long index = state.index() == 0 ? RaftLog.INVALID_LOG_INDEX : state.index();
        NavigableMap<Long, LogEntryProto> stored = new TreeMap<>();
        file.read()
                .ifPresent(content -> {
                    if (!content.plain()) {
                        content.entries().forEach(entry -> stored.put(entry.getIndex(), entry));
                    } else if (index > 0) {
                        LogEntryProto last = content.entries().getLast();
                        long at = Math.min(last.getIndex(), index);
                        stored.put(at, last.toBuilder().setTerm(ASSUMED).setIndex(at).build());
                    }
                });
        history = stored;
        openedIndex = index;
        // Drop the assumed records that are ahead of the state. Release 0.6.0 saved each for a
        // snapshot whose installation a crash interrupted.
        NavigableMap<Long, LogEntryProto> confirmed = new TreeMap<>(stored);
        confirmed.tailMap(index, false).values().removeIf(entry -> entry.getTerm() == ASSUMED);
        save(confirmed);
        configurations = Configurations.install(replica, at(index), index);
        return configurations;
    }

    /// Corrects an assumed record from the stored log. Releases up to 0.4.0 ignored a failure to
    /// write the file, so their log may have a later configuration that the state has passed.
    synchronized void loaded(LogEntryProto entry) {
        LogEntryProto known = at(openedIndex);
        if (known.getTerm() == ASSUMED
                && entry.getIndex() > Math.max(known.getIndex(), base)
                && entry.getIndex() <= openedIndex) {
            NavigableMap<Long, LogEntryProto> next = new TreeMap<>(history);
            next.put(entry.getIndex(), entry.toBuilder().setTerm(ASSUMED).build());
            save(next);
            use(openedIndex);
        }
    }

    private LogEntryProto at(long index) {
        Map.Entry<Long, LogEntryProto> record = history.floorEntry(index);
        return record == null ? initial : record.getValue();
    }

    /// The checksummed membership for a snapshot at this index; empty if it is unknown.
    Bytes encodedAt(long index) {
        LogEntryProto entry = at(index);
        if (entry.getConfigurationEntry().getPeersCount() == 0
                || (entry.getIndex() < 0 && index > base)) {
            return Bytes.EMPTY;
        }
        // The initial members of a split's child come with its seed, not from a log entry. They
        // have no index, so they are sent with the snapshot's.
        LogEntryProto sent =
                entry.getIndex() < 0 ? entry.toBuilder().setIndex(index).build() : entry;
        return Bytes.ofOwned(ConfigurationFile.encode(List.of(sent)));
    }

    /// Saves a committed configuration. Call before its entry counts as applied.
    ///
    /// @param durableIndex the state that a crash would return to
    synchronized void applying(LogEntryProto entry, long durableIndex) {
        NavigableMap<Long, LogEntryProto> next = new TreeMap<>(history);
        // Write only if the entry is new. After a restart it is applied again, and that must work
        // without a write to the disk.
        if (!entry.equals(next.put(entry.getIndex(), entry))) {
            while (next.headMap(durableIndex, true).size() > 1 + SPARE_RECORDS) {
                next.pollFirstEntry();
            }
            save(next);
        }
        use(entry.getIndex());
    }

    /// Saves the membership of a snapshot that is about to replace the state.
    ///
    /// @throws IOException if it is corrupt or missing, or if the replica was removed
    synchronized void arrived(LogPosition snapshot, Bytes membership) throws IOException {
        if (membership.length() == 0) {
            throw new IOException("the snapshot at " + snapshot + " came without its members");
        }
        LogEntryProto entry = ConfigurationFile.decode(membership.array()).entries().getLast();
        NavigableMap<Long, LogEntryProto> next = new TreeMap<>(history);
        // The snapshot's configuration is the last one up to the snapshot's index, so any
        // record between the two is wrong and is dropped.
        next.subMap(entry.getIndex(), true, snapshot.index(), true).clear();
        next.put(entry.getIndex(), entry);
        save(next);
        ownership.require();
    }

    /// The snapshot has replaced the state.
    synchronized void installed(LogPosition snapshot) {

        use(snapshot.index());
    }

    private void use(long stateIndex) {
        Objects.requireNonNull(configurations).applied(at(stateIndex), stateIndex);
    }

    private void save(NavigableMap<Long, LogEntryProto> next) {
        if (!next.equals(history)) {
            ownership.ifOwned(() -> file.write(List.copyOf(next.values())));
            history = next;
        }
    }
}
