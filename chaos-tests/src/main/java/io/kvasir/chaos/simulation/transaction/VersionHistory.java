package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// A record of every version of every item, across all partitions.
public final class VersionHistory {
    private final TreeMap<Long, TreeSet<Long>> byTransaction = new TreeMap<>();

    /// The states of each item by version; empty for a deletion.
    private final TreeMap<Bytes, TreeMap<Long, Optional<Item>>> byKey = new TreeMap<>();

    /// Records a write to a store. If an item has a list, its last element is the last writer. A
    /// deletion without a version is a merge's copy of one that was already recorded.
    public void record(Mutation mutation) {
        if (mutation instanceof Mutation.Put(Bytes key, Bytes value) && Space.ITEM.holds(key)) {
            StoredItem stored = StoredItem.decode(key, value);
            Item item = ClusterScenario.attributes(stored);
            history(key).put(stored.version(), Optional.of(item));
            List<Long> list = TransactingClient.values(item);
            if (!list.isEmpty()) {
                byTransaction
                        .computeIfAbsent(list.getLast(), _ -> new TreeSet<>())
                        .add(stored.version());
            }
        } else if (mutation instanceof Mutation.Delete(Bytes key, long version)
                && Space.ITEM.holds(key)
                && version != 0) {
            history(key).put(version, Optional.empty());
        }
    }

    private Map<Long, Optional<Item>> history(Bytes key) {
        return byKey.computeIfAbsent(Space.inner(key), _ -> new TreeMap<>());
    }

    /// The items of a range as of a version.
    public Map<Bytes, Item> at(KeyRange range, long version) {
        TreeMap<Bytes, Item> items = new TreeMap<>();
        byKey.forEach((key, states) -> {
            var state = states.floorEntry(version);
            if (range.contains(key) && state != null) {
                state.getValue().ifPresent(item -> items.put(key, item));
            }
        });
        return items;
    }

    /// Records that from a version on, a range has these items again.
    void revert(KeyRange range, Map<Bytes, Item> items, long version) {
        byKey.forEach((key, states) -> {
            if (range.contains(key)) {
                states.put(version, Optional.ofNullable(items.get(key)));
            }
        });
    }

    /// The versions of all writes to a range, ascending.
    public List<Long> all(KeyRange range) {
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
