package io.kvasir.routing.transaction;

import io.kvasir.model.Bytes;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.TransactRecord;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.routing.execute.call.LockSettler.Settlement;
import io.kvasir.routing.execute.step.PreparedKey;
import io.kvasir.routing.execute.step.Step;
import io.kvasir.routing.execute.step.StepOutcome;
import io.kvasir.routing.transaction.Protocol.Done;
import io.kvasir.routing.transaction.Protocol.Within;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The protocols that end a transaction from its record, whether or not its coordinator still runs
/// (decision 10).
///
/// A coordinator that crashes leaves locks behind, which block writes to their items. A lock does
/// not say whether its transaction has committed, and nobody can tell a dead coordinator from a
/// slow one. Both questions go to the transaction record, where the first decision is final. Any
/// process may therefore run a recovery at any time. At worst it aborts an attempt that would have
/// committed, and the coordinator tries again.
///
/// [#recover] runs for locks and unfinished records that are three seconds old. Routers and direct
/// clients search for those every two seconds, and a coordinator also recovers the ones that are in
/// its way. It asks the record's partition to abort the attempt, and acts on the record that comes
/// back:
///
/// - `COMMITTED`: the abort came too late. The locked values are applied.
/// - `ABORTED`, now or earlier: the locks are removed, and the items stay as they were.
/// - No response: nothing is changed, and a later recovery tries again.
///
/// [#settle] runs for a strong read that meets a lock of any age. It only inspects the record, and
/// never aborts. It applies the transaction if that has committed. If it is pending or aborted, the
/// item's old value is the correct one. If the record cannot be read, the read must not return
/// either value.
///
/// Invariants:
///
/// - A locked value is applied only if the record says that this very attempt has committed.
/// - A record is marked as finished, which lets a committed one expire, only after all partitions
///   with its locks have confirmed their removal.
/// - Every step can be repeated, so several recoveries and the coordinator may run at once.
///
/// Example: a router commits a transfer, and crashes before it resolves the lock on account Z. A
/// strong read of Z meets the lock, finds the record `COMMITTED`, applies the new balance and reads
/// again. Had the router crashed before the commit, the read would have returned the old balance.
/// Three to five seconds after Z was locked, another router would then have aborted the record and
/// removed the lock.
public final class TransactionRecovery {
    /// A lock or pending record this old counts as abandoned. Transactions take milliseconds.
    public static final Duration ABANDONED_AFTER = Duration.ofSeconds(3);

    /// A lock this old has outlasted all pauses between a contender's attempts. Its holder is
    /// delayed, by a split, merge or election for example, so contenders wait instead of failing.
    static final Duration STALLED = Duration.ofMillis(250);

    private TransactionRecovery() {}

    /// The result of recovering an attempt.
    public enum Recovery {
        /// Nothing of the attempt is left.
        ENDED,
        /// A partition other than the record's did not respond.
        PARTLY,
        /// The record's partition did not respond.
        RECORD_SILENT
    }

    /// Completes an attempt if it is committed, otherwise aborts it, and releases its locks.
    ///
    /// @param locked an item that the attempt is known to have locked, if any
    public static Protocol<Recovery> recover(TransactionId id, Optional<Bytes> locked) {
        List<PreparedKey> seen =
                locked.map(key -> List.of(new PreparedKey(key, 0))).orElse(List.of());
        return Protocol.send(new Step.Decide(id, false, seen), Within.DEADLINE)
                .then(outcomes ->
                        record(outcomes.getFirst())
                                .map(record ->
                                        carryOut(id, record, seen, Within.DEADLINE)
                                                .<Recovery>then(ended ->
                                                        new Done<>(
                                                                ended
                                                                        ? Recovery.ENDED
                                                                        : Recovery.PARTLY)))
                                .orElse(new Done<>(Recovery.RECORD_SILENT)));
    }

    /// Resolves a lock that a strong read encountered. A committed transaction is applied. An
    /// undecided one serializes after the read.
    public static Protocol<Settlement> settle(TransactionId id, Bytes locked) {
        return Protocol.send(new Step.Inspect(id), Within.DEADLINE)
                .then(outcomes -> settled(id, locked, outcomes.getFirst()));
    }

