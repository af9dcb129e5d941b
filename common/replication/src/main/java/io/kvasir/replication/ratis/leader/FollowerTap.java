package io.kvasir.replication.ratis.leader;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.progress.FollowerReport;
import io.kvasir.replication.ratis.transport.ExtensionFields;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// An observer between one log appender and its leadership. It records the ReadIndex round of each
/// request, and the time and round of the follower's responses. Each appender has its own tap; a
/// restarted appender is a new one, with its own call ids.
public final class FollowerTap implements LeaderState {
    /// The limit on rounds tracked for in-flight requests. Dropping one only loses its
    /// confirmation.
    private static final int ROUNDS_MAX = 1024;

    private static final long ANSWER_POLL_NANOS = 2_000_000;

    /// Ratis numbers an appender's calls from 0, so this id is never in use.
    public static final long HEARTBEAT_CALL = Long.MAX_VALUE;

    private record SentRound(long firstCallId, long round) {}

    private final LeaderState leadership;
    private final FollowerInfo follower;
    private final FollowerTaps taps;
    private final AppendRequests requests;
    private final long createdNanos;

    /// The index of the term's first entry, if this tap was created with the leadership; otherwise
    /// 0.
    private final long termStartIndex;

    private final ArrayDeque<SentRound> sent = new ArrayDeque<>();
    private final AtomicLong queriedRound = new AtomicLong(-1);
    private volatile @Nullable StreamLogAppender appender;
    private volatile long sentRound = -1;
    private volatile long ackedRound = -1;
    private volatile long confirmedRound = -1;
    private volatile long contactNanos;
    private volatile boolean heartbeatPending;
    private volatile FollowerReport report = FollowerReport.NONE;

    public FollowerTap(
            RaftServer.Division replica,
            LeaderState leadership,
            FollowerInfo follower,
            FollowerTaps taps,
            long nowNanos) {
        this.requests = new AppendRequests(replica, leadership, follower);
        this.leadership = leadership;
        this.follower = follower;
        this.taps = taps;
        this.createdNanos = nowNanos;
        this.termStartIndex = follower.getNextIndex();
        this.contactNanos = nowNanos;
    }

    public void attach(StreamLogAppender owner) {
        appender = owner;
    }

    @Nullable StreamLogAppender appender() {
        return appender;
    }

    public RaftPeerId peer() {
        return follower.getId();
    }

    LeaderState leadership() {
        return leadership;
    }

    /// The highest round with a request that the follower responded to without knowing a later
    /// leader.
    public long confirmedRound() {
        return Math.max(ackedRound, confirmedRound);
    }

    /// Records that the caller sends a term query for this round.
    ///
    /// @return false if none is needed, because there was one for this round or a later one
    public boolean beginQuery(long round) {
        return queriedRound.getAndAccumulate(round, Math::max) < round;
    }

    /// Records that a term query of this round returned a term no later than the leader's.
    public void confirmed(long round) {
        confirmedRound = Math.max(confirmedRound, round);
        taps.onResponse(this);
    }

    public RaftPeer address() {
        return follower.getPeer();
    }

    /// The time of the follower's last response, or of this tap's creation if there was none.
    public long contactNanos() {
        return contactNanos;
    }

    /// Records a response to a snapshot notification from a follower that knows no later leader. It
    /// may respond to nothing else while it installs.
    void onInstallResponse(InstallSnapshotReplyProto reply) {
        contactNanos = System.nanoTime();
        report = ExtensionFields.report(reply);
    }

    FollowerReport report() {
        return report;
    }

    public DiskPressure disk() {
        return report.disk();
    }

    public boolean isFull() {
        return disk().isAtLeast(DiskPressure.FULL);
    }

    public long matchIndex() {
        return follower.getMatchIndex();
    }

    /// Whether the follower has yet to report that an entry of this term is committed. Once it
    /// knows that, it also knows which entries of earlier terms have committed. False once the
    /// leadership is older than `waitNanos`.
    public boolean awaitsFirstCommit(long nowNanos, long waitNanos) {
        return follower.getCommitIndex() < termStartIndex && nowNanos - createdNanos < waitNanos;
    }

    /// Triggers a heartbeat, unless a request of this round is already in flight.
    void demand(long round, boolean again) {
        LogAppender running = appender;
        if (running != null && confirmedRound() < round && (again || sentRound < round)) {
            running.triggerHeartbeat();
        }
    }

