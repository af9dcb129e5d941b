package io.kvasir.replication.ratis.leader;

import io.kvasir.replication.progress.FollowerReport;
import io.kvasir.replication.progress.Progress;
import io.kvasir.replication.progress.Progress.Observation;
import io.kvasir.replication.progress.Progress.State;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.impl.Roles;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The driver of one follower's [Progress] on the leader. Only the appender's thread changes it.
///
/// A follower that is behind needs old entries, or a snapshot if the leader has purged them.
/// [Progress] is the state machine that decides between those, but it has no effects. This class
/// gives it the current facts about the log and the follower, and carries out its decisions:
///
/// - It records the follower's *hold*, a lease that keeps the entries that the follower still needs
///   from being purged.
/// - It sends *snapshot notifications*. These carry no data. They make the follower fetch a
///   snapshot, and its responses say when that is installed.
/// - It lets Ratis make a new member a voter once that has caught up.
///
/// Example: a follower returns with entries up to 100, and the leader's log starts at 500. The
/// follower is notified, and fetches a snapshot at index 900. A hold keeps the later entries
/// meanwhile. When the follower reports the snapshot as installed, sending continues at 901.
final class CatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(StreamLogAppender.class);

    /// After this long without a response, a follower counts as silent.
    static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StreamLogAppender appender;
    private final FollowerTap tap;
    private final FollowerTaps taps;
    private final SnapshotNotifier notifier;
    private volatile Progress progress;

    /// Whether a snapshot notification has had its final response.
    private boolean notified;

    CatchUp(StreamLogAppender appender, FollowerTap tap, FollowerTaps taps, long timeoutNanos) {
        this.appender = appender;
        this.tap = tap;
        this.taps = taps;
        FollowerInfo follower = appender.getFollower();
        this.notifier = new SnapshotNotifier(follower, taps.connections(), timeoutNanos);
        this.progress = taps.holds().resumed(follower.getId().toString());
    }

    Progress progress() {
        return progress;
    }

    /// Observes the follower and the log, and takes the next step of [Progress].
    Observation advance() {
        long now = System.nanoTime();
        FollowerInfo follower = appender.getFollower();
        RaftLog log = appender.getRaftLog();
        long committed = appender.getRaftLog().getLastCommittedIndex();
        if (appender.isJoining()) {
            // A new member may already have the whole log from an earlier attempt to add it. An
            // idle group sends no entry that would confirm this, so take the match index from the
            // commit index that the member reports.
            var _ = follower.updateMatchIndex(Math.min(follower.getCommitIndex(), committed));
        }
        long next = follower.getNextIndex();
        FollowerReport report = tap.report();
        Observation seen =
                new Observation(
                        log.getStartIndex(),
                        committed,
                        follower.getMatchIndex(),
                        logReaches(next),
                        now - tap.contactNanos() < SILENT_NANOS,
                        report.isLowOnSpace() && !taps.carryQuorum(appender.getServer(), now),
                        bytes -> CachedEntries.exceed(log, next, committed, bytes),
                        report);
        Progress before = progress;
        progress = before.next(seen, now, taps.stallNanos());
        if (!progress.hold().equals(before.hold())) {
            taps.holds().update(follower.getId().toString(), progress);
        }
        if (appender.isJoining()
                && progress.state() == State.REPLICATE
                && !follower.hasAttemptedToInstallSnapshot()) {
            // Ratis makes a new member a voter only if this flag is set, even if it needed no
            // snapshot.
            follower.setAttemptedToInstallSnapshot();
            tap.onFollowerSuccessAppendEntries(follower);
        }
        return seen;
    }

    private boolean logReaches(long next) {
        if (next <= RaftLog.LEAST_VALID_LOG_INDEX && appender.isJoining() && !notified) {
            // An empty replica learns the group's members from a notification.
            return false;
        }
        long first = appender.getRaftLog().getStartIndex();
        return next >= appender.getRaftLog().getNextIndex()
                || (first >= 0 && next > first)
                || (next == first
                        && (next == RaftLog.LEAST_VALID_LOG_INDEX
                                || appender.getPrevious(next) != null
                                || (notified
                                        && next == appender.getFollower().getSnapshotIndex() + 1)));
    }

    /// Sends a snapshot notification if the observation calls for one, and waits for the response.
    void notifyIfDue(Observation seen) throws InterruptedException {
        // A leader that is being removed sends no snapshot, because a follower would not find it
        // among the members. Its successor does.
        if (progress.notifies(seen) && Roles.isMember(appender.getServer())) {
            notifier.send(() -> appender.newInstallSnapshotNotificationRequest(firstEntry()))
                    .ifPresent(this::onInstallResponse);
            var _ = advance();
        }
    }

    /// The log's first entry, or its next one if it is empty.
    private TermIndex firstEntry() {
        RaftLog log = appender.getRaftLog();
        TermIndex first = log.getTermIndex(log.getStartIndex());
        return first != null
                ? first
                : TermIndex.valueOf(
                        appender.getServer().getInfo().getCurrentTerm(), log.getNextIndex());
    }

    private void onInstallResponse(InstallSnapshotReplyProto reply) {
        if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
            tap.onInstallResponse(reply);
        }
        switch (reply.getResult()) {
            case SUCCESS, SNAPSHOT_UNAVAILABLE -> notified = true;
            case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> installed(reply.getSnapshotIndex());
            case NOT_LEADER -> appender.onFollowerTerm(reply.getTerm());
            case IN_PROGRESS -> {}
            default ->
                    LOG.warn(
                            "{}: unexpected response to a snapshot notification: {}",
                            appender,
                            reply.getResult());
        }
    }

    private void installed(long index) {
        appender.sender().continueAfter(index);
        notified = true;
        LOG.info("{}: the follower installed a snapshot at index {}", appender, index);
        appender.getLeaderState().onFollowerCommitIndex(appender.getFollower(), index);
    }
}
