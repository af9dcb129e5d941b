package io.kvasir.model.table;

import java.util.ArrayList;
import java.util.List;

/// The capacity units that requests consume in a table and its secondary indexes.
///
/// @param table the units in the table itself
/// @param indexes one entry for each index, in order of first use
public record TableUnits(double table, List<IndexUnits> indexes) {
    public static final TableUnits NONE = new TableUnits(0, List.of());

    public TableUnits {
        indexes = List.copyOf(indexes);
    }

    /// Creates a cost without index units.
    public TableUnits(double table) {
        this(table, List.of());
    }

    public double total() {
        double total = table;
        for (IndexUnits each : indexes) {
            total += each.units();
        }
        return total;
    }

    public TableUnits plus(TableUnits other) {
        if (indexes.isEmpty() || other.indexes.isEmpty()) {
            return new TableUnits(table + other.table, indexes.isEmpty() ? other.indexes : indexes);
        }
        List<IndexUnits> sums = new ArrayList<>(indexes);
        other.indexes.forEach(more -> add(sums, more));
        return new TableUnits(table + other.table, sums);
    }

    private static void add(List<IndexUnits> sums, IndexUnits more) {
        for (int i = 0; i < sums.size(); i++) {
            IndexUnits each = sums.get(i);
            if (each.index().equals(more.index())) {
                sums.set(
                        i,
                        new IndexUnits(
                                each.index(),
                                each.scope(),
                                each.units() + more.units(),
                                each.vectorBytes() + more.vectorBytes()));
                return;
            }
        }
        sums.add(more);
    }
}
