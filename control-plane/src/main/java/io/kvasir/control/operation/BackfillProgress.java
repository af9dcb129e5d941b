package io.kvasir.control.operation;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSize;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The backfill progress of global indexes added to existing tables, from partition leaders'
/// reports.
final class BackfillProgress {
    private BackfillProgress() {}

    static List<ClusterOperation> operations(ClusterSnapshot snapshot, Table table, Instant now) {
        return table.indexes().stream()
                .filter(index ->
                        index.state() == Index.State.CREATING
                                && table.state() != Table.State.CREATING)
                .map(index -> operation(snapshot, table, index, now))
                .toList();
    }

    private static ClusterOperation operation(
            ClusterSnapshot snapshot, Table table, Index index, Instant now) {
        long total = snapshot.size(table.keyspace()).map(TableSize::bytes).orElse(0L);
        return new ClusterOperation(
                ClusterOperation.Kind.BACKFILL,
                table.name().value(),
                "gets the index " + index.name(),
                "backfilling existing items",
                now,
                Optional.empty(),
                Math.min(total, snapshot.backfilledBytes(table.keyspace(), index.keyspace())),
                total,
                later -> Ending.Outcome.doneIf(isActive(later, table, index)));
    }

    private static boolean isActive(ClusterSnapshot snapshot, Table table, Index index) {
        return Stream.ofNullable(snapshot.state().tables().get(table.name()))
                .flatMap(entry -> entry.table().indexes().stream())
                .anyMatch(each ->
                        each.keyspace().equals(index.keyspace())
                                && each.state() == Index.State.ACTIVE);
    }
}
