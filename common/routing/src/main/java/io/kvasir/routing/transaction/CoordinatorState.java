package io.kvasir.routing.transaction;

import com.google.protobuf.ByteString;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.TransactionOutcome.Failed;
import java.util.ArrayList;
import java.util.List;

/// A coordinator's progress with one transaction.
///
/// @param name the client request token, or a random id
/// @param made the number of attempts that did not end the transaction
/// @param number the number of the next attempt
/// @param apart a partition reported that the items cannot be written in one entry
/// @param inDoubt an attempt may have taken effect, or may still
/// @param own the ids of this coordinator's attempts
/// @param last the outcome if there is no further attempt
record CoordinatorState(
        Transaction transaction,
        ByteString name,
        int made,
        int number,
        boolean apart,
        boolean inDoubt,
        List<ByteString> own,
        TransactionOutcome last) {
    CoordinatorState {
        own = List.copyOf(own);
    }

    static CoordinatorState of(Transaction transaction, ByteString name) {
        return new CoordinatorState(
                transaction,
                name,
                0,
                1,
                false,
                false,
                List.of(),
                unavailable("the deadline passed before the first attempt"));
    }

    static TransactionOutcome unavailable(String why) {
        return new Failed(RequestFailure.of(ErrorCode.UNAVAILABLE, why));
    }

    /// The state after an attempt that did not end the transaction.
    ///
    /// @param after the highest attempt number already used
    CoordinatorState next(TransactionId attempt, int after, TransactionOutcome instead) {
        List<ByteString> more = new ArrayList<>(own);
        more.add(attempt.getAttempt());
        return new CoordinatorState(
                transaction,
                name,
                made + 1,
                Math.max(after, attempt.getNumber()) + 1,
                apart,
                inDoubt,
                more,
                instead);
    }

    /// After a single-entry attempt that has to be repeated in two phases. It does not count
    /// against the limit of attempts.
    ///
    /// @param doubtful the attempt may have been evaluated, so the record may name it
    CoordinatorState nextApart(TransactionId attempt, boolean doubtful) {
        CoordinatorState next = next(attempt, 0, last);
        return new CoordinatorState(
                transaction,
                name,
                made,
                next.number,
                true,
                inDoubt || doubtful,
                doubtful ? next.own : own,
                last);
    }

    /// The state with all attempts so far counted as one.
    CoordinatorState restarted() {
        return new CoordinatorState(transaction, name, 1, number, apart, inDoubt, own, last);
    }

    /// The state after the record was read: earlier attempts are either in it or rejected for good.
    CoordinatorState certain() {
        return new CoordinatorState(transaction, name, made, number, apart, false, own, last);
    }

    /// The outcome of the whole transaction. A failure of the last attempt does not rule out that
    /// an earlier one took effect.
    TransactionOutcome end(TransactionOutcome outcome) {
        boolean hides =
                inDoubt
                        && outcome instanceof Failed failed
                        && failed.failure().code().effect() != ErrorCode.Effect.UNKNOWN;
        return hides
                ? new Failed(
                        RequestFailure.of(
                                ErrorCode.OUTCOME_UNKNOWN,
                                "an earlier attempt may have taken effect; the last one ended with "
                                        + ((Failed) outcome).failure().messageWithCode()))
                : outcome;
    }
}
