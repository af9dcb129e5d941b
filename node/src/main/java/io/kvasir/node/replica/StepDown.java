package io.kvasir.node.replica;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.replication.FollowerProgress;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.runtime.time.Timers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The loop that keeps a quarantined replica from leading, until it is removed. It needs neither
/// the control plane nor heartbeats. The replica leads only while no sound follower has caught up,
/// because it may have entries that they lack.
record StepDown(ReplicatedLog log, Timers timers) {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    void start() {
        log.markUnfit();
        timers.schedule(Duration.ZERO, this::attempt);
    }

    private void attempt() {
        ReplicaStatus status = log.status();
        if (status.role() == ReplicaStatus.Role.STOPPED) {
            return;
        }
        List<ReplicaId> successors =
                status.members().stream()
                        .map(Member::replica)
                        .filter(each ->
                                status.leadership().ready()
                                        && ReplicaPlanner.isCaughtUp(each, status))
                        .toList();
        var _ =
                toAny(successors)
                        .thenAccept(done -> {
                            // Resign if the transfer failed while a member is joining. Raft rejects
                            // transfers during a membership change, and that change may be waiting
                            // for a snapshot that this replica cannot send.
                            if (!done
                                    && !successors.isEmpty()
                                    && status.followers().values().stream()
                                            .anyMatch(FollowerProgress::joining)) {
                                log.resign();
                            }
                            timers.schedule(PAUSE, this::attempt);
                        });
    }

    private CompletableFuture<Boolean> toAny(List<ReplicaId> successors) {
        if (successors.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        return log.transferLeadership(successors.getFirst())
                .thenCompose(result ->
                        result instanceof MembershipResult.Done
                                ? CompletableFuture.completedFuture(true)
                                : toAny(successors.subList(1, successors.size())));
    }
}
