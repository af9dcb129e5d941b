package io.kvasir.replication.ratis;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReadVote;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.StateMachine;
import io.kvasir.replication.progress.Hold;
import io.kvasir.replication.ratis.convert.EntryBytes;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.leader.CommitIndex;
import io.kvasir.replication.ratis.leader.FollowerTap;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import io.kvasir.replication.ratis.leader.LeadershipTracker;
import io.kvasir.replication.ratis.leader.PendingAppends;
import io.kvasir.replication.ratis.leader.Quorum;
import io.kvasir.replication.ratis.leader.Watchdog;
import io.kvasir.replication.ratis.read.DecidingVoters;
import io.kvasir.replication.ratis.read.ReadIndex;
import io.kvasir.replication.ratis.read.ReadIndexQueries;
import io.kvasir.replication.ratis.read.ReadLease;
import io.kvasir.replication.ratis.storage.ApplyBacklog;
import io.kvasir.replication.ratis.storage.ConfigurationFile;
import io.kvasir.replication.ratis.storage.GroupFiles.Entry;
import io.kvasir.replication.ratis.storage.GroupFiles.Phase;
import io.kvasir.replication.ratis.storage.LogTail;
import io.kvasir.replication.ratis.storage.RecentEntries;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ElectionTimer;
import org.apache.ratis.server.impl.LeaderLog;
import org.apache.ratis.server.impl.Roles;
import org.apache.ratis.server.impl.SharedLogs;
import org.apache.ratis.server.impl.SharedThreads;
import org.apache.ratis.server.impl.SharedUpdater;
import org.apache.ratis.server.impl.Tombstones;
import org.apache.ratis.server.impl.VotingRules;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.segmented.Tombstone;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One replica of one group, on Ratis. Futures complete on threads of Ratis or of this server, so
/// their callbacks must not block.
final class RatisLog implements ReplicatedLog {
    private static final Logger LOG = LoggerFactory.getLogger(RatisLog.class);

    private final GroupId group;
    private final Tombstone inherited;
    private final RaftGroupId raftGroup;
    private final ServerContext context;
    private final RaftPeerId self;
    private final PendingAppends pending;
    private final LeadershipTracker leadership;
    private final FollowerTaps followers;
    private final ReadLease lease;
    private final ReadIndexQueries queries;
    private final DecidingVoters deciding;
    private final ReadIndex barrier;
    private final CommitIndex commitIndex;
    private final FlushSchedule flush;
    private final LogPurge purge;
    private final Optional<LogExpiry> expiry;
    private final RecentEntries recent;
    private final ApplyBacklog backlog;
    private final Watchdog watchdog;
    private final Fitness fitness;
    private final FileOwnership ownership = new FileOwnership();
    private final AppliedMembers applied;
    private final StateMachineAdapter adapter;
    private final ReplicaView view;
    private final GroupCommands commands;
    private volatile RaftServer.@Nullable Division division;
    private volatile @Nullable ForkCheck forks;
    private volatile boolean closing;
    private volatile boolean stopped;

    /// Confined to the marker thread.
    private long marked;

    RatisLog(
            GroupId group,
            StateMachine state,
            List<Member> initialMembers,
            Tombstone inherited,
            ServerContext context) {
        RatisConfig config = context.config();
        this.group = group;
        this.inherited = inherited;
        this.raftGroup = RatisNames.group(group);
        this.context = context;
        this.self = context.self();
        this.pending = new PendingAppends(group, config.appendWait().toNanos(), context.metrics());
        this.leadership =
                new LeadershipTracker(config.self(), reported -> notifyLeadership(state, reported));
        long timeoutNanos = config.electionTimeoutMax().toNanos();
        this.barrier = new ReadIndex(group, new LeaderView(), timeoutNanos, context.metrics());
        this.followers =
                new FollowerTaps(
                        barrier::round,
                        () -> barrier.advance(System.nanoTime()),
                        this::appended,
                        context.connections(),
                        context.reader(),
                        context.entries(),
                        config.stallTimeout().toNanos());
        this.commitIndex = new CommitIndex(self, followers);
        this.lease = new ReadLease(self, config.leases());
        this.deciding = new DecidingVoters(self);
        this.queries = new ReadIndexQueries(raftGroup, self, followers, context.terms(), lease);
        this.flush = newFlushSchedule(state);
        this.purge = new LogPurge(group, flush, followers, context, () -> closing || stopped);
        this.expiry = LogExpiry.of(group, context, purge);
        this.view = new ReplicaView(self, leadership, followers, flush);
        this.recent = new RecentEntries(context.entries()::groupBytes);
        this.backlog = new ApplyBacklog(this::appliedIndex, context.entries()::windowBytes);
        this.watchdog = new Watchdog(timeoutNanos);
        this.fitness = new Fitness(group, context, followers);
        this.commands = new GroupCommands(raftGroup, context);
        this.applied = newAppliedMembers(initialMembers);
        this.adapter =
                new StateMachineAdapter(
                        group,
                        state,
                        context.client().toByteString(),
                        pending,
                        leadership,
                        followers,
                        commitIndex,
                        flush,
                        context.installer(),
                        applied,
                        new Events(),
                        context.fatal(),
                        context.metrics());
    }

