package io.kvasir.model.table;

import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.vector.VectorDefinition;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A secondary index: a copy of a table's items under another key.
///
/// @param number starts at 1, and is never reused within the table
/// @param keyspace where its entries are stored; a local index uses the table's
/// @param partitionKey one to four attributes; a local index uses the table's
/// @param sortKey up to four attributes; a local index has exactly one
/// @param capacity of a global index; a local one uses the table's
/// @param size reported only when a single table is described; empty if unknown
/// @param lagMs how far a global index is behind its table, in milliseconds; reported like `size`
/// @param throughput of a global index: warm throughput, auto scaling and Contributor Insights
/// @param vector present for a vector index: a global index that is only searched, and whose key is
///   at most one partition key attribute
@RecordBuilder
public record Index(
        String name,
        Scope scope,
        int number,
        KeyspaceId keyspace,
        List<KeyAttribute> partitionKey,
        List<KeyAttribute> sortKey,
        IndexProjection projection,
        Capacity capacity,
        State state,
        Optional<TableSize> size,
        OptionalLong lagMs,
        ThroughputSettings throughput,
        SettingsHistory history,
        Optional<VectorDefinition> vector) {
    public Index {
        partitionKey = List.copyOf(partitionKey);
        sortKey = List.copyOf(sortKey);
    }

    /// Creates an index that is not a vector index.
    public Index(
            String name,
            Scope scope,
            int number,
            KeyspaceId keyspace,
            List<KeyAttribute> partitionKey,
            List<KeyAttribute> sortKey,
            IndexProjection projection,
            Capacity capacity,
            State state,
            Optional<TableSize> size,
            OptionalLong lagMs,
            ThroughputSettings throughput,
            SettingsHistory history) {
        this(
                name,
                scope,
                number,
                keyspace,
                partitionKey,
                sortKey,
                projection,
                capacity,
                state,
                size,
                lagMs,
                throughput,
                history,
                Optional.empty());
    }

    /// Creates an index with the default throughput settings.
    public Index(
            String name,
            Scope scope,
            int number,
            KeyspaceId keyspace,
            List<KeyAttribute> partitionKey,
            List<KeyAttribute> sortKey,
            IndexProjection projection,
            Capacity capacity,
            State state,
            Optional<TableSize> size,
            OptionalLong lagMs) {
        this(
                name,
                scope,
                number,
                keyspace,
                partitionKey,
                sortKey,
                projection,
                capacity,
                state,
                size,
                lagMs,
                ThroughputSettings.DEFAULT,
                SettingsHistory.NONE);
    }

    /// Creates an index whose size and lag are unknown.
    public Index(
            String name,
            Scope scope,
            int number,
            KeyspaceId keyspace,
            List<KeyAttribute> partitionKey,
            List<KeyAttribute> sortKey,
            IndexProjection projection,
            Capacity capacity,
            State state) {
        this(
                name,
                scope,
                number,
                keyspace,
                partitionKey,
                sortKey,
                projection,
                capacity,
                state,
                Optional.empty(),
                OptionalLong.empty());
    }

    public Index in(State other) {
        return copy().state(other).build();
    }

    public Index with(Capacity other) {
        return copy().capacity(other).throughput(throughput.under(other)).build();
    }

    public Index with(Optional<TableSize> known, OptionalLong lag) {
        return copy().size(known).lagMs(lag).build();
    }

    public Index with(ThroughputSettings other) {
        return copy().throughput(other).build();
    }

    public Index with(VectorDefinition definition) {
        return copy().vector(Optional.of(definition)).build();
    }

    Index changedFrom(Index before, Instant tableCreatedAt, Instant at) {
        SettingsHistory recorded =
                history.keepingWarm(before.capacity, capacity)
                        .withCapacity(before.capacity, capacity, tableCreatedAt, at)
                        .withInsights(before.throughput, throughput, at);
        return copy().history(recorded).build();
    }

    /// Returns a copy in state `CREATING`, with its permanent number and keyspace.
    public Index numbered(int given, KeyspaceId entries) {
        return copy().number(given)
                .keyspace(entries)
                .state(State.CREATING)
                .size(Optional.empty())
                .lagMs(OptionalLong.empty())
                .history(SettingsHistory.NONE)
                .build();
    }

    private IndexBuilder copy() {
        return IndexBuilder.builder(this);
    }

    public boolean isGlobal() {
        return scope == Scope.GLOBAL;
    }

    public boolean isVector() {
        return vector.isPresent();
    }

    /// Returns the attributes whose types the index declares: its keys and filters.
    public List<KeyAttribute> typedAttributes() {
        List<KeyAttribute> all = new ArrayList<>(partitionKey);
        all.addAll(sortKey);
        vector.ifPresent(definition -> all.addAll(definition.filters()));
        return all;
    }

    /// The kind of a secondary index.
    public enum Scope {
        /// A local secondary index (LSI), which reorders the items of each partition key.
        LOCAL,
        /// A global secondary index (GSI), which has its own partition key.
        GLOBAL
    }

    public enum State {
        /// Existing items are being backfilled; the index is not yet readable.
        CREATING,
        ACTIVE,
        /// The index is being removed and is no longer readable.
        DELETING
    }
}
