package io.kvasir.chaos.simulation.feature;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Index;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The creation of a table's global indexes, and their comparison with its items.
final class GlobalIndexWorkload implements FeatureWorkload {
    private final FeatureRun run;
    private final SimulatedTable table;

    GlobalIndexWorkload(FeatureRun run, SimulatedTable table) {
        this.run = run;
        this.table = table;
        for (Index index : List.of(table.keysOnlyIndex, table.fullIndex, table.vectorIndex)) {
            run.nowOrLater(() -> table.add(index));
        }
    }

    @Override
    public void checkAtRest() {
        for (Index index : table.rules().globalIndexes()) {
            run.findings.add(
                    "index-equality",
                    "an index does not match its table's items",
                    differences(run, table, index, _ -> true));
            run.feeds.rested(table, index);
        }
    }

    /// Compares an index with its table's items, in both directions.
    ///
    /// @param selected selects the entries to compare, by key
    static List<String> differences(
            FeatureRun run, SimulatedTable table, Index index, Predicate<Bytes> selected) {
        List<String> wrong = new ArrayList<>();
        Map<Bytes, Item> expected = table.entries(index, run.items(table.range));
        Map<Bytes, Item> found = run.items(GlobalKey.keyspaceRange(index.keyspace()));
        expected.forEach((key, item) -> {
            if (selected.test(key) && !item.equals(found.get(key))) {
                wrong.add(index.name() + " has " + found.get(key) + " instead of " + item);
            }
        });
        found.forEach((key, item) -> {
            if (selected.test(key) && !expected.containsKey(key)) {
                wrong.add(index.name() + " has " + item + ", which is not in the table");
            }
        });
        return wrong;
    }
}
