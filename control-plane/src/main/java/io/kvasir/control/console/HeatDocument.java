package io.kvasir.control.console;

import io.kvasir.control.state.Catalog;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.runtime.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The heat map document: load over time for the current partitions, in key order.
///
/// @param isShown tests a row's range against the tables of its column. A partition that has since
///   split may have held a hidden table, and so may one whose table has been deleted.
record HeatDocument(
        RangeTables tables,
        List<HeatColumn> columns,
        Function<Catalog, Predicate<KeyRange>> isShown) {
    Json json() {
        Map<Catalog, Predicate<KeyRange>> tests = new HashMap<>();
        Function<Catalog, Predicate<KeyRange>> testOf =
                catalog -> tests.computeIfAbsent(catalog, isShown);
        // A row names the present tables, which can be newer than the last column.
        Predicate<KeyRange> isListed = testOf.apply(tables.catalog());
        List<Integer> rows =
                IntStream.range(0, columns.isEmpty() ? 0 : columns.getLast().rows().size())
                        .filter(row -> isListed.test(columns.getLast().range(row)))
                        .boxed()
                        .toList();
        List<HeatColumn> shown =
                columns.stream()
                        .map(column -> column.only(testOf.apply(column.catalog())))
                        .toList();
        return Json.object()
                .put("times", Json.array(columns, column -> column.at().toEpochMilli()))
                .put("rows", Json.array(rows, this::row))
                .put(
                        "reads",
                        Json.array(shown, column -> units(column, rows, HeatColumn.Kind.READS)))
                .put(
                        "writes",
                        Json.array(shown, column -> units(column, rows, HeatColumn.Kind.WRITES)));
    }

    private Json row(int index) {
        HeatColumn.Row row = columns.getLast().rows().get(index);
        KeyRange range = columns.getLast().range(index);
        return Json.object()
                .put("first", row.first().toString())
                .put("partitions", row.partitions())
                .put("start", GlobalKey.shown(range.start()))
                .put("end", range.end() == null ? "" : GlobalKey.shown(range.end()))
                .putAll(tables.json(range));
    }

    /// One number per row.
    private Json units(HeatColumn column, List<Integer> rows, HeatColumn.Kind kind) {
        double[] all = HeatColumn.aligned(column, columns.getLast(), kind);
        long[] units = rows.stream().mapToLong(row -> Math.round(all[row])).toArray();
        return out -> out.writeArray(units, 0, units.length);
    }
}
