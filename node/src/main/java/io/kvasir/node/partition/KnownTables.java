package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.node.store.Space;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The table metadata that a partition's log has established. Immutable, because states share it.
/// Its collections are persistent, so a change to one table does not copy the others.
///
/// @param dropped the keyspaces whose items are permanently deleted
/// @param rules the rules by keyspace, for tables that have any
/// @param sweep the progress of TTL deletion
/// @param counted whether each entry updates the tables' item counts
public record KnownTables(
        TreePSet<Integer> dropped,
        TreePMap<Integer, TableRules> rules,
        TtlSweep sweep,
        boolean counted) {
    public static final KnownTables NONE =
            new KnownTables(TreePSet.empty(), TreePMap.empty(), TtlSweep.NONE, false);

    public Optional<TableRules> rules(KeyspaceId keyspace) {
        return rules.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(rules.get(keyspace.value()));
    }

    /// Returns the table's TTL rule, or empty if TTL is disabled.
    public Optional<TtlRule> ttlRule(KeyspaceId keyspace) {
        return orNone(keyspace).ttl();
    }

    /// Whether a write to the table only changes its item: no rule hides items or adds records.
    public boolean isPlain(KeyspaceId keyspace) {
        return orNone(keyspace).isPlain();
    }

    public BulkRules bulk(KeyspaceId keyspace) {
        return orNone(keyspace).bulk();
    }

    /// Returns the local indexes whose pointers are maintained, in any state.
    public List<Index> localIndexes(KeyspaceId keyspace) {
        return orNone(keyspace).localIndexes();
    }

    private TableRules orNone(KeyspaceId keyspace) {
        TableRules its = rules.isEmpty() ? null : rules.get(keyspace.value());
        return its == null ? TableRules.NONE : its;
    }

    /// Returns the key of the marker that says the partition beginning at `start` keeps counts.
    public static Bytes countedKey(Bytes start) {
        return Space.COUNTED.key(start);
    }

    KnownTables withDropped(int keyspace, boolean isDropped) {
        return new KnownTables(
                isDropped ? dropped.plus(keyspace) : dropped.minus(keyspace),
                rules,
                sweep,
                counted);
    }

    KnownTables with(TtlSweep changed) {
        return new KnownTables(dropped, rules, changed, counted);
    }

    KnownTables counted(boolean counts) {
        return new KnownTables(dropped, rules, sweep, counts);
    }

    /// @param stored the new value under the rules key; null if it was deleted
    KnownTables withRules(Bytes key, @Nullable Bytes stored) {
        int keyspace = TableRules.keyspace(key).value();
        return new KnownTables(
                dropped,
                stored == null
                        ? rules.minus(keyspace)
                        : rules.plus(keyspace, TableRules.decode(key, stored)),
                sweep,
                counted);
    }

    /// Returns the metadata of a split's child, undoing the parent's changes since the split.
    KnownTables atSplit(SplitManifest split) {
        KnownTables child = new KnownTables(dropped, rules, TtlSweep.NONE, false);
        for (int keyspace : split.toggledDrops()) {
            child = child.withDropped(keyspace, !child.dropped.contains(keyspace));
        }
        for (var each : split.rulesBefore().sequencedEntrySet()) {
            Bytes key = TableRules.key(new KeyspaceId(each.getKey()));
            child = child.withRules(key, each.getValue().isEmpty() ? null : each.getValue());
        }
        return child;
    }

    /// @param get returns the value under a store key
    /// @param keys returns all store keys in a range
    /// @param start the partition's first key
    static KnownTables load(
            Function<Bytes, @Nullable Bytes> get,
            Function<KeyRange, Iterable<Bytes>> keys,
            Bytes start) {
        KnownTables loaded = NONE;
        for (Bytes key : keys.apply(KeyRange.ofPrefix(PartitionState.DROPPED))) {
            loaded = loaded.withDropped(TableRules.keyspace(key).value(), true);
        }
        for (Bytes key : keys.apply(KeyRange.ofPrefix(TableRules.PREFIX))) {
            loaded = loaded.withRules(key, get.apply(key));
        }
        return loaded.with(TtlSweep.decode(get.apply(TtlSweep.KEY)))
                .counted(get.apply(countedKey(start)) != null);
    }
}
