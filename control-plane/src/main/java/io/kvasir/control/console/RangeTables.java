package io.kvasir.control.console;

import io.kvasir.control.state.Catalog;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The label of a key range: a few of its tables and global indexes, the busy ones first, and the
/// number of the others. The pages hide system tables, so those take no other table's place.
final class RangeTables {
    private static final int NAMED_MAX = 3;

    private final Catalog catalog;
    private final Map<Integer, Integer> ranks = new HashMap<>();

    /// @param busy keyspace ids, in the order in which to name them
    RangeTables(Catalog catalog, Collection<Integer> busy) {
        this.catalog = catalog;
        busy.forEach(keyspace -> ranks.put(keyspace, ranks.size()));
    }

    /// `tables`, and `moreTables` if some are not named.
    JsonObject json(KeyRange range) {
        List<String> names = new ArrayList<>();
        int count = 0;
        for (Catalog.Keyspace each :
                catalog.keyspacesIn(range).sorted(Comparator.comparingInt(this::rank)).toList()) {
            if (SystemTableNames.contains(each.owner().table().name().value())
                    || ++count <= NAMED_MAX) {
                names.add(each.name());
            }
        }
        return Json.object()
                .put("tables", names)
                .putIf(count > NAMED_MAX, "moreTables", count - NAMED_MAX);
    }

    Catalog catalog() {
        return catalog;
    }

    private int rank(Catalog.Keyspace keyspace) {
        return ranks.getOrDefault(keyspace.id().value(), Integer.MAX_VALUE);
    }
}
