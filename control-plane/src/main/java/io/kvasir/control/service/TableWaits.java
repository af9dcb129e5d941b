package io.kvasir.control.service;

import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.runtime.time.Signal;
import io.kvasir.runtime.time.Timers;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The bounded waits of table calls. CreateTable waits, each time for up to half of its remaining
/// time, for:
///
/// - The cluster level, while the servers of a new cluster report their versions.
/// - The table name. A deleted table disappears at once, but routers may cache it and nodes still
///   serve it. If its name were reused before they drop its keys, writes to the new table would go
///   to the old one.
/// - The table's partitions, until all know its initial indexes.
///
/// A call that enables or disables a stream or TTL also waits here, for the table's partitions.
public final class TableWaits {
    /// Nodes learn of a change with one heartbeat and confirm it with the next. A failed node
    /// delays this until it is declared dead.
    private static final long TIMEOUT_MILLIS = 10_000;

    /// Long enough for the first heartbeats of a new cluster.
    private static final long LEVEL_TIMEOUT_MILLIS = 3_000;

    /// Outlasts the election of a new partition leader.
    private static final long STREAM_TIMEOUT_MILLIS = 30_000;

    /// Enabling TTL reads every item, which takes well under a second for this many.
    static final long TTL_ITEMS_MAX = 10_000;

    private final Supplier<ClusterState> state;
    private final Signal changed;

    public TableWaits(Supplier<ClusterState> state, Timers timers) {
        this.changed = new Signal(timers);
        this.state = state;
    }

    /// Signals a state change.
    public void changed() {
        changed.raise();
    }

    /// Waits until the cluster reaches the minimum level. On timeout it returns, and the command
    /// then fails with an error about the level.
    void awaitLevel() throws InterruptedException {
        awaitCondition(
                () -> state.get().level().has(Level.MINIMUM),
                CallTimeouts.millis(LEVEL_TIMEOUT_MILLIS));
    }

    /// Waits until the name is not held by a deleted table. On timeout it returns, and the creation
    /// then fails because the name is in use.
    void awaitFree(TableName name) throws InterruptedException {
        awaitAbsent(name, TableEntry::isDeleted);
    }

    /// Waits until a deleted table is no longer retained for its archive. Its name then becomes
    /// free as quickly as that of any other deleted table. On timeout it returns.
    void awaitArchived(TableName name) throws InterruptedException {
        awaitAbsent(name, entry -> entry.table().managed().retainedUntil().isPresent());
    }

    /// Returns the table once it is active, or in its current state on timeout.
    Table awaitCreated(Table table) throws InterruptedException {
        Predicate<TableEntry> isThis = entry -> entry.table().keyspace().equals(table.keyspace());
        awaitAbsent(
                table.name(), isThis.and(entry -> entry.table().state() == Table.State.CREATING));
        return state.get().table(table.name()).filter(isThis).map(TableEntry::table).orElse(table);
    }

    /// Returns the table once all partitions have the rules of its managed state, or on timeout.
    Table awaitManaged(Table table) throws InterruptedException {
        awaitAbsent(
                table.name(),
                entry -> !entry.isDeleted() && entry.table().managed().rulesPending());
        return current(table);
    }

    /// Waits until every partition has committed the change of the table's latest stream to its
    /// Raft log. From then on it applies to all writes, under any later leader, split or merge.
    ///
    /// @param table as the change left it
    /// @return the table at the end of the wait
    /// @throws RequestFailedException OUTCOME_UNKNOWN on timeout: the change is committed and will
    ///   complete, but a success would promise that it already applies to all writes
    Table awaitStream(Table table) throws InterruptedException {
        int number = table.stream().orElseThrow().number();
        awaitCondition(
                () -> pendingStream(current(table), number).isEmpty(),
                CallTimeouts.finalMillis(STREAM_TIMEOUT_MILLIS));
        Table current = current(table);
        Optional<ChangeStream> pending = pendingStream(current, number);
        if (pending.isPresent()) {
            throw new RequestFailedException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "The stream of table "
                            + table.name()
                            + " is still "
                            + pending.get().state()
                            + ": not all partitions have confirmed the change. It completes in the"
                            + " background; repeat the request or describe the table to wait for"
                            + " it");
        }
        return current;
    }

    /// Waits until a TTL change is complete, unless it has to read a large table.
    ///
    /// @param table as the change left it, with its size if that is known
    /// @return the table at the end of the wait; after a timeout, the change is still in progress
    Table awaitTimeToLive(Table table) throws InterruptedException {
        boolean isLarge = table.size().filter(size -> size.items() > TTL_ITEMS_MAX).isPresent();
        if (!table.expiry().isInProgress() || (isLarge && table.expiry().isOn())) {
            return table;
        }
        awaitCondition(
                () -> {
                    Table now = current(table);
                    return now.state() == Table.State.DELETING || !now.expiry().isInProgress();
                },
                CallTimeouts.millis(TIMEOUT_MILLIS));
        return current(table);
    }

    private Table current(Table table) {
        return state.get()
                .table(table.name())
                .map(TableEntry::table)
                .filter(current -> current.id().equals(table.id()))
                .orElseGet(() -> table.in(Table.State.DELETING));
    }

    private static Optional<ChangeStream> pendingStream(Table table, int number) {
        return table.state() == Table.State.DELETING
                ? Optional.empty()
                : table.streams().stream()
                        .filter(stream -> stream.number() == number && stream.state().isUnderWay())
                        .findFirst();
    }

    private void awaitAbsent(TableName name, Predicate<TableEntry> isInTheWay)
            throws InterruptedException {
        awaitCondition(
                () -> state.get().table(name).filter(isInTheWay).isEmpty(),
                CallTimeouts.millis(TIMEOUT_MILLIS));
    }

    private void awaitCondition(BooleanSupplier isSo, long millisMax) throws InterruptedException {
        changed.await(isSo, Duration.ofMillis(millisMax));
    }
}
