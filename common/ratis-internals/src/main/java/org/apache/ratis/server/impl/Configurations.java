package org.apache.ratis.server.impl;

import io.kvasir.replication.internals.PrivateMember;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/// The configuration that a replica uses for its quorums, derived from its state and its log alone.
/// A *configuration* is a log entry that names the group's members.
///
/// Raft's rule is simple: a replica uses the last configuration in its log, whether or not that is
/// committed. If the log has none beyond the applied state, it uses the one stored with that state.
/// Ratis keeps a separate list instead, and edits it on events that do not always match the log:
///
/// - It adds the configuration of a snapshot notification, and drops it again when entries arrive.
///   If that was the only one, it falls back to the group's initial members.
/// - When it receives an entry again, it drops all later configurations, although the log keeps
///   them.
/// - When a new leader's entries replace old ones, it adds the configuration among the new entries
///   first, and then drops it together with those of the old entries.
///
/// Each leaves the replica with earlier members, which can form a second quorum. This class ignores
/// Ratis's edits. Only the log and the state machine change it, so these invariants hold:
///
/// - `applied` is committed, and is never removed. It is replaced only by a later one.
/// - `logged` has exactly the configuration entries that the log has after the state.
///
/// Example: the state is at index 40 with the members {a, b, c}, and the log has an uncommitted
/// change to {a, b} at 45. The replica uses {a, b}. A new leader overwrites entry 45, and the
/// replica uses {a, b, c} again, however the group began.
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // the overrides use only volatile fields
public final class Configurations extends ConfigurationManager {
    private final RaftServerImpl replica;
    private final NavigableMap<Long, RaftConfigurationImpl> logged = new TreeMap<>();

    /// The configuration as of `appliedIndex`.
    private RaftConfigurationImpl applied;

    private long appliedIndex;
    private volatile RaftConfigurationImpl current;
    private volatile @Nullable RaftPeer self;

    private Configurations(
            RaftServerImpl replica, RaftConfigurationImpl applied, long appliedIndex) {
        super(replica.getId(), applied);
        this.replica = replica;
        this.applied = applied;
        this.appliedIndex = appliedIndex;
        this.current = applied;
    }

    /// Replaces Ratis's list. Call before the replica opens its log.
    ///
    /// @param applied the configuration of the state; that of a new group has the initial members
    ///   and a negative index
    /// @param appliedIndex the index of the state; negative if it is empty
    public static Configurations install(
            RaftServer.Division replica, LogEntryProto applied, long appliedIndex) {
        RaftServerImpl server = (RaftServerImpl) replica;
        RaftConfigurationImpl first =
                applied.getIndex() < 0
                        ? RaftConfigurationImpl.newBuilder()
                                .setConf(
                                        ProtoUtils.toRaftPeers(
                                                applied.getConfigurationEntry().getPeersList()))
                                .build()
                        : decode(applied);
        Configurations configurations = new Configurations(server, first, appliedIndex);
        configurations.update();
        PrivateMember.REPLICA_CONFIGURATIONS.set(server.getState(), configurations);
        return configurations;
    }

    private static RaftConfigurationImpl decode(LogEntryProto entry) {
        return (RaftConfigurationImpl) LogProtoUtils.toRaftConfiguration(entry);
    }

    /// Records that the state has reached an index, through an entry or a snapshot.
    ///
    /// @param configuration the last configuration up to that index
    public synchronized void applied(LogEntryProto configuration, long index) {
        applied = decode(configuration);
        appliedIndex = index;
        logged.headMap(index, true).clear();
        update();
    }

    /// Records that the log has these consecutive entries. Any of them may be a repetition.
    ///
    /// @param nextIndex the log's next index. If the entries have replaced others, it follows them
    public synchronized void appended(List<LogEntryProto> entries, long nextIndex) {
        if (logged.isEmpty() && !hasConfiguration(entries)) {
            return;
        }
        logged.subMap(entries.getFirst().getIndex(), true, entries.getLast().getIndex(), true)
                .clear();
        for (LogEntryProto entry : entries) {
            if (entry.hasConfigurationEntry() && entry.getIndex() > appliedIndex) {
                logged.put(entry.getIndex(), decode(entry));
            }
        }
        truncated(nextIndex);
    }

    private static boolean hasConfiguration(List<LogEntryProto> entries) {
        for (LogEntryProto entry : entries) {
            if (entry.hasConfigurationEntry()) {
                return true;
            }
        }
        return false;
    }

    /// Records that the log has no entry from this index on.
    public synchronized void truncated(long nextIndex) {
        logged.tailMap(nextIndex, true).clear();
        update();
    }

    private void update() {
        RaftConfigurationImpl latest = logged.isEmpty() ? applied : logged.lastEntry().getValue();
        // The transport must know a member before an election can ask for its vote.
        replica.getServerRpc().addRaftPeers(latest.getAllPeers());
        if (!latest.equals(current)) {
            current = latest;
        }
        RaftPeer member = latest.getPeer(replica.getId());
        if (member != null) {
            self = member;
        }
    }

    /// The configuration for a new leader's first entry: the current one, also if that is joint.
    /// Ratis would take only its new members. Those could then commit alone, while the old members,
    /// who may never have seen the change, elect a leader of their own.
    public RaftConfiguration repeatedAt(long index) {
        return decode(LogProtoUtils.toLogEntryProto(current, null, index));
    }

    /// Returns the replica as a member; null if no configuration has had it since its start.
    public static @Nullable RaftPeer self(RaftServer.Division replica) {
        return ((RaftServerImpl) replica).getState().getCurrentPeer();
    }

    @Override
    RaftConfigurationImpl getCurrent() {
        return current;
    }

    @Override
    @SuppressWarnings("NullAway") // Ratis's own is null too until the replica is a member
    @Nullable RaftPeer getCurrentPeer() {
        return self;
    }

    @Override
    void addConfiguration(RaftConfiguration ignored) {}

    @Override
    void removeConfigurations(long ignored) {}

    @Override
    public synchronized String toString() {
        return applied + ", then " + logged.values();
    }
}
