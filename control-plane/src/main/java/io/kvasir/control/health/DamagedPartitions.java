package io.kvasir.control.health;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import java.util.List;
import java.util.Optional;

/// The health problem of partitions that serve nothing because at least half of their replicas are
/// damaged.
final class DamagedPartitions {
    /// Bounds the search for affected tables.
    private static final int SEARCHED_MAX = 100;

    private DamagedPartitions() {}

    static Optional<HealthProblem> problem(ClusterSnapshot snapshot) {
        List<PartitionEntry> damaged =
                snapshot.state().partitions().values().stream()
                        .filter(entry -> isDamaged(snapshot, entry))
                        .toList();
        if (damaged.isEmpty()) {
            return Optional.empty();
        }
        List<String> tables =
                damaged.stream()
                        .limit(SEARCHED_MAX)
                        .flatMap(each -> snapshot.state().tablesIn(each.range()).stream())
                        .distinct()
                        .toList();
        return Optional.of(
                HealthReports.unavailable(
                        "damaged",
                        HealthReports.named(
                                        "partition",
                                        damaged.stream().map(PartitionEntry::id).toList())
                                + " damaged, without a sound leader"
                                + (tables.isEmpty()
                                        ? ""
                                        : ", affecting " + HealthReports.named("table", tables)),
                        "empty no data directory; start any stopped node, then see what `kvasir partition recover --all` can salvage"));
    }

    private static boolean isDamaged(ClusterSnapshot snapshot, PartitionEntry entry) {
        return snapshot.group(entry.id()).isEmpty()
                && 2
                                * entry.replicas().stream()
                                        .filter(each -> snapshot.isCorrupt(entry.id(), each))
                                        .count()
                        >= entry.replicas().size();
    }
}
