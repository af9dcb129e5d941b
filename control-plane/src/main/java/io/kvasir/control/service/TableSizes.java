package io.kvasir.control.service;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSize;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// The sizes of tables and indexes, from the latest reports of partition leaders. While a report is
/// missing after a split or election, the previous size is returned. A new control plane leader has
/// no reports yet, so callers that need a size wait for it.
public final class TableSizes {
    private static final int REMEMBERED_MAX = 10_000;

    /// Long enough for all live leaders to report.
    private static final long TIMEOUT_MILLIS = 3_000;

    /// Polling is cheaper than checking on each heartbeat of thousands of nodes.
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final LiveCluster cluster;
    private final Map<Part, TableSize> responded =
            new LinkedHashMap<>() {
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<Part, TableSize> eldest) {
                    return size() > REMEMBERED_MAX;
                }
            };

    /// A table or index whose size is tracked.
    ///
    /// @param local the number of a local index; 0 for the whole keyspace
    private record Part(KeyspaceId keyspace, int local) {}

    public TableSizes(LiveCluster cluster) {
        this.cluster = cluster;
    }

    /// The table with the currently known sizes of itself and its indexes.
    Table of(Table table) {
        return table.with(table.indexes().stream().map(index -> of(table, index)).toList())
                .with(
                        known(
                                new Part(table.keyspace(), 0),
                                cluster.snapshot().size(table.keyspace())));
    }

    private Index of(Table table, Index index) {
        ClusterSnapshot snapshot = cluster.snapshot();
        Optional<TableSize> size =
                known(
                        new Part(index.keyspace(), index.isGlobal() ? 0 : index.number()),
                        snapshot.size(table, index));
        return index.with(
                size,
                index.isGlobal()
                        ? snapshot.indexLagMs(table.keyspace(), index.keyspace())
                        : OptionalLong.empty());
    }

    private static boolean isKnown(Table table) {
        return table.size().isPresent()
                && table.indexes().stream().allMatch(index -> index.size().isPresent());
    }

    /// The currently reported size, or else the last one returned.
    private synchronized Optional<TableSize> known(Part part, Optional<TableSize> now) {
        now.ifPresent(size -> responded.put(part, size));
        return now.or(() -> Optional.ofNullable(responded.get(part)));
    }

    /// Waits briefly for missing sizes.
    Table awaited(Table table) throws InterruptedException {
        long end =
                cluster.nowNanos()
                        + TimeUnit.MILLISECONDS.toNanos(CallTimeouts.millis(TIMEOUT_MILLIS));
        Table sized = of(table);
        while (!isKnown(sized) && cluster.isLeading() && cluster.nowNanos() - end < 0) {

            Thread.sleep(PAUSE);
            sized = of(table);
        }
        return sized;
    }
}
