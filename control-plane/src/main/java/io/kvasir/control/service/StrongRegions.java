package io.kvasir.control.service;

import io.kvasir.control.placement.plan.RegionCoverage;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.StrongReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The status of the regions of strongly consistent tables, from the latest reports of partition
/// leaders.
public final class StrongRegions {
    /// Long enough for the leaders of new partitions to report.
    private static final long TIMEOUT_MILLIS = 5_000;

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final LiveCluster cluster;

    public StrongRegions(LiveCluster cluster) {
        this.cluster = cluster;
    }

    /// Returns any table, with the status of its regions if it is strongly consistent.
    Table withStatus(Table table) {
        List<StrongReplica> replicas = table.managed().strongReplicas();
        if (replicas.isEmpty()) {
            return table;
        }
        RegionCoverage coverage = new RegionCoverage(cluster.snapshot(), table);
        return table.with(
                table.managed()
                        .withStrongReplicas(
                                replicas.stream()
                                        .map(each -> each.with(coverage.of(each.region())))
                                        .toList()));
    }

    /// Requires that each region is up to date, or receiving its replicas. One that is down would
    /// be reported as active, although it may have missed all items of the table.
    void requireAvailable(Table table, List<String> regions) throws InterruptedException {
        RegionCoverage coverage = new RegionCoverage(cluster.snapshot(), table);
        for (String region : regions) {
            if (!coverage.hasNode(region)) {
                throw new InvalidArgumentException(rejection(table, coverage.of(region).error()));
            }
        }
        long end =
                cluster.nowNanos()
                        + TimeUnit.MILLISECONDS.toNanos(CallTimeouts.millis(TIMEOUT_MILLIS));
        for (var error = error(table, regions); error.isPresent(); error = error(table, regions)) {
            if (cluster.nowNanos() - end >= 0) {
                // The code is `TABLE_IN_USE` because Terraform retries that error for half an hour.
                throw new RequestFailedException(
                        ErrorCode.TABLE_IN_USE, rejection(table, error.get()));
            }
            Thread.sleep(PAUSE);
        }
    }

    private Optional<String> error(Table table, List<String> regions) {
        RegionCoverage coverage = new RegionCoverage(cluster.snapshot(), table);
        return regions.stream()
                .map(region -> coverage.of(region).error())
                .filter(error -> !error.isEmpty())
                .findFirst();
    }

    private static String rejection(Table table, String error) {
        return "Table " + table.name() + " cannot become strongly consistent yet: " + error;
    }
}
