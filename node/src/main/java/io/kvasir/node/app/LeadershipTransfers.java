package io.kvasir.node.app;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.Reconciler;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.MoveSteps.Step;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The executor of leadership transfers: to a preferred leader, away from a corrupt replica, and
/// for all partitions before shutdown. A partition accepts no writes during a transfer, so
/// transfers are rate-limited.
final class LeadershipTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfers.class);
    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    /// Each consecutive failed transfer blocks writes for about a second and doubles the pause, up
    /// to this many times.
    private static final int DOUBLINGS_MAX = 4;

    /// The minimum time to lead before transferring. Otherwise a new leader would hand leadership
    /// straight back to a preferred node that is shutting down.
    private static final long LED_NANOS_MIN = Duration.ofSeconds(2).toNanos();

    private final ReplicaId self;
    private final Replicas replicas;
    private final MoveSteps moves;
    private final ConcurrentMap<PartitionId, LastTransfer> last = new ConcurrentHashMap<>();
    private final Map<PartitionId, LeadingSince> led = new HashMap<>();

    /// The start time of a partition's last transfer, and the number of consecutive failures.
    private record LastTransfer(long begunNanos, int failures) {}

    /// The time at which this replica was first seen leading in a term.
    private record LeadingSince(long term, long sinceNanos) {}

    LeadershipTransfers(ReplicaId self, Replicas replicas, MoveSteps moves) {
        this.self = self;
        this.replicas = replicas;
        this.moves = moves;
    }

    /// Records which partitions this node currently leads.
    void note(long nowNanos) {
        for (Replica replica : replicas.all()) {
            Leadership now = replica.leadership();
            LeadingSince before = led.get(replica.partition());
            if (!now.ready()) {
                led.remove(replica.partition());
            } else if (before == null || before.term() != now.term()) {
                led.put(replica.partition(), new LeadingSince(now.term(), nowNanos));
            }
        }
    }

    /// Drops the state of unassigned partitions, which would otherwise accumulate.
    void forgetOthers(Set<PartitionId> assigned) {
        last.keySet().retainAll(assigned);
        led.keySet().retainAll(assigned);
    }

    boolean hasLedLongEnough(PartitionId partition, long nowNanos) {
        LeadingSince since = led.get(partition);
        return since != null && nowNanos - since.sinceNanos() >= LED_NANOS_MIN;
    }

    /// Whether the backoff after the partition's last transfer has elapsed.
    boolean hasPaused(PartitionId partition, long nowNanos) {
        LastTransfer one = last.get(partition);
        return one == null
                || nowNanos - one.begunNanos()
                        >= PAUSE_NANOS << Math.min(one.failures(), DOUBLINGS_MAX);
    }

    /// A member that can lead immediately; empty if there is none or this replica does not lead.
    Optional<ReplicaId> successor(Replica replica) {
        ReplicaStatus status = replica.status();
        if (status.role() != ReplicaStatus.Role.LEADER) {
            return Optional.empty();
        }
        return status.members().stream()
                .map(Member::replica)
                .filter(each -> !each.equals(self))
                .filter(each -> Reconciler.isCaughtUp(each, status))
                .findFirst();
    }

    CompletableFuture<?> begin(Replica replica, ReplicaId to, long nowNanos) {
        PartitionId partition = replica.partition();
        last.compute(
                partition,
                (_, one) -> new LastTransfer(nowNanos, one == null ? 0 : one.failures()));
        LOG.info("partition {}: transferring leadership to {}", partition, to);
        moves.reached(Step.HANDING, partition);
        return replica.log()
                .transferLeadership(to)
                .thenAccept(result -> {
                    switch (result) {
                        case MembershipResult.Done _ -> {
                            last.computeIfPresent(
                                    partition, (_, one) -> new LastTransfer(one.begunNanos(), 0));
                            LOG.info("partition {}: leadership transfer done", partition);
                            moves.reached(Step.HANDED, partition);
                        }
                        case MembershipResult.NotDone(String reason) -> {
                            last.computeIfPresent(
                                    partition,
                                    (_, one) ->
                                            new LastTransfer(one.begunNanos(), one.failures() + 1));
                            LOG.info(
                                    "partition {}: leadership transfer not done: {}",
                                    partition,
                                    reason);
                        }
                    }
                });
    }

    /// Transfers every leadership to a caught-up member.
    ///
    /// @return completes when every transfer has succeeded or failed
    CompletableFuture<Void> all() {
        return CompletableFuture.allOf(
                replicas.all().stream()
                        .flatMap(replica ->
                                successor(replica)
                                        .map(to -> replica.log().transferLeadership(to))
                                        .stream())
                        .toArray(CompletableFuture[]::new));
    }
}
