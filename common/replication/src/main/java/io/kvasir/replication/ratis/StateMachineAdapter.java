package io.kvasir.replication.ratis;

import io.kvasir.model.Bytes;
import io.kvasir.model.Invariant;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.SnapshotProgress;
import io.kvasir.replication.StateMachine;
import io.kvasir.replication.probe.Probe;
import io.kvasir.replication.ratis.convert.EntryBytes;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.leader.CommitIndex;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import io.kvasir.replication.ratis.leader.LeadershipTracker;
import io.kvasir.replication.ratis.leader.PendingAppends;
import java.io.IOException;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.SharedUpdater;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The adapter between Ratis and a Kvasir state machine. It applies committed entries in order, one
/// at a time, and forwards Ratis's events to the replica's other components. Applying is
/// synchronous, and an exception from it ends the process.
///
/// Entries are applied in *turns*: short time slices that the replicas of a server get on shared
/// threads. A replica has only one turn at a time.
final class StateMachineAdapter extends BaseStateMachine
        implements SnapshotInstaller.Target, SharedUpdater.Target {
    private static final Logger LOG = LoggerFactory.getLogger(StateMachineAdapter.class);

    /// A listener for the replica's other components. No method may block.
    interface Listener {
        void opened(RaftServer.Division division) throws IOException;

        /// Everything up to this position has been applied.
        void applied(LogPosition position);

        /// The entry at this index is no longer needed for applying. Called within a turn.
        ///
        /// @param bytes 0 for a Raft-internal entry
        void entryDone(long index, int bytes);

        void leadershipLost();

        /// A snapshot is about to be installed.
        ///
        /// @throws IOException if the replica was removed
        void installing() throws IOException;

        /// The installation failed, and the state is unchanged.
        void notInstalled();

        /// A snapshot up to this position has been installed.
        void replaced(LogPosition position);

        /// Ratis stopped the replica. `failed` means after a failure that was already reported.
        void stopped(boolean failed);
    }

    private final GroupId group;
    private final StateMachine state;
    private final ByteString client;
    private final PendingAppends pending;
    private final LeadershipTracker leadership;
    private final FollowerTaps followers;
    private final CommitIndex commitIndex;
    private final FlushSchedule flush;
    private final SnapshotInstaller installer;
    private final AppliedMembers members;
    private final Listener listener;
    private final FatalHandler fatal;
    private final ReplicationMetrics metrics;

    /// Held while entries are applied and while the state is replaced.
    private final ReentrantLock gate = new ReentrantLock();

    private volatile LogPosition applied;

    /// A snapshot is installed but Ratis has not resumed from it, so the entries it applies are
    /// stale.
    private volatile boolean replaced;

    private volatile long replacedNanos;

    /// Whether Ratis has taken the last snapshot that was installed.
    private volatile boolean taken;

    /// True from the start of a snapshot's transfer until it fails or Ratis resumes from it.
    private volatile boolean replacing;

    /// The first entry of the leader's log when the current installation began. It is null again
    /// once the installation fails or Ratis resumes from it.
    private volatile @Nullable TermIndex installation;

    /// The last progress of the current installation. It is kept here because the state machine
    /// reports none once the transfer has ended.
    private volatile SnapshotProgress copied = SnapshotProgress.WAITING;

    /// The sender of the last snapshot notification; null if its address is unknown.
    private volatile @Nullable Member notifier;

    private volatile boolean paused;
    private volatile boolean closing;
    private volatile boolean failed;
    private volatile RaftServer.@Nullable Division division;

    // Accessed only within turns.
    private long configurationTerm;
    private long readyTerm;

    /// Whether the current turn may apply entries.
    private boolean applies;

    StateMachineAdapter(
            GroupId group,
            StateMachine state,
            ByteString client,
            PendingAppends pending,
            LeadershipTracker leadership,
            FollowerTaps followers,
            CommitIndex commitIndex,
            FlushSchedule flush,
            SnapshotInstaller installer,
            AppliedMembers members,
            Listener listener,
            FatalHandler fatal,
            ReplicationMetrics metrics) {
        this.group = group;
        this.state = state;
        this.client = client;
        this.pending = pending;
        this.leadership = leadership;
        this.followers = followers;
        this.commitIndex = commitIndex;
        this.flush = flush;
        this.installer = installer;
        this.members = members;
        this.listener = listener;
        this.fatal = fatal;
        this.metrics = metrics;
        this.applied = state.durablePosition();
    }

    @Override
    public GroupId group() {
        return group;
    }

    FollowerTaps followers() {
        return followers;
    }

    LogPosition applied() {
        return applied;
    }

    /// The installation time of a snapshot that Ratis has not resumed from yet; 0 if there is none.
    long replacedNanos() {
        return replaced ? replacedNanos : 0;
    }

    boolean isReplacing() {
        return replacing;
    }

    void closing() {
        closing = true;
        requestTurn();
    }

    void requestTurn() {
        RaftServer.Division own = division;
        if (own != null) {
            SharedUpdater.request(own);
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId id, RaftStorage storage)
            throws IOException {
        super.initialize(server, id, storage);
        RaftServer.Division own = server.getDivision(id);
        division = own;
        listener.opened(own);
    }

    /// Rejects requests from Ratis clients. There should be none: all appends use [LeaderLog].
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .build()
                .setException(new IOException("only the replica's own process appends"));
    }

    // --- applying

    @Override
    public TermIndex getLastAppliedTermIndex() {
        LogPosition position = applied;
        return position.term() == 0
                ? TermIndex.INITIAL_VALUE
                : TermIndex.valueOf(position.term(), position.index());
    }

    @Override
    public void commit() {
        RaftServer.Division own = division;
        if (own != null) {
            commitIndex.raise(own);
            followers.announceCommit();
        }
    }

    /// Nothing is applied during a snapshot installation, or after shutdown.
    @Override
    public boolean begin() {
        applies = gate.tryLock();
        return applies || closing;
    }

    @Override
    public void end() {
        if (!applies) {
            return;
        }
        applies = false;
        try {
            if (!failed && flush.isDue(System.nanoTime())) {
                flush.start();
            }
        } catch (RuntimeException | Error e) {
            fail("flushing", e);
        } finally {
            gate.unlock();
        }
    }

    @Override
    public void failed(long last, Throwable cause) {
        fail("applying the log after entry " + last, cause);
    }

    @Override
    public void apply(LogEntryProto entry) {
        if (!applies || replaced || failed) {
            return;
        }
        StateMachineLogEntryProto body = entry.getStateMachineLogEntry();
        LogPosition position = new LogPosition(entry.getTerm(), entry.getIndex());
        byte[] bytes = EntryBytes.of(body.getLogData());
        Outcome outcome;
        try {
            expect(position);
            long begun = System.nanoTime();
            outcome = state.apply(position, Bytes.ofOwned(bytes));
            applied = position;
            metrics.entryApplied(group, bytes.length, System.nanoTime() - begun);
        } catch (RuntimeException | Error e) {
            fail("applying " + position, e);
            return;
        }
        if (body.getClientId().equals(client)) {
            pending.applied(body.getCallId(), position, outcome);
        }
        advanced(position, bytes.length);
    }

    /// Handles a committed Raft-internal entry.
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (!applies || replaced || failed) {
            return;
        }
        LogPosition position = new LogPosition(term, index);
        try {
            if (index > 0) {
                expect(position);
                state.skip(position);
            }
            applied = position;
        } catch (RuntimeException | Error e) {
            fail("skipping " + position, e);
            return;
        }
        advanced(position, 0);
        if (readyTerm != 0) {
            leadership.ready(readyTerm);
            readyTerm = 0;
        }
    }

    private void advanced(LogPosition position, int entryBytes) {
        pending.reachedTerm(position.term());
        listener.applied(position);
        listener.entryDone(position.index(), entryBytes);
        try {
            flush.applied(position.index(), entryBytes);
        } catch (RuntimeException | Error e) {
            fail("flushing at " + position, e);
        }
    }

    private void expect(LogPosition position) {
        if (position.index() != applied.index() + 1) {
            throw Invariant.APPLY_ORDER.violated(position + " came after " + applied);
        }
    }

    /// Stops applying entries. Ratis is not notified, because it would close the replica
    /// immediately.
    private void fail(String doing, Throwable cause) {
        boolean first = !failed;
        failed = true;
        if (first && !closing) {
            fatal.fatal(group + ": " + doing + " failed", cause);
        } else {
            LOG.warn("{}: {} failed while the replica stops", group, doing, cause);
        }
    }

    // --- snapshots

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return flush.durable();
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
            RoleInfoProto role, TermIndex first) {
        // The leader's log is complete, so normal replication delivers the missing entries.
        if (first.getIndex() <= 0) {
            return CompletableFuture.completedFuture(null);
        }
        Member source = notifier;
        if (source == null) {
            return CompletableFuture.failedFuture(
                    new IOException("the leader to pull a snapshot from is not known yet"));
        }
        copied = SnapshotProgress.WAITING;
        installation = first;
        return installer
                .install(this, source, new LogPosition(first.getTerm(), first.getIndex() - 1))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        installation = null;
                    }
                });
    }

    /// @return null if no snapshot is being installed
    @Nullable SnapshotProgress installProgress() {
        if (installation == null) {
            return null;
        }
        SnapshotProgress now = state.installProgress();
        if (now.hasBegun()) {
            copied = now;
        }

        return copied;
    }

    /// Records the sender of a snapshot notification, and returns it for Ratis without its
    /// configuration. A replica's members must come from its own state and log. The leader's
    /// configuration may be uncommitted, or outdated if the notification was delayed.
    InstallSnapshotRequestProto notified(InstallSnapshotRequestProto notification) {
        RaftServer.Division own = division;
        if (own == null || notification.getLeaderTerm() < own.getInfo().getCurrentTerm()) {
            return notification.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
        }
        LogEntryProto configuration = notification.getLastRaftConfigurationLogEntryProto();
        RaftPeerId sender = RaftPeerId.valueOf(notification.getServerRequest().getRequestorId());
        if (configuration.hasConfigurationEntry()) {
            RaftPeer peer = LogProtoUtils.toRaftConfiguration(configuration).getPeer(sender);
            notifier =
                    peer == null ? null : new Member(RatisNames.replica(sender), peer.getAddress());
        }
        return continuing(
                notification.toBuilder().clearLastRaftConfigurationLogEntryProto().build());
    }

    /// Reconciles a notification with the running installation. Its transfer is cancelled if the
    /// leader no longer has the entries after it.
    private InstallSnapshotRequestProto continuing(InstallSnapshotRequestProto notification) {
        TermIndex running = installation;
        long first = notification.getNotification().getFirstAvailableTermIndex().getIndex();
        state.cancelInstallBefore(first - 1);
        if (running == null || first >= running.getIndex()) {
            return notification;
        }
        // A new leader's log may begin earlier than that of the leader which started the
        // installation. Ratis would fail its notifications, so they are changed to name the running
        // installation's index.
        Probe.INSTALLATION_TAKEN_OVER.reached();
        var continued = notification.toBuilder();
        continued.getNotificationBuilder().setFirstAvailableTermIndex(running.toProto());
        return continued.build();
    }

    @Override
    public LogPosition install(Member source, LogPosition atLeast)
            throws IOException, InterruptedException {
        gate.lockInterruptibly();
        LogPosition position;
        try {
            beginReplacing();
            listener.installing();
            // Never ask for a snapshot older than the applied state. The notification may have been
            // delayed while this replica applied more, and the leader may have applied less than
            // this replica.
            position = copy(source, atLeast.compareTo(applied) < 0 ? applied : atLeast);
            taken = false;
            replaced = true;
            replacedNanos = System.nanoTime();
            applied = position;
            flush.replaced(position);
            listener.replaced(position);
        } finally {
            replacing = replaced;
            gate.unlock();
            requestTurn();
        }
        pending.replaced();
        listener.applied(position);
        return position;
    }

    /// Marks the state as being replaced, unless this replica leads. It may have caught up and been
    /// elected while the installation was queued.
    private void beginReplacing() throws IOException {
        RaftServer.Division own = Objects.requireNonNull(division);
        // A candidate becomes the leader under this lock.
        synchronized (own) {
            if (own.getInfo().isLeader()) {
                throw new IOException("the replica has become the leader");
            }
            replacing = true;
        }
    }

    private LogPosition copy(Member source, LogPosition atLeast) throws IOException {

        try {
            LogPosition installed =
                    state.install(currentLeader().orElse(source), atLeast, members::arrived);
            members.installed(installed);
            copied = new SnapshotProgress(installed.index(), Long.MAX_VALUE);
            return installed;
        } catch (IOException e) {
            copied = SnapshotProgress.WAITING;
            listener.notInstalled();
            throw e;
        }
    }

    /// The member to pull the snapshot from: the current leader, or else the sender of the last
    /// notification. An installation may be queued for hours, and by then the leader that asked for
    /// it may lag or be gone.
    private Optional<Member> currentLeader() {
        Optional<Member> known =
                Optional.ofNullable(division)
                        .flatMap(own ->
                                Optional.ofNullable(own.getInfo().getLeaderId())
                                        .filter(leader -> !leader.equals(own.getId()))
                                        .map(leader -> own.getRaftConf().getPeer(leader)))
                        .map(peer ->
                                new Member(RatisNames.replica(peer.getId()), peer.getAddress()));
        return known.or(() -> Optional.ofNullable(notifier));
    }

    @Override
    public LifeCycle.State getLifeCycleState() {
        return paused ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING;
    }

    @Override
    public void pause() {
        // Ratis has taken the snapshot, and may begin the next before `reinitialize`.
        installation = null;
        taken = true;
        paused = true;
    }

    /// Called within a turn, when Ratis resumes from the snapshot.
    @Override
    public void reinitialize() {
        if (taken) {
            replaced = false;
            replacing = false;
        }
        paused = false;
    }

    // --- events

    /// Saves the configuration, before its entry counts as applied.
    @Override
    public void notifyConfigurationChanged(
            long term, long index, RaftConfigurationProto configuration) {
        if (!applies || replaced || failed) {
            return;
        }
        configurationTerm = term;
        LogEntryProto entry =
                LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setConfigurationEntry(configuration)
                        .build();
        try {
            members.applying(entry, flush.durableIndex());
        } catch (RuntimeException e) {
            fail("saving its members", e);
        }
    }

    /// Forwarded only after the leader's first entry is skipped, when all earlier entries are
    /// applied.
    @Override
    public void notifyLeaderReady() {
        readyTerm = configurationTerm;
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> entries) {
        pending.leadershipLost(System.nanoTime());
        leadership.lost();
        listener.leadershipLost();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        RaftServer.Division own = division;
        if (own != null) {
            ReplicaId known = RatisNames.replica(leader);
            leadership.known(own.getInfo().getCurrentTerm(), known);
            installer.leads(group, known);
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        failed = true;
        fatal.fatal(group + ": writing the log failed", cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean wholeServer) {
        if (wholeServer && !closing) {
            failed = true;
            fatal.fatal(
                    group + ": Ratis closed the server, as it does after a long pause",
                    new IllegalStateException("server closed"));
        }
    }

    /// Ratis's updater has ended.
    @Override
    public void close() {
        listener.stopped(failed);
    }
}
