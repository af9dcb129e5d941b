package org.apache.ratis.server.impl;

import io.kvasir.replication.internals.PrivateMember;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.apache.ratis.server.raftlog.segmented.SharedLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.MemoizedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A state machine updater that applies a replica's entries in short time slices (turns) on threads
/// shared by all replicas of a server. On a leader it also advances the commit index (decision 27).
/// Ratis uses two threads per replica for this.
public final class SharedUpdater extends StateMachineUpdater {
    /// The receiver of committed entries. All methods are called within turns, one at a time.
    public interface Target {
        /// Advances the commit index to what a majority has replicated.
        void commit();

        /// @return false if nothing can be applied now; the target must request another turn when
        ///   that changes. Otherwise the turn lasts until `end`
        boolean begin();

        /// Applies a state machine entry. Ratis handles its own entries.
        void apply(LogEntryProto entry);

        void end();

        /// Reports a failure. No further turn runs, and the replica is closed.
        void failed(long applied, Throwable cause);
    }

    private static final Logger LOG = LoggerFactory.getLogger(SharedUpdater.class);

    /// The time slice, after which other replicas run.
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int READ_AHEAD_BYTES = 128 << 10;

    /// A segment's file is renamed when it is closed and when it is truncated.
    private static final int RENAMES_MAX = 3;

    private enum State {
        NEW,
        RUNNING,
        /// Resuming from an installed snapshot.
        RELOADING,
        FAILED,
        ENDED
    }

    private final RaftServerImpl server;
    private final StateMachine machine;
    private final RaftLog log;
    private final Target target;
    private final Executor threads;

    /// The number of turn requests since the last turn began.
    private final AtomicInteger requests = new AtomicInteger();

    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile State state = State.NEW;

    /// The updater ends once it has applied this index, or finds that the log lacks its next entry.
    /// The commit index may come from a snapshot that Ratis will no longer resume from.
    private volatile long stopIndex = Long.MAX_VALUE;

    // Accessed only within turns.
    private long applied;

    /// The committed entries after `applied` that were read from a file.
    private final Queue<LogEntryProto> readAhead = new ArrayDeque<>(0);

    private SharedUpdater(
            RaftServerImpl server, StateMachine machine, Target target, Executor threads) {
        super(
                machine,
                server,
                server.getState(),
                server.getState().getLog().getSnapshotIndex(),
                server.getRaftServer().getProperties(),
                _ -> {});
        this.server = server;
        this.machine = machine;
        this.log = server.getState().getLog();
        this.target = target;
        this.threads = threads;
        this.applied = log.getSnapshotIndex();
    }

    /// Replaces Ratis's updater. Call before the replica starts.
    public static void install(RaftServer.Division replica, Target target, Executor threads) {
        RaftServerImpl server = (RaftServerImpl) replica;
        PrivateMember.REPLICA_UPDATER.set(
                server.getState(),
                MemoizedSupplier.valueOf(() ->
                        new SharedUpdater(server, server.getStateMachine(), target, threads)));
    }

    /// Schedules the replica's next turn. Never blocks.
    public static void request(RaftServer.Division replica) {
        ((RaftServerImpl) replica).getState().notifyStateMachineUpdater();
    }

    /// @return null if the replica is not the leader
    public static @Nullable LeaderState leadership(RaftServer.Division replica) {
        return ((RaftServerImpl) replica).getRole().getLeaderState().orElse(null);
    }

    /// Runs Ratis's handling of a follower's response, except for the commit index update.
    public static void onResponse(RaftServer.Division replica, FollowerInfo follower) {
        ((RaftServerImpl) replica).getTransferLeadership().onFollowerAppendEntriesReply(follower);
    }

    /// Advances the commit index, within a turn. A configuration entry needs more work, which may
    /// be slow, so it is left to Ratis's own thread.
    ///
    /// @param leadership the leadership whose followers have reached `index`; the index is
    ///   committed only if its entry is from this leadership's term
    public static void commit(RaftServer.Division replica, LeaderState leadership, long index) {
        RaftServerImpl server = (RaftServerImpl) replica;
        LeaderStateImpl leader = (LeaderStateImpl) leadership;
        long committed = server.getRaftLog().getLastCommittedIndex();
        if (committed >= index) {
            // Ratis's own thread has advanced it meanwhile.
            return;
        }
        if (CachedEntries.mayHaveConfiguration(server.getRaftLog(), committed + 1, index)) {
            leader.submitUpdateCommitEvent();
            return;
        }
        long term;
        try {
            term = leader.getCurrentTerm();
        } catch (IllegalStateException over) {
            return;
        }
        server.getState().updateCommitIndex(index, term, true);
    }