    private AppliedMembers newAppliedMembers(List<Member> initialMembers) {
        return new AppliedMembers(
                new ConfigurationFile(context.files().log(group)),
                ownership,
                initialMembers,
                context.files().read(group).map(Entry::base).orElse(0L));
    }

    private FlushSchedule newFlushSchedule(StateMachine state) {
        RatisConfig config = context.config();
        return new FlushSchedule(
                group,
                state,
                LogExpiry.flushLimits(config),
                FlushSchedule.firstShare(group, config.self().node()),
                config.kept(),
                config.disk(),
                _ -> allowPurge(),
                context.fatal(),
                context.metrics());
    }

    GroupId group() {
        return group;
    }

    StateMachineAdapter adapter() {
        return adapter;
    }

    FollowerTaps followers() {
        return followers;
    }

    /// Call it once the replica is open.
    ForkCheck forks() {
        return Objects.requireNonNull(forks);
    }

    /// Adopts the hold that came with a leader's request. Never blocks.
    void follow(long leaderTerm, Hold hold) {
        RaftServer.Division running = division;
        if (running != null && leaderTerm >= running.getInfo().getCurrentTerm()) {
            followers.holds().follow(hold);
        }
    }

    private void notifyLeadership(StateMachine state, Leadership reported) {
        try {
            state.onLeadership(reported);
        } catch (RuntimeException | Error e) {
            context.fatal().fatal(group + ": the state machine threw on " + reported, e);
        }
    }

    // --- appends

    @Override
    public int entryBytesMax() {
        return context.config().entryBytesMax();
    }

    @Override
    public CompletableFuture<AppendResult> append(byte[] entry) {
        RaftServer.Division running = division;
        if (entry.length > entryBytesMax()) {
            return rejected(
                    "the entry has " + entry.length + " bytes; the limit is " + entryBytesMax());
        }
        if (closing || stopped || running == null || !running.getInfo().isLeader()) {
            return rejected("not the leader");
        }
        PendingAppends.Append append =
                pending.begin(context.callIds().incrementAndGet(), System.nanoTime());
        if (append == null) {
            return rejected("too many appends are pending");
        }
        try {
            String rejection =
                    switch (LeaderLog.append(
                            running, body(append.callId(), entry), append::handedOver)) {
                        case APPENDED -> null;
                        case NOT_LEADING -> "not the leader";
                        case NOT_READY -> "the leader is not ready yet";
                        case TRANSFERRING -> {
                            commands.rejectedForTransfer(System.nanoTime());
                            yield "leadership is being transferred";
                        }
                    };
            if (rejection != null) {
                pending.failed(append, rejection, System.nanoTime());
            }
        } catch (RuntimeException e) {
            pending.failed(append, reason(e), System.nanoTime());
        }
        return append.future();
    }

    private StateMachineLogEntryProto body(long callId, byte[] entry) {
        return StateMachineLogEntryProto.newBuilder()
                .setType(StateMachineLogEntryProto.Type.WRITE)
                .setClientId(context.client().toByteString())
                .setCallId(callId)
                .setLogData(EntryBytes.wrap(entry))
                .build();
    }

