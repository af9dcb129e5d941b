package io.kvasir.control.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.kvasir.control.health.ClusterHealth;
import io.kvasir.control.health.OrphanedData;
import io.kvasir.control.operation.ClusterOperations;
import io.kvasir.control.placement.Planner;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.service.ManyTables;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableName;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the control plane's work does not grow with its tables. Allocated bytes count the
/// work.
class CostOfTablesTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final PlacementLimits LIMITS = new PlacementLimits(1, 1, 0, 64);

    /// Returns the least cost of each task over some rounds, which excludes its first scan.
    private static Map<String, Long> costs(int tables) {
        ManyTables cluster = new ManyTables(tables, Level.OF_BUILD);
        cluster.watch(true);
        LostRules lost = new LostRules();
        OrphanedData orphans = new OrphanedData();
        Random random = new Random(1);
        Map<String, Runnable> tasks = new LinkedHashMap<>();
        tasks.put("CreateTable", cluster::createTable);
        tasks.put(
                "heartbeat",
                () -> {
                    var request = cluster.delta();
                    ManyTables.count(request, KeyspaceId.ofCounter(1), random.nextInt(1000));
                    assertThat(cluster.send(request).getAssignmentsList()).isNotEmpty();
                });
        tasks.put("map", cluster::publish);
        tasks.put("confirmations", () -> Confirmations.of(cluster.snapshot(), Instant.EPOCH));
        tasks.put(
                "lost rules",
                () -> assertThat(lost.repairs(cluster.snapshot(), Instant.EPOCH)).isEmpty());
        tasks.put("operations", () -> ClusterOperations.of(cluster.snapshot(), Instant.EPOCH));
        tasks.put("plan", () -> Planner.plan(cluster.snapshot(), LIMITS, random));
        tasks.put("health", () -> ClusterHealth.of(cluster.snapshot(), LIMITS, List.of()));
        tasks.put("orphans", () -> assertThat(orphans.problem(cluster.snapshot())).isEmpty());
        Map<String, Long> costs = new TreeMap<>();
        for (int round = 0; round < 5; round++) {
            tasks.forEach((name, task) -> {
                long before = THREADS.getCurrentThreadAllocatedBytes();
                task.run();
                costs.merge(name, THREADS.getCurrentThreadAllocatedBytes() - before, Math::min);
            });
        }
        return costs;
    }

    @Test
    void aNewTableAndAPutCostTheSameBesideManyTables() {
        Map<String, Long> few = costs(100);
        Map<String, Long> many = costs(9_990);
        assertThat(few.keySet())
                .allSatisfy(task ->
                        assertThat(many.get(task)).as(task).isLessThan(2 * few.get(task) + 10_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refreshesOmitTablesOnlyIfTheWatcherSupportsIt(boolean tableDeltas) {
        ManyTables cluster = new ManyTables(1_000, Level.OF_BUILD);
        cluster.watch(tableDeltas);
        double first = cluster.publish();
        assertThat(cluster.publish() / first)
                .isBetween(tableDeltas ? 0.001 : 1, tableDeltas ? 0.1 : 1);
    }

    @Test
    void findsTheItemsOfATableThatLeavesTheState() {
        ManyTables cluster = new ManyTables(10, Level.OF_BUILD);
        OrphanedData orphans = new OrphanedData();
        assertThat(orphans.problem(cluster.snapshot())).isEmpty();
        cluster.apply(new StateRecord.TableRemoved(new TableName("table0")));
        assertThat(orphans.problem(cluster.snapshot())).isPresent();
        assertThat(orphans.problem(cluster.snapshot())).as("again").isPresent();
    }

    @Test
    void findsLostRulesAfterItsFirstSearch() {
        ManyTables cluster = new ManyTables(19, Level.OF_BUILD);
        LostRules lost = new LostRules();
        assertThat(lost.repairs(cluster.snapshot(), Instant.EPOCH)).isEmpty();
        cluster.createTable();
        assertThat(lost.repairs(cluster.snapshot(), Instant.EPOCH)).hasSize(1);
        assertThat(lost.repairs(cluster.snapshot(), Instant.EPOCH)).as("again").hasSize(1);
    }
}
