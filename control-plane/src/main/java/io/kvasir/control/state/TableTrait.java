package io.kvasir.control.state;

import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.model.table.WarmThroughput;

/// A property of the few tables that periodic work must visit. The state indexes tables by each.
public enum TableTrait {
    /// It has keyspaces that are being dropped.
    DROPPING,
    /// Its partitions have not yet received or finished applying its rules.
    CHANGING,
    /// One of its indexes is being created.
    INDEXING,
    /// It is being filled, or it or an index has warm throughput.
    PRE_SPLIT,
    /// Its stream has a gap that the operator has not acknowledged.
    STREAM_GAP;

    boolean isOf(TableEntry entry) {
        Table table = entry.table();
        return switch (this) {
            case DROPPING -> !entry.dropped().isEmpty();
            case CHANGING -> entry.isBeingChanged();
            case INDEXING ->
                    table.indexes().stream()
                            .anyMatch(index -> index.state() == Index.State.CREATING);
            case PRE_SPLIT ->
                    !entry.isDeleted()
                            && (table.managed().fill().isPresent()
                                    || isWarm(table.settings().throughput())
                                    || table.indexes().stream()
                                            .anyMatch(index -> isWarm(index.throughput())));
            case STREAM_GAP -> !entry.isDeleted() && StreamGap.end(table).isPresent();
        };
    }

    private static boolean isWarm(ThroughputSettings settings) {
        return !settings.warm().equals(WarmThroughput.NONE);
    }
}
