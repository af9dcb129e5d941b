package io.kvasir.replication.ratis;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.leader.DiskWatchdog;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import io.kvasir.replication.ratis.leader.Quorum;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderLog;
import org.apache.ratis.server.impl.Roles;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The judge of whether a replica is fit to lead: it is not while its disk stalls, or while it
/// replays its log. An unfit replica stands for election late, declines transfers, and gives up a
/// leadership if another replica can take it (decision 50).
final class Fitness {
    private static final Logger LOG = LoggerFactory.getLogger(Fitness.class);

    // More unapplied entries than these can take over a second to apply.
    private static final long BACKLOG_ENTRIES_MAX = 1024;
    private static final long BACKLOG_BYTES_MAX = 8 << 20;

    /// The pause between the empty entries that a leader appends to test its stalled disk. It
    /// bounds the load that they add if all disks are slow.
    private static final long PROBE_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    /// An id that no member has. The quorum computation counts the member that it is given as up to
    /// date. Passing this id instead of the leader's yields a quorum of followers alone.
    private static final RaftPeerId NOBODY = RaftPeerId.valueOf("nobody");

    private final GroupId group;
    private final ServerContext context;
    private final FollowerTaps followers;
    private final AtomicBoolean acting = new AtomicBoolean();

    /// Set by [#markUnfit], which the replica's owner calls if the state is corrupt.
    private volatile boolean marked;

    /// Confined to the timer thread.
    private @Nullable Term led;

    private static final class Term {
        final long number;
        final DiskWatchdog disk;
        long nextActionNanos;
        boolean resigned;

        /// The last time at which no change was removing the leader.
        long memberNanos;

        Term(long number, RatisConfig config, long nowNanos) {
            this.number = number;
            disk = new DiskWatchdog(config.electionTimeoutMax().toNanos());
            nextActionNanos = nowNanos;
            memberNanos = nowNanos;
        }
    }

    Fitness(GroupId group, ServerContext context, FollowerTaps followers) {
        this.group = group;
        this.context = context;
        this.followers = followers;
    }

    /// Never blocks.
    boolean isFit(RaftServer.Division replica) {
        return !marked && !isStalled() && !isReplaying(replica);
    }

    void markUnfit() {
        marked = true;
    }

    /// Whether a write to the disk has been running for an election timeout.
    boolean isStalled() {
        return Math.max(context.writer().busyNanos(), context.config().disk().stalledNanos())
                > context.config().electionTimeoutMin().toNanos();
    }

    /// Uncommitted entries count, because a restarted replica does not know the commit index.
    private static boolean isReplaying(RaftServer.Division replica) {
        long applied = replica.getStateMachine().getLastAppliedTermIndex().getIndex();
        long last = replica.getRaftLog().getFlushIndex();
        return last - applied > BACKLOG_ENTRIES_MAX
                || CachedEntries.exceed(replica.getRaftLog(), applied + 1, last, BACKLOG_BYTES_MAX);
    }

    /// Called by the timer thread while the replica leads. Never blocks.
    void tick(RaftServer.Division leader, long nowNanos) {
        long number = leader.getInfo().getCurrentTerm();
        Term term =
                led == null || led.number != number
                        ? new Term(number, context.config(), nowNanos)
                        : led;
        led = term;
        long last = CachedEntries.lastIndex(leader.getRaftLog());
        long synced = leader.getRaftLog().getFlushIndex();
        if (!term.resigned
                && term.disk.stepsDown(
                        last, synced, () -> replicated(leader, nowNanos), nowNanos)) {
            term.resigned = true;
            // Step down before logging, because the log message may block on the same disk.
            Roles.stepDown(leader);
            act(() ->
                    LOG.warn(
                            "{}: the disk hangs, and the followers' disks work; stepping down",
                            group));
        }
        resignIfRemovalStalls(leader, term, nowNanos);
        if (nowNanos - term.nextActionNanos < 0) {
            return;
        }
        if (leader.getInfo().isLeaderReady()) {
            if (synced >= last && isStalled()) {
                // The watchdog detects a hung disk by an entry that is not synced. Writes that are
                // stuck in a disk read append no entry, so append an empty one.
                term.nextActionNanos = nowNanos + PROBE_PAUSE_NANOS;
                act(() -> LeaderLog.appendNoOp(leader));
            }
        } else if (isReplaying(leader) && !successors(leader, last, nowNanos).isEmpty()) {
            term.nextActionNanos = nowNanos + context.config().electionTimeoutMin().toNanos();
            Campaign campaign = new Campaign(RatisNames.group(group), context, leader);
            act(() -> campaign.yieldToAny(successors(leader, last, nowNanos)));
        }
    }

    /// A leader that is being removed normally commits that at once, and stops. If it cannot, a
    /// follower may need a snapshot, which only a member can send. The others have its log by now,
    /// so one of them can win.
    private void resignIfRemovalStalls(RaftServer.Division leader, Term term, long nowNanos) {
        if (Roles.isMember(leader)) {
            term.memberNanos = nowNanos;
        } else if (!term.resigned
                && nowNanos - term.memberNanos
                        > 2 * context.config().electionTimeoutMax().toNanos()) {
            term.resigned = true;
            Roles.stepDown(leader);
        }
    }

    private long replicated(RaftServer.Division leader, long nowNanos) {
        return Quorum.reached(leader.getRaftConf(), NOBODY, peer -> matchIndex(peer, nowNanos));
    }

    private List<RaftPeerId> successors(RaftServer.Division leader, long last, long nowNanos) {
        return leader.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(peer -> matchIndex(peer, nowNanos) >= last)
                .toList();
    }

    /// Returns `Long.MIN_VALUE` for the leader, and for a follower that has stopped responding.
    private long matchIndex(RaftPeerId peer, long nowNanos) {
        long silentNanosMax = context.config().electionTimeoutMax().toNanos();
        return followers.of(
                peer,
                tap ->
                        nowNanos - tap.contactNanos() > silentNanosMax
                                ? Long.MIN_VALUE
                                : tap.matchIndex());
    }

    /// Runs an action that may block, unless the previous one still does.
    private void act(Runnable action) {
        if (acting.compareAndSet(false, true)) {
            context.blocking()
                    .execute(() -> {
                        try {
                            action.run();
                        } catch (IllegalStateException e) {
                            LOG.debug("{}: the leadership or the log has ended", group, e);
                        } finally {
                            acting.set(false);
                        }
                    });
        }
    }
}
