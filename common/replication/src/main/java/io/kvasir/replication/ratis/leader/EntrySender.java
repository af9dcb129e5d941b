package io.kvasir.replication.ratis.leader;

import io.kvasir.replication.progress.Progress.State;
import io.kvasir.replication.ratis.storage.EntryMemory;
import io.kvasir.replication.ratis.storage.LogReader;
import io.kvasir.replication.ratis.transport.ExtensionFields;
import io.kvasir.replication.ratis.transport.Liveness;
import io.kvasir.replication.ratis.transport.LogConnections;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The requests of one leader to one follower: it builds them, sends them over the current
/// [AppendStream], and moves the follower's next index back when they are rejected or lost.
///
/// Any thread that appends an entry may send it, so one lock covers the building and sending of a
/// request, and every change of the next index. Requests therefore leave in the order of the log. A
/// response that belongs to an earlier stream, or to a request that was given up, changes nothing.
@SuppressWarnings("ReferenceEquality") // streams are compared by identity
final class EntrySender {
    private static final Logger LOG = LoggerFactory.getLogger(StreamLogAppender.class);

    /// No entry is added to a request that has reached this size.
    static final int REQUEST_BYTES = 256 << 10;

    private final StreamLogAppender appender;
    private final FollowerTap tap;
    private final CatchUp catchUp;
    private final LogConnections connections;
    private final LogReader reader;
    private final EntryMemory memory;
    private final long responseTimeoutNanos;
    private final AtomicLong callId = new AtomicLong();
    private final ReentrantLock sending = new ReentrantLock();
    private volatile @Nullable AppendStream stream;

    /// The rejections that have moved the next index back by one entry. Guarded by `sending`.
    private int stepsBack;

    EntrySender(
            StreamLogAppender appender,
            FollowerTap tap,
            FollowerTaps taps,
            CatchUp catchUp,
            long responseTimeoutNanos) {
        this.appender = appender;
        this.tap = tap;
        this.catchUp = catchUp;
        this.connections = taps.connections();
        this.reader = taps.reader();
        this.memory = taps.memory();
        this.responseTimeoutNanos = responseTimeoutNanos;
    }

    /// The open stream; null before the first request and after a failure.
    @Nullable AppendStream stream() {
        return stream;
    }

    long nextCallId() {
        return callId.get();
    }

    /// Sends entries that are on the heap, from any thread. Never blocks.
    ///
    /// @return false if work remains for the appender's thread
    boolean trySendInline() {
        AppendStream open = stream;
        if (open == null || open.freeBytes() == 0 || appender.hasDeferred() || !sending.tryLock()) {
            return false;
        }
        try {
            return open == stream
                    && appender.isSteady()
                    && send(open, this::entriesOnHeap)
                    && !appender.shouldSendAppendEntries();
        } catch (IOException | IllegalStateException closing) {
            return false;
        } finally {
            sending.unlock();
        }
    }

