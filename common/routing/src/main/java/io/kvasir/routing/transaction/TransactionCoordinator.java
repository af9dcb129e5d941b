package io.kvasir.routing.transaction;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.TransactRecord;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.routing.execute.step.PreparedKey;
import io.kvasir.routing.execute.step.Step;
import io.kvasir.routing.execute.step.StepOutcome;
import io.kvasir.routing.execute.step.StepPart;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.TransactionOutcome.ActionResult;
import io.kvasir.routing.request.TransactionOutcome.Committed;
import io.kvasir.routing.request.TransactionOutcome.Failed;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.retry.RetryRules.Idempotency;
import io.kvasir.routing.transaction.Protocol.Done;
import io.kvasir.routing.transaction.Protocol.Send;
import io.kvasir.routing.transaction.Protocol.Within;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// The coordinator of write transactions, which changes items in any partitions atomically
/// (decisions 10 and 45).
///
/// Each partition has its own log, so no single entry can change items in two of them. The
/// coordinator can also crash between any two messages. It therefore holds nothing that others
/// need: the outcome is decided by the *transaction record*, which is stored beside the item with
/// the lowest key. Any process can finish or abort the transaction from that record
/// ([TransactionRecovery]).
///
/// If one partition holds all items and they take at most 800 KB, a single *execute* step writes
/// them and the record in one log entry, without locks. Otherwise an attempt uses two-phase commit:
///
/// 1. *Begin* stores the record as `PENDING`. At the same time, *prepare* checks the conditions in
///    the other partitions, and locks each item together with its new value ([PreparePhase]).
/// 2. *Commit* evaluates the items in the record's partition, and writes them in the same entry
///    that sets the record to `COMMITTED`. This entry is the commit point, and the caller now gets
///    its response. If those items had to be locked too, a *decide* step only sets the record.
/// 3. In the background, *resolve* applies the locked values and removes the locks, and *finish*
///    lets the record expire.
///
/// If a step is rejected, the record becomes `ABORTED` and the locks are released. A failed
/// condition then cancels the transaction. A conflict or a transient failure leads to another
/// attempt, with a higher number. There are at most eight attempts, unless a stalled lock is in the
/// way, and the [RetryBudget] can end them earlier.
///
/// Invariants:
///
/// - The coordinator decides to commit only if every prepare was accepted, and only within 60 s of
///   the attempt's start.
/// - Once a commit may have been evaluated, the locks are released only after the record has shown
///   the outcome.
/// - If an attempt may have taken effect and the record cannot be read, the outcome is reported as
///   unknown, never as a failure.
/// - A retry with the same client request token and items finds the same record, so the transaction
///   takes effect at most once while that record is kept.
///
/// Example: a transfer changes account A in partition 1 and account Z in partition 2. The
/// coordinator sends begin to partition 1 and prepare to partition 2, which locks Z. It then sends
/// commit to partition 1, but gets no response. It cannot just release Z, because A may have been
/// changed. So it asks partition 1 to abort the record. If the reply says `COMMITTED`, it reports
/// success and resolves Z. If it says `ABORTED`, it releases Z and tries again. Without a reply,
/// the outcome is unknown, and recovery later resolves Z.
public final class TransactionCoordinator {
    /// How long after its start an attempt may still be committed. Records are kept many times
    /// longer.
    static final Duration LIFETIME = Duration.ofSeconds(60);

    static final int ATTEMPTS_MAX = 8;
    static final long SINGLE_ENTRY_BYTES_MAX = 800 * 1024;

    private final Predicate<List<Bytes>> areTogether;
    private final RandomGenerator random;
    private final RetryBudget budget = new RetryBudget();

    /// @param areTogether whether one partition holds all keys, according to the cached map
    public TransactionCoordinator(Predicate<List<Bytes>> areTogether, RandomGenerator random) {
        this.areTogether = areTogether;
        this.random = random;
    }

    public Protocol<TransactionOutcome> write(Transaction transaction) {
        ByteString name =
                transaction
                        .token()
                        .map(ByteString::copyFromUtf8)
                        .orElseGet(() -> TransactionIds.randomId(random));
        budget.onTransaction();
        return attempt(CoordinatorState.of(transaction, name));
    }

    private Protocol<TransactionOutcome> attempt(CoordinatorState state) {
        if (state.made() >= ATTEMPTS_MAX) {
            return end(state, state.last());
        }
        Transaction transaction = state.transaction();
        TransactionId id =
                TransactionIds.attempt(
                        TransactionIds.home(transaction.keys()),
                        state.name(),
                        state.number(),
                        random);
        boolean inOneEntry =
                !state.apart()
                        && transaction.bytes() <= SINGLE_ENTRY_BYTES_MAX
                        && areTogether.test(transaction.keys());
        return inOneEntry ? inOneEntry(state, id) : inTwoPhases(state, id);
    }

