package io.kvasir.replication.ratis.leader;

import io.kvasir.replication.progress.FollowerReport;
import io.kvasir.replication.progress.Hold;
import io.kvasir.replication.progress.Progress;
import io.kvasir.replication.progress.Progress.Observation;
import io.kvasir.replication.progress.Progress.State;
import io.kvasir.replication.ratis.storage.EntryMemory;
import io.kvasir.replication.ratis.storage.LogReader;
import io.kvasir.replication.ratis.transport.AppendPacer;
import io.kvasir.replication.ratis.transport.Liveness;
import io.kvasir.replication.ratis.transport.LogConnections;
import io.kvasir.replication.ratis.transport.NonBlockingAppends;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.Roles;
import org.apache.ratis.server.impl.Staging;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sender of a leader's log to one follower (decision 25). The thread that appends an entry
/// also sends it, and network threads handle the responses. The appender's own thread does the work
/// that may block: due heartbeats, evicted entries, snapshot notifications and error recovery. It
/// alone advances the follower's [Progress], which decides what is sent.
@SuppressWarnings("ReferenceEquality") // streams are compared by identity
public final class StreamLogAppender extends VirtualThreadAppender implements AppendPacer.Sender {
    private static final Logger LOG = LoggerFactory.getLogger(StreamLogAppender.class);

    /// No entry is added to a request that has reached this size.
    private static final int REQUEST_BYTES = 256 << 10;

    /// After this long without a response, a follower counts as silent.
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StickySignal signal = new StickySignal(this);
    private final AtomicLong callId = new AtomicLong();

    /// Held while building and sending requests, and while changing the next index.
    private final ReentrantLock sending = new ReentrantLock();

    /// Work that network threads defer to the appender's thread.
    private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();

    private final FollowerTap tap;
    private final FollowerTaps taps;
    private final LogConnections connections;
    private final LogReader reader;
    private final EntryMemory memory;
    private final RetryPolicy pauses;
    private final SnapshotNotifier notifier;
    private final long responseTimeoutNanos;
    private volatile @Nullable AppendStream stream;
    private volatile Progress progress;

    /// Whether a snapshot notification has had its final response. Confined to the appender's
    /// thread.
    private boolean notified;

    public StreamLogAppender(
            RaftServer.Division division,
            FollowerTap tap,
            FollowerInfo follower,
            FollowerTaps taps) {
        super(division, tap, follower);
        this.tap = tap;
        this.taps = taps;
        this.connections = taps.connections();
        this.reader = taps.reader();
        this.memory = taps.memory();
        RaftProperties properties = division.getRaftServer().getProperties();
        this.pauses =
                RetryPolicy.parse(
                        RaftServerConfigKeys.Log.Appender.retryPolicy(properties),
                        RaftServerConfigKeys.Log.Appender.RETRY_POLICY_KEY);
        this.responseTimeoutNanos =
                RaftServerConfigKeys.Rpc.requestTimeout(properties).toLong(TimeUnit.NANOSECONDS);
        this.notifier = new SnapshotNotifier(follower, connections, responseTimeoutNanos);
        this.progress = taps.holds().resumed(follower.getId().toString());
        if (isJoining()) {
            // Ratis assumes that a new member's log is empty, but an earlier attempt to add it may
            // have filled it.
            follower.setNextIndex(getRaftLog().getNextIndex());
        }
    }

    Progress progress() {
        return progress;
    }

    boolean isJoining() {
        return getLeaderState().isFollowerBootstrapping(getFollower());
    }

    /// Whether the follower is in a state that needs no decision by [Progress], so that any thread
    /// may send to it: it is a caught-up member with enough disk space.
    private boolean isSteady() {
        return progress.state() == State.REPLICATE && !tap.report().isLowOnSpace() && !isJoining();
    }

    /// Whether this follower has space for new entries, and acknowledges them promptly.
    boolean carriesQuorum(long nowNanos) {
        return isSteady()
                && !tap.isFull()
                && nowNanos - tap.contactNanos() < SILENT_NANOS
                && delayNanos(nowNanos) < SILENT_NANOS;
    }