    @Override
    void start() {
        state = State.RUNNING;
        notifyUpdater();
    }

    @Override
    void notifyUpdater() {
        if (state != State.NEW && state != State.ENDED && requests.getAndIncrement() == 0) {
            threads.execute(this);
        }
    }

    @Override
    void reloadStateMachine() {
        synchronized (this) {
            // Ratis may request a reload while the replica closes.
            if (state != State.ENDED) {
                state = State.RELOADING;
            }
        }
        notifyUpdater();
    }

    @Override
    void stopAndJoin() throws InterruptedException {
        if (state == State.NEW || state == State.FAILED) {
            end();
            return;
        }
        stopIndex = Math.min(stopIndex, log.getLastCommittedIndex());
        notifyUpdater();
        ended.await();
    }

    @Override
    public void run() {
        int seen = requests.get();
        boolean more = state != State.ENDED && turn();
        if (more) {
            requests.incrementAndGet();
        }
        if (requests.addAndGet(-seen) > 0 && state != State.ENDED) {
            threads.execute(this);
        }
    }

    /// @return whether there is more to do
    private boolean turn() {
        boolean stopping = stopIndex != Long.MAX_VALUE;
        try {
            target.commit();
            if (!target.begin()) {
                return false;
            }
            boolean more;
            try {
                if (state == State.RELOADING) {
                    reload();
                }
                more = applyCommitted();
            } finally {
                target.end();
            }
            if (stopping && !more) {
                end();
            }
            return more;
        } catch (IOException | RuntimeException | Error e) {
            target.failed(applied, e);
            state = State.FAILED;
            server.close();
            end();
            return false;
        }
    }

    private void reload() throws IOException {
        machine.reinitialize();
        readAhead.clear();
        applied = machine.getLatestSnapshot().getIndex();
        state = State.RUNNING;
    }

    private boolean applyCommitted() throws IOException {
        long begun = System.nanoTime();
        while (state == State.RUNNING
                && applied < Math.min(stopIndex, log.getLastCommittedIndex())) {
            if (System.nanoTime() - begun > TURN_NANOS) {
                return true;
            }
            LogEntryProto next = next();
            if (next == null) {
                // A later snapshot has been installed, and Ratis is about to report it.
                return false;
            }
            if (next.hasStateMachineLogEntry()) {
                target.apply(next);
            } else {
                var _ = server.applyLogToStateMachine(next);
            }
            applied++;
        }
        return false;
    }

    /// The next entry, without taking the log's lock, whose holder may be waiting for the disk.
    /// That is safe because the entry is committed.
    private @Nullable LogEntryProto next() throws IOException {
        if (readAhead.isEmpty()) {
            LogEntryProto cached = CachedEntries.at(log, applied + 1);
            if (cached != null) {
                return cached;
            }
            readAhead.addAll(readEvicted());
        }
        return readAhead.isEmpty() ? log.get(applied + 1) : readAhead.remove();
    }

    /// Reads a little at a time. Ratis would load a whole segment for each replaying replica.
    private List<LogEntryProto> readEvicted() throws IOException {
        for (int renames = 0; ; renames++) {
            try {
                return CachedEntries.read(
                        log, applied + 1, log.getLastCommittedIndex(), READ_AHEAD_BYTES);
            } catch (NoSuchFileException renaming) {
                if (renames == RENAMES_MAX) {
                    throw renaming;
                }
                ((SharedLog) log).awaitFileChanges();
            }
        }
    }

    private synchronized void end() {
        if (state == State.ENDED) {
            return;
        }
        state = State.ENDED;
        try {
            machine.close();
        } catch (IOException | RuntimeException | Error e) {
            LOG.warn("{}: its state machine was not closed", this, e);
        }
        ended.countDown();
    }
}