    private static Protocol<Settlement> settled(
            TransactionId id, Bytes locked, StepOutcome inspected) {
        if (inspected instanceof StepOutcome.Failed) {
            return new Done<>(Settlement.NOT_KNOWN);
        }
        Optional<TransactRecord> committed =
                record(inspected)
                        .filter(record -> isOf(record, id))
                        .filter(record -> record.getState() == TransactRecord.State.COMMITTED);
        return committed.isEmpty()
                ? new Done<>(Settlement.HIDE_NOTHING)
                : carryOut(
                                id,
                                committed.get(),
                                List.of(new PreparedKey(locked, 0)),
                                Within.DEADLINE)
                        .then(carriedOut ->
                                new Done<>(
                                        carriedOut
                                                ? Settlement.CARRIED_OUT
                                                : Settlement.NOT_KNOWN));
    }

    /// Applies the decision in a record that is no longer pending.
    ///
    /// @param seen locks of the attempt in addition to those in the record
    static Protocol<Boolean> carryOut(
            TransactionId id, TransactRecord record, List<PreparedKey> seen, Within within) {
        boolean ours = isOf(record, id);
        List<PreparedKey> locks = new ArrayList<>();
        if (ours && !record.getFinished()) {
            locks.addAll(locks(record));
        }
        for (PreparedKey lock : seen) {
            if (locks.stream().noneMatch(known -> known.key().equals(lock.key()))) {
                locks.add(lock);
            }
        }
        boolean commit = ours && record.getState() == TransactRecord.State.COMMITTED;
        return resolve(
                        new Step.Resolve(id, commit, locks, commit ? record.getVersion() : 0),
                        within)
                .then(resolved ->
                        !resolved || !ours || record.getFinished()
                                ? new Done<>(resolved)
                                : finish(id, within));
    }

    /// Aborts an attempt that its coordinator knows can never commit. It can therefore release the
    /// locks in parallel with aborting the record, instead of afterwards. If a partition does not
    /// respond, a later recovery finishes the work.
    static Protocol<Boolean> abort(TransactionId id, List<PreparedKey> locks) {
        Step decide = new Step.Decide(id, false, locks);
        return new Protocol.Send<>(
                locks.isEmpty()
                        ? List.of(decide)
                        : List.of(new Step.Resolve(id, false, locks, 0), decide),
                Within.CLEAN_UP,
                outcomes ->
                        outcomes.stream()
                                        .flatMap(List::stream)
                                        .allMatch(StepOutcome.Responded.class::isInstance)
                                ? new Protocol.Background<>(
                                        finish(id, Within.CLEAN_UP), new Done<>(true))
                                : new Done<>(false));
    }

    /// Releases the locks of an uncommitted attempt, leaving its items unchanged.
    static Protocol<Boolean> release(TransactionId id, List<PreparedKey> locks, Within within) {
        return resolve(new Step.Resolve(id, false, locks, 0), within);
    }

    /// @return whether all participants responded
    private static Protocol<Boolean> resolve(Step.Resolve step, Within within) {
        if (step.locks().isEmpty()) {
            return new Done<>(true);
        }
        return Protocol.send(step, within)
                .then(outcomes ->
                        new Done<>(
                                outcomes.stream()
                                        .allMatch(StepOutcome.Responded.class::isInstance)));
    }

    static Protocol<Boolean> finish(TransactionId id, Within within) {
        return Protocol.send(new Step.Finish(id), within)
                .then(outcomes -> new Done<>(outcomes.getFirst() instanceof StepOutcome.Responded));
    }

    static List<PreparedKey> locks(TransactRecord record) {
        return record.getLocksList().stream()
                .map(lock -> new PreparedKey(ItemCodec.fromWire(lock.getKey()), lock.getVersion()))
                .toList();
    }

    static boolean isOf(TransactRecord record, TransactionId id) {
        return record.getAttempt().equals(id.getAttempt());
    }

    static Optional<TransactRecord> record(StepOutcome outcome) {
        return outcome instanceof StepOutcome.Responded responded && responded.reply().hasRecord()
                ? Optional.of(responded.reply().getRecord())
                : Optional.empty();
    }
}
