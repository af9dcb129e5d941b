package io.kvasir.chaos.simulation.feature;

import com.google.common.collect.Maps;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.count.TableCount;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The comparison of what the partitions store for a table with the model, whenever the cluster
/// rests: its items, counts, global indexes and TTL entries.
final class StoredData implements FeatureWorkload {
    private final FeatureRun run;
    private final SimulatedTable table;

    StoredData(FeatureRun run, SimulatedTable table) {
        this.run = run;
        this.table = table;
    }

    @Override
    public void checkAtRest() {
        if (table.rules().ttl().isPresent()) {
            run.findings.add("expiry", "items remain a minute after their expiration", expired());
            run.findings.add("expiry", "TTL entries remain for other partitions' items", strays());
        }
        run.findings.add(
                "durability",
                "the stored items differ from their history",
                differences(run.history.current(table.range), run.items(table.range)));
        var _ = run.becomesTrue(() -> miscounts().isEmpty());
        run.findings.add("counts", "the leaders' counts do not match their items", miscounts());
        for (Index index : table.rules().globalIndexes()) {
            run.findings.add(
                    "index-equality",
                    index.name() + " does not match its table's items",
                    differences(index, _ -> true));
            run.feeds.rested(table, index);
        }
    }

    /// Compares a global index with its table's items, in both directions.
    ///
    /// @param selected selects the entries to compare, by key
    List<String> differences(Index index, Predicate<Bytes> selected) {
        return differences(
                Maps.filterKeys(
                        table.entries(index, run.history.current(table.range)), selected::test),
                Maps.filterKeys(
                        run.items(GlobalKey.keyspaceRange(index.keyspace())), selected::test));
    }

    private static List<String> differences(Map<Bytes, Item> expected, Map<Bytes, Item> found) {
        return expected.equals(found)
                ? List.of()
                : List.of("expected on the left: " + Maps.difference(expected, found));
    }

    private List<String> expired() {
        return run.history.current(table.range).values().stream()
                .filter(item -> SimulatedTable.isExpired(item, run.nowMs()))
                .map(Item::toString)
                .toList();
    }

    private List<String> strays() {
        List<String> strays = new ArrayList<>();
        run.nodes()
                .onEachNode(node ->
                        node.all().stream()
                                .filter(replica -> !replica.state().isSealed())
                                .forEach(replica -> strays.addAll(strays(replica))));
        return strays;
    }

    private static List<String> strays(Replica replica) {
        return ClusterScenario.records(replica, Space.EXPIRY.all()).keySet().stream()
                .filter(key -> !replica.state().range().contains(TtlKey.globalKey(key)))
                .map(key -> replica.partition() + " " + key)
                .toList();
    }

    private List<String> miscounts() {
        List<String> wrong = new ArrayList<>();
        for (Replica leader : run.controlPlane().serving()) {
            TableCount counted = leader.counts().get(table.keyspace.value());
            KeyRange owned = leader.state().range().intersection(table.range);
            Collection<Item> items =
                    owned == null ? List.of() : run.history.current(owned).values();
            long bytes = items.stream().mapToLong(ItemSize::of).sum();
            boolean right =
                    counted == null
                            ? items.isEmpty()
                            : counted.unsure() == 0
                                    && counted.items() == items.size()
                                    && counted.bytes() == bytes;
            if (!right) {
                wrong.add(
                        "%s has counted %s where there are %d items of %d bytes"
                                .formatted(leader.partition(), counted, items.size(), bytes));
            }
        }
        return wrong;
    }
}