    private static Protocol<TransactionOutcome> end(
            CoordinatorState state, TransactionOutcome outcome) {
        return new Done<>(state.end(outcome));
    }

    /// Retries after a backoff that lets contenders finish.
    private Protocol<TransactionOutcome> again(CoordinatorState next) {
        return next.made() >= ATTEMPTS_MAX
                ? end(next, next.last())
                : new Protocol.Pause<>(
                        next.made(), left -> left ? attempt(next) : end(next, next.last()));
    }

    private Protocol<TransactionOutcome> inOneEntry(CoordinatorState state, TransactionId id) {
        Transaction transaction = state.transaction();
        Step execute =
                new Step.Execute(
                        id,
                        transaction.fingerprint(),
                        transaction.token().isPresent(),
                        transaction.parts());
        return Protocol.send(execute, Within.DEADLINE)
                .then(outcomes -> executed(state, id, new ActionResponses(outcomes)));
    }

    private Protocol<TransactionOutcome> executed(
            CoordinatorState state, TransactionId id, ActionResponses responses) {
        StepOutcome first = responses.outcomes().getFirst();
        if (first instanceof StepOutcome.Failed failed) {
            RequestFailure failure = failed.failure();
            return isForTwoPhases(failure.code())
                    ? attempt(state.nextApart(id, failed.inDoubt()))
                    : end(state, withoutEffect(failure, failed.inDoubt()));
        }
        Optional<TransactRecord> record = TransactionRecovery.record(first);
        if (record.isPresent()) {
            return afterEarlier(state.certain(), id, record.get());
        }
        return responses.areAccepted()
                ? end(state, new Committed(responses.results()))
                : rejected(state.certain(), id, responses);
    }

    /// Whether a step that writes several items in one entry has failed in a way that locking all
    /// of them avoids: they are no longer in one partition, or they exceed one entry. The
    /// coordinator cannot rule out the latter in advance, because the entry also holds the old
    /// images that streams record.
    private static boolean isForTwoPhases(ErrorCode code) {
        return code == ErrorCode.WRONG_PARTITION || code == ErrorCode.LIMIT_EXCEEDED;
    }

    private Protocol<TransactionOutcome> inTwoPhases(CoordinatorState state, TransactionId id) {
        Transaction transaction = state.transaction();
        Step begin =
                new Step.Begin(
                        id,
                        transaction.fingerprint(),
                        transaction.token().isPresent(),
                        transaction.keys());
        PreparePhase phase = new PreparePhase(id, state, areTogether);
        return new Protocol.Now<>(begunNanos ->
                new Send<>(
                        List.of(begin, phase.nextRound()),
                        Within.DEADLINE,
                        outcomes -> begun(state, id, phase, begunNanos, outcomes)));
    }

    /// @param outcomes those of the begin step and of the first round
    private Protocol<TransactionOutcome> begun(
            CoordinatorState state,
            TransactionId id,
            PreparePhase phase,
            long begunNanos,
            List<List<StepOutcome>> outcomes) {
        StepOutcome begun = outcomes.getFirst().getFirst();
        Optional<TransactRecord> record = TransactionRecovery.record(begun);
        if (record.isPresent() && !TransactionRecovery.isOf(record.get(), id)) {
            List<PreparedKey> locks = phase.add(outcomes.getLast()).locks(state.transaction());
            return TransactionRecovery.release(id, locks, Within.CLEAN_UP)
                    .then(released -> afterEarlier(state.certain(), id, record.get()));
        }
        boolean pending =
                record.isPresent() && record.get().getState() == TransactRecord.State.PENDING;
        Protocol<ActionResponses> rounds =
                pending
                        ? phase.after(outcomes.getLast())
                        : new Done<>(phase.add(outcomes.getLast()));
        return rounds.then(responses -> {
            List<PreparedKey> locks = responses.locks(state.transaction());
            if (!pending || !responses.areAccepted()) {
                return new Protocol.First<>(
                        TransactionRecovery.abort(id, locks),
                        unprepared(state, id, begun, responses));
            }
            return new Protocol.Now<>(nowNanos ->
                    nowNanos - begunNanos < LIFETIME.toNanos()
                            ? commit(state.certain(), id, phase, locks)
                            : new Protocol.First<>(
                                    TransactionRecovery.abort(id, locks),
                                    retry(state.certain(), id, "the attempt took too long")));
        });
    }

