package io.kvasir.control.app;

import io.grpc.Context;
import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.service.MaintenanceService;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A loop that polls the control planes and, on the leader, changes the voters.
///
/// Commands run on the loop's thread, one at a time, each after a poll of its own. Every change is
/// one Raft configuration change, so a crash leaves either the old voters or the new ones. Raft
/// replies only once a new voter has copied the state and the change is committed, which can take
/// long. Health, the cluster level and the addresses of the voters all depend on the polls, so the
/// thread keeps polling while it waits.
///
/// A change ends in one of these ways:
///
/// - *Done*: the new voters are committed.
/// - *Rejected*: Raft gave up, and this member still leads the same voters in the same term.
/// - *Unknown*: Raft gave up in any other situation, or has not replied within the time limit. In
///   the latter case the change is *unfinished*. It is not aborted, since it may just be slow.
///
/// While a change is unfinished, no other begins, and no command is judged by the members that the
/// log reports, because they may not be committed.
///
/// Example: `add cp4` has no reply after two minutes, and returns `OUTCOME_UNKNOWN`. A second `add
/// cp4` returns the same at once, and `remove cp2` is rejected. A minute later cp4 has caught up,
/// and a third `add cp4` succeeds without a change.
final class VoterChanges implements MaintenanceService.Voters, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterChanges.class);

    /// The pause between polls while a sole control plane is not yet the leader. It is short
    /// because a new cluster cannot raise its level until the leader has polled.
    private static final long STARTUP_PERIOD_MILLIS = 20;

    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
    private static final int WAITING_MAX = 8;

    /// A follower of an unchanged group polls only in one of so many rounds.
    private static final int FOLLOWER_ROUNDS_PER_POLL = 5;

    /// @param period the pause between polls
    /// @param changeMax the wait for a change of members
    /// @param transferMax the wait for a transfer of the leadership
    record Timing(Duration period, Duration changeMax, Duration transferMax) {
        /// A new voter may take a minute to fetch the state, and must then catch up with the log.
        static final Timing DEFAULT =
                new Timing(Duration.ofSeconds(1), Duration.ofMinutes(2), Duration.ofSeconds(10));
    }

    /// @param ids the control planes that it adds, removes or replaces
    private record Change(List<String> ids, Future<MembershipResult> reply) {}

    private final ReplicatedLog log;
    private final PeerDirectory directory;
    private final Function<Peer, Optional<IdentifyResponse>> identify;
    private final Timing timing;
    private final LiveCluster cluster;
    private final Consumer<Roster> listener;
    private volatile List<String> responding = List.of();

    /// Used only on the loop's thread.
    private Optional<Change> lastChange = Optional.empty();

    /// What the last poll found: the peers that responded, and the members. Used only there too.
    private List<Peer> polledPeers = List.of();

    private List<Member> polledMembers = List.of();
    private int roundsSincePoll;

    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofVirtual().name("control-members").factory());

    /// @param identify polls a control plane, which may be this one; empty if it does not respond
    VoterChanges(
            ReplicatedLog log,
            PeerDirectory directory,
            Function<Peer, Optional<IdentifyResponse>> identify,
            LiveCluster cluster,
            Consumer<Roster> listener,
            Timing timing) {
        this.log = log;
        this.directory = directory;
        this.identify = identify;
        this.timing = timing;
        this.cluster = cluster;
        this.listener = listener;
    }

    void start() {
        thread.execute(this::round);
    }

    List<String> voters() {
        return log.status().members().stream().map(each -> each.replica().node().value()).toList();
    }

    /// The ids of the control planes that responded to the last poll, voters or not. Empty after a
    /// skipped poll: a follower that is then elected must not count on its predecessor.
    List<String> running() {
        return responding;
    }

    private void round() {
        boolean leads = log.leadership().ready();
        boolean mayRepair = leads && unfinished().isEmpty();
        try {
            if (++roundsSincePoll >= FOLLOWER_ROUNDS_PER_POLL || !followsUnchangedGroup()) {
                Roster roster = poll();
                Optional<List<Member>> wanted = roster.repair().filter(_ -> mayRepair);
                if (wanted.isPresent()) {
                    change(roster, wanted.get());
                }
            } else {
                responding = List.of();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            return;
        } catch (RuntimeException failed) {
            LOG.warn("Retrying the poll or change of control planes: {}", failed.toString());
        }
        boolean isStarting = directory.all().size() == 1 && !leads;
        long pause = isStarting ? STARTUP_PERIOD_MILLIS : timing.period().toMillis();
        var _ = thread.schedule(this::round, pause, TimeUnit.MILLISECONDS);
    }

    /// Such a member needs only the addresses of the others, and learns those from their polls too.
    private boolean followsUnchangedGroup() {
        String self = directory.self().id();
        return log.leadership().leader().filter(id -> !id.node().value().equals(self)).isPresent()
                && directory.all().equals(polledPeers)
                && log.status().members().equals(polledMembers);
    }

    private Roster poll() {
        ClusterSnapshot before = cluster.snapshot();
        SequencedMap<Peer, IdentifyResponse> running = new LinkedHashMap<>();
        for (Peer peer : directory.all()) {
            identify.apply(peer).ifPresent(response -> running.put(peer, response));
        }
        responding =
                running.values().stream()
                        .filter(IdentifyResponse::getRunning)
                        .map(IdentifyResponse::getId)
                        .toList();
        ReplicaStatus status = log.status();
        polledPeers = List.copyOf(running.keySet());
        polledMembers = status.members();
        roundsSincePoll = 0;
        List<ReplicaId> silent =
                status.followers().entrySet().stream()
                        .filter(each -> each.getValue().silentNanos() > SILENCE_NANOS_MAX)
                        .map(Map.Entry::getKey)
                        .toList();
        Roster roster =
                new Roster(directory.setVoters(status.members()), running, silent, before.state());
        if (!roster.voters().isEmpty()) {
            cluster.recordControlPlanes(roster.levels(before.nowNanos()));
            listener.accept(roster);
        }
        return roster;
    }

    @Override
    public boolean change(NodeId id, boolean adds) throws InterruptedException {
        if (thread.getQueue().size() > WAITING_MAX) {
            throw new RequestFailedException(
                    ErrorCode.REJECTED, WAITING_MAX + " changes are waiting");
        }
        Context call = Context.current();
        try {
            return thread.submit(() -> !call.isCancelled() && run(id.value(), adds)).get();
        } catch (CancellationException | RejectedExecutionException closed) {
            return false;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RequestFailedException failed
                    ? failed
                    : new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, e.toString());
        }
    }

    private boolean run(String id, boolean adds) throws InterruptedException {
        // Read before the poll, so that the poll's members are those after the change.
        Optional<Change> earlier = unfinished();
        Roster roster = poll();
        if (earlier.isPresent() && earlier.get().ids().contains(id)) {
            throw unknown(earlier.get());
        }
        if (!log.leadership().ready()) {
            return false;
        }
        if (earlier.isPresent()) {
            throw new RequestFailedException(
                    ErrorCode.REJECTED,
                    "the change of " + earlier.get().ids() + " has not ended; retry later");
        }
        List<Member> wanted = adds ? roster.adding(id) : roster.removing(id);
        if (!adds && id.equals(directory.self().id())) {
            Member next = wanted.stream().filter(roster::isUp).findFirst().orElseThrow();
            // Whatever becomes of the transfer, no voter has changed, and the caller tries again.
            var _ = awaitWhilePolling(log.transferLeadership(next.replica()), timing.transferMax());
            return false;
        }
        if (!wanted.equals(roster.members())) {
            change(roster, wanted);
            poll();
        }
        return true;
    }

    /// A failed change had no effect if this member still leads the same voters in the same term.
    private void change(Roster roster, List<Member> wanted) throws InterruptedException {
        LOG.info("Changing control plane members from {} to {}", roster.members(), wanted);
        Leadership before = log.leadership();
        Change change = new Change(differing(roster.members(), wanted), log.changeMembers(wanted));
        lastChange = Optional.of(change);
        MembershipResult result =
                awaitWhilePolling(change.reply(), timing.changeMax())
                        .orElseThrow(() -> unknown(change));
        if (result instanceof MembershipResult.NotDone(String reason)) {
            boolean unchanged =
                    log.status().members().equals(roster.members())
                            && log.leadership().equals(before);
            throw new RequestFailedException(
                    unchanged ? ErrorCode.REJECTED : ErrorCode.OUTCOME_UNKNOWN, reason);
        }
    }

    /// Empty if the time has run out.
    private Optional<MembershipResult> awaitWhilePolling(
            Future<MembershipResult> reply, Duration limit) throws InterruptedException {
        long startNanos = cluster.nowNanos();
        do {
            try {
                return Optional.of(reply.get(timing.period().toNanos(), TimeUnit.NANOSECONDS));
            } catch (TimeoutException pending) {
                poll();
            } catch (ExecutionException e) {
                throw new IllegalStateException("the log's futures must not fail", e);
            }
        } while (reply.isDone() || cluster.nowNanos() - startNanos < limit.toNanos());
        return Optional.empty();
    }

    private Optional<Change> unfinished() {
        return lastChange.filter(change -> !change.reply().isDone());
    }

    private RequestFailedException unknown(Change change) {
        return new RequestFailedException(
                ErrorCode.OUTCOME_UNKNOWN,
                "the change of %s has not ended within %d s and may still take effect; check with `kvasir control-plane list`"
                        .formatted(change.ids(), timing.changeMax().toSeconds()));
    }

    /// The ids of the replicas that are in only one of the lists.
    private static List<String> differing(List<Member> before, List<Member> after) {
        List<ReplicaId> old = before.stream().map(Member::replica).toList();
        List<ReplicaId> next = after.stream().map(Member::replica).toList();
        return Stream.concat(old.stream(), next.stream())
                .filter(each -> old.contains(each) != next.contains(each))
                .map(each -> each.node().value())
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        thread.shutdownNow().forEach(task -> ((Future<?>) task).cancel(false));
    }
}
