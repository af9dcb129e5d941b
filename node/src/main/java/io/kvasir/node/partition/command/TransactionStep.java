package io.kvasir.node.partition.command;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import java.util.ArrayList;
import java.util.List;

/// One step of a transaction on one partition. Each step is idempotent and commits in one log
/// entry.
public sealed interface TransactionStep extends LeaderCommand {
    TransactionId transaction();

    @Override
    default boolean startsWork() {
        return false;
    }

    default List<Action> actions() {
        return List.of();
    }

    /// All actions come from one caller, so the first decides.
    @Override
    default boolean withExpired() {
        return !actions().isEmpty() && actions().getFirst().command().withExpired();
    }

    /// A single-partition transaction, which checks all conditions and applies all changes in one
    /// step.
    ///
    /// @param clientToken whether the transaction's name is a client request token
    record Execute(
            TransactionId transaction, long fingerprint, boolean clientToken, List<Action> actions)
            implements TransactionStep {
        public Execute {
            actions = List.copyOf(actions);
        }

        @Override
        public List<Bytes> keys() {
            List<Bytes> keys = new ArrayList<>(actions.size() + 1);
            actions.forEach(action -> keys.add(action.command().key()));
            keys.add(transaction.home());
            return keys;
        }

        @Override
        public boolean startsWork() {
            return true;
        }
    }

    /// A step that creates the `PENDING` transaction record, unless it exists.
    ///
    /// @param participants the global keys of all items in the transaction
    record Begin(
            TransactionId transaction,
            long fingerprint,
            boolean clientToken,
            List<Bytes> participants)
            implements TransactionStep {
        public Begin {
            participants = List.copyOf(participants);
        }

        @Override
        public List<Bytes> keys() {
            return List.of(transaction.home());
        }

        @Override
        public boolean startsWork() {
            return true;
        }
    }

    /// A step that locks this partition's items and stores their new values, for all of them or
    /// none.
    record Prepare(TransactionId transaction, List<Action> actions) implements TransactionStep {
        public Prepare {
            actions = List.copyOf(actions);
        }

        @Override
        public List<Bytes> keys() {
            return actions.stream().map(action -> action.command().key()).toList();
        }

        @Override
        public boolean startsWork() {
            return true;
        }
    }

    /// A step that records the decision, unless one exists. An attempt without a record can only be
    /// aborted, and can then never begin.
    ///
    /// @param locks the participating items, with their lock versions for a commit
    record Decide(TransactionId transaction, boolean commit, List<LockedKey> locks)
            implements TransactionStep {
        public Decide {
            locks = List.copyOf(locks);
        }

        @Override
        public List<Bytes> keys() {
            return List.of(transaction.home());
        }

        @Override
        public long observedVersion() {
            return commit ? locks.stream().mapToLong(LockedKey::version).max().orElse(0) : 0;
        }
    }

    /// A step that executes the actions in the record's partition and commits, so their items are
    /// never locked. If it rejects an action, it aborts.
    ///
    /// @param actions one of them is on the transaction's first item
    /// @param locks the locks of all other items
    record Commit(TransactionId transaction, List<Action> actions, List<LockedKey> locks)
            implements TransactionStep {
        public Commit {
            actions = List.copyOf(actions);
            locks = List.copyOf(locks);
            if (actions.stream()
                    .noneMatch(each -> each.command().key().equals(transaction.home()))) {
                throw new InvalidArgumentException(
                        "a commit must have the action on the transaction's first item");
            }
        }

        @Override
        public List<Bytes> keys() {
            return actions.stream().map(action -> action.command().key()).toList();
        }

        @Override
        public boolean startsWork() {
            return true;
        }

        @Override
        public long observedVersion() {
            return decision(true).observedVersion();
        }

        public Decide decision(boolean commit) {
            return new Decide(transaction, commit, locks);
        }
    }

    /// A step that applies the decision to the items that this attempt has locked in this
    /// partition. A lock whose version differs from the decision's is only released.
    ///
    /// @param version the items' version from the record; 0 if the partition assigns its own
    record Resolve(TransactionId transaction, boolean commit, List<LockedKey> locks, long version)
            implements TransactionStep {
        public Resolve {
            locks = List.copyOf(locks);
        }

        @Override
        public List<Bytes> keys() {
            return locks.stream().map(LockedKey::key).toList();
        }

        @Override
        public long observedVersion() {
            return version;
        }
    }

    /// A step that lets the record expire, once all participants have resolved.
    record Finish(TransactionId transaction) implements TransactionStep {
        @Override
        public List<Bytes> keys() {
            return List.of(transaction.home());
        }
    }

    /// A step that reads the transaction record.
    record Inspect(TransactionId transaction) implements TransactionStep {
        @Override
        public List<Bytes> keys() {
            return List.of(transaction.home());
        }
    }

    /// One action: a write, or only a condition check.
    record Action(WriteCommand command, boolean checkOnly) {}
}