    /// Decides what follows an attempt that was aborted during the prepare phase.
    private Protocol<TransactionOutcome> unprepared(
            CoordinatorState state,
            TransactionId id,
            StepOutcome begun,
            ActionResponses responses) {
        Optional<RequestFailure> failure =
                begun instanceof StepOutcome.Failed failed
                        ? Optional.of(failed.failure())
                        : responses.failure();
        CoordinatorState known = begun instanceof StepOutcome.Responded ? state.certain() : state;
        if (failure.isEmpty()) {
            return responses.areAccepted()
                    ? retry(known, id, "the attempt was aborted")
                    : rejected(known, id, responses);
        }
        return afterFailure(known, id, failure.get());
    }

    /// Decides what follows an attempt that a failed step has left without effect.
    private Protocol<TransactionOutcome> afterFailure(
            CoordinatorState state, TransactionId id, RequestFailure failure) {
        TransactionOutcome outcome = withoutEffect(failure, false);
        // A throughput limit is not retried here, because every attempt writes log entries even if
        // it fails. The caller gets the error and backs off.
        boolean overLimit =
                failure.throttling().filter(each -> each.cause().isCapacity()).isPresent();
        return !overLimit && RetryRules.mayRetry(failure, Idempotency.SAFE)
                ? again(state.next(id, 0, outcome))
                : end(state, outcome);
    }

    private Protocol<TransactionOutcome> commit(
            CoordinatorState state, TransactionId id, PreparePhase phase, List<PreparedKey> locks) {
        List<StepPart> rest = phase.rest();
        Step step =
                rest.isEmpty()
                        ? new Step.Decide(id, true, locks)
                        : new Step.Commit(id, rest, locks);
        return Protocol.send(step, Within.DEADLINE)
                .then(outcomes -> {
                    ActionResponses responses = phase.add(outcomes.subList(0, rest.size()));
                    if (outcomes.getFirst() instanceof StepOutcome.Failed failed) {
                        return undecided(state, id, locks, responses, failed);
                    }
                    Optional<TransactRecord> record =
                            TransactionRecovery.record(outcomes.getFirst());
                    if (record.isPresent()
                            && record.get().getState() == TransactRecord.State.COMMITTED) {
                        return committed(state, id, record.get(), responses.results());
                    }
                    return new Protocol.First<>(
                            TransactionRecovery.abort(id, locks),
                            record.isEmpty()
                                    ? rejected(state, id, responses)
                                    : retry(state, id, "the attempt was aborted"));
                });
    }

    /// Continues after a commit step failed. If it may still take effect, only the record can tell
    /// the outcome, and the locks must stay until it has.
    private Protocol<TransactionOutcome> undecided(
            CoordinatorState state,
            TransactionId id,
            List<PreparedKey> locks,
            ActionResponses responses,
            StepOutcome.Failed failed) {
        RequestFailure failure = failed.failure();
        return Protocol.send(new Step.Decide(id, false, locks), Within.DEADLINE)
                .then(outcomes -> {
                    Optional<TransactRecord> record =
                            TransactionRecovery.record(outcomes.getFirst());
                    if (record.isEmpty() && failed.inDoubt()) {
                        return end(state, withoutEffect(failure, true));
                    }
                    if (record.isPresent()
                            && record.get().getState() == TransactRecord.State.COMMITTED) {
                        return committed(state, id, record.get(), responses.results());
                    }
                    return new Protocol.First<>(
                            TransactionRecovery.abort(id, locks),
                            isForTwoPhases(failure.code()) && !state.apart()
                                    ? attempt(state.nextApart(id, true).certain())
                                    : afterFailure(state, id, failure));
                });
    }

    /// Reports the commit immediately, and resolves the items in the background.
    private static Protocol<TransactionOutcome> committed(
            CoordinatorState state,
            TransactionId id,
            TransactRecord record,
            List<ActionResult> results) {
        Protocol<TransactionOutcome> end = end(state, new Committed(results));
        return record.getFinished()
                ? end
                : new Protocol.Background<>(
                        TransactionRecovery.carryOut(
                                TransactionIds.fromRecord(id, record),
                                record,
                                List.of(),
                                Within.CLEAN_UP),
                        end);
    }

    private Protocol<TransactionOutcome> retry(
            CoordinatorState state, TransactionId id, String why) {
        return again(state.next(id, 0, CoordinatorState.unavailable(why)));
    }

    /// A failed condition ends the transaction. Conflicts alone allow another attempt.
    private Protocol<TransactionOutcome> rejected(
            CoordinatorState state, TransactionId id, ActionResponses responses) {
        TransactionOutcome canceled = responses.canceled();
        if (!responses.areConflictsOnly() || !isWithinBudget(state, responses)) {
            return end(state, canceled);
        }
        CoordinatorState next = state.next(id, 0, canceled);
        boolean waits = next.made() >= ATTEMPTS_MAX && responses.metStalledLock();
        return recoverAbandonedLocks(state.transaction(), responses, 0)
                .then(done -> again(waits ? next.restarted() : next));
    }