    /// Opens a stream if there is none, and sends until it is full. For the appender's thread,
    /// because this may read the log's files.
    void sendAll() throws IOException {
        sending.lock();
        try {
            AppendStream open = stream;
            if (open == null) {
                open =
                        new AppendStream(
                                appender,
                                connections.take(appender.getFollower().getPeer().getAddress()),
                                memory::windowBytes);
                stream = open;
            }
            while (appender.isRunning() && send(open, this::entries)) {
                var _ = catchUp.advance();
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
        FollowerInfo follower = appender.getFollower();
        boolean due = appender.getHeartbeatWaitTimeMs() <= 0;
        if (due) {
            // Reset first, so that any later trigger causes another heartbeat.
            appender.takeHeartbeatTrigger();
        }
        long next = follower.getNextIndex();
        TermIndex previous = appender.getPrevious(next);
        int remainingBytes = (int) Math.min(REQUEST_BYTES, open.freeBytes());
        List<LogEntryProto> entries =
                remainingBytes > 0
                                && isKnownBefore(next, previous)
                                && catchUp.progress().sendsEntries()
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
        if (request.hasPreviousLog() && !open.keepsUp()) {
            long matched = follower.getMatchIndex();
            request =
                    matched < next - 1
                            ? withPrevious(request, source)
                            : ExtensionFields.withMatched(request, matched);
        }
        if (!entries.isEmpty()) {
            follower.increaseNextIndex(entries.getLast().getIndex() + 1);
        }
        follower.updateLastRpcSendTime(entries.isEmpty());
        appender.notices().carriedBy(request);
        open.send(request, call, next);
        return true;
    }

    /// Lets the follower compare the previous entry's content too, unless that cannot be read.
    private AppendEntriesRequestProto withPrevious(
            AppendEntriesRequestProto request, Entries source) {
        try {
            List<LogEntryProto> previous = source.from(request.getPreviousLog().getIndex(), 1);
            // After a change of leader, the log may already have another entry there.
            return previous.isEmpty()
                            || previous.getFirst().getTerm() != request.getPreviousLog().getTerm()
                    ? request
                    : ExtensionFields.withPrevious(request, previous.getFirst());
        } catch (IOException e) {
            LOG.debug("{}: cannot read the previous entry", appender, e);
            return request;
        }
    }

    private boolean isKnownBefore(long next, @Nullable TermIndex previous) {
        return previous != null
                || next <= RaftLog.LEAST_VALID_LOG_INDEX
                || next == appender.getFollower().getSnapshotIndex() + 1;
    }

    private List<LogEntryProto> entriesOnHeap(long next, int bytesMax) {
        return CachedEntries.onHeap(appender.getRaftLog(), next, bytesMax);
    }

    /// Reads evicted entries without caching them. Ratis would load and cache whole segments, which
    /// exhausts the heap when a node rejoins hundreds of groups.
    private List<LogEntryProto> entries(long next, int bytesMax) throws IOException {
        List<LogEntryProto> recent = entriesOnHeap(next, bytesMax);
        if (!recent.isEmpty()) {
            return recent;
        }

        try {
            return reader.read(
                    appender.getRaftLog(),
                    next,
                    catchUp.progress().state() == State.PROBE ? 1 : bytesMax);
        } catch (NoSuchFileException renamed) {
            appender.wake();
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
                appender.getFollower().setNextIndex(nextGuess(firstIndex, wanted));
                appender.getFollower().getErrorState().updateErrorCount(true);
            }
        } finally {
            sending.unlock();
        }
    }

    /// A rejection does not say where a conflict begins, so Ratis steps back one entry for each
    /// round trip, and resends all later ones each time. A deposed leader with a long uncommitted
    /// tail then takes so long that an election starts the search over. So the steps double. A step
    /// too far only resends entries that the follower has. None leaves the log, because that would
    /// start a snapshot.
    private long nextGuess(long firstIndex, long wanted) {
        long next = appender.nextIndexAfterRejection(firstIndex, wanted);
        if (next != firstIndex - 1 || appender.getFollower().getMatchIndex() >= 0) {
            return next;
        }
        long step = 1L << Math.min(stepsBack++, Integer.SIZE);
        return Math.min(
                next, Math.max(firstIndex - step, appender.getRaftLog().getStartIndex() + 1));
    }

    /// Handles a coalesced request that the follower may not have received, by resending all
    /// unacknowledged entries over the stream's own call.
    void sendAgain(AppendStream by, long call, long firstIndex) {
        sending.lock();
        try {
            if (by == stream && by.counts(call)) {
                // The response to a later request may have been counted for this one.
                long first = by.firstUnacked().orElse(firstIndex);
                appender.getFollower().setNextIndex(Math.min(first, firstIndex));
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
            which.firstUnacked().ifPresent(appender.getFollower()::setNextIndex);
        } finally {
            sending.unlock();
        }
        connections.giveBack(which.connection(), System.nanoTime());
        if (appender.getFollower().getErrorState().updateErrorCount(true) == 1) {
            LOG.info("{}: its stream has ended: {}", appender, why);
        }
    }

    void endStream() {
        sending.lock();
        try {
            AppendStream open = stream;
            if (open != null) {
                stream = null;
                open.firstUnacked().ifPresent(appender.getFollower()::setNextIndex);
                open.end();
                connections.giveBack(open.connection(), System.nanoTime());
            }
        } finally {
            sending.unlock();
        }
    }

    /// Ends a stream whose response has timed out. The connection is shared with other groups, so
    /// it is given up only if it does not respond to a ping either. That ping is sent after a third
    /// of the timeout, so that the next stream need not wait through another timeout on a dead
    /// connection.
    void endIfSilent(long nowNanos) {
        AppendStream open = stream;
        if (open == null) {
            return;
        }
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

    /// Gives up the requests in flight, and continues after a snapshot that the follower has
    /// installed.
    void continueAfter(long snapshotIndex) {
        sending.lock();
        try {
            AppendStream open = stream;
            if (open != null) {
                open.forget(callId.get());
            }
            appender.getFollower().setSnapshotIndex(snapshotIndex);
        } finally {
            sending.unlock();
        }
    }
}
