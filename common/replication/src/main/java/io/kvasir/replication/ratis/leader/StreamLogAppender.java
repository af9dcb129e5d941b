package io.kvasir.replication.ratis.leader;

import io.kvasir.replication.progress.Hold;
import io.kvasir.replication.progress.Progress;
import io.kvasir.replication.progress.Progress.Observation;
import io.kvasir.replication.progress.Progress.State;
import io.kvasir.replication.ratis.transport.LogConnections;
import java.io.IOException;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.Staging;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.SharedLog;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// The sender of a leader's log to one follower (decision 25).
///
/// Waking a thread for every entry would add latency and CPU time to each write. But the threads
/// that append entries or serve the network must not block. The work is therefore divided:
///
/// - The thread that appends an entry also sends it, if the follower is caught up ([#isSteady]) and
///   sending needs no wait. Otherwise it wakes the appender's thread.
/// - The thread that commits an entry, or receives a later acknowledgement of it, sends the
///   [CommitNotices].
/// - Network threads handle the responses, and [#defer] whatever may block.
/// - The appender's own thread does the work that may block. It sends due heartbeats and snapshot
///   notifications, reads entries that are no longer cached, and recovers from errors.
///
/// Only the appender's thread advances the follower's [Progress], the state machine that decides
/// whether the follower gets entries, a snapshot or only heartbeats.
///
/// This class decides which thread acts, and when. [EntrySender] sends the requests, and [CatchUp]
/// supplies [Progress] with its observations.
public final class StreamLogAppender extends VirtualThreadAppender {
    private final StickySignal signal = new StickySignal(this);

    /// Work that network threads defer to the appender's thread.
    private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();

    private final FollowerTap tap;
    private final FollowerTaps taps;
    private final RetryPolicy pauses;
    private final CatchUp catchUp;
    private final EntrySender sender;
    private final CommitNotices notices;

    public StreamLogAppender(
            RaftServer.Division division,
            FollowerTap tap,
            FollowerInfo follower,
            FollowerTaps taps) {
        super(division, tap, follower);
        this.tap = tap;
        this.taps = taps;
        RaftProperties properties = division.getRaftServer().getProperties();
        this.pauses =
                RetryPolicy.parse(
                        RaftServerConfigKeys.Log.Appender.retryPolicy(properties),
                        RaftServerConfigKeys.Log.Appender.RETRY_POLICY_KEY);
        long responseTimeoutNanos =
                RaftServerConfigKeys.Rpc.requestTimeout(properties).toLong(TimeUnit.NANOSECONDS);
        this.catchUp = new CatchUp(this, tap, taps, responseTimeoutNanos);
        this.sender = new EntrySender(this, tap, taps, catchUp, responseTimeoutNanos);
        this.notices = new CommitNotices(this, tap);
        if (isJoining()) {
            // Ratis assumes that a new member's log is empty, but an earlier attempt to add it may
            // have filled it.
            follower.setNextIndex(getRaftLog().getNextIndex());
        }
    }

    Progress progress() {
        return catchUp.progress();
    }

    EntrySender sender() {
        return sender;
    }

    CommitNotices notices() {
        return notices;
    }

    boolean isJoining() {
        return getLeaderState().isFollowerBootstrapping(getFollower());
    }

    /// Whether the follower is in a state that needs no decision by [Progress], so that any thread
    /// may send to it: it is a caught-up member with enough disk space.
    boolean isSteady() {
        return progress().state() == State.REPLICATE
                && !tap.report().isLowOnSpace()
                && !isJoining();
    }

    /// Whether this follower has space for new entries, and acknowledges them promptly.
    boolean carriesQuorum(long nowNanos) {
        AppendStream open = sender.stream();
        return isSteady()
                && !tap.isFull()
                && nowNanos - tap.contactNanos() < CatchUp.SILENT_NANOS
                && open != null
                && open.isPrompt(nowNanos);
    }

    public LogConnections connections() {
        return taps.connections();
    }

