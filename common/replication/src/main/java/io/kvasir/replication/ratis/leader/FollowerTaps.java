package io.kvasir.replication.ratis.leader;

import io.kvasir.replication.Member;
import io.kvasir.replication.progress.LogHolds;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.storage.EntryMemory;
import io.kvasir.replication.ratis.storage.LogReader;
import io.kvasir.replication.ratis.transport.LogConnections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.jspecify.annotations.Nullable;

/// The taps of a group's current leadership, one per running appender.
@SuppressWarnings("ReferenceEquality") // taps and leaderships are compared by identity
public final class FollowerTaps {
    private final LongSupplier round;
    private final Runnable onResponse;
    private final Consumer<FollowerInfo> onAppended;
    private final LogConnections connections;
    private final LogReader reader;
    private final EntryMemory memory;
    private final long stallNanos;
    private final LogHolds holds = new LogHolds();
    private @Nullable LeaderState leadership;
    private volatile Map<RaftPeerId, FollowerTap> live = Map.of();

    /// @param round the ReadIndex round that a new request belongs to
    /// @param onResponse runs after each response from a live follower
    /// @param onAppended called when a member's match index advances
    /// @param stallNanos how long a hold on the log lasts without progress
    public FollowerTaps(
            LongSupplier round,
            Runnable onResponse,
            Consumer<FollowerInfo> onAppended,
            LogConnections connections,
            LogReader reader,
            EntryMemory memory,
            long stallNanos) {
        this.round = round;
        this.onResponse = onResponse;
        this.onAppended = onAppended;
        this.connections = connections;
        this.reader = reader;
        this.memory = memory;
        this.stallNanos = stallNanos;
    }

    /// The connections that appenders use to reach their followers.
    public LogConnections connections() {
        return connections;
    }

    public LogReader reader() {
        return reader;
    }

    public EntryMemory memory() {
        return memory;
    }

    public LogHolds holds() {
        return holds;
    }

    long stallNanos() {
        return stallNanos;
    }

    long round() {
        return round.getAsLong();
    }

    /// A tap of a new leadership discards all taps of the previous one.
    public synchronized void add(FollowerTap tap) {
        Map<RaftPeerId, FollowerTap> next = new TreeMap<>(FollowerTaps::byName);
        if (tap.leadership() == leadership) {
            next.putAll(live);
        }
        leadership = tap.leadership();
        next.put(tap.peer(), tap);
        live = next;
    }

    synchronized void remove(FollowerTap tap) {
        if (live.get(tap.peer()) == tap) {
            Map<RaftPeerId, FollowerTap> next = new TreeMap<>(FollowerTaps::byName);
            next.putAll(live);
            next.remove(tap.peer());
            live = next;
        }
    }

    public synchronized void clear() {
        leadership = null;
        live = Map.of();
    }

    void onResponse(FollowerTap tap) {
        if (live.get(tap.peer()) == tap) {
            onResponse.run();
        }
    }

    void appended(FollowerInfo follower) {
        onAppended.accept(follower);
    }

    /// Returns `Long.MIN_VALUE` for a follower without a running appender.
    public long of(RaftPeerId peer, ToLongFunction<FollowerTap> value) {
        FollowerTap tap = live.get(peer);
        return tap == null ? Long.MIN_VALUE : value.applyAsLong(tap);
    }

    public void demand(long wanted, boolean again) {
        for (FollowerTap tap : live.values()) {
            tap.demand(wanted, again);
        }
    }

    /// Reports the commit index to the followers that have yet to learn it. Never blocks.
    public void announceCommit() {
        for (FollowerTap tap : live.values()) {
            StreamLogAppender appender = tap.appender();
            if (appender != null) {
                appender.notices().sendIfDue();
            }
        }
    }

    /// Whether the voters that have disk space and keep up form a quorum with the leader.
    boolean carryQuorum(RaftServer.Division leader, long nowNanos) {
        ToLongFunction<FollowerTap> carries =
                tap -> {
                    StreamLogAppender its = tap.appender();
                    return its != null && its.carriesQuorum(nowNanos) ? 1 : 0;
                };
        return Quorum.reached(leader.getRaftConf(), leader.getId(), peer -> of(peer, carries)) > 0;
    }

    /// Whether a majority of the members after a change would be able to vote. An empty replica of
    /// a split's child cannot vote. A change whose majority depends on such a replica could neither
    /// commit nor be undone by an election. A new member counts as able, because it catches up
    /// before the change enters the log.
    public boolean haveQuorumIn(List<Member> members, RaftServer.Division leader) {
        ToLongFunction<RaftPeerId> matchIndex =
                peer ->
                        leader.getRaftConf().getPeer(peer) == null
                                ? 0
                                : of(peer, FollowerTap::matchIndex);
        return Quorum.majority(RatisNames.peers(members), leader.getId(), matchIndex) >= 0;
    }

    /// Whether a new member has recently received snapshot data, or gained on the leader.
    public boolean isJoinProgressing(long nowNanos) {
        return appenders()
                .anyMatch(each -> each.isJoining() && each.progress().hold().isActive(nowNanos));
    }

    /// The last index that all followers have; `Long.MAX_VALUE` if there are none.
    public long replicated() {
        long last = Long.MAX_VALUE;
        for (FollowerTap tap : live.values()) {
            StreamLogAppender appender = tap.appender();
            if (appender != null) {
                last = Math.min(last, appender.getFollower().getMatchIndex());
            }
        }
        return last;
    }

    public Stream<StreamLogAppender> appenders() {
        return live.values().stream().map(FollowerTap::appender).filter(Objects::nonNull);
    }

    /// The taps, sorted by peer id.
    public Map<RaftPeerId, FollowerTap> live() {
        return live;
    }

    private static int byName(RaftPeerId one, RaftPeerId other) {
        return one.toString().compareTo(other.toString());
    }
}
