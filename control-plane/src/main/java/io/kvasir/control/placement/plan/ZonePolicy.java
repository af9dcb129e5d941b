package io.kvasir.control.placement.plan;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;

/// The settings that tie replicas and leaders to zones.
///
/// @param regions the zones of a stretched cluster, each with one replica of every partition;
///   otherwise empty
/// @param leaderZone the preferred zone of leaders until an operator sets one; empty for none
public record ZonePolicy(List<String> regions, String leaderZone) {
    public static final int REGIONS = 3;
    public static final ZonePolicy NONE = new ZonePolicy(List.of(), "");

    public ZonePolicy {
        regions = List.copyOf(regions);
        if (!regions.isEmpty()
                && (regions.size() != REGIONS
                        || regions.stream().filter(each -> !each.isEmpty()).distinct().count()
                                != REGIONS)) {
            throw new InvalidArgumentException(
                    "regions is " + regions + "; it must name " + REGIONS + " different zones");
        }
        if (!regions.isEmpty() && !leaderZone.isEmpty() && !regions.contains(leaderZone)) {
            throw new InvalidArgumentException(
                    "leader-zone is '"
                            + leaderZone
                            + "'; it must be one of the regions "
                            + regions);
        }
    }

    public boolean isStretched() {
        return !regions.isEmpty();
    }

    /// Whether the node's zone may receive replicas.
    public boolean admits(Node node) {
        return regions.isEmpty() || regions.contains(node.zone());
    }
}
