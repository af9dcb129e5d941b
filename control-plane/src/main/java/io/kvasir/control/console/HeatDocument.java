package io.kvasir.control.console;

import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.runtime.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The heat map document: load over time for the current partitions, in key order.
record HeatDocument(RangeTables tables, List<HeatColumn> columns) {

    Json json() {
        return Json.object()
                .put("times", Json.array(columns, column -> column.at().toEpochMilli()))
                .put("rows", columns.isEmpty() ? List.of() : rows(columns.getLast().rows()))
                .put("reads", Json.array(columns, column -> units(column, HeatColumn.Kind.READS)))
                .put(
                        "writes",
                        Json.array(columns, column -> units(column, HeatColumn.Kind.WRITES)));
    }

    private List<Json> rows(List<HeatColumn.Row> rows) {

        List<Json> json = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            HeatColumn.Row row = rows.get(i);
            KeyRange range =
                    new KeyRange(
                            row.start(), i == rows.size() - 1 ? null : rows.get(i + 1).start());
            json.add(
                    Json.object()
                            .put("first", row.first().toString())
                            .put("partitions", row.partitions())
                            .put("start", GlobalKey.shown(range.start()))
                            .put("end", range.end() == null ? "" : GlobalKey.shown(range.end()))
                            .putAll(tables.json(range)));
        }
        return json;
    }

    /// One number per row.
    private Json units(HeatColumn column, HeatColumn.Kind kind) {
        long[] units =
                Arrays.stream(HeatColumn.aligned(column, columns.getLast(), kind))
                        .mapToLong(Math::round)
                        .toArray();
        return out -> out.writeArray(units, 0, units.length);
    }
}
