package io.kvasir.node.app;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.Action.TransferLeadership;
import io.kvasir.node.assignment.TransferSchedule;
import io.kvasir.node.assignment.TransferSchedule.Advice;
import io.kvasir.node.assignment.TransferSchedule.Led;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.MoveSteps.Step;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.replication.LocalDisk;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The executor of leadership transfers, at the pace of a [TransferSchedule].
public final class LeadershipTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfers.class);

    /// This node and two others: most of the cost is in a process's first connections.
    private static final int CONNECTED_MAX = 3;

    private final Set<ReplicaId> connected = new HashSet<>();
    private final Replicas replicas;
    private final MoveSteps moves;
    private final TransferSchedule schedule;
    private final Runnable nextRound;

    /// @param nextRound requests a round immediately
    public LeadershipTransfers(
            ReplicaId self,
            Replicas replicas,
            LocalDisk disk,
            MoveSteps moves,
            Runnable nextRound) {
        this.replicas = replicas;
        this.moves = moves;
        connected.add(self);
        this.schedule = new TransferSchedule(self, disk::pressure);
        this.nextRound = nextRound;
    }

    /// Begins the transfers that are due.
    ///
    /// @param preferred the transfers that the assignments ask for
    void round(
            List<TransferLeadership> preferred, Advice advice, PartitionWork work, long nowNanos) {
        connectOnce();
        for (TransferLeadership due : schedule.due(led(work), preferred, advice, nowNanos)) {
            work.begin(due.partition(), replica -> begin(replica, due.to(), nowNanos));
        }
    }

    /// Prepares a node that has only followed for its first election.
    private void connectOnce() {
        for (Replica replica : replicas.all()) {
            if (connected.size() < CONNECTED_MAX && replica.leadership().leader().isPresent()) {
                replica.status().members().stream()
                        .map(Member::replica)
                        .filter(connected::add)
                        .forEach(replica.log()::connectTo);
            }
        }
    }

    private List<Led> led(PartitionWork work) {
        return replicas.all().stream()
                .filter(replica -> replica.leadership().ready())
                .map(replica ->
                        new Led(
                                replica.partition(),
                                replica.status(),
                                replica.load().readRate() + replica.load().writeRate(),
                                work.isInFlight(replica.partition())))
                .toList();
    }

    private CompletableFuture<?> begin(Replica replica, ReplicaId to, long nowNanos) {
        PartitionId partition = replica.partition();
        schedule.begun(partition, nowNanos);
        moves.reached(Step.HANDING, partition);
        CompletableFuture<Boolean> ended =
                transfer(replica, to)
                        .thenApply(done -> {
                            schedule.ended(partition, done);
                            if (done) {
                                moves.reached(Step.HANDED, partition);
                            }
                            return done;
                        });
        // Routers learn of the new leader sooner, and the next transfer may be due.
        var _ = ended.thenRun(nextRound);
        return ended;
    }

    private static CompletableFuture<Boolean> transfer(Replica replica, ReplicaId to) {
        PartitionId partition = replica.partition();
        LOG.info("partition {}: transferring leadership to {}", partition, to);
        return replica.log()
                .transferLeadership(to)
                .thenApply(result -> {
                    if (result instanceof MembershipResult.NotDone(String reason)) {
                        LOG.info(
                                "partition {}: leadership transfer not done: {}",
                                partition,
                                reason);
                        return false;
                    }
                    LOG.info("partition {}: leadership transfer done", partition);
                    return true;
                });
    }

    /// Transfers every leadership at once, before shutdown.
    ///
    /// @return completes when each has a successor, or all candidates have failed
    CompletableFuture<Void> all(Advice advice) {
        return CompletableFuture.allOf(
                replicas.all().stream()
                        .map(replica ->
                                toAny(replica, schedule.successors(replica.status(), advice)))
                        .toArray(CompletableFuture[]::new));
    }

    private static CompletableFuture<Boolean> toAny(Replica replica, List<ReplicaId> successors) {
        if (successors.isEmpty() || replica.status().role() != ReplicaStatus.Role.LEADER) {
            return CompletableFuture.completedFuture(false);
        }
        return transfer(replica, successors.getFirst())
                .thenCompose(done ->
                        done
                                ? CompletableFuture.completedFuture(true)
                                : toAny(replica, successors.subList(1, successors.size())));
    }
}
