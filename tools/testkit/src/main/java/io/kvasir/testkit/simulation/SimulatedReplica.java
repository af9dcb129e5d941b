package io.kvasir.testkit.simulation;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.StateMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One replica of a group while its process runs: follower, candidate or leader.
final class SimulatedReplica implements ReplicatedLog {
    private static final int APPLIED_AT_ONCE_MAX = 8;
    private static final long INSTALL_NANOS_MAX = 200_000_000L;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final Member member;
    private final GroupId group;
    private final StateMachine stateMachine;
    private final ReplicaDisk disk;

    private boolean running;
    private boolean crashed;
    private @Nullable LeaderState leaderState;
    private Optional<Member> leader = Optional.empty();
    private long receivedNanos;
    private long commitIndex;
    private LogPosition applied = LogPosition.NONE;
    private boolean applying;
    private boolean installing;
    private Leadership published = new Leadership(-1, Optional.empty(), false);
    private long publishedNanos;

    SimulatedReplica(
            SimulatedCluster cluster,
            Member member,
            GroupId group,
            StateMachine stateMachine,
            ReplicaDisk disk) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = simulation.random("replica " + member.replica() + " " + group);
        this.member = member;
        this.group = group;
        this.stateMachine = stateMachine;
        this.disk = disk;
    }

    void start() {
        LogPosition durable = stateMachine.durablePosition();
        if (durable.index() > disk.lastIndex() && !options().logSynced()) {
            disk.installed(durable, disk.configuration());
        }
        if (durable.index() > disk.lastIndex() || durable.index() < disk.base().index()) {
            throw new IllegalStateException(
                    "%s of %s: the state is durable to %d, the log holds %d to %d"
                            .formatted(
                                    member.replica(),
                                    group,
                                    durable.index(),
                                    disk.base().index() + 1,
                                    disk.lastIndex()));
        }
        running = true;
        applied = durable;
        commitIndex = durable.index();
        receivedNanos = simulation.nanoTime();
        publish();
        scheduleElection();
        scheduleFlush();
    }

    void stop() {
        endLeadership("stopped");
        running = false;
    }

    /// Like `stop`, but never completes pending requests.
    void crash() {
        crashed = true;
        stop();
    }

    boolean isCrashed() {
        return crashed;
    }

    // --- requests from the node ---

    @Override
    public CompletableFuture<AppendResult> append(byte[] entry) {
        if (entry.length > entryBytesMax()) {
            throw new IllegalArgumentException(
                    "entry has %d bytes; the limit is %d".formatted(entry.length, entryBytesMax()));
        }
        CompletableFuture<AppendResult> result = new CompletableFuture<>();
        boolean rejected = leaderState == null || chance(options().rejectedShare());
        later(
                delay(options().submitDelayMax().toNanos()),
                () -> {
                    if (rejected || leaderState == null) {
                        result.complete(new AppendResult.Rejected("not the leader, or busy"));
                    } else {
                        appendHere(leaderState, Bytes.ofOwned(entry), result);
                    }
                });
        return result;
    }

    private void appendHere(
            LeaderState here, Bytes payload, CompletableFuture<AppendResult> result) {
        long index = here.append(new LogEntry.Command(disk.term(), payload));
        here.await(index, result);
        if (chance(options().duplicatedShare())) {
            here.append(new LogEntry.Command(disk.term(), payload));
        }
        if (chance(options().unknownShare())) {
            later(
                    delay(2 * options().messageDelayMax().toNanos()),
                    () -> result.complete(new AppendResult.Unknown("the wait ended")));
        }
    }

    @Override
    public CompletableFuture<ReadIndexResult> readBarrier() {
        CompletableFuture<ReadIndexResult> result = new CompletableFuture<>();
        if (leaderState == null) {
            later(0, () -> result.complete(new ReadIndexResult.Failed("not the leader")));
        } else if (!options().readIndexConfirmed()) {
            later(0, () -> result.complete(new ReadIndexResult.Passed(applied.index())));
        } else {
            leaderState.readBarrier(result);
        }
        return result;
    }

    @Override
    public Leadership leadership() {
        if (!running) {
            return new Leadership(0, Optional.empty(), false);
        }
        return new Leadership(
                disk.term(),
                leader.map(Member::replica),
                leaderState != null && leaderState.isReady());
    }

    /// As with Ratis, a stopped replica knows no term, leader or members, and only a member has an
    /// age of its last contact.
    @Override
    public ReplicaStatus status() {
        ReplicaStatus.Role role = role();
        boolean isMember = running && role != ReplicaStatus.Role.LEARNER;
        return new ReplicaStatus(
                leadership(),
                role,
                commitIndex,
                applied.index(),
                running ? configuration().members() : List.of(),
                leaderState == null ? new LinkedHashMap<>() : leaderState.progress(),
                isMember ? simulation.nanoTime() - contactNanos() : Long.MAX_VALUE);
    }

    private ReplicaStatus.Role role() {
        if (!running) {
            return ReplicaStatus.Role.STOPPED;
        }
        if (leaderState != null) {
            return ReplicaStatus.Role.LEADER;
        }
        if (!configuration().has(member.replica())) {
            return ReplicaStatus.Role.LEARNER;
        }
        return leader.isEmpty() ? ReplicaStatus.Role.CANDIDATE : ReplicaStatus.Role.FOLLOWER;
    }

    @Override
    public List<Received> receivedAfter(long index, int entriesMax) {
        if (disk.lastIndex() - index > entriesMax) {
            return List.of();
        }
        List<Received> entries = new ArrayList<>();
        for (long next = Math.max(index, disk.base().index()) + 1; disk.reaches(next); next++) {
            if (disk.entry(next) instanceof LogEntry.Command command) {
                entries.add(new Received(new LogPosition(command.term(), next), command.payload()));
            }
        }
        return entries;
    }

    @Override
    public int entryBytesMax() {
        return options().entryBytesMax();
    }

    @Override
    public CompletableFuture<MembershipResult> changeMembers(List<Member> members) {
        CompletableFuture<MembershipResult> result = new CompletableFuture<>();
        later(
                delay(options().submitDelayMax().toNanos()),
                () -> {
                    if (leaderState == null) {
                        result.complete(new MembershipResult.NotDone("not the leader"));
                    } else {
                        leaderState.changeMembers(members, result);
                    }
                });
        return result;
    }

    @Override
    public CompletableFuture<MembershipResult> transferLeadership(ReplicaId to) {
        CompletableFuture<MembershipResult> result = new CompletableFuture<>();
        later(
                delay(2 * options().messageDelayMax().toNanos()),
                () -> {
                    boolean done =
                            leaderState != null
                                    && (to.equals(member.replica())
                                            || cluster.running(to, group)
                                                    .map(replica -> replica.stand(true))
                                                    .orElse(false));
                    result.complete(
                            done
                                    ? new MembershipResult.Done()
                                    : new MembershipResult.NotDone(to + " could not be elected"));
                });
        return result;
    }

    // --- messages ---

    void receive(Member from, Message message) {
        if (message.term() > disk.term()) {
            observeTerm(message.term());
        }
        switch (message) {
            case Message.Response response -> {
                if (leaderState != null && response.term() == disk.term()) {
                    leaderState.onResponse(from, response);
                }
            }
            case Message.Append append -> {
                if (acceptLeader(from, append.term())) {
                    respondToAppend(from, append);
                } else {
                    respond(from, append, false, disk.lastIndex());
                }
            }
            case Message.Install install -> {
                if (acceptLeader(from, install.term())
                        && applied.index() >= install.atLeast().index()) {
                    // Applied entries are committed, so they match every leader's log.
                    respond(from, install, true, applied.index());
                } else {
                    install(from, install);
                }
            }
        }
    }

    /// Records contact from a leader. Returns false if its term is stale.
    private boolean acceptLeader(Member from, long term) {
        if (term < disk.term()) {
            return false;
        }
        if (leaderState != null) {
            throw new IllegalStateException("two leaders of " + group + " in term " + term);
        }
        receivedNanos = simulation.nanoTime();
        leader = Optional.of(from);
        publish();
        return true;
    }

    private void respondToAppend(Member from, Message.Append append) {
        long previous = append.previous().index();
        boolean below = previous < disk.base().index();
        boolean matches =
                previous <= disk.lastIndex()
                        && (below || disk.termAt(previous) == append.previous().term());
        if (installing || !matches) {
            long hint = Math.min(disk.lastIndex(), Math.max(previous - 1, commitIndex));
            respond(from, append, false, hint);
            return;
        }
        long index = previous;
        for (LogEntry entry : append.entries()) {
            index++;
            if (index <= disk.base().index()) {
                continue;
            }
            if (disk.reaches(index) && disk.termAt(index) != entry.term()) {
                if (index <= commitIndex && options().logSynced()) {
                    throw new IllegalStateException("a committed entry of " + group + " was lost");
                }
                disk.truncateFrom(index);
            }
            if (!disk.reaches(index)) {
                disk.append(entry);
            }
        }
        if (options().logSynced()) {
            disk.sync(index);
        }
        commitTo(Math.min(append.commitIndex(), index));
        respond(from, append, true, index);
    }

    private void respond(Member to, Message requested, boolean matches, long index) {
        long round = requested.term() == disk.term() ? requested.round() : 0;
        cluster.send(member, to, group, new Message.Response(disk.term(), matches, index, round));
    }

    private void install(Member source, Message.Install requested) {
        respond(source, requested, false, disk.lastIndex());
        if (installing || requested.term() < disk.term()) {
            return;
        }
        installing = true;
        later(
                delay(INSTALL_NANOS_MAX),
                () -> {
                    installing = false;
                    Optional<SimulatedReplica> peer = cluster.running(source.replica(), group);
                    if (peer.isEmpty() || applied.index() >= requested.atLeast().index()) {
                        return;
                    }
                    try {
                        LogPosition copy =
                                stateMachine.install(source, requested.atLeast(), (_, _) -> {});
                        installed(peer.get(), copy, requested.atLeast());
                    } catch (IOException e) {
                        simulation.trace(this + " install failed: " + e.getMessage());
                    }
                });
    }

    private void installed(SimulatedReplica source, LogPosition position, LogPosition atLeast) {
        if (position.index() < atLeast.index() || position.index() > source.applied.index()) {
            throw new IllegalStateException(
                    "a copy at %s was installed; asked was %s, the source had applied %s"
                            .formatted(position, atLeast, source.applied));
        }
        simulation.trace(this + " installed " + position.index());
        disk.installed(position, source.disk.configurationAt(position.index()));
        applied = position;
        commitTo(position.index());
    }

    // --- terms and elections ---

    private void scheduleElection() {
        long timeout = options().electionTimeout().toNanos();
        later(
                timeout + delay(timeout),
                () -> {
                    if (leaderState == null && simulation.nanoTime() - receivedNanos >= timeout) {
                        stand(false);
                    }
                    scheduleElection();
                });
    }

    /// Runs an election. A reachable voter grants its vote if its log is no newer and, unless
    /// `forced`, it has had no recent leader contact.
    boolean stand(boolean forced) {
        Configuration members = configuration();
        if (!running || leaderState != null || installing || !members.has(member.replica())) {
            return leaderState != null;
        }
        List<SimulatedReplica> voters =
                cluster.votersInReach(member, members, group).stream()
                        .filter(voter -> voter == this || voter.votesFor(disk.last(), forced))
                        .toList();
        boolean elected =
                members.hasMajority(id -> voters.stream().anyMatch(voter -> voter.isReplica(id)));
        if (!elected) {
            return false;
        }
        long term = voters.stream().mapToLong(SimulatedReplica::term).max().orElseThrow() + 1;
        voters.forEach(voter -> voter.observeTerm(term));
        simulation.trace(this + " leads in term " + term);
        leader = Optional.of(member);
        leaderState = new LeaderState(cluster, this, disk, random);
        leaderState.begin();
        publish();
        return true;
    }

    private boolean votesFor(LogPosition candidateLast, boolean forced) {
        LogPosition own = disk.last();
        boolean upToDate =
                candidateLast.term() != own.term()
                        ? candidateLast.term() > own.term()
                        : candidateLast.index() >= own.index();
        boolean content =
                leader.isPresent()
                        && simulation.nanoTime() - contactNanos()
                                < options().electionTimeout().toNanos();
        return running && upToDate && (forced || !content);
    }

    private long contactNanos() {
        return leaderState == null ? receivedNanos : leaderState.majorityRespondedNanos();
    }

    private void observeTerm(long term) {
        if (term <= disk.term()) {
            return;
        }
        endLeadership("a higher term");
        disk.setTerm(term);
        leader = Optional.empty();
        receivedNanos = simulation.nanoTime();
        publish();
    }

    /// Steps down for a reason other than a higher term.
    void stepDown(String reason) {
        endLeadership(reason);
        leader = Optional.empty();
        receivedNanos = simulation.nanoTime();
        publish();
    }

    private void endLeadership(String reason) {
        if (leaderState != null) {
            simulation.trace(this + " stops leading: " + reason);
            LeaderState ended = leaderState;
            leaderState = null;
            ended.end(reason);
        }
    }

    /// Notifies the state machine of a leadership change, asynchronously and in order.
    void publish() {
        Leadership now = leadership();
        if (now.equals(published)) {
            return;
        }
        published = now;
        publishedNanos =
                Math.max(
                        publishedNanos,
                        simulation.nanoTime() + delay(options().applyDelayMax().toNanos()));
        later(publishedNanos - simulation.nanoTime(), () -> stateMachine.onLeadership(now));
    }

    // --- applying ---

    void commitTo(long index) {
        commitIndex = Math.max(commitIndex, index);
        applySoon();
    }

    private void applySoon() {
        if (applying || installing || applied.index() >= commitIndex) {
            return;
        }
        applying = true;
        later(
                delay(cluster.applyDelayMax(member.replica().node().value()).toNanos()),
                () -> {
                    applying = false;
                    for (int i = 0; i < APPLIED_AT_ONCE_MAX && canApply(); i++) {
                        applyNext();
                    }
                    applySoon();
                });
    }

    private boolean canApply() {
        return running && !installing && applied.index() < commitIndex;
    }

    private void applyNext() {
        long index = applied.index() + 1;
        LogEntry entry = disk.entry(index);
        LogPosition position = new LogPosition(entry.term(), index);
        Optional<Outcome> outcome =
                switch (entry) {
                    case LogEntry.Command command ->
                            Optional.of(stateMachine.apply(position, command.payload()));
                    case LogEntry.Reconfiguration _ -> {
                        stateMachine.skip(position);
                        yield Optional.empty();
                    }
                };
        applied = position;
        if (leaderState != null) {
            leaderState.onApplied(position, outcome);
        }
    }

    private void scheduleFlush() {
        long interval = options().flushInterval().toNanos();
        later(
                interval / 2 + delay(interval),
                () -> {
                    if (!installing) {
                        simulation.when(stateMachine.flush(), this::onFlushed);
                    }
                    scheduleFlush();
                });
    }

    private void onFlushed(LogPosition durable) {
        if (!running) {
            return;
        }
        if (durable.index() > applied.index()) {
            throw new IllegalStateException("flushed to " + durable + ", applied to " + applied);
        }
        disk.sync(durable.index());
        disk.purgeUpTo(durable.index() - options().preservedEntries());
    }

    // --- shared with LeaderState ---

    boolean isLeader() {
        return leaderState != null;
    }

    boolean isReplica(ReplicaId id) {
        return member.replica().equals(id);
    }

    Member member() {
        return member;
    }

    GroupId group() {
        return group;
    }

    long term() {
        return disk.term();
    }

    long commitIndex() {
        return commitIndex;
    }

    long appliedIndex() {
        return applied.index();
    }

    Configuration configuration() {
        return disk.configuration();
    }

    /// Schedules an action that is skipped if this replica has stopped by then.
    void later(long delayNanos, Runnable action) {
        simulation.scheduleNanos(
                delayNanos,
                () -> {
                    if (running) {
                        action.run();
                    }
                });
    }

    private long delay(long maxNanos) {
        return random.nextLong(maxNanos + 1);
    }

    private boolean chance(double share) {
        return share > 0 && random.nextDouble() < share;
    }

    private ClusterOptions options() {
        return cluster.options();
    }

    @Override
    public String toString() {
        return group + "@" + member.replica();
    }
}
