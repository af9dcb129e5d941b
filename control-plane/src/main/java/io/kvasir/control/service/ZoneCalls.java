package io.kvasir.control.service;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.v1.Zones;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The description of zones, and the checks of operators' requests against them.
final class ZoneCalls {
    private ZoneCalls() {}

    static Zones describe(ClusterSnapshot snapshot) {
        Map<String, Integer> leaders = new TreeMap<>();
        snapshot.state().nodes().values().forEach(node -> leaders.put(node.zone(), 0));
        for (PartitionId id : snapshot.state().partitions().keySet()) {
            snapshot.group(id)
                    .flatMap(group -> snapshot.state().node(group.leader()))
                    .ifPresent(node -> leaders.merge(node.zone(), 1, Integer::sum));
        }
        return Zones.newBuilder()
                .addAllRegions(snapshot.zones().regions())
                .setLeaderZone(snapshot.leaderZone())
                .putAllLeaders(leaders)
                .build();
    }

    static Command setLeaderZone(ClusterSnapshot snapshot, String zone) {

        List<String> known =
                snapshot.state().nodes().values().stream()
                        .filter(snapshot.zones()::admits)
                        .map(Node::zone)
                        .filter(each -> !each.isEmpty())
                        .distinct()
                        .sorted()
                        .toList();
        if (!zone.isEmpty() && !known.contains(zone)) {
            throw new InvalidArgumentException(
                    "zone is '" + ErrorText.value(zone) + "'; the nodes' zones are " + known);
        }
        return new Command.SetLeaderZone(zone);
    }

    static void requireRegion(Overview overview, PartitionEntry entry, NodeId from, Node to) {
        ZonePolicy zones = overview.snapshot().zones();
        if (zones.isStretched()
                && !(zones.admits(to) && overview.keepsZones(entry, from, to.zone()))) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "node "
                            + to.id()
                            + " is in zone '"
                            + to.zone()
                            + "', but each of the regions "
                            + zones.regions()
                            + " must keep one replica");
        }
    }

    static void requireLeaderZone(Overview overview, NodeId to) {
        String zone = overview.snapshot().leaderZone();
        if (!zone.isEmpty() && !overview.zone(to).equals(zone)) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "node "
                            + to
                            + " is outside the leader zone "
                            + zone
                            + "; change that with `kvasir cluster leader-zone`");
        }
    }
}
