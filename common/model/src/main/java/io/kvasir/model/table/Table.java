package io.kvasir.model.table;

import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.managed.ManagedState;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A table's metadata, as the control plane stores it and routers cache it. `id` is permanent: a
/// table recreated under the same name has a new id and a new keyspace.
///
/// @param streams its change streams, newest last; a disabled stream is listed while it is readable
/// @param size reported only when a single table is described; empty if unknown
@RecordBuilder
public record Table(
        TableName name,
        String id,
        KeyspaceId keyspace,
        KeySchema keySchema,
        State state,
        Instant createdAt,
        TableSettings settings,
        TtlStatus expiry,
        List<Index> indexes,
        List<ChangeStream> streams,
        Optional<TableSize> size,
        SettingsHistory history,
        ManagedState managed)
        implements TableBuilder.With {
    public Table {
        indexes = List.copyOf(indexes);
        streams = List.copyOf(streams);
    }

    /// Creates a table with default settings, and without indexes or streams.
    public Table(
            TableName name,
            String id,
            KeyspaceId keyspace,
            KeySchema keySchema,
            State state,
            Instant createdAt) {
        this(
                name,
                id,
                keyspace,
                keySchema,
                state,
                createdAt,
                TableSettings.DEFAULT,
                TtlStatus.DISABLED,
                List.of(),
                List.of(),
                Optional.empty(),
                SettingsHistory.NONE,
                ManagedState.NONE);
    }

    public Table in(State other) {
        return withState(other);
    }

    public Table with(TableSettings others) {
        return withSettings(others);
    }

    public Table with(TtlStatus status) {
        return withExpiry(status);
    }

    public Table with(List<Index> others) {
        return withIndexes(others);
    }

    public Table with(Optional<TableSize> known) {
        return withSize(known);
    }

    public Table with(ManagedState other) {
        return withManaged(other);
    }

    /// Returns a copy whose history, and that of its indexes, records the differences from `before`
    /// as changes at the given time.
    public Table changedFrom(Table before, Instant at) {

        TableSettings old = before.settings;
        SettingsHistory recorded =
                history.keepingWarm(old.capacity(), settings.capacity())
                        .withCapacity(old.capacity(), settings.capacity(), createdAt, at)
                        .withTableClass(old.tableClass(), settings.tableClass(), at)
                        .withInsights(old.throughput(), settings.throughput(), at);
        List<Index> changed =
                indexes.stream()
                        .map(index ->
                                index.changedFrom(
                                        before.index(index.name()).orElse(index), createdAt, at))
                        .toList();
        return withIndexes(changed).withHistory(recorded);
    }

    /// Returns the newest stream, even if it is disabled.
    public Optional<ChangeStream> stream() {
        return streams.isEmpty() ? Optional.empty() : Optional.of(streams.getLast());
    }

    public Optional<Index> index(String wanted) {
        for (int i = 0; i < indexes.size(); i++) {
            if (indexes.get(i).name().equals(wanted)) {
                return Optional.of(indexes.get(i));
            }
        }
        return Optional.empty();
    }

    public enum State {
        /// Routers may not know the table yet, or a job is still filling it.
        CREATING,
        /// The table serves requests.
        ACTIVE,
        /// A settings change is in progress; the table serves requests.
        UPDATING,
        /// The table's items are being removed; it no longer serves requests.
        DELETING
    }
}