    /// Sends a heartbeat, and blocks until the follower responds to anything or the time is over.
    public boolean answers(Duration within) {
        long begun = System.nanoTime();
        demand(Long.MAX_VALUE, true);
        while (contactNanos - begun <= 0 && System.nanoTime() - begun < within.toNanos()) {
            LockSupport.parkNanos(ANSWER_POLL_NANOS);
        }
        return contactNanos - begun > 0;
    }

    void closed() {
        taps.remove(this);
    }

    /// Whether a response is outstanding: to a ReadIndex request, or to a coalesced heartbeat sent
    /// since the follower's last response.
    boolean awaitsResponse() {
        return heartbeatPending || ackedRound < sentRound;
    }

    /// A heartbeat outside the appender's stream. It uses none of the appender's call ids, and its
    /// response confirms no ReadIndex round.
    AppendEntriesRequestProto newHeartbeat(TermIndex last) {
        heartbeatPending = true;
        return leadership.newAppendEntriesRequestProto(follower, List.of(), last, HEARTBEAT_CALL);
    }

    /// @see AppendRequests#commitNotice
    @Nullable AppendEntriesRequestProto newCommitNotice(TermIndex committed) {
        AppendEntriesRequestProto notice = requests.commitNotice(committed);
        return notice == null ? null : withHold(notice);
    }

    /// A request without the hold would end it on the follower.
    private AppendEntriesRequestProto withHold(AppendEntriesRequestProto request) {
        long now = System.nanoTime();
        return ExtensionFields.withHold(request, taps.holds().oldest(now), now);
    }

    void heartbeatTaken(AppendEntriesReplyProto reply) {
        report = ExtensionFields.report(reply);
        heartbeatPending = false;
        contactNanos = System.nanoTime();
        onFollowerCommitIndex(follower, reply.getFollowerCommit());
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequestProto(
            FollowerInfo to,
            List<LogEntryProto> entries,
            @Nullable TermIndex previous,
            long callId) {
        long round = taps.round();
        synchronized (sent) {
            if (sentRound < round) {
                sent.addLast(new SentRound(callId, round));
                sentRound = round;
                if (sent.size() > ROUNDS_MAX) {
                    sent.removeFirst();
                }
            }
        }
        return withHold(requests.of(entries, previous, callId));
    }

    @Override
    public void onAppendEntriesReply(LogAppender from, AppendEntriesReplyProto reply) {
        report = ExtensionFields.report(reply);
        leadership.onAppendEntriesReply(from, reply);
        AppendResult result = reply.getResult();
        // INCONSISTENCY concerns only the log: the follower accepts this leader and term.
        if (result == AppendResult.SUCCESS || result == AppendResult.INCONSISTENCY) {
            contactNanos = System.nanoTime();
            heartbeatPending = false;
            acked(reply.getServerReply().getCallId());
            taps.onResponse(this);
        }
    }

    private void acked(long callId) {
        synchronized (sent) {
            SentRound reached = null;
            while (!sent.isEmpty() && sent.getFirst().firstCallId() <= callId) {
                reached = sent.removeFirst();
            }
            if (reached != null) {
                ackedRound = Math.max(ackedRound, reached.round());
            }
        }
    }

    @Override
    public void restart(LogAppender stopped) {
        leadership.restart(stopped);
    }

    @Override
    public void checkHealth(FollowerInfo of) {
        leadership.checkHealth(of);
    }

    @Override
    public boolean onFollowerTerm(FollowerInfo from, long followerTerm) {
        return leadership.onFollowerTerm(from, followerTerm);
    }

    /// Skips Ratis's notification of clients that watch the log, because there are none.
    @Override
    public void onFollowerCommitIndex(FollowerInfo from, long commitIndex) {
        from.updateCommitIndex(commitIndex);
    }

    @Override
    public void onFollowerSuccessAppendEntries(FollowerInfo from) {
        if (leadership.isFollowerBootstrapping(from)) {
            leadership.onFollowerSuccessAppendEntries(from);
        } else {
            taps.appended(from);
        }
    }

    @Override
    public boolean isFollowerBootstrapping(FollowerInfo of) {
        return leadership.isFollowerBootstrapping(of);
    }
}