    public RaftGroupId group() {
        return getServer().getMemberId().getGroupId();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    @Override
    public long getCallId() {
        return sender.nextCallId();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    /// Called after each append, each commit and each heartbeat trigger.
    @Override
    public void notifyLogAppender() {
        if (!hasNothingToSend() && !sender.trySendInline()) {
            signal.signal();
        }
    }

    /// Checked several times for each entry. Whoever appends one notifies the appender afterwards.
    @Override
    public boolean hasAppendEntries() {
        return getFollower().getNextIndex() < ((SharedLog) getRaftLog()).peekNextIndex();
    }

    private boolean hasNothingToSend() {
        try {
            return isRunning() && !shouldSendAppendEntries();
        } catch (IllegalStateException closing) {
            // The log was closed concurrently.
            return false;
        }
    }

    @Override
    public void run() throws IOException, InterruptedException {
        try {
            while (isRunning()) {
                runDeferred();
                sendDue();
                getLeaderState().checkHealth(getFollower());
                pauseAfterErrors();
                signal.await();
            }
        } finally {
            sender.endStream();
        }
    }

    private void runDeferred() {
        sender.endIfSilent(System.nanoTime());
        for (Runnable next = deferred.poll(); next != null; next = deferred.poll()) {
            next.run();
        }
    }

    private void sendDue() throws IOException, InterruptedException {
        Observation seen = catchUp.advance();
        if (shouldSendAppendEntries()) {
            catchUp.notifyIfDue(seen);
            sender.sendAll();
        }
    }

    void wake() {
        signal.signal();
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /// Clears the request for a heartbeat. Ratis offers this only to subclasses.
    void takeHeartbeatTrigger() {
        resetHeartbeatTrigger();
    }

    /// Where to continue after the follower has rejected a request. Ratis offers this only to
    /// subclasses.
    long nextIndexAfterRejection(long firstIndex, long wanted) {
        return getNextIndexForInconsistency(firstIndex, wanted);
    }

    public void defer(Runnable work) {
        deferred.add(work);
        signal.signal();
    }

    /// Wakes the appender's thread if there is something to send or to decide.
    void wakeIfPending() {
        if (!isSteady() || !hasNothingToSend()) {
            signal.signal();
        }
    }

    /// Ignores signals, so that a follower that fails immediately is not retried in a tight loop.
    private void pauseAfterErrors() throws InterruptedException {
        int errors = getFollower().getErrorState().getErrorCountToDelay();
        if (errors > 0) {
            pauses.handleAttemptFailure(() -> errors).getSleepTime().sleep();
        }
    }

    /// Wakes the appender's thread if a heartbeat is due. No other timer does that.
    public void wakeIfDue() {
        if (getHeartbeatWaitTimeMs() <= 0) {
            signal.signal();
        }
    }

    /// Returns a heartbeat that is due within `aheadMillis`, which the caller must send
    /// immediately. There is one only if the follower has the whole log and no response from it is
    /// outstanding. This has two effects. Coalesced heartbeats cannot keep a leader in office whose
    /// append stream is broken. And if one is not acknowledged, the stream sends the next.
    ///
    /// @return null if none is due, or the stream must send it
    public @Nullable AppendEntriesRequestProto takeHeartbeat(long aheadMillis) {
        try {
            if (!isRunning() || getHeartbeatWaitTimeMs() > aheadMillis || !isIdle()) {
                return null;
            }
            TermIndex last = getPrevious(getFollower().getMatchIndex() + 1);
            if (last == null) {
                return null;
            }
            getFollower().updateLastRpcSendTime(true);
            return tap.newHeartbeat(last);
        } catch (IllegalStateException closing) {
            return null;
        }
    }

    private boolean isIdle() {
        long next = getFollower().getMatchIndex() + 1;
        return next == getFollower().getNextIndex()
                && next == getRaftLog().getNextIndex()
                && !tap.awaitsResponse()
                && !isJoining()
                // Only the stream carries holds.
                && taps.holds().oldest(System.nanoTime()).equals(Hold.NONE);
    }

    /// Handles the response to a heartbeat from [#takeHeartbeat].
    public void onHeartbeatResponse(AppendEntriesReplyProto reply) {
        getFollower().updateLastRpcResponseTime();
        switch (reply.getResult()) {
            case SUCCESS -> tap.heartbeatTaken(reply);
            case NOT_LEADER -> defer(() -> onFollowerTerm(reply.getTerm()));
            // Let the stream, which is ordered, diagnose the problem.
            default -> triggerHeartbeat();
        }
    }

    /// Avoids the group's lock, which Ratis would take. A thread that ends the leadership holds
    /// that lock while it waits for the appenders.
    @Override
    public boolean onFollowerTerm(long followerTerm) {
        try {
            return isRunning() && Staging.stepDownIfBehind(tap.leadership(), followerTerm);
        } catch (IllegalStateException ended) {
            // This replica is already in a later term.
            return false;
        }
    }

    @Override
    public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
        return new AppendRequests(getServer(), tap.leadership(), getFollower()).notification(first);
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        tap.closed();
        return super.stopAsync();
    }
}
