package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.proposer.StepReply;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.internal.v1.FeedRequest;
import io.kvasir.proto.internal.v1.FeedResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The handler of index feed requests. It submits a table's changes to the proposer of a global
/// index's partition.
final class FeedRequests {
    private final Access access;
    private final CapacityGate capacity;

    FeedRequests(Access access, CapacityGate capacity) {
        this.access = access;
        this.capacity = capacity;
    }

    CompletableFuture<FeedResponse> feed(FeedRequest request, IncomingCall caller) {
        FeedStep step = FeedStep.fromWire(request);
        List<KeyRange> ranges = step.keys().stream().map(Access::only).toList();
        return access.leader(request.getPartition(), ranges, caller)
                .thenCompose(replica ->
                        replica.proposer()
                                .submit(step, caller.deadlineNanos())
                                .thenApplyAsync(
                                        reply -> fed(replica, step, ranges, reply),
                                        caller.thread()));
    }

    private FeedResponse fed(
            Replica replica, FeedStep step, List<KeyRange> ranges, StepReply reply) {
        return switch (reply.outcome()) {
            case FeedStep.Applied(boolean taken) -> {
                if (taken) {
                    Metering.fed(replica, step);
                    capacity.delivered(step);
                }
                yield FeedResponse.newBuilder().setTaken(taken).build();
            }
            case WriteOutcome.Failed failed -> {
                if (failed.code() == ErrorCode.WRONG_PARTITION) {
                    throw access.moved(ranges);
                }
                throw new RejectedException(
                        failed.code() == ErrorCode.NOT_LEADER
                                ? StorageErrors.notLeader(replica)
                                : StorageErrors.of(failed));
            }
            case CommandOutcome other ->
                    throw new IllegalStateException(
                            "unexpected outcome of an index feed request: " + other);
        };
    }
}