    private static String reason(Throwable error) {
        return error.getClass().getSimpleName() + ": " + error.getMessage();
    }

    private CompletableFuture<AppendResult> rejected(String reason) {
        AppendResult result = new AppendResult.Rejected(reason);
        context.metrics().appendEnded(group, result, 0);
        return CompletableFuture.completedFuture(result);
    }

    // --- reads and status

    @Override
    public CompletableFuture<ReadIndexResult> readBarrier() {
        return barrier.call(System.nanoTime());
    }

    @Override
    public CompletableFuture<ReadIndexResult> readBarrier(ReadVote vote) {
        return barrier.call(System.nanoTime(), vote);
    }

    @Override
    public @Nullable ReadVote readVote(NodeId leader) {
        RaftServer.Division running = running();
        ReplicaId followed = leadership.otherLeader().orElse(null);
        return running == null || closing || followed == null || !followed.node().equals(leader)
                ? null
                : context.ages().vote(followed, running.getInfo().getCurrentTerm());
    }

    @Override
    public Leadership leadership() {
        return view.leadership(running());
    }

    @Override
    public ReplicaStatus status() {
        return view.status(running(), adapter.applied().index());
    }

    @Override
    public boolean hasFullFollower() {
        for (FollowerTap tap : followers.live().values()) {
            if (tap.isFull()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Bytes membershipAt(long index) {
        return applied.encodedAt(index);
    }

    @Override
    public LogPosition lastPosition() {
        return LogTail.last(running(), adapter.applied());
    }

    @Override
    public List<Received> receivedAfter(long index, int entriesMax) {
        return LogTail.cached(running(), index, entriesMax);
    }

    @Override
    public void readAfter(long index, BiConsumer<LogPosition, Bytes> reader) throws IOException {
        LogTail.read(running(), index, reader);
    }

    /// @return null if the replica is not open yet, or has stopped
    RaftServer.@Nullable Division running() {
        return stopped ? null : division;
    }

    // --- commands

    @Override
    public CompletableFuture<MembershipResult> changeMembers(List<Member> members) {
        RaftServer.Division running = division;
        if (running == null || stopped) {
            return notDone("the replica is stopped");
        }
        if (removesFormerLeaderEarly(members)) {
            return notDone("the former leader does not know the outcome of its entries yet");
        }
        if (running.getInfo().isLeader() && !followers.haveQuorumIn(members, running)) {
            return notDone("too few of the remaining members have confirmed an entry");
        }
        return commands.changeMembers(running, List.copyOf(members));
    }

    @Override
    public void abortMembershipChange() {
        commands.abortChange();
    }

    /// A former leader learns the outcome of its in-flight appends only from this leader's log. If
    /// it were removed first, it would report them as unknown. After `appendWait` it has done so
    /// anyway.
    private boolean removesFormerLeaderEarly(List<Member> members) {
        long waitNanos = context.config().appendWait().toNanos();
        return leadership
                .otherLeader()
                .filter(former -> members.stream().map(Member::replica).noneMatch(former::equals))
                .map(former -> followers.live().get(RatisNames.peer(former)))
                .filter(tap -> tap.awaitsFirstCommit(System.nanoTime(), waitNanos))
                .isPresent();
    }

    private static CompletableFuture<MembershipResult> notDone(String reason) {
        return CompletableFuture.completedFuture(new MembershipResult.NotDone(reason));
    }

    @Override
    public CompletableFuture<MembershipResult> transferLeadership(ReplicaId to) {
        FollowerTap successor = followers.live().get(RatisNames.peer(to));
        RaftServer.Division running = running();
        if (running == null) {
            return commands.transfer(to);
        }
        lease.transferBegun();
        queries.releaseLease(view.readyTerm(running), barrier.round());
        var transfer =
                successor == null
                        ? commands.transfer(to)
                        : commands.transferIfAnswering(running, to, successor);
        return transfer.whenComplete((_, _) -> lease.transferEnded());
    }

    @Override
    public void markUnfit() {
        fitness.markUnfit();
    }

    @Override
    public void resign() {
        commands.stepDown();
    }

    @Override
    public void campaign() {
        RaftServer.Division running = division;
        if (running != null && !stopped) {
            context.blocking().execute(new Campaign(raftGroup, context, running)::run);
        }
    }

    @Override
    public void connectTo(ReplicaId member) {
        RaftServer.Division running = running();
        if (running != null && !closing) {
            commands.connect(running, member);
        }
    }

    private void appended(FollowerInfo follower) {
        RaftServer.Division running = division;
        if (running != null) {
            raiseCommitIndex(running);
            SharedUpdater.onResponse(running, follower);
        }
    }

    private void raiseCommitIndex(RaftServer.Division running) {
        if (commitIndex.isBehind(running)) {
            SharedUpdater.request(running);
        }
    }

    private void allowPurge() {
        RaftServer.Division running = division;
        if (running != null) {
            purge.allow(running);
        }
    }

    // --- timers and shutdown

    /// Called by the server's timer thread. Never blocks.
    void tick(long nowNanos) {
        RaftServer.Division running = division;
        if (running == null || closing || stopped) {
            return;
        }
        barrier.tick(nowNanos);
        pending.tick(nowNanos);
        VotingRules.tick(running, context.blocking());
        ElectionTimer.tick(running, nowNanos, context.blocking());
        DivisionInfo info = running.getInfo();
        boolean leads = info.isLeader();
        if (leads || info.getLeaderId() != null) {
            view.leaderIsKnown(nowNanos);
        }
        long silent = leads ? view.silentNanos(running, nowNanos) : 0;
        if (watchdog.stepsDown(leads ? info.getCurrentTerm() : 0, silent, nowNanos)) {
            LOG.warn("{}: no quorum responded for {} ns; stepping down", group, silent);
            context.metrics().steppedDown(group, silent);
            commands.stepDown();
        }
        if (leads) {
            fitness.tick(running, nowNanos);
            forks().leads(silent, nowNanos);
        }
        if (flush.isDue(nowNanos)) {
            adapter.requestTurn();
        }
        purge.next(running, context.blocking());
        commands.abortStalledChange(followers, nowNanos);
        commands.resumeAfterSnapshot(running, adapter.replacedNanos(), nowNanos);
    }

    /// Writes the commit marker. Called periodically on a dedicated thread; may block on the disk.
    void mark() {
        RaftServer.Division running = division;
        if (running == null || closing || stopped) {
            return;
        }
        long committed = running.getRaftLog().getLastCommittedIndex();
        if (committed > marked) {
            ownership.ifOwned(() -> mark(committed));
        }
    }

    private void mark(long committed) {
        try {
            context.files().mark(group, committed);
            marked = committed;
        } catch (IOException e) {
            LOG.warn("{}: cannot write the commit marker", group, e);
        }
    }

    /// Called periodically on the marker thread; may block on the disk.
    void expire() {
        RaftServer.Division running = running();
        try {
            if (running != null && !closing) {
                expiry.ifPresent(each -> each.check(running));
            }
        } catch (RuntimeException e) {
            if (!closing && !stopped) {
                LOG.warn("{}: cannot expire its old entries", group, e);
            }
        }
    }

    void closing() {
        closing = true;
        adapter.closing();
    }

    /// Call after Ratis has closed the replica.
    void closed() {
        stopped = true;
        barrier.fail("the replica was closed");
        pending.close();
        purge.closed();
    }

    /// Stops writing the group's files, so that they can be deleted. Call it after [#closed].
    void releaseFiles() {
        ownership.end();
    }

    /// The tombstone that this replica leaves. Call it after [#closed].
    Tombstone tombstone() {
        RaftServer.Division closed = division;
        return closed == null ? inherited : Tombstones.of(closed);
    }

    private final class LeaderView implements ReadIndex.Leader {
        @Override
        public long readyTerm() {
            RaftServer.Division running = division;
            return running == null || stopped ? 0 : view.readyTerm(running);
        }

        @Override
        public long commitIndex() {
            RaftServer.Division running = division;
            return running == null ? Long.MAX_VALUE : running.getRaftLog().getLastCommittedIndex();
        }

        @Override
        public long appliedIndex() {
            return adapter.applied().index();
        }

        @Override
        public long confirmedRound() {
            RaftServer.Division running = division;
            return running == null
                    ? Long.MIN_VALUE
                    : Quorum.reached(
                            running.getRaftConf(),
                            self,
                            peer -> followers.of(peer, FollowerTap::confirmedRound));
        }

        @Override
        public long leaseNanos(long nowNanos) {
            RaftServer.Division running = division;
            return running == null ? 0 : lease.remainingNanos(running.getRaftConf(), nowNanos);
        }

        @Override
        public boolean formsQuorumWith(ReadVote vote) {
            RaftServer.Division running = division;
            ReplicaId voter =
                    running == null ? null : deciding.find(running.getRaftConf(), vote.voter());
            return voter != null && context.ages().accepts(voter, vote);
        }

        @Override
        public void demand(long round, boolean again) {
            RaftServer.Division running = division;
            long term = readyTerm();
            if (again || running == null || term == 0) {
                followers.demand(round, again);
            } else {
                queries.query(running.getRaftConf(), term, round);
            }
        }

        @Override
        public void advanceAfter(long nanos) {
            try {
                Runnable advance = () -> barrier.advance(System.nanoTime());
                var _ = context.clock().schedule(advance, nanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException closing) {
                // Closing the replica fails the reads.
            }
        }
    }

    private long appliedIndex() {
        return adapter.applied().index();
    }

    private final class Events implements StateMachineAdapter.Listener {
        @Override
        public void opened(RaftServer.Division opened) throws IOException {
            SharedLogs.writeBy(
                    context.writer(),
                    opened,
                    () -> raiseCommitIndex(opened),
                    inherited,
                    applied.open(opened, adapter.applied()),
                    applied::loaded,
                    backlog::delay);
            SharedUpdater.install(opened, adapter, context.appliers());
            SharedThreads.runBy(context.responding(), opened);
            Roles.install(
                    opened,
                    () -> context.promises().await(raftGroup),
                    () -> fitness.isFit(opened),
                    adapter::isReplacing);
            forks =
                    new ForkCheck(
                            opened,
                            adapter,
                            context.reader(),
                            context.ages(),
                            context.files().marked(group));
            division = opened;
        }

        @Override
        public void applied(LogPosition position) {
            barrier.applied(position.index());
            backlog.applied(position.index());
        }

        @Override
        public void entryDone(long index, int bytes) {
            RaftServer.Division running = division;
            if (running != null) {
                recent.applied(running.getRaftLog(), index, bytes, followers.replicated());
            }
        }

        @Override
        public void leadershipLost() {
            followers.clear();
            var _ = lease.release(barrier.round());
            barrier.fail("leadership was lost");
            if (fitness.isStalled()) {
                pending.stalled();
            }
        }

        @Override
        public void installing() throws IOException {
            updateRecord(entry -> entry.with(entry.base(), Phase.INSTALLING));
            ownership.require();
        }

        @Override
        public void notInstalled() {
            updateRecord(entry ->
                    entry.phase() == Phase.INSTALLING
                            ? entry.with(entry.base(), Phase.WHOLE)
                            : entry);
        }

        @Override
        public void replaced(LogPosition position) {
            // Drops the initial members, because the snapshot may skip membership changes.
            updateRecord(_ -> new Entry(List.of(), position.index(), Phase.WHOLE));
        }

        private void updateRecord(UnaryOperator<Entry> change) {
            ownership.ifOwned(() -> context.files().update(group, change));
        }

        @Override
        public void stopped(boolean failed) {
            RaftServer.Division running = division;
            boolean requested = closing || failed;
            stopped = true;
            barrier.fail("the replica has stopped");
            pending.close();
            backlog.close();
            if (!requested && running != null && !isRemoval(running)) {
                String state = running.getInfo().getCurrentRole() + " in " + running.getRaftConf();
                context.fatal()
                        .fatal(
                                group + ": Ratis stopped the replica by itself",
                                new IllegalStateException("closed as " + state));
            }
        }

        /// A removed replica stops itself: a leader once the configuration without it is committed,
        /// and any other when a response to its vote request tells it to.
        private boolean isRemoval(RaftServer.Division running) {
            return Roles.isDismissed(running) || running.getRaftConf().getPeer(self) == null;
        }
    }
}
