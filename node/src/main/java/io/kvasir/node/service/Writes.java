package io.kvasir.node.service;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.proposer.WriteOutcomes;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.IndexCodec;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.proto.v1.Throttling;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The handler of write requests. It validates a request, submits it to the partition's proposer,
/// and returns a result for each operation.
final class Writes {
    private static final int OPERATIONS_MAX = 1000;

    private final Access access;
    private final CommandDecoder commands;
    private final CapacityGate capacity;
    private final Supplier<Level> level;

    Writes(Access access, CommandDecoder commands, CapacityGate capacity, Supplier<Level> level) {
        this.level = level;
        this.access = access;
        this.commands = commands;
        this.capacity = capacity;
    }

    CompletableFuture<WriteResponse> write(WriteRequest request, IncomingCall caller) {
        if (request.getOperationsCount() > OPERATIONS_MAX) {
            throw new InvalidArgumentException(
                    "the request has "
                            + request.getOperationsCount()
                            + " operations; the limit is "
                            + OPERATIONS_MAX);
        }
        List<KeyRange> ranges = new ArrayList<>(request.getOperationsCount());
        for (int i = 0; i < request.getOperationsCount(); i++) {
            ranges.add(Access.only(BackingArray.of(request.getOperations(i).getKey())));
        }
        return access.leader(request.getPartition(), ranges, caller)
                .thenCompose(replica ->
                        capacity.write(
                                request, admitted -> write(admitted, ranges, replica, caller)));
    }

    private CompletableFuture<WriteResponse> write(
            WriteRequest request, List<KeyRange> ranges, Replica replica, IncomingCall caller) {
        List<WriteCommand> evaluated = new ArrayList<>(request.getOperationsCount());
        @Nullable WriteResult[] rejected = new WriteResult[request.getOperationsCount()];
        long[] deadlines = new long[request.getOperationsCount()];
        for (int i = 0; i < rejected.length; i++) {
            WriteOperation operation = request.getOperations(i);
            try {
                deadlines[evaluated.size()] =
                        caller.deadlineNanos(operation.getDeadlineEarlierMicros());
                evaluated.add(commands.of(operation, ResponseSizes.returnedBytesMax(request, i)));
            } catch (InvalidArgumentException e) {
                rejected[i] =
                        WriteResult.newBuilder()
                                .setError(
                                        StorageErrors.of(
                                                ErrorCode.INVALID_ARGUMENT,
                                                String.valueOf(e.getMessage())))
                                .build();
            }
        }
        long submitted = caller.now();
        return replica.proposer()
                .submit(
                        evaluated,
                        index -> deadlines[index],
                        request.getWaits() ? caller.lockWait() : null)
                .thenApplyAsync(
                        reply -> {
                            caller.times()
                                    .proposed(caller.now() - submitted, reply.replicationNanos());
                            Metering.wrote(replica, evaluated, reply);
                            if (isAll(reply, ErrorCode.WRONG_PARTITION)) {
                                throw access.moved(ranges);
                            }
                            return CollectionSizes.withSizes(
                                    replica, request, response(replica, rejected, reply));
                        },
                        caller.thread());
    }

    private WriteResponse response(
            Replica replica, @Nullable WriteResult[] rejected, WriteOutcomes reply) {
        if (isAll(reply, ErrorCode.NOT_LEADER)) {
            throw new RejectedException(StorageErrors.notLeader(replica));
        }
        WriteResponse.Builder response =
                WriteResponse.newBuilder()
                        .setAppliedIndex(reply.appliedIndex())
                        .setLevel(level.get().value());
        int next = 0;
        for (WriteResult early : rejected) {
            response.addResults(
                    early != null ? early : result(replica, reply.outcomes().get(next++)));
        }
        return response.build();
    }

    /// Whether every write failed with this code, so none was evaluated.
    private static boolean isAll(WriteOutcomes reply, ErrorCode code) {
        List<WriteOutcome> outcomes = reply.outcomes();
        for (int i = 0; i < outcomes.size(); i++) {
            if (!(outcomes.get(i) instanceof WriteOutcome.Failed failed && failed.code() == code)) {
                return false;
            }
        }
        return !outcomes.isEmpty();
    }

    private static boolean isNotLeader(WriteOutcome outcome) {
        return outcome instanceof WriteOutcome.Failed failed
                && failed.code() == ErrorCode.NOT_LEADER;
    }

    private static WriteResult result(Replica replica, WriteOutcome outcome) {
        WriteResult.Builder result = WriteResult.newBuilder();
        switch (outcome) {
            case WriteOutcome.Done(
                            long version,
                            int oldSize,
                            int newSize,
                            Optional<Bytes> attributes,
                            List<IndexUnits> indexes) -> {
                result.setVersion(version).setOldSizeBytes(oldSize).setNewSizeBytes(newSize);
                for (int i = 0; i < indexes.size(); i++) {
                    result.addIndexUnits(IndexCodec.toWire(indexes.get(i)));
                }
                if (attributes.isPresent()) {
                    result.setAttributes(Reader.bytes(attributes.get()));
                }
            }
            case WriteOutcome.Failed failed -> {
                result.setError(
                        isNotLeader(failed)
                                ? StorageErrors.notLeader(replica)
                                : withSplitAdvice(replica, StorageErrors.of(failed)));
                result.setOldSizeBytes(failed.oldSizeBytes());
                failed.attributes().ifPresent(bytes -> result.setAttributes(Reader.bytes(bytes)));
            }
            case WriteOutcome.TooLarge(int bytes) ->
                    result.setError(StorageErrors.tooLarge(bytes)).setOmittedBytes(bytes);
            case WriteOutcome.Conflicted(TransactionId holder, long ageMs) ->
                    result.setError(Steps.conflict(holder, ageMs));
        }
        return result.build();
    }

    /// Adds to the error for a full queue why splitting the partition would not help, if known.
    private static StorageError withSplitAdvice(Replica replica, StorageError error) {
        String reason =
                error.getThrottling().getCause() == Throttling.Cause.PARTITION_QUEUE
                        ? replica.load().notDivisible()
                        : "";
        return reason.isEmpty()
                ? error
                : error.toBuilder()
                        .setMessage(error.getMessage() + "; a split would not help: " + reason)
                        .build();
    }
}
