package io.kvasir.chaos.workload;

import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.map.ClusterMap;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// The items of a workload's [ProbeClient]s, one per table, and their pace.
public final class Probes {
    static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration FREQUENT_PAUSE = Duration.ofMillis(100);

    private final List<ItemPlace> places;
    private final Supplier<ClusterMap> map;
    private final ClientThreads threads;
    private volatile boolean measuring;

    Probes(List<String> tables, Supplier<ClusterMap> map, ClientThreads threads) {
        this.threads = threads;
        this.places = tables.stream().map(table -> new ItemPlace(table, "probe")).toList();
        this.map = map;
    }

    List<ItemPlace> places() {
        return places;
    }

    boolean isMeasuring() {
        return measuring;
    }

    Duration pause() {
        return measuring ? FREQUENT_PAUSE : PAUSE;
    }

    /// While latency is measured, the probes run more often and the other clients less often. At
    /// their full rate they saturate a small machine, which hides a slow node.
    public void setMeasuring(boolean measuring) {
        this.measuring = measuring;
        threads.setRelaxed(measuring);
    }

    /// The name of the node that leads each item's partition, where one is known.
    public List<String> leaders() {
        ClusterMap known = map.get();
        return places.stream()
                .flatMap(place ->
                        known
                                .table(new TableName(place.table()))
                                .flatMap(table -> known.at(ItemKeys.ofKey(table, place.keyItem())))
                                .flatMap(partition -> partition.leader().map(Object::toString))
                                .stream())
                .toList();
    }
}
