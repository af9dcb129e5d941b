package io.kvasir.testkit.simulation;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.FollowerProgress;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The state of a replica for one term as leader: follower progress, pending appends and
/// unconfirmed read barriers.
final class LeaderState {
    private static final int ENTRIES_PER_MESSAGE_MAX = 64;
    private static final long COALESCING_NANOS_MAX = 200_000L;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final ReplicaDisk disk;
    private final RandomGenerator random;
    private final long term;
    private final TreeMap<ReplicaId, Follower> followers = new TreeMap<>();
    private final TreeMap<Long, CompletableFuture<AppendResult>> waiting = new TreeMap<>();
    private final List<ReadBarrier> barriers = new ArrayList<>();
    private @Nullable CompletableFuture<MembershipResult> membership;

    /// The members before the pending change that `membership` tracks.
    private List<Member> changedFrom = List.of();

    private long firstIndex;
    private long round;
    private boolean broadcasting;
    private boolean ready;
    private boolean ended;
    private final long beganNanos;

    LeaderState(
            SimulatedCluster cluster,
            SimulatedReplica replica,
            ReplicaDisk disk,
            RandomGenerator random) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.replica = replica;
        this.disk = disk;
        this.random = random;
        this.term = disk.term();
        this.beganNanos = simulation.nanoTime();
    }

    private static final class Follower {
        private long next;
        private long match;
        private long respondedNanos;
        private long respondedRound;

        private Follower(long next, long nowNanos) {
            this.next = next;
            this.respondedNanos = nowNanos;
        }
    }

    private record ReadBarrier(
            long round,
            long commitIndex,
            long atNanos,
            CompletableFuture<ReadIndexResult> result) {}

    void begin() {
        firstIndex = append(new LogEntry.Reconfiguration(term, replica.configuration()));
        scheduleHeartbeat();
    }

    void end(String reason) {
        ended = true;
        AppendResult unknown = new AppendResult.Unknown("leadership was lost: " + reason);
        waiting.values().forEach(result -> complete(result, unknown));
        waiting.clear();
        ReadIndexResult failed = new ReadIndexResult.Failed("leadership was lost: " + reason);
        barriers.forEach(barrier -> complete(barrier.result(), failed));
        barriers.clear();
        if (membership != null) {
            complete(membership, new MembershipResult.NotDone("leadership was lost: " + reason));
            membership = null;
        }
    }

    boolean isReady() {
        return ready;
    }

    // --- entries ---

    long append(LogEntry entry) {
        disk.append(entry);
        long index = disk.lastIndex();
        later(
                random.nextLong(cluster.options().syncDelayMax().toNanos() + 1),
                () -> {
                    if (cluster.options().logSynced()) {
                        disk.sync(index);
                    }
                    advanceCommit();
                });
        broadcastSoon();
        return index;
    }

    void await(long index, CompletableFuture<AppendResult> result) {
        waiting.put(index, result);
    }

    private void advanceCommit() {
        for (long index = disk.lastIndex(); index > replica.commitIndex(); index--) {
            // Entries of earlier terms commit only indirectly, through an entry of the current
            // term.
            if (disk.termAt(index) != term) {
                return;
            }
            if (isOnMajority(index)) {
                long before = replica.commitIndex();
                replica.commitTo(index);
                onCommitted(before + 1, index);
                broadcastSoon();
                return;
            }
        }
    }

    private boolean isOnMajority(long index) {
        return replica.configuration()
                .hasMajority(id ->
                        replica.isReplica(id)
                                ? disk.syncedIndex() >= index || !cluster.options().logSynced()
                                : follower(id).match >= index);
    }

    private void onCommitted(long from, long to) {
        Configuration now = replica.configuration();
        for (long index = from; index <= to; index++) {
            if (!(disk.entry(index) instanceof LogEntry.Reconfiguration change)
                    || !change.configuration().equals(now)) {
                continue;
            }
            if (now.isChanging()) {
                append(new LogEntry.Reconfiguration(term, Configuration.of(now.members())));
            } else if (membership != null && index > firstIndex) {
                complete(membership, new MembershipResult.Done());
                membership = null;
            }
            if (!now.isChanging() && !now.has(replica.member().replica())) {
                replica.stepDown("no longer a member");
            }
            return;
        }
    }

    void onApplied(LogPosition position, Optional<Outcome> outcome) {
        CompletableFuture<AppendResult> result = waiting.remove(position.index());
        if (result != null && outcome.isPresent()) {
            complete(result, new AppendResult.Committed(position, outcome.get()));
        }
        if (position.index() == firstIndex) {
            ready = true;
            replica.publish();
        }
        passBarriers();
    }

    void changeMembers(List<Member> members, CompletableFuture<MembershipResult> result) {
        Configuration now = replica.configuration();
        Optional<Member> absent =
                members.stream()
                        .filter(m -> cluster.running(m.replica(), replica.group()).isEmpty())
                        .findFirst();
        if (!ready || membership != null || now.isChanging()) {
            complete(result, new MembershipResult.NotDone("another change is in progress"));
        } else if (absent.isPresent()) {
            complete(result, new MembershipResult.NotDone(absent.get() + " does not run"));
        } else {
            membership = result;
            changedFrom = now.members();
            append(new LogEntry.Reconfiguration(term, new Configuration(members, now.members())));
        }
    }

    // --- read barriers ---

    void readBarrier(CompletableFuture<ReadIndexResult> result) {
        // A leader does not know the commit index until its own first entry is committed.
        long commitIndex = Math.max(replica.commitIndex(), firstIndex);
        barriers.add(new ReadBarrier(round + 1, commitIndex, simulation.nanoTime(), result));
        broadcastSoon();
        passBarriers();
    }

    private void passBarriers() {
        List<ReadBarrier> passed = new ArrayList<>();
        for (ReadBarrier barrier : barriers) {
            boolean confirmed =
                    replica.configuration()
                            .hasMajority(id ->
                                    replica.isReplica(id)
                                            || follower(id).respondedRound >= barrier.round());
            if (confirmed && replica.appliedIndex() >= barrier.commitIndex()) {
                passed.add(barrier);
            }
        }
        barriers.removeAll(passed);
        passed.forEach(barrier ->
                complete(barrier.result(), new ReadIndexResult.Passed(replica.appliedIndex())));
    }

    private void failOldBarriers() {
        long oldest = simulation.nanoTime() - cluster.options().electionTimeout().toNanos();
        List<ReadBarrier> old =
                barriers.stream().filter(barrier -> barrier.atNanos() < oldest).toList();
        barriers.removeAll(old);
        old.forEach(barrier ->
                complete(
                        barrier.result(),
                        new ReadIndexResult.Failed("no majority answered in time")));
    }

    // --- followers ---

    private Follower follower(ReplicaId id) {
        return followers.computeIfAbsent(
                id, _ -> new Follower(disk.lastIndex() + 1, simulation.nanoTime()));
    }

    private void scheduleHeartbeat() {
        later(
                cluster.options().heartbeatInterval().toNanos(),
                () -> {
                    broadcast();
                    failOldBarriers();
                    long silent = simulation.nanoTime() - majorityRespondedNanos();
                    if (silent > 2 * cluster.options().electionTimeout().toNanos()) {
                        replica.stepDown("no majority answers");
                    } else {
                        scheduleHeartbeat();
                    }
                });
    }

    private void broadcastSoon() {
        if (!broadcasting) {
            broadcasting = true;
            later(
                    random.nextLong(COALESCING_NANOS_MAX),
                    () -> {
                        broadcasting = false;
                        broadcast();
                    });
        }
    }

    private void broadcast() {
        round++;
        for (Member to : replica.configuration().all()) {
            if (!replica.isReplica(to.replica())) {
                cluster.send(replica.member(), to, replica.group(), messageFor(to));
            }
        }
    }

    private Message messageFor(Member to) {
        Follower follower = follower(to.replica());
        long previous = Math.min(follower.next, disk.lastIndex() + 1) - 1;
        if (previous < disk.base().index()) {
            return new Message.Install(term, disk.base(), round);
        }
        return new Message.Append(
                term,
                new LogPosition(disk.termAt(previous), previous),
                disk.from(previous + 1, ENTRIES_PER_MESSAGE_MAX),
                replica.commitIndex(),
                round);
    }

    void onResponse(Member from, Message.Response response) {
        Follower follower = follower(from.replica());
        follower.respondedNanos = simulation.nanoTime();
        follower.respondedRound = Math.max(follower.respondedRound, response.round());
        if (response.matches()) {
            follower.match = Math.max(follower.match, response.matchIndex());
            follower.next = Math.max(follower.next, follower.match + 1);
        } else {
            long hinted = Math.min(follower.next, response.matchIndex() + 1);
            follower.next = Math.max(follower.match + 1, hinted);
        }
        if (follower.next <= disk.lastIndex()) {
            broadcastSoon();
        }
        advanceCommit();
        passBarriers();
    }

    /// Returns the latest time since which a majority, including this replica, has responded.
    long majorityRespondedNanos() {
        List<Long> times =
                replica.configuration().all().stream()
                        .map(to ->
                                replica.isReplica(to.replica())
                                        ? simulation.nanoTime()
                                        : follower(to.replica()).respondedNanos)
                        .sorted(Comparator.reverseOrder())
                        .toList();
        for (long time : times) {
            boolean majority =
                    replica.configuration()
                            .hasMajority(id ->
                                    replica.isReplica(id) || follower(id).respondedNanos >= time);
            if (majority) {
                return time;
            }
        }
        return beganNanos;
    }

    SequencedMap<ReplicaId, FollowerProgress> progress() {
        TreeMap<ReplicaId, FollowerProgress> progress = new TreeMap<>();
        followers.forEach((id, follower) ->
                progress.put(
                        id,
                        new FollowerProgress(
                                follower.match,
                                simulation.nanoTime() - follower.respondedNanos,
                                isJoining(id))));
        return progress;
    }

    private boolean isJoining(ReplicaId follower) {
        Configuration now = replica.configuration();
        if (now.isChanging()) {
            return !Configuration.of(now.outgoing()).has(follower);
        }
        return membership != null && !Configuration.of(changedFrom).has(follower);
    }

    private <T> void complete(CompletableFuture<T> future, T value) {
        simulation.scheduleNanos(
                0,
                () -> {
                    if (!replica.isCrashed()) {
                        future.complete(value);
                    }
                });
    }

    private void later(long delayNanos, Runnable action) {
        replica.later(
                delayNanos,
                () -> {
                    if (!ended) {
                        action.run();
                    }
                });
    }
}