    public LogConnections connections() {
        return connections;
    }

    public RaftGroupId group() {
        return getServer().getGroup().getGroupId();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    @Override
    public long getCallId() {
        return callId.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    /// Called after each append, each commit and each heartbeat trigger.
    @Override
    public void notifyLogAppender() {
        if (!canWait() && !trySendInline()) {
            signal.signal();
        }
    }

    @Override
    public void sendNow() {
        if (!hasNothingToSend() && !trySendInline()) {
            signal.signal();
        }
    }

    @Override
    public long commitIndex() {
        return getRaftLog().getLastCommittedIndex();
    }

    /// The expected time until this follower adds to the quorum for a new entry; `Long.MAX_VALUE`
    /// if it cannot.
    long delayNanos(long nowNanos) {
        AppendStream open = stream;
        return open == null || isJoining() ? Long.MAX_VALUE : open.delayNanos(nowNanos);
    }

    private boolean canWait() {
        try {
            return hasNothingToSend() || holdBack();
        } catch (IllegalStateException closing) {
            return false;
        }
    }

    /// Leaves the unsent entries to the pacer if they commit without this follower, and are few
    /// enough to stay cached and to fit one request.
    private boolean holdBack() {
        AppendStream open = stream;
        if (open == null
                || getHeartbeatWaitTimeMs() <= 0
                || !taps.commitWithout(this, System.nanoTime())) {
            return false;
        }
        long first = getFollower().getNextIndex();
        long last = getRaftLog().getNextIndex() - 1;
        long bytesMax = Math.min(REQUEST_BYTES, memory.windowBytes());
        return last - first < NonBlockingAppends.ENTRIES_MAX / 2
                && !CachedEntries.exceed(getRaftLog(), first, last, bytesMax)
                && open.connection().pacer().hold(this, last);
    }

    private boolean hasNothingToSend() {
        try {
            return isRunning() && !shouldSendAppendEntries();
        } catch (IllegalStateException closing) {
            // The log was closed concurrently.
            return false;
        }
    }

    /// Never blocks.
    ///
    /// @return false if work remains for the appender's thread
    private boolean trySendInline() {
        AppendStream open = stream;
        if (open == null || open.freeBytes() == 0 || !deferred.isEmpty() || !sending.tryLock()) {
            return false;
        }
        try {
            return open == stream
                    && isSteady()
                    && send(open, this::entriesOnHeap)
                    && !shouldSendAppendEntries();
        } catch (IOException | IllegalStateException closing) {
            return false;
        } finally {
            sending.unlock();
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
            endStream();
        }
    }

    private void runDeferred() {
        AppendStream open = stream;
        if (open != null) {
            endIfSilent(open, System.nanoTime());
        }
        for (Runnable next = deferred.poll(); next != null; next = deferred.poll()) {
            next.run();
        }
    }

    /// Ends a stream whose response has timed out. The connection is shared with other groups, so
    /// it is given up only if it does not respond to a ping either. That ping is sent after a third
    /// of the timeout, so that the next stream need not wait through another timeout on a dead
    /// connection.
    private void endIfSilent(AppendStream open, long nowNanos) {
        long pingNanos = responseTimeoutNanos / 3;
        Liveness liveness = open.connection().liveness();
        if (open.isSilent(nowNanos, pingNanos)) {
            liveness.ping(nowNanos);
        }
        if (open.isSilent(nowNanos, responseTimeoutNanos)) {
            if (liveness.isSilent(nowNanos, pingNanos)) {
                connections.broken(open.connection());
            }
            ended(open, Status.DEADLINE_EXCEEDED);
            open.cancel();
        }
    }

    public void defer(Runnable work) {
        deferred.add(work);
        signal.signal();
    }

    /// Wakes the appender's thread if there is something to send or to decide.
    void wakeIfPending() {
        if (!isSteady() || !canWait()) {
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

    private Observation advance() {
        long now = System.nanoTime();
        FollowerInfo follower = getFollower();
        RaftLog log = getRaftLog();
        long committed = commitIndex();
        if (isJoining()) {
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
                        report.isLowOnSpace() && !taps.carryQuorum(getServer(), now),
                        bytes -> CachedEntries.exceed(log, next, committed, bytes),
                        report);
        Progress before = progress;
        progress = before.next(seen, now, taps.stallNanos());
        if (!progress.hold().equals(before.hold())) {
            taps.holds().update(follower.getId().toString(), progress);
        }
        if (isJoining()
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
        if (next <= RaftLog.LEAST_VALID_LOG_INDEX && isJoining() && !notified) {
            // An empty replica learns the group's members from a notification.
            return false;
        }
        long first = getRaftLog().getStartIndex();
        return next >= getRaftLog().getNextIndex()
                || (first >= 0 && next > first)
                || (next == first
                        && (next == RaftLog.LEAST_VALID_LOG_INDEX
                                || getPrevious(next) != null
                                || (notified && next == getFollower().getSnapshotIndex() + 1)));
    }

    private void sendDue() throws IOException, InterruptedException {
        Observation seen = advance();
        if (!shouldSendAppendEntries()) {
            return;
        }
        // A leader that is being removed sends no snapshot, because a follower would not find it
        // among the members. Its successor does.
        if (progress.notifies(seen) && Roles.isMember(getServer())) {
            notifier.send(() -> newInstallSnapshotNotificationRequest(firstEntry()))
                    .ifPresent(this::onInstallResponse);
            var _ = advance();
        }
        sending.lock();
        try {
            AppendStream open = stream;
            if (open == null) {
                open =
                        new AppendStream(
                                this,
                                connections.take(getFollower().getPeer().getAddress()),
                                memory::windowBytes);
                stream = open;
            }
            while (isRunning() && send(open, this::entries)) {
                var _ = advance();
            }
        } finally {
            sending.unlock();
        }
    }

    private interface Entries {
        /// @param next the first index
        /// @param bytesMax no entry is added once this size is reached
        List<LogEntryProto> from(long next, int bytesMax) throws IOException;
    }

    /// Sends one request if there are entries and the stream has capacity, or if a heartbeat is
    /// due.
    ///
    /// @return whether a request was sent
    private boolean send(AppendStream open, Entries source) throws IOException {
        FollowerInfo follower = getFollower();
        boolean due = getHeartbeatWaitTimeMs() <= 0;
        if (due) {
            // Reset first, so that any later trigger causes another heartbeat.
            resetHeartbeatTrigger();
        }
        long next = follower.getNextIndex();
        TermIndex previous = getPrevious(next);
        int remainingBytes = (int) Math.min(REQUEST_BYTES, open.freeBytes());
        List<LogEntryProto> entries =
                remainingBytes > 0 && isKnownBefore(next, previous) && progress.sendsEntries()
                        ? source.from(next, remainingBytes)
                        : List.of();
        if (entries.isEmpty() && !due) {
            return false;
        }
        long call = callId.getAndIncrement();
        // A heartbeat names no previous entry while entries are unacknowledged, because the
        // follower's log may not have them yet.
        boolean apart = entries.isEmpty() && open.hasUnackedEntries();
        AppendEntriesRequestProto request =
                tap.newAppendEntriesRequestProto(follower, entries, apart ? null : previous, call);
        if (!entries.isEmpty()) {
            follower.increaseNextIndex(entries.getLast().getIndex() + 1);
        }
        follower.updateLastRpcSendTime(entries.isEmpty());
        open.send(request, call, next);
        return true;
    }

    private boolean isKnownBefore(long next, @Nullable TermIndex previous) {
        return previous != null
                || next <= RaftLog.LEAST_VALID_LOG_INDEX
                || next == getFollower().getSnapshotIndex() + 1;
    }

    private List<LogEntryProto> entriesOnHeap(long next, int bytesMax) {
        return CachedEntries.onHeap(getRaftLog(), next, bytesMax);
    }

    /// Reads evicted entries without caching them. Ratis would load and cache whole segments, which
    /// exhausts the heap when a node rejoins hundreds of groups.
    private List<LogEntryProto> entries(long next, int bytesMax) throws IOException {
        List<LogEntryProto> recent = entriesOnHeap(next, bytesMax);
        if (!recent.isEmpty()) {
            return recent;
        }

        try {
            return reader.read(getRaftLog(), next, progress.state() == State.PROBE ? 1 : bytesMax);
        } catch (NoSuchFileException renamed) {
            signal.signal();
            return List.of();
        }
    }

    /// Handles a response that the follower's log is too short for the request, or conflicts with
    /// it.
    void rejected(AppendStream by, long call, long firstIndex, long wanted) {
        sending.lock();
        try {
            if (by == stream && by.counts(call)) {
                // All in-flight requests will be rejected too.
                by.forget(callId.get());
                getFollower().setNextIndex(getNextIndexForInconsistency(firstIndex, wanted));
                getFollower().getErrorState().updateErrorCount(true);
            }
        } finally {
            sending.unlock();
        }
    }

    /// Handles a coalesced request that the follower may not have received, by resending all
    /// unacknowledged entries over the stream's own call.
    void sendAgain(AppendStream by, long call, long firstIndex) {
        sending.lock();
        try {
            if (by == stream && by.counts(call)) {
                // The response to a later request may have been counted for this one.
                long first = by.firstUnacked().orElse(firstIndex);
                getFollower().setNextIndex(Math.min(first, firstIndex));
                by.forget(callId.get());
            }
        } finally {
            sending.unlock();
        }
    }

    void ended(AppendStream which, Status why) {
        sending.lock();
        try {
            if (which != stream) {
                return;
            }
            stream = null;
            which.firstUnacked().ifPresent(getFollower()::setNextIndex);
        } finally {
            sending.unlock();
        }
        connections.giveBack(which.connection(), System.nanoTime());
        if (getFollower().getErrorState().updateErrorCount(true) == 1) {
            LOG.info("{}: its stream has ended: {}", this, why);
        }
    }

    private void endStream() {
        sending.lock();
        try {
            AppendStream open = stream;
            if (open != null) {
                stream = null;
                open.firstUnacked().ifPresent(getFollower()::setNextIndex);
                open.end();
                connections.giveBack(open.connection(), System.nanoTime());
            }
        } finally {
            sending.unlock();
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

    /// The log's first entry, or its next one if it is empty.
    private TermIndex firstEntry() {
        RaftLog log = getRaftLog();
        TermIndex first = log.getTermIndex(log.getStartIndex());
        return first != null
                ? first
                : TermIndex.valueOf(getServer().getInfo().getCurrentTerm(), log.getNextIndex());
    }

    @Override
    public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
        return new AppendRequests(getServer(), tap.leadership(), getFollower()).notification(first);
    }

    private void onInstallResponse(InstallSnapshotReplyProto reply) {
        if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
            tap.onInstallResponse(reply, getRaftLog().getStartIndex());
        }
        switch (reply.getResult()) {
            case SUCCESS, SNAPSHOT_UNAVAILABLE -> notified = true;
            case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> installed(reply.getSnapshotIndex());
            case NOT_LEADER -> onFollowerTerm(reply.getTerm());
            case IN_PROGRESS -> {}
            default ->
                    LOG.warn(
                            "{}: unexpected response to a snapshot notification: {}",
                            this,
                            reply.getResult());
        }
    }

    private void installed(long index) {
        sending.lock();
        try {
            AppendStream open = stream;
            if (open != null) {
                open.forget(callId.get());
            }
            getFollower().setSnapshotIndex(index);
            notified = true;
        } finally {
            sending.unlock();
        }
        LOG.info("{}: the follower installed a snapshot at index {}", this, index);
        getLeaderState().onFollowerCommitIndex(getFollower(), index);
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        tap.closed();
        return super.stopAsync();
    }
}
