package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// A record of the versions assigned to the items of each transaction, across all partitions.
final class VersionHistory {
    private final TreeMap<Long, TreeSet<Long>> byTransaction = new TreeMap<>();

    /// The lists of each item by version; a deletion is an empty list.
    private final TreeMap<Bytes, TreeMap<Long, List<Long>>> byKey = new TreeMap<>();

    /// Records a write to a store. An item's last writer is the last element of its list. A
    /// deletion without a version is a merge's copy of one that was already recorded.
    void record(Mutation mutation) {
        if (mutation instanceof Mutation.Put(Bytes key, Bytes value) && Space.ITEM.holds(key)) {
            StoredItem item = StoredItem.decode(key, value);
            List<Long> list = TransactingClient.values(ClusterScenario.attributes(item));
            history(key).put(item.version(), list);
            byTransaction.computeIfAbsent(list.getLast(), _ -> new TreeSet<>()).add(item.version());
        } else if (mutation instanceof Mutation.Delete(Bytes key, long version)
                && Space.ITEM.holds(key)
                && version != 0) {
            history(key).put(version, List.of());
        }
    }

    private Map<Long, List<Long>> history(Bytes key) {
        return byKey.computeIfAbsent(Space.inner(key), _ -> new TreeMap<>());
    }

    /// The items of a range as of a version.
    Map<Bytes, List<Long>> at(KeyRange range, long version) {
        TreeMap<Bytes, List<Long>> items = new TreeMap<>();
        byKey.forEach((key, lists) -> {
            var list = lists.floorEntry(version);
            if (range.contains(key) && list != null && !list.getValue().isEmpty()) {
                items.put(key, list.getValue());
            }
        });
        return items;
    }

    /// The versions of all writes to a range, ascending.
    List<Long> all(KeyRange range) {
        return byKey.entrySet().stream()
                .filter(each -> range.contains(each.getKey()))
                .flatMap(each -> each.getValue().keySet().stream())
                .sorted()
                .toList();
    }

    /// The transactions whose items have more than one version.
    List<String> inconsistent() {
        List<String> inconsistent = new ArrayList<>();
        byTransaction.forEach((transaction, versions) -> {
            if (versions.size() > 1) {
                inconsistent.add("transaction " + transaction + " has the versions " + versions);
            }
        });
        return inconsistent;
    }
}
