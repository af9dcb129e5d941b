package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.command.TransactionResult;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.evaluation.TransactionEvaluator.StepEvaluation;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.partition.transaction.TransactionName;
import io.kvasir.node.partition.transaction.TransactionRecord;
import io.kvasir.node.partition.transaction.TransactionRecord.State;
import io.kvasir.node.store.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The evaluator of the steps that read or change a [TransactionRecord], which decides whether a
/// transaction commits (decision 10).
///
/// A coordinator may try to commit while another router assumes that the coordinator has crashed,
/// and tries to abort. Their messages can also be delayed or duplicated. All these steps pass
/// through the log of the partition that holds the record, so the first decision wins, and every
/// later step is told that decision.
///
/// A transaction can have several attempts, with increasing numbers. The record describes one of
/// them, and is in one of these states:
///
/// - Absent: a begin step makes it `PENDING`. A transaction within one partition makes it
///   `COMMITTED` or `ABORTED` in a single step. A decision for an attempt that has not begun, even
///   one to commit, makes it `ABORTED`.
/// - `PENDING`: a decision for this attempt makes it `COMMITTED` or `ABORTED`. No other attempt can
///   begin.
/// - `COMMITTED`: this is final. The record expires ten minutes after it is marked as finished,
///   which means that all partitions have applied their changes.
/// - `ABORTED`: this is final for the attempt, but an attempt with a higher number can replace the
///   record. Otherwise it expires ten minutes after its last change.
///
/// Invariants:
///
/// - While the record exists, at most one attempt of the transaction commits.
/// - `refusedTo` is the highest number of an attempt that has begun, was aborted, or was not
///   allowed to begin. Only an attempt with a higher number can begin. An attempt that was reported
///   as aborted can therefore never commit later.
///
/// Example: attempt 1 locks an item in another partition, but its begin step is delayed. Three
/// seconds later, a router finds the lock and asks to abort the attempt. There is no record, so an
/// `ABORTED` one is stored, and the router removes the lock. The begin step then arrives, and gets
/// that record back instead of starting the attempt. The coordinator continues with attempt 2,
/// which replaces the record with a `PENDING` one.
final class RecordEvaluator {
    private RecordEvaluator() {}

    private static @Nullable TransactionRecord record(
            TransactionId id, Function<Bytes, @Nullable Bytes> view) {
        Bytes key = TransactionRecord.key(id);
        Bytes stored = view.apply(key);
        return stored == null ? null : TransactionRecord.decode(key, stored);
    }

    static boolean isPending(TransactionId id, Function<Bytes, @Nullable Bytes> view) {
        TransactionRecord known = record(id, view);
        return known != null && known.isOf(id) && known.state() == State.PENDING;
    }

    private static TransactionRecord pendingRecord(TransactionStep.Begin begin, long nowMs) {
        return new TransactionRecord(
                begin.transaction(),
                State.PENDING,
                begin.clientToken(),
                begin.fingerprint(),
                begin.transaction().number(),
                nowMs,
                false,
                begin.participants().stream().map(key -> new LockedKey(key, 0)).toList(),
                0);
    }

    private static TransactionRecord executedRecord(TransactionStep.Execute execute, long nowMs) {
        return new TransactionRecord(
                execute.transaction(),
                State.COMMITTED,
                execute.clientToken(),
                execute.fingerprint(),
                execute.transaction().number(),
                nowMs,
                true,
                List.of(),
                0);
    }

    private static StepEvaluation put(TransactionRecord record, long nowMs) {
        return new StepEvaluation(recorded(record, nowMs), List.of(mutation(record)));
    }

    private static Mutation mutation(TransactionRecord record) {
        Bytes key = TransactionRecord.key(record.transaction());
        return new Mutation.Put(key, record.encode(key));
    }

    private static TransactionResult recorded(TransactionRecord record, long nowMs) {
        return new TransactionResult.Recorded(record, record.ageMs(nowMs));
    }

    /// Returns the result that prevents an attempt from executing, because it already ran or
    /// conflicts with another; null if it may execute.
    static @Nullable StepEvaluation earlier(
            TransactionStep.Execute execute, long nowMs, Function<Bytes, @Nullable Bytes> view) {
        TransactionId id = execute.transaction();
        TransactionRecord known = record(id, view);
        if (known != null && !isReplaceable(known, id)) {
            return rejection(known, id, nowMs);
        }
        return execute.clientToken() ? tokenMismatch(id, execute.fingerprint(), nowMs, view) : null;
    }

    private static boolean isReplaceable(TransactionRecord known, TransactionId id) {
        return known.state() == State.ABORTED && id.number() > known.refusedTo();
    }

