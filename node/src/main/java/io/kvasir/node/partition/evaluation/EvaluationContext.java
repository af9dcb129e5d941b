package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.TableRules;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The inputs against which a leader evaluates a command.
///
/// @param version the version for written items, unless their transaction supplies its own
/// @param nowMs the time used for token validity and lock age
/// @param view the store as it will be once all earlier mutations are applied
/// @param locks whether a transaction may hold a lock on any item of the partition
/// @param tables the table rules in effect
/// @param level limits the formats that may be stored
public record EvaluationContext(
        long version,
        long nowMs,
        Function<Bytes, @Nullable Bytes> view,
        boolean locks,
        KnownTables tables,
        Level level) {
    /// Creates a context at this build's level.
    public EvaluationContext(
            long version,
            long nowMs,
            Function<Bytes, @Nullable Bytes> view,
            boolean locks,
            KnownTables tables) {
        this(version, nowMs, view, locks, tables, Level.OF_BUILD);
    }

    /// Creates a context for tables without rules.
    public EvaluationContext(
            long version, long nowMs, Function<Bytes, @Nullable Bytes> view, boolean locks) {
        this(version, nowMs, view, locks, KnownTables.NONE);
    }

    /// Returns the indexes of the item's table.
    List<Index> indexes(Bytes globalKey) {
        return tables.rules().isEmpty()
                ? List.of()
                : tables.rules(GlobalKey.keyspaceOf(globalKey))
                        .map(TableRules::indexes)
                        .orElse(List.of());
    }

    /// Whether the item's table hides expired items that are still stored.
    boolean hidesExpired(Bytes globalKey) {
        return !tables.rules().isEmpty()
                && tables.ttlRule(GlobalKey.keyspaceOf(globalKey))
                        .filter(rule -> !rule.returnsExpired())
                        .isPresent();
    }

    /// Whether a rewind of the item's table is running.
    boolean tracksWrites(Bytes globalKey) {
        return !tables.rules().isEmpty()
                && tables.bulk(GlobalKey.keyspaceOf(globalKey)).tracksWrites();
    }

    /// Whether the item's table is a multi-active global table.
    boolean isGlobal(Bytes globalKey) {
        return !tables.rules().isEmpty()
                && tables.bulk(GlobalKey.keyspaceOf(globalKey)).region().isPresent();
    }
}
