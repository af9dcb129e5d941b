package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobStore;
import io.kvasir.model.Bytes;
import io.kvasir.model.Versions;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A snapshot of all partitions and the job table, or of some partitions alone. No write may be in
/// flight when it is taken or put back, and no partition may split or merge in between.
final class DiskSnapshot {
    /// Longer than messages are delayed, and than clocks differ.
    private static final Duration DOWNTIME = Duration.ofSeconds(5);

    private record Partition(KeyRange range, Runnable revert) {}

    private final TransactionScenario scenario;
    private final List<Partition> partitions = new ArrayList<>();
    private final Map<Bytes, Item> items;
    private final Runnable revertJobs;

    DiskSnapshot(TransactionScenario scenario, JobStore jobs) {
        this.scenario = scenario;
        boolean isWhole = scenario.chance(0.5);
        for (Replica leader : scenario.controlPlane().serving()) {
            if (isWhole || scenario.chance(0.5)) {
                scenario.nodes()
                        .snapshot(leader.partition())
                        .ifPresent(revert ->
                                partitions.add(new Partition(leader.state().range(), revert)));
            }
        }
        items = scenario.versions.at(KeyRange.ALL, Long.MAX_VALUE);
        List<Job> running = jobs.running();
        revertJobs =
                () -> {
                    if (isWhole) {
                        jobs.running().forEach(jobs::delete);
                        running.forEach(job -> jobs.put(job, ""));
                    }
                };
    }

    /// Stops all nodes, puts the snapshot back, and starts them again.
    ///
    /// @return a version above all of the abandoned history, and below all later ones
    long revert() {
        SimulatedNodes nodes = scenario.nodes();
        nodes.names.forEach(nodes::crash);
        scenario.simulation().runFor(DOWNTIME);
        long version = Versions.endOf(scenario.clocks.now().toEpochMilli());
        for (Partition partition : partitions) {
            partition.revert.run();
            scenario.versions.revert(partition.range, items, version);
        }
        revertJobs.run();
        scenario.simulation().runFor(DOWNTIME);
        nodes.heal();
        return version;
    }
}
