package io.kvasir.router.app;

import io.kvasir.model.cluster.Node;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.map.ClusterMap;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The regions of a stretched cluster, in which the zone of each router and node is its region.
/// Other clusters have none. Every authorization needs them, so they are computed once per map.
final class StretchedRegions implements Supplier<Collection<String>> {
    private record Computed(ClusterMap map, List<String> regions) {}

    private final boolean isStretched;
    private final RoutingCore core;
    private volatile @Nullable Computed last;

    StretchedRegions(RouterConfig config, RoutingCore core) {
        this.isStretched = config.zone().equals(config.dynamodb().region());
        this.core = core;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A map is immutable, and large.
    public Collection<String> get() {
        if (!isStretched) {
            return List.of();
        }
        ClusterMap map = core.map();
        Computed known = last;
        if (known == null || known.map != map) {
            known =
                    new Computed(
                            map,
                            map.nodes().stream()
                                    .map(Node::zone)
                                    .filter(zone -> !zone.isEmpty())
                                    .distinct()
                                    .sorted()
                                    .toList());
            last = known;
        }
        return known.regions;
    }
}