    /// A rejection is permanent: it uses up the attempt's number.
    private static StepEvaluation rejection(TransactionRecord known, TransactionId id, long nowMs) {
        boolean spent = id.number() <= known.refusedTo() || known.state() == State.COMMITTED;
        return spent
                ? StepEvaluation.unchanged(recorded(known, nowMs))
                : put(known.rejecting(id.number()), nowMs);
    }

    /// Reports another transaction in this partition that used the same client request token, or
    /// returns null.
    private static @Nullable StepEvaluation tokenMismatch(
            TransactionId id, long fingerprint, long nowMs, Function<Bytes, @Nullable Bytes> view) {
        TransactionName name = TransactionName.of(id, view);
        if (name == null || name.fingerprint() == fingerprint) {
            return null;
        }
        TransactionId other = new TransactionId(id.home(), id.name(), 0, Bytes.EMPTY);
        return StepEvaluation.unchanged(
                recorded(
                        new TransactionRecord(
                                other,
                                State.COMMITTED,
                                true,
                                name.fingerprint(),
                                0,
                                nowMs,
                                true,
                                List.of(),
                                0),
                        nowMs));
    }

    /// Returns the mutations that record an executed attempt.
    static List<Mutation> executed(TransactionStep.Execute execute, long nowMs) {
        return committed(executedRecord(execute, nowMs), nowMs);
    }

    /// Returns the mutations that record a rejected attempt, so that a late duplicate is rejected
    /// too.
    static List<Mutation> rejected(TransactionStep.Execute execute, long nowMs) {
        return List.of(
                mutation(
                        TransactionRecord.aborted(
                                execute.transaction(), execute.fingerprint(), nowMs, List.of())));
    }

    private static List<Mutation> committed(TransactionRecord record, long nowMs) {
        List<Mutation> mutations = new ArrayList<>(List.of(mutation(record)));
        if (record.clientToken()) {
            mutations.add(TransactionName.note(record, nowMs));
        }
        return mutations;
    }

    static StepEvaluation begin(
            TransactionStep.Begin begin, long nowMs, Function<Bytes, @Nullable Bytes> view) {
        TransactionId id = begin.transaction();
        TransactionRecord known = record(id, view);
        if (known != null && !isReplaceable(known, id)) {
            return rejection(known, id, nowMs);
        }
        StepEvaluation tokenMismatch =
                begin.clientToken() ? tokenMismatch(id, begin.fingerprint(), nowMs, view) : null;
        return tokenMismatch == null ? put(pendingRecord(begin, nowMs), nowMs) : tokenMismatch;
    }

    /// @param version higher than the versions of all locks, unless one of them is too far ahead
    static StepEvaluation decide(
            TransactionStep.Decide decide,
            long version,
            long nowMs,
            Function<Bytes, @Nullable Bytes> view) {
        TransactionId id = decide.transaction();
        TransactionRecord known = record(id, view);
        if (known == null) {
            return put(TransactionRecord.aborted(id, 0, nowMs, decide.locks()), nowMs);
        }
        if (!known.isOf(id)) {
            return decideOtherAttempt(decide, known, nowMs);
        }
        if (known.state() != State.PENDING) {
            return StepEvaluation.unchanged(recorded(known, nowMs));
        }
        if (!decide.commit()) {
            return put(known.aborted(nowMs), nowMs);
        }
        TransactionRecord committed = known.committed(nowMs, decide.locks(), version);
        return new StepEvaluation(recorded(committed, nowMs), committed(committed, nowMs));
    }

    /// Handles a record that belongs to another attempt. The requested attempt is aborted, and its
    /// number is used up so that it stays aborted.
    private static StepEvaluation decideOtherAttempt(
            TransactionStep.Decide decide, TransactionRecord known, long nowMs) {
        TransactionId id = decide.transaction();
        TransactionResult result =
                recorded(TransactionRecord.aborted(id, 0, nowMs, decide.locks()), nowMs);
        return id.number() <= known.refusedTo() || known.state() == State.COMMITTED
                ? StepEvaluation.unchanged(result)
                : new StepEvaluation(result, List.of(mutation(known.rejecting(id.number()))));
    }

    static StepEvaluation finish(
            TransactionStep.Finish finish, long nowMs, Function<Bytes, @Nullable Bytes> view) {
        TransactionRecord known = record(finish.transaction(), view);
        if (known == null
                || !known.isOf(finish.transaction())
                || known.state() == State.PENDING
                || known.finished()) {
            return StepEvaluation.unchanged(new TransactionResult.Done());
        }
        return new StepEvaluation(
                new TransactionResult.Done(), List.of(mutation(known.finishedAt(nowMs))));
    }

    static StepEvaluation inspect(
            TransactionStep.Inspect inspect, long nowMs, Function<Bytes, @Nullable Bytes> view) {
        TransactionRecord known = record(inspect.transaction(), view);
        return StepEvaluation.unchanged(
                known == null ? new TransactionResult.Unrecorded() : recorded(known, nowMs));
    }
}
