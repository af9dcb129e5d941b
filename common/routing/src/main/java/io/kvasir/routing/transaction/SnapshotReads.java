package io.kvasir.routing.transaction;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.routing.execute.KeyRead;
import io.kvasir.routing.execute.ReadOutcome;
import io.kvasir.routing.transaction.Protocol.Done;
import java.util.List;
import java.util.function.Function;

/// The protocol that reads several items as they all were at one moment, for `TransactGetItems`.
///
/// Strong reads of two items happen at slightly different times, so they can see one item before a
/// transaction and the other after it. Locking the items would prevent that, but would turn every
/// read into a write. Instead, an attempt reads all items twice:
///
/// 1. The first pass reads all items strongly. For a single item, that is enough.
/// 2. The second pass begins when the first has ended, and reads them again.
/// 3. If no item has changed, the values are returned. Otherwise the attempt is repeated after a
///    pause. After ten attempts, or at the deadline, the read fails with a conflict.
///
/// Invariants:
///
/// - An item that is the same in both passes had that value all the time in between. All values
///   therefore held together at the moment when the first pass ended.
/// - An absent item has no version, and may have been created and deleted between the passes. It
///   counts as unchanged only if the same partition responded twice and reports no delete that
///   could have been this item's.
/// - Locks need no handling here, because a strong read applies every transaction that committed
///   before it.
///
/// Example: accounts A and Z hold 100 and 0, and a transfer of 30 commits during the first pass,
/// which sees 100 and 30. The second pass sees 70 and 30. A has changed, so the attempt is
/// discarded. The next one sees 70 and 30 twice, and returns that.
public final class SnapshotReads {
    static final int ATTEMPTS_MAX = 10;

    private SnapshotReads() {}

    /// The outcome of a snapshot read.
    public sealed interface Snapshot {
        /// @param items one for each key, in order
        record Taken(List<ReadOutcome.Done> items) implements Snapshot {
            public Taken {
                items = List.copyOf(items);
            }
        }

        /// A failure; TRANSACTION_CONFLICT under contention.
        record Failed(RequestFailure failure) implements Snapshot {}
    }

    public static Protocol<Snapshot> read(List<KeyRead> keys) {
        return attempt(keys, 1);
    }

    private static Protocol<Snapshot> attempt(List<KeyRead> keys, int number) {
        return pass(
                with(keys, ReadAdmission.EACH_TABLE),
                first ->
                        keys.size() == 1
                                ? new Done<>(new Snapshot.Taken(first))
                                : pass(
                                        with(keys, ReadAdmission.CONTINUATION),
                                        second ->
                                                isUnchanged(first, second)
                                                        ? new Done<>(new Snapshot.Taken(second))
                                                        : again(keys, number)));
    }

    /// Sets how a pass is admitted by throughput limits. Only the first pass can be throttled.
    /// Otherwise a first pass that empties a table's token bucket would always have its second pass
    /// rejected.
    private static List<KeyRead> with(List<KeyRead> keys, ReadAdmission admission) {
        return keys.stream().map(key -> key.with(admission)).toList();
    }

    private static Protocol<Snapshot> again(List<KeyRead> keys, int number) {
        Snapshot conflict =
                new Snapshot.Failed(
                        RequestFailure.of(
                                ErrorCode.TRANSACTION_CONFLICT,
                                "Transaction is ongoing for the item"));
        return number >= ATTEMPTS_MAX
                ? new Done<>(conflict)
                : new Protocol.Pause<>(
                        number, left -> left ? attempt(keys, number + 1) : new Done<>(conflict));
    }

    private static Protocol<Snapshot> pass(
            List<KeyRead> keys, Function<List<ReadOutcome.Done>, Protocol<Snapshot>> following) {
        return new Protocol.Read<>(
                keys,
                outcomes -> {
                    for (ReadOutcome outcome : outcomes) {
                        if (outcome instanceof ReadOutcome.Failed failed) {
                            return new Done<>(new Snapshot.Failed(failed.failure()));
                        }
                    }
                    return following.apply(
                            outcomes.stream().map(ReadOutcome.Done.class::cast).toList());
                });
    }

    /// An absent item has no version, so check that it was not created and deleted meanwhile.
    private static boolean isUnchanged(
            List<ReadOutcome.Done> first, List<ReadOutcome.Done> second) {
        for (int i = 0; i < first.size(); i++) {
            ReadOutcome.Done before = first.get(i);
            ReadOutcome.Done after = second.get(i);
            // Writes of different regions can have the same version.
            boolean same =
                    before.item().getFound() == after.item().getFound()
                            && before.item().getVersion() == after.item().getVersion()
                            && before.item().getItem().equals(after.item().getItem());
            if (!same || !(after.item().getFound() || isStillAbsent(before, after))) {
                return false;
            }
        }
        return true;
    }

    /// Older nodes only report the last delete in the whole partition.
    private static boolean isStillAbsent(ReadOutcome.Done before, ReadOutcome.Done after) {
        if (!before.partition().equals(after.partition())) {
            return false;
        }
        boolean ofItem = before.item().hasLastDeleteBefore() && after.item().hasLastDeleteAfter();
        return ofItem
                ? before.item().getLastDeleteBefore() == after.item().getLastDeleteAfter()
                : before.reply().getLastDeleteBefore() == after.reply().getLastDeleteAfter();
    }
}
