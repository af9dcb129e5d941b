package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.node.store.Space;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The table metadata that a partition's log has established. Immutable, because states share it.
///
/// @param dropped the keyspaces whose items are permanently deleted
/// @param rules the rules by keyspace, for tables that have any
/// @param sweep the progress of TTL deletion
/// @param counted whether each entry updates the tables' item counts
public record KnownTables(
        SequencedSet<Integer> dropped,
        SequencedMap<Integer, TableRules> rules,
        TtlSweep sweep,
        boolean counted) {
    public static final KnownTables NONE = ofDropped(new TreeSet<>());

    static KnownTables ofDropped(SequencedSet<Integer> dropped) {
        return new KnownTables(dropped, new TreeMap<>(), TtlSweep.NONE, false);
    }

    public Optional<TableRules> rules(KeyspaceId keyspace) {
        return rules.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(rules.get(keyspace.value()));
    }

    /// Returns the table's TTL rule, or empty if TTL is disabled.
    public Optional<TtlRule> ttlRule(KeyspaceId keyspace) {
        return rules(keyspace).flatMap(TableRules::ttl);
    }

    public BulkRules bulk(KeyspaceId keyspace) {
        return rules(keyspace).map(TableRules::bulk).orElse(BulkRules.NONE);
    }

    /// Returns the local indexes whose pointers are maintained, in any state.
    public List<Index> localIndexes(KeyspaceId keyspace) {
        return rules(keyspace).map(TableRules::localIndexes).orElse(List.of());
    }

    /// Returns the key of the marker that says the partition beginning at `start` keeps counts.
    public static Bytes countedKey(Bytes start) {
        return Space.COUNTED.key(start);
    }

    KnownTables withDropped(int keyspace) {
        TreeSet<Integer> more = new TreeSet<>(dropped);
        return more.add(keyspace)
                ? new KnownTables(Collections.unmodifiableSequencedSet(more), rules, sweep, counted)
                : this;
    }

    KnownTables with(TtlSweep changed) {
        return new KnownTables(dropped, rules, changed, counted);
    }

    KnownTables counted(boolean counts) {
        return new KnownTables(dropped, rules, sweep, counts);
    }

    /// @param stored the new value under the rules key; null if it was deleted
    KnownTables withRules(Bytes key, @Nullable Bytes stored) {
        TreeMap<Integer, TableRules> changed = new TreeMap<>(rules);
        int keyspace = TableRules.keyspace(key).value();
        if (stored == null) {
            changed.remove(keyspace);
        } else {
            changed.put(keyspace, TableRules.decode(key, stored));
        }
        return new KnownTables(
                dropped, Collections.unmodifiableSequencedMap(changed), sweep, counted);
    }

    /// Returns the metadata of a split's child, undoing the parent's changes since the split.
    KnownTables atSplit(SplitManifest split) {
        TreeSet<Integer> known = new TreeSet<>(dropped);
        split.droppedSince().forEach(known::remove);
        KnownTables child = ofDropped(Collections.unmodifiableSequencedSet(known));
        child = new KnownTables(child.dropped, rules, TtlSweep.NONE, false);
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
        TreeSet<Integer> dropped = new TreeSet<>();
        for (Bytes key : keys.apply(KeyRange.ofPrefix(PartitionState.DROPPED))) {
            dropped.add(TableRules.keyspace(key).value());
        }
        KnownTables loaded = ofDropped(Collections.unmodifiableSequencedSet(dropped));
        for (Bytes key : keys.apply(KeyRange.ofPrefix(TableRules.PREFIX))) {
            loaded = loaded.withRules(key, get.apply(key));
        }
        return loaded.with(TtlSweep.decode(get.apply(TtlSweep.KEY)))
                .counted(get.apply(countedKey(start)) != null);
    }
}
