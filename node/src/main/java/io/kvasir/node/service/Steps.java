package io.kvasir.node.service;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.TransactionResult;
import io.kvasir.node.partition.command.TransactionResult.ActionResult;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.partition.transaction.TransactionRecord;
import io.kvasir.node.proposer.StepReply;
import io.kvasir.proto.IndexCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.TransactActionResult;
import io.kvasir.proto.internal.v1.TransactRecord;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import java.util.List;
import java.util.function.Supplier;

/// A codec between wire transaction steps and the steps that the leader evaluates.
public final class Steps {
    private final CommandDecoder commands;

    public Steps(CommandDecoder commands) {
        this.commands = commands;
    }

    /// @throws InvalidArgumentException if an expression or a field is malformed
    public TransactionStep of(TransactRequest wire) {
        TransactionId id = id(wire.getTransaction());
        return switch (wire.getStepCase()) {
            case EXECUTE ->
                    new TransactionStep.Execute(
                            id,
                            wire.getExecute().getFingerprint(),
                            wire.getExecute().getClientToken(),
                            actions(wire.getExecute().getActionsList()));
            case BEGIN ->
                    new TransactionStep.Begin(
                            id,
                            wire.getBegin().getFingerprint(),
                            wire.getBegin().getClientToken(),
                            keys(wire.getBegin().getKeysList()));
            case PREPARE ->
                    new TransactionStep.Prepare(id, actions(wire.getPrepare().getActionsList()));
            case COMMIT ->
                    new TransactionStep.Commit(
                            id,
                            actions(wire.getCommit().getActionsList()),
                            locks(wire.getCommit().getLocksList()));
            case DECIDE ->
                    new TransactionStep.Decide(
                            id,
                            wire.getDecide().getCommit(),
                            locks(wire.getDecide().getLocksList()));
            case RESOLVE ->
                    new TransactionStep.Resolve(
                            id,
                            wire.getResolve().getCommit(),
                            locks(wire.getResolve().getLocksList()),
                            wire.getResolve().getVersion());
            case FINISH -> new TransactionStep.Finish(id);
            case INSPECT -> new TransactionStep.Inspect(id);
            case STEP_NOT_SET ->
                    throw new InvalidArgumentException(
                            "the request must specify a transaction step");
        };
    }

    public static List<TransactAction> actionsOf(TransactRequest request) {
        return switch (request.getStepCase()) {
            case EXECUTE -> request.getExecute().getActionsList();
            case PREPARE -> request.getPrepare().getActionsList();
            case COMMIT -> request.getCommit().getActionsList();
            case BEGIN, DECIDE, RESOLVE, FINISH, INSPECT, STEP_NOT_SET -> List.of();
        };
    }

    private List<TransactionStep.Action> actions(List<TransactAction> wire) {
        rejectTooMany(wire.size());
        return wire.stream()
                .map(action ->
                        new TransactionStep.Action(
                                commands.of(action.getOperation(), action.getReturnedBytesMax()),
                                action.getCheckOnly()))
                .toList();
    }

    private static List<Bytes> keys(List<ByteString> wire) {
        rejectTooMany(wire.size());
        return wire.stream().map(ItemCodec::fromWire).toList();
    }

    private static List<LockedKey> locks(List<io.kvasir.proto.internal.v1.LockedKey> wire) {
        rejectTooMany(wire.size());
        return wire.stream()
                .map(lock -> new LockedKey(ItemCodec.fromWire(lock.getKey()), lock.getVersion()))
                .toList();
    }

    private static void rejectTooMany(int count) {
        if (count > Limits.TRANSACTION_ACTIONS_MAX) {
            throw new InvalidArgumentException(
                    "the transaction has "
                            + count
                            + " actions; the limit is "
                            + Limits.TRANSACTION_ACTIONS_MAX);
        }
    }

    private static TransactionId id(io.kvasir.proto.internal.v1.TransactionId wire) {
        if (wire.getHome().isEmpty() || wire.getName().isEmpty() || wire.getAttempt().isEmpty()) {
            throw new InvalidArgumentException(
                    "the request's transaction must have a home, a name and an attempt");
        }
        return new TransactionId(
                ItemCodec.fromWire(wire.getHome()),
                ItemCodec.fromWire(wire.getName()),
                Integer.toUnsignedLong(wire.getNumber()),
                ItemCodec.fromWire(wire.getAttempt()));
    }

    public static io.kvasir.proto.internal.v1.TransactionId wire(TransactionId id) {
        return io.kvasir.proto.internal.v1.TransactionId.newBuilder()
                .setHome(ItemCodec.toWire(id.home()))
                .setName(ItemCodec.toWire(id.name()))
                .setNumber((int) id.number())
                .setAttempt(ItemCodec.toWire(id.attempt()))
                .build();
    }