    /// Whether a retry after a conflict is allowed, which normally takes a token from the budget.
    /// It is free after a first attempt, which could not wait for all its locks. It is also free
    /// after a stalled lock, which is a sign of a delayed holder and not of contention.
    private boolean isWithinBudget(CoordinatorState state, ActionResponses responses) {
        return state.made() == 0 || responses.metStalledLock() || budget.tryRetry();
    }

    /// Recovers the abandoned transactions that lock the items, starting at index `from`.
    private static Protocol<Boolean> recoverAbandonedLocks(
            Transaction transaction, ActionResponses responses, int from) {
        for (int i = from; i < responses.outcomes().size(); i++) {
            Optional<StorageError> error = ActionResponses.error(responses.outcomes().get(i));
            boolean abandoned =
                    error.isPresent()
                            && error.get().getLockedForMs()
                                    >= TransactionRecovery.ABANDONED_AFTER.toMillis();
            if (abandoned) {
                int next = i + 1;
                Bytes key = transaction.parts().get(i).key();
                return TransactionRecovery.recover(error.get().getLockedBy(), Optional.of(key))
                        .then(done -> recoverAbandonedLocks(transaction, responses, next));
            }
        }
        return new Done<>(true);
    }

    /// Continues according to the earlier attempt found in the record.
    private Protocol<TransactionOutcome> afterEarlier(
            CoordinatorState state, TransactionId id, TransactRecord known) {
        boolean sameRequest = known.getFingerprint() == state.transaction().fingerprint();
        return switch (known.getState()) {
            case ABORTED -> afterAborted(state, id, known);
            case COMMITTED ->
                    sameRequest
                            ? committed(state, id, known, List.of())
                            : end(state, tokenMismatch());
            case PENDING ->
                    sameRequest ? afterPending(state, id, known) : end(state, tokenMismatch());
            case STATE_UNSPECIFIED, UNRECOGNIZED ->
                    throw new IllegalStateException("a transaction's record has no state");
        };
    }

    /// Continues after an aborted attempt. If it came between our own attempts, another call now
    /// drives the transaction and may have reported it as canceled, so it must stay canceled.
    private Protocol<TransactionOutcome> afterAborted(
            CoordinatorState state, TransactionId id, TransactRecord known) {
        boolean ours =
                TransactionRecovery.isOf(known, id) || state.own().contains(known.getAttempt());
        if (!ours && !state.own().isEmpty()) {
            return end(state, inProgress());
        }
        CoordinatorState next =
                state.next(
                        id,
                        known.getRefusedTo(),
                        CoordinatorState.unavailable(
                                "an earlier attempt with this token was being cleaned up"));
        return TransactionRecovery.carryOut(
                        TransactionIds.fromRecord(id, known), known, List.of(), Within.CLEAN_UP)
                .then(done -> attempt(next));
    }

    /// Handles a pending attempt with the same token, which is in flight or has a dead coordinator.
    /// Aborts it if it is abandoned or our own.
    private Protocol<TransactionOutcome> afterPending(
            CoordinatorState state, TransactionId id, TransactRecord known) {
        boolean abandoned =
                state.own().contains(known.getAttempt())
                        || known.getAgeMs() >= TransactionRecovery.ABANDONED_AFTER.toMillis();
        if (!abandoned) {
            return end(state, inProgress());
        }
        TransactionId other = TransactionIds.fromRecord(id, known);
        return Protocol.send(
                        new Step.Decide(other, false, TransactionRecovery.locks(known)),
                        Within.CLEAN_UP)
                .then(outcomes -> {
                    Optional<TransactRecord> now =
                            TransactionRecovery.record(outcomes.getFirst())
                                    .filter(record ->
                                            record.getState() != TransactRecord.State.PENDING);
                    return now.isEmpty()
                            ? end(state, inProgress())
                            : afterEarlier(state, id, now.get());
                });
    }

    private static TransactionOutcome inProgress() {
        return new Failed(
                RequestFailure.of(
                        ErrorCode.TRANSACTION_IN_PROGRESS,
                        "a transaction with this client request token is in progress"));
    }

    private static TransactionOutcome tokenMismatch() {
        return new Failed(
                RequestFailure.of(
                        ErrorCode.TOKEN_MISMATCH,
                        "the client request token was used with other parameters in the last 10"
                                + " minutes"));
    }

    /// @param inDoubt the attempt may have taken effect
    private static TransactionOutcome withoutEffect(RequestFailure failure, boolean inDoubt) {
        boolean saysUnknown = failure.code().effect() == ErrorCode.Effect.UNKNOWN;
        if (inDoubt) {
            return new Failed(
                    RequestFailure.of(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "the transaction may have taken effect, or may yet: "
                                    + failure.message()));
        }
        return saysUnknown ? CoordinatorState.unavailable(failure.message()) : new Failed(failure);
    }
}
