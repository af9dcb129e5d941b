package io.kvasir.control.console;

import io.kvasir.control.observed.PartitionLoad;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.Catalog;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/// One heat map column: the load of all partitions at one moment, in key order. Beyond `ROWS_MAX`
/// partitions, neighbours share a row.
///
/// @param rows the first starts at the empty key, and each ends where the next starts
/// @param catalog the tables at that moment, which decide who may see a row
record HeatColumn(Instant at, List<Row> rows, Catalog catalog) {
    static final int ROWS_MAX = 128;

    /// @param first the row's first partition
    /// @param readUnits,writeUnits per second, summed over the row's partitions
    record Row(Bytes start, PartitionId first, int partitions, float readUnits, float writeUnits) {}

    HeatColumn {
        rows = Collections.unmodifiableList(rows);
    }

    static HeatColumn of(ClusterSnapshot snapshot) {
        List<PartitionEntry> entries = snapshot.state().overlapping(KeyRange.ALL);
        int rows = Math.min(ROWS_MAX, entries.size());
        List<Row> made = new ArrayList<>(rows);
        for (int row = 0; row < rows; row++) {
            int from = (int) ((long) entries.size() * row / rows);
            int to = (int) ((long) entries.size() * (row + 1) / rows);
            made.add(row(snapshot, entries.subList(from, to)));
        }
        return new HeatColumn(snapshot.now(), made, snapshot.state().catalog());
    }

    private static Row row(ClusterSnapshot snapshot, List<PartitionEntry> entries) {
        double reads = 0;
        double writes = 0;
        for (PartitionEntry entry : entries) {
            PartitionLoad load = snapshot.load(entry);
            reads += load.readUnits();
            writes += load.writeUnits();
        }
        PartitionEntry first = entries.getFirst();
        return new Row(
                first.range().start(), first.id(), entries.size(), (float) reads, (float) writes);
    }

    KeyRange range(int row) {
        return new KeyRange(
                rows.get(row).start(), row == rows.size() - 1 ? null : rows.get(row + 1).start());
    }

    /// Returns this column with load only in the rows whose ranges pass a test.
    HeatColumn only(Predicate<KeyRange> isShown) {
        List<Row> kept = new ArrayList<>(rows);
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            if (!isShown.test(range(i))) {
                kept.set(i, new Row(row.start(), row.first(), row.partitions(), 0, 0));
            }
        }
        return new HeatColumn(at, kept, catalog);
    }

    /// Projects the units of `from` onto the rows of `to`. The load of a row that has since split
    /// is spread evenly over its parts.
    static double[] aligned(HeatColumn from, HeatColumn to, Kind kind) {
        double[] units = new double[to.rows.size()];
        int low = 0;
        for (int i = 0; i < from.rows.size(); i++) {
            Row row = from.rows.get(i);
            boolean last = i == from.rows.size() - 1;
            while (low + 1 < to.rows.size()
                    && to.rows.get(low + 1).start().compareTo(row.start()) <= 0) {
                low++;
            }
            int high = low + 1;
            while (high < to.rows.size()
                    && (last
                            || to.rows.get(high).start().compareTo(from.rows.get(i + 1).start())
                                    < 0)) {
                high++;
            }
            for (int at = low; at < high; at++) {
                units[at] += kind.of(row) / (high - low);
            }
        }
        return units;
    }

    /// The kind of load shown.
    enum Kind {
        READS,
        WRITES;

        double of(Row row) {
            return switch (this) {
                case READS -> row.readUnits();
                case WRITES -> row.writeUnits();
            };
        }
    }
}
