package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.proposer.LockWait;
import io.kvasir.node.proposer.StepReply;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The handler of transaction steps. It submits a step to the partition's proposer.
final class StepRequests {
    private final Replicas replicas;
    private final Access access;
    private final Steps steps;
    private final CapacityGate capacity;

    StepRequests(Replicas replicas, Access access, Steps steps, CapacityGate capacity) {
        this.replicas = replicas;
        this.access = access;
        this.steps = steps;
        this.capacity = capacity;
    }

    CompletableFuture<TransactResponse> step(TransactRequest request, IncomingCall caller) {
        LockWait wait = request.getWaits() ? caller.lockWait() : null;
        TransactionStep step = steps.of(request);
        List<KeyRange> ranges = step.keys().stream().map(Access::only).toList();
        Function<Replica, CompletableFuture<TransactResponse>> submit =
                replica -> {
                    long submitted = caller.now();
                    return replica.proposer()
                            .submit(step, caller.deadlineNanos(), wait)
                            .thenApplyAsync(
                                    reply -> {
                                        caller.times()
                                                .proposed(
                                                        caller.now() - submitted,
                                                        reply.replicationNanos());
                                        return CollectionSizes.withSizes(
                                                replica, request, response(replica, ranges, reply));
                                    },
                                    caller.thread());
                };
        return access.leader(request.getPartition(), ranges, caller)
                .thenCompose(replica -> capacity.transact(request, () -> submit.apply(replica)));
    }

    private TransactResponse response(Replica replica, List<KeyRange> ranges, StepReply reply) {
        if (reply.outcome() instanceof WriteOutcome.Failed failed
                && failed.code() == ErrorCode.WRONG_PARTITION) {
            throw access.moved(ranges);
        }
        return Steps.response(reply, () -> StorageErrors.notLeader(replica), replicas.level());
    }
}
