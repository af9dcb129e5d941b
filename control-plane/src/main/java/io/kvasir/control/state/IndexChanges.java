package io.kvasir.control.state;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.IndexCheck;
import io.kvasir.model.table.Table;
import java.util.ArrayList;
import java.util.List;

/// The evaluation of index changes, which allocates index numbers and keyspaces and produces new
/// table rules.
final class IndexChanges {
    /// @param counters the counters after allocating keyspaces
    record Changed(TableEntry entry, Counters counters) {}

    private IndexChanges() {}

    /// Adds the indexes of a new table, which becomes active once all partitions have applied their
    /// rules.
    ///
    /// @throws InvalidArgumentException if an index is invalid
    static Changed made(Counters counters, TableEntry entry, List<Index> wanted) {
        Changed changed = new Changed(entry, counters);
        if (wanted.isEmpty()) {
            return changed;
        }

        for (Index index : wanted) {
            changed = with(changed, index);
        }
        IndexCheck.check(changed.entry().table());
        Table making = changed.entry().table().in(Table.State.CREATING);
        return new Changed(changed.entry().with(making).withNewRules(), changed.counters());
    }

    /// @throws InvalidArgumentException if the result is invalid
    /// @throws RequestFailedException if another change must finish first
    static Changed applied(ClusterState state, TableEntry entry, List<IndexChange> changes) {
        Changed changed = new Changed(entry, state.counters());
        if (changes.isEmpty()) {
            return changed;
        }

        if (entry.table().state() == Table.State.CREATING
                && entry.table().managed().rulesVersion() != 0) {
            // An index that is added while the table is CREATING would not be backfilled, although
            // this table may already have items.
            throw new RequestFailedException(
                    ErrorCode.TABLE_IN_USE, "Table is being created: " + entry.table().name());
        }
        requireOneAtATime(entry.table(), changes);
        for (IndexChange change : changes) {
            changed =
                    switch (change) {
                        case IndexChange.Create create -> created(changed, create.index());
                        case IndexChange.Update update ->
                                new Changed(updated(changed.entry(), update), changed.counters());
                        case IndexChange.Delete delete ->
                                new Changed(deleted(changed.entry(), delete), changed.counters());
                    };
        }
        return changed;
    }

    private static Changed created(Changed before, Index wanted) {
        if (before.entry().table().index(wanted.name()).isPresent()) {
            throw new InvalidArgumentException(
                    "Attempting to create an index which already exists");
        }
        if (!wanted.isGlobal()) {
            throw new InvalidArgumentException(
                    "index_changes.create.scope of '"
                            + wanted.name()
                            + "' is LOCAL; local indexes can only be created with their table");
        }
        Changed changed = with(before, wanted);
        IndexCheck.check(changed.entry().table());
        return new Changed(changed.entry().withNewRules(), changed.counters());
    }

    private static Changed with(Changed before, Index wanted) {
        Table table = before.entry().table();
        int number = before.entry().indexesMade() + 1;
        Counters counters = before.counters();
        KeyspaceId keyspace = table.keyspace();
        if (wanted.isGlobal()) {
            counters = counters.withKeyspace();
            keyspace = KeyspaceId.ofCounter(counters.keyspaces());
        }
        List<Index> indexes = new ArrayList<>(table.indexes());
        indexes.add(wanted.numbered(number, keyspace));
        return new Changed(before.entry().withIndexes(indexes, number), counters);
    }

    private static TableEntry updated(TableEntry entry, IndexChange.Update update) {
        Index index = required(entry.table(), update.name(), "update");
        return replaced(entry, index.with(update.capacity()));
    }

    private static TableEntry deleted(TableEntry entry, IndexChange.Delete delete) {
        Index index = required(entry.table(), delete.name(), "delete");
        return replaced(entry, index.in(Index.State.DELETING)).withNewRules();
    }

    static TableEntry replaced(TableEntry entry, Index index) {
        List<Index> indexes =
                entry.table().indexes().stream()
                        .map(each -> each.number() == index.number() ? index : each)
                        .toList();
        return entry.withIndexes(indexes, entry.indexesMade());
    }

    static Index required(Table table, String name, String verb) {
        Index index =
                table.index(name)
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "The table does not have the specified index: " + name));
        if (!index.isGlobal()) {
            throw new InvalidArgumentException(
                    "Cannot " + verb + " an index that is not a GlobalSecondaryIndex: " + name);
        }
        if (index.state() == Index.State.DELETING) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_IN_USE,
                    "Attempt to change a resource which is still in use: Index is being deleted."
                            + " Table: "
                            + table.name()
                            + " Index: "
                            + name);
        }
        return index;
    }

    /// An index may be deleted during its backfill.
    private static void requireOneAtATime(Table table, List<IndexChange> changes) {
        List<IndexChange> wanted =
                changes.stream().filter(change -> !(change instanceof IndexChange.Update)).toList();
        boolean isBusy =
                table.indexes().stream()
                        .anyMatch(index ->
                                index.state() != Index.State.ACTIVE
                                        && wanted.stream()
                                                .noneMatch(change ->
                                                        change.name().equals(index.name())));
        if (wanted.size() > 1 || (!wanted.isEmpty() && isBusy)) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "Subscriber limit exceeded: Only 1 online index can be created or deleted"
                            + " simultaneously per table");
        }
    }

    /// Advances the table and its indexes once all partitions have fully applied its rules.
    static TableEntry settled(TableEntry entry) {
        if (entry.table().managed().fill().isPresent()) {
            return entry;
        }
        boolean isNew = entry.table().state() == Table.State.CREATING;
        TableEntry settled = isNew ? entry.with(entry.table().in(Table.State.ACTIVE)) : entry;
        for (Index index : entry.table().indexes()) {
            if (index.state() != Index.State.CREATING) {
                continue;
            }
            // A backfilled global index needs one more round of rules, which makes it active on the
            // partitions. All of them must reject invalid writes before clients see it as active.
            settled =
                    isNew || !index.isGlobal() || index.number() == entry.indexFilled()
                            ? replaced(settled, index.in(Index.State.ACTIVE))
                            : settled.withIndexFilled(index.number()).withNewRules();
        }
        return settled;
    }

    /// Makes all indexes unreadable until they have been backfilled.
    static TableEntry rebuilding(TableEntry entry) {
        List<Index> indexes =
                entry.table().indexes().stream()
                        .map(index ->
                                index.state() == Index.State.ACTIVE
                                        ? index.in(Index.State.CREATING)
                                        : index)
                        .toList();
        return entry.withIndexes(indexes, entry.indexesMade()).withIndexFilled(0);
    }

    /// Removes the deleted index whose items have been dropped.
    static TableEntry without(TableEntry entry, KeyspaceId dropped) {
        List<Index> left =
                entry.table().indexes().stream()
                        .filter(index ->
                                index.state() != Index.State.DELETING
                                        || !index.keyspace().equals(dropped))
                        .toList();
        return entry.withIndexes(left, entry.indexesMade());
    }
}