    /// @param notLeader the error to return if the step did not reach a leader
    public static TransactResponse response(
            StepReply reply, Supplier<StorageError> notLeader, Level level) {
        TransactResponse.Builder response =
                TransactResponse.newBuilder()
                        .setAppliedIndex(reply.appliedIndex())
                        .setLevel(level.value());
        CommandOutcome outcome = reply.outcome();
        switch (outcome) {
            case TransactionResult.Accepted(List<ActionResult> actions) -> {
                response.setAccepted(true);
                actions.forEach(action -> response.addActions(wire(action)));
            }
            case TransactionResult.Committed(List<ActionResult> actions, var record) -> {
                response.setAccepted(true).setRecord(wire(record, 0));
                actions.forEach(action -> response.addActions(wire(action)));
            }
            case TransactionResult.Rejected(List<ActionResult> actions) ->
                    actions.forEach(action -> response.addActions(wire(action)));
            case TransactionResult.Recorded(TransactionRecord record, long ageMs) ->
                    response.setRecord(wire(record, ageMs));
            case TransactionResult.Unrecorded _, TransactionResult.Done _ ->
                    response.setAccepted(true);
            case WriteOutcome.Failed failed ->
                    response.setError(
                            failed.code() == ErrorCode.NOT_LEADER
                                    ? notLeader.get()
                                    : StorageErrors.of(failed));
            case WriteOutcome.Done _,
                    WriteOutcome.Conflicted _,
                    WriteOutcome.TooLarge _,
                    FeedStep.Applied _,
                    LoadCommand.Loaded _ ->
                    throw new IllegalStateException(
                            "unexpected outcome of a transaction step: " + outcome);
        }
        return response.build();
    }

    private static TransactActionResult wire(ActionResult result) {
        TransactActionResult.Builder wire = TransactActionResult.newBuilder();
        switch (result) {
            case ActionResult.Succeeded(
                            int oldSize,
                            int newSize,
                            long lockVersion,
                            List<IndexUnits> indexes,
                            var returned) -> {
                returned.ifPresent(bytes -> wire.setAttributes(Reader.bytes(bytes)));
                wire.setOldSizeBytes(oldSize).setNewSizeBytes(newSize).setLockVersion(lockVersion);
                indexes.forEach(each -> wire.addIndexUnits(IndexCodec.toWire(each)));
            }
            case ActionResult.ConditionFailed(var attributes) -> {
                wire.setError(
                        StorageErrors.of(
                                ErrorCode.CONDITION_FAILED, "The conditional request failed"));
                attributes.ifPresent(bytes -> wire.setAttributes(Reader.bytes(bytes)));
            }
            case ActionResult.Conflict(TransactionId holder, long ageMs) ->
                    wire.setError(conflict(holder, ageMs));
            case ActionResult.TooLarge(int bytes) -> wire.setError(StorageErrors.tooLarge(bytes));
            case ActionResult.Invalid(String message) ->
                    wire.setError(StorageErrors.of(ErrorCode.INVALID_ARGUMENT, message));
        }
        return wire.build();
    }

    static StorageError conflict(TransactionId holder, long ageMs) {
        return StorageErrors.of(
                        ErrorCode.TRANSACTION_CONFLICT, "Transaction is ongoing for the item")
                .toBuilder()
                .setLockedBy(wire(holder))
                .setLockedForMs(ageMs)
                .build();
    }

    private static TransactRecord wire(TransactionRecord record, long ageMs) {
        TransactRecord.Builder wire =
                TransactRecord.newBuilder()
                        .setState(
                                switch (record.state()) {
                                    case PENDING -> TransactRecord.State.PENDING;
                                    case COMMITTED -> TransactRecord.State.COMMITTED;
                                    case ABORTED -> TransactRecord.State.ABORTED;
                                })
                        .setAttempt(ItemCodec.toWire(record.transaction().attempt()))
                        .setNumber((int) record.transaction().number())
                        .setRefusedTo((int) record.refusedTo())
                        .setFingerprint(record.fingerprint())
                        .setFinished(record.finished())
                        .setVersion(record.version())
                        .setAgeMs(ageMs);
        for (LockedKey lock : record.locks()) {
            wire.addLocks(
                    io.kvasir.proto.internal.v1.LockedKey.newBuilder()
                            .setKey(ItemCodec.toWire(lock.key()))
                            .setVersion(lock.version()));
        }
        return wire.build();
    }
}
