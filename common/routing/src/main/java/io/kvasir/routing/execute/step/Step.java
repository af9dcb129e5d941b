package io.kvasir.routing.execute.step;

import io.kvasir.model.Bytes;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.TransactBegin;
import io.kvasir.proto.internal.v1.TransactCommit;
import io.kvasir.proto.internal.v1.TransactDecide;
import io.kvasir.proto.internal.v1.TransactExecute;
import io.kvasir.proto.internal.v1.TransactFinish;
import io.kvasir.proto.internal.v1.TransactInspect;
import io.kvasir.proto.internal.v1.TransactPrepare;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResolve;
import io.kvasir.proto.internal.v1.TransactionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One step of a transaction, sent to the partition of its record or to the partitions of its
/// items. Any step may arrive twice or late.
public sealed interface Step {
    TransactionId transaction();

    /// The parts to send, each to the partition that holds its key. Each gets an outcome.
    default List<StepPart> parts() {
        Bytes home = ItemCodec.fromWire(transaction().getHome());
        return List.of(new StepPart(home, Optional.empty(), 0));
    }

    /// Builds the request to one partition for the parts that it holds.
    TransactRequest.Builder request(List<StepPart> group);

    /// Whether all parts must be in one partition.
    default boolean whole() {
        return false;
    }

    /// A single-partition transaction in one log entry. Fails with WRONG_PARTITION if the items are
    /// no longer in one partition.
    record Execute(
            TransactionId transaction, long fingerprint, boolean clientToken, List<StepPart> parts)
            implements Step {
        @Override
        public TransactRequest.Builder request(List<StepPart> group) {
            TransactExecute.Builder step =
                    TransactExecute.newBuilder()
                            .setFingerprint(fingerprint)
                            .setClientToken(clientToken);
            group.forEach(part -> part.action().ifPresent(step::addActions));
            return of(transaction).setExecute(step).setWaits(true);
        }

        @Override
        public boolean whole() {
            return true;
        }
    }

    record Begin(TransactionId transaction, long fingerprint, boolean clientToken, List<Bytes> keys)
            implements Step {
        @Override
        public TransactRequest.Builder request(List<StepPart> group) {
            TransactBegin.Builder step =
                    TransactBegin.newBuilder()
                            .setFingerprint(fingerprint)
                            .setClientToken(clientToken);
            keys.forEach(key -> step.addKeys(ItemCodec.toWire(key)));
            return of(transaction).setBegin(step);
        }
    }

    /// Only the request with the last part waits for locks. Any other would wait while its attempt
    /// locks lower keys, which could deadlock.
    ///
    /// @param parts in descending key order
    record Prepare(TransactionId transaction, List<StepPart> parts, boolean waits) implements Step {
        @Override
        public TransactRequest.Builder request(List<StepPart> group) {
            TransactPrepare.Builder step = TransactPrepare.newBuilder();
            group.forEach(part -> part.action().ifPresent(step::addActions));
            return of(transaction)
                    .setPrepare(step)
                    .setWaits(waits && group.getLast().key().equals(parts.getLast().key()));
        }
    }

    /// The decision to commit, with the actions in the record's partition. Fails like `Execute`.
    ///
    /// @param locks the locks of all other items
    record Commit(TransactionId transaction, List<StepPart> parts, List<PreparedKey> locks)
            implements Step {
        @Override
        public TransactRequest.Builder request(List<StepPart> group) {
            TransactCommit.Builder step = TransactCommit.newBuilder();
            group.forEach(part -> part.action().ifPresent(step::addActions));
            locks.forEach(lock -> step.addLocks(wire(lock)));
            return of(transaction).setCommit(step).setWaits(true);
        }

        @Override
        public boolean whole() {
            return true;
        }
    }

    record Decide(TransactionId transaction, boolean commit, List<PreparedKey> locks)
            implements Step {
        @Override
        public TransactRequest.Builder request(List<StepPart> group) {
            TransactDecide.Builder step = TransactDecide.newBuilder().setCommit(commit);
            locks.forEach(lock -> step.addLocks(wire(lock)));
            return of(transaction).setDecide(step);
        }
    }

    /// @param version the items' new version from the record; 0 if it has none
    record Resolve(TransactionId transaction, boolean commit, List<PreparedKey> locks, long version)
            implements Step {
        /// The sizes of the prepared items are unknown here. A committed item may fill a whole log
        /// entry, so each is sent alone. Aborted items take no space.
        @Override
        public List<StepPart> parts() {
            long bytes = commit ? StepRun.ENTRY_BYTES_MAX : 0;
            return locks.stream()
                    .map(lock -> new StepPart(lock.key(), Optional.empty(), bytes))
                    .toList();
        }

        @Override
        public TransactRequest.Builder request(List<StepPart> group) {
            Map<Bytes, PreparedKey> byKey = new HashMap<>();
            locks.forEach(lock -> byKey.put(lock.key(), lock));
            TransactResolve.Builder step =
                    TransactResolve.newBuilder().setCommit(commit).setVersion(version);
            for (StepPart part : group) {
                PreparedKey lock = byKey.get(part.key());
                if (lock == null) {
                    throw new IllegalStateException("the key is not among the locks of this step");
                }
                step.addLocks(wire(lock));
            }
            return of(transaction).setResolve(step);
        }
    }

    record Finish(TransactionId transaction) implements Step {
        @Override
        public TransactRequest.Builder request(List<StepPart> group) {
            return of(transaction).setFinish(TransactFinish.getDefaultInstance());
        }
    }

    record Inspect(TransactionId transaction) implements Step {
        @Override
        public TransactRequest.Builder request(List<StepPart> group) {
            return of(transaction).setInspect(TransactInspect.getDefaultInstance());
        }
    }

    private static TransactRequest.Builder of(TransactionId id) {
        return TransactRequest.newBuilder().setTransaction(id);
    }

    private static io.kvasir.proto.internal.v1.LockedKey wire(PreparedKey lock) {
        return io.kvasir.proto.internal.v1.LockedKey.newBuilder()
                .setKey(ItemCodec.toWire(lock.key()))
                .setVersion(lock.version())
                .build();
    }
}
