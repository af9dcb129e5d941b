package io.kvasir.control.observed;

import io.kvasir.model.collection.HashTrie;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableSize;
import java.util.Optional;

/// The part of a replica's report that grows with its tables, by keyspace. Consecutive reports
/// share what has not changed.
///
/// @param dropped the keyspaces whose items are gone from the applied state
/// @param rules leader only: for all tables that have rules
/// @param sizes leader only, if the partition counts items
public record ReportedTables(
        HashTrie<Integer, Boolean> dropped,
        HashTrie<Integer, RulesReport> rules,
        HashTrie<Integer, TableSize> sizes) {
    public static final ReportedTables NONE =
            new ReportedTables(HashTrie.empty(), HashTrie.empty(), HashTrie.empty());

    public boolean isDropped(KeyspaceId keyspace) {
        return dropped.containsKey(keyspace.value());
    }

    public Optional<RulesReport> rules(KeyspaceId keyspace) {
        return Optional.ofNullable(rules.get(keyspace.value()));
    }

    public ReportedTables without(int keyspace) {
        return new ReportedTables(
                dropped.without(keyspace), rules.without(keyspace), sizes.without(keyspace));
    }

    public ReportedTables withDropped(int keyspace) {
        return new ReportedTables(dropped.with(keyspace, true), rules, sizes);
    }

    public ReportedTables with(RulesReport report) {
        return new ReportedTables(dropped, rules.with(report.keyspace().value(), report), sizes);
    }

    public ReportedTables with(int keyspace, TableSize size) {
        return new ReportedTables(dropped, rules, sizes.with(keyspace, size));
    }
}
