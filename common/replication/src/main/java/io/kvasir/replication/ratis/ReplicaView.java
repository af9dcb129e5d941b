package io.kvasir.replication.ratis;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.FollowerProgress;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.leader.FollowerTap;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import io.kvasir.replication.ratis.leader.LeadershipTracker;
import io.kvasir.replication.ratis.leader.Quorum;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Configurations;
import org.jspecify.annotations.Nullable;

/// A read-only view of one replica: its leader, role, progress and time since the last contact. A
/// null replica is one that is not open yet or has stopped.
final class ReplicaView {
    private final RaftPeerId self;
    private final LeadershipTracker leadership;
    private final FollowerTaps followers;
    private final FlushSchedule flush;
    private final EffectiveMembers members = new EffectiveMembers();

    /// The last time that a leader was known; initially the creation time.
    private volatile long leaderKnownNanos = System.nanoTime();

    ReplicaView(
            RaftPeerId self,
            LeadershipTracker leadership,
            FollowerTaps followers,
            FlushSchedule flush) {
        this.self = self;
        this.leadership = leadership;
        this.followers = followers;
        this.flush = flush;
    }

    void leaderIsKnown(long nowNanos) {
        leaderKnownNanos = nowNanos;
    }

    Leadership leadership(RaftServer.@Nullable Division replica) {
        if (replica == null) {
            return new Leadership(0, Optional.empty(), false);
        }
        DivisionInfo info = replica.getInfo();
        long term = info.getCurrentTerm();
        Optional<ReplicaId> leader =
                Optional.ofNullable(info.getLeaderId()).map(RatisNames::replica);
        return new Leadership(term, leader, readyTerm(replica) == term && term != 0);
    }

    /// The term in which it is the leader and has applied all entries of earlier terms; otherwise
    /// 0.
    long readyTerm(RaftServer.Division replica) {
        long term = leadership.readyTerm();
        DivisionInfo info = replica.getInfo();
        return term != 0 && info.isLeader() && info.getCurrentTerm() == term ? term : 0;
    }

    ReplicaStatus status(RaftServer.@Nullable Division replica, long appliedIndex) {
        if (replica == null) {
            return new ReplicaStatus(
                    leadership(null),
                    ReplicaStatus.Role.STOPPED,
                    flush.durableIndex(),
                    appliedIndex,
                    List.of(),
                    new LinkedHashMap<>(),
                    Long.MAX_VALUE);
        }
        RaftConfiguration configuration = replica.getRaftConf();
        ReplicaStatus.Role role = role(replica, configuration);
        long committed = Math.max(0, replica.getRaftLog().getLastCommittedIndex());
        EffectiveMembers.Members known =
                members.of(
                        configuration,
                        configuration.getLogEntryIndex() <= committed,
                        Configurations.self(replica));
        return new ReplicaStatus(
                leadership(replica),
                role,
                committed,
                appliedIndex,
                known.all(),
                role == ReplicaStatus.Role.LEADER
                        ? progress(known.joined())
                        : new LinkedHashMap<>(),
                contactAge(replica, role));
    }

    private SequencedMap<ReplicaId, FollowerProgress> progress(List<Member> joined) {
        SequencedMap<ReplicaId, FollowerProgress> progress = new LinkedHashMap<>();
        long now = System.nanoTime();
        for (var follower : followers.live().entrySet()) {
            ReplicaId id = RatisNames.replica(follower.getKey());
            FollowerTap tap = follower.getValue();
            progress.put(
                    id,
                    new FollowerProgress(
                            Math.max(0, tap.matchIndex()),
                            now - tap.contactNanos(),
                            joined.stream().map(Member::replica).noneMatch(id::equals),
                            tap.disk()));
        }
        return progress;
    }

    private ReplicaStatus.Role role(RaftServer.Division replica, RaftConfiguration configuration) {
        if (configuration.getPeer(self) == null) {
            return ReplicaStatus.Role.LEARNER;
        }
        return switch (replica.getInfo().getCurrentRole()) {
            case LEADER -> ReplicaStatus.Role.LEADER;
            case CANDIDATE -> ReplicaStatus.Role.CANDIDATE;
            case FOLLOWER -> ReplicaStatus.Role.FOLLOWER;
            default -> ReplicaStatus.Role.LEARNER;
        };
    }

    private long contactAge(RaftServer.Division replica, ReplicaStatus.Role role) {
        return switch (role) {
            case LEADER -> silentNanos(replica, System.nanoTime());
            case FOLLOWER ->
                    replica.getInfo().getLeaderId() == null
                            ? System.nanoTime() - leaderKnownNanos
                            : TimeUnit.MILLISECONDS.toNanos(
                                    replica.getInfo()
                                            .getRoleInfoProto()
                                            .getFollowerInfo()
                                            .getLeaderInfo()
                                            .getLastRpcElapsedTimeMs());
            case CANDIDATE -> System.nanoTime() - leaderKnownNanos;
            case LEARNER, STOPPED -> Long.MAX_VALUE;
        };
    }

    /// On a leader: the time since a majority responded, or since it became the leader.
    long silentNanos(RaftServer.Division replica, long nowNanos) {
        // Nano times have no origin, so compare ages, negated so that larger means later.
        long latest =
                Quorum.reached(
                        replica.getRaftConf(),
                        self,
                        peer -> followers.of(peer, tap -> tap.contactNanos() - nowNanos));
        return latest >= 0 ? 0 : latest == Long.MIN_VALUE ? Long.MAX_VALUE : -latest;
    }
}
