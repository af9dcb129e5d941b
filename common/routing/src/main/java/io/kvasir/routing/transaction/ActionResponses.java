package io.kvasir.routing.transaction;

import io.kvasir.model.Limits;
import io.kvasir.model.error.CancellationReason;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.IndexCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.TransactActionResult;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.routing.execute.step.PreparedKey;
import io.kvasir.routing.execute.step.StepOutcome;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.TransactionOutcome.ActionResult;
import io.kvasir.routing.request.TransactionOutcome.Canceled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The partitions' responses to a transaction's actions, one per action.
record ActionResponses(List<StepOutcome> outcomes) {
    /// The outcome of a part that was not sent, or not yet.
    static final StepOutcome NOT_REQUESTED =
            new StepOutcome.Responded(TransactResponse.getDefaultInstance(), Optional.empty());

    ActionResponses {
        outcomes = List.copyOf(outcomes);
    }

    /// Whether all parts that were sent are accepted.
    boolean areAccepted() {
        return outcomes.stream().allMatch(each -> isAccepted(each) || each.equals(NOT_REQUESTED));
    }

    static boolean isAccepted(StepOutcome outcome) {
        return outcome instanceof StepOutcome.Responded responded
                && responded.reply().getAccepted();
    }

    /// The failure of the first part that got no response.
    Optional<RequestFailure> failure() {
        return outcomes.stream()
                .filter(StepOutcome.Failed.class::isInstance)
                .map(outcome -> ((StepOutcome.Failed) outcome).failure())
                .findFirst();
    }

    /// Whether all errors are conflicts with other transactions.
    boolean areConflictsOnly() {
        return outcomes.stream()
                .map(ActionResponses::error)
                .allMatch(error ->
                        error.isEmpty()
                                || ErrorCode.of(error.get().getCode())
                                        == ErrorCode.TRANSACTION_CONFLICT);
    }

    /// Whether one of the conflicts is with a stalled lock.
    boolean metStalledLock() {
        return outcomes.stream()
                .flatMap(outcome -> error(outcome).stream())
                .anyMatch(
                        error -> error.getLockedForMs() >= TransactionRecovery.STALLED.toMillis());
    }

    /// Returns items only up to the size limit of a transaction, because decoded items can take
    /// many times the memory of their bytes.
    Canceled canceled() {
        List<CancellationReason> reasons = new ArrayList<>(outcomes.size());
        long bytes = 0;
        for (StepOutcome outcome : outcomes) {
            reasons.add(reason(outcome, bytes < Limits.TRANSACTION_BYTES_MAX));
            bytes += result(outcome).map(result -> result.getAttributes().size()).orElse(0);
        }
        return new Canceled(reasons);
    }

    static Optional<StorageError> error(StepOutcome outcome) {
        return result(outcome)
                .filter(TransactActionResult::hasError)
                .map(TransactActionResult::getError);
    }

    private static Optional<TransactActionResult> result(StepOutcome outcome) {
        return outcome instanceof StepOutcome.Responded responded
                ? responded.action()
                : Optional.empty();
    }

    private static CancellationReason reason(StepOutcome outcome, boolean withItem) {
        return result(outcome)
                .filter(TransactActionResult::hasError)
                .map(result ->
                        new CancellationReason(
                                Optional.of(ErrorCode.of(result.getError().getCode())),
                                result.getError().getMessage(),
                                withItem && result.hasAttributes()
                                        ? Optional.of(ItemCodec.fromBytes(result.getAttributes()))
                                        : Optional.empty()))
                .orElse(CancellationReason.NONE);
    }

    List<ActionResult> results() {
        return outcomes.stream()
                .map(outcome ->
                        result(outcome).map(ActionResponses::decoded).orElse(ActionResult.NONE))
                .toList();
    }

    private static ActionResult decoded(TransactActionResult action) {
        return new ActionResult(
                action.getOldSizeBytes(),
                action.getNewSizeBytes(),
                action.getIndexUnitsCount() == 0
                        ? List.of()
                        : action.getIndexUnitsList().stream().map(IndexCodec::fromWire).toList(),
                action.hasCollectionBytes()
                        ? OptionalLong.of(action.getCollectionBytes())
                        : OptionalLong.empty(),
                action.hasAttributes()
                        ? Optional.of(EncodedItem.of(action.getAttributes()))
                        : Optional.empty());
    }

    /// The locks that were taken, or may have been.
    List<PreparedKey> locks(Transaction transaction) {
        List<PreparedKey> locks = new ArrayList<>();
        for (int i = 0; i < outcomes.size(); i++) {
            long version =
                    result(outcomes.get(i)).map(TransactActionResult::getLockVersion).orElse(0L);
            if (isAccepted(outcomes.get(i)) || outcomes.get(i) instanceof StepOutcome.Failed) {
                locks.add(new PreparedKey(transaction.parts().get(i).key(), version));
            }
        }
        return locks;
    }
}
