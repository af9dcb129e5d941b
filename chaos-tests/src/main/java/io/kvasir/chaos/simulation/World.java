package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.chaos.simulation.transaction.BackupRun;
import io.kvasir.chaos.simulation.transaction.TransactionRun;
import io.kvasir.testkit.Seed;
import java.util.Locale;
import java.util.function.Function;

/// A simulated scenario. Worlds are independent: drawing random numbers in one does not affect
/// another.
public enum World {
    /// Single-item clients of one partition whose replicas suffer faults.
    PARTITION(seed -> new PartitionRun(seed).run()),
    /// Routers that switch between lagging control planes.
    MAP(seed -> new MapRun(seed).run()),
    /// Routers with stale maps that read a collection while its partition splits.
    PAGES(seed -> new PageRun(seed).run()),
    /// Items that expire while their partition splits and one clock is wrong.
    EXPIRY(seed -> new TtlRun(seed).run()),
    /// Nodes that get the cluster time from delayed heartbeats.
    CLOCKS(seed -> new ClockRun(seed).run()),
    /// Tables that are counted while their partition splits and its leaders change.
    COUNTS(seed -> new CountsRun(seed).run()),
    /// A local index of a collection whose partitions split and merge.
    LOCAL_INDEXES(seed -> new LocalIndexRun(seed).run()),
    /// Global indexes while partitions of table and indexes split and merge.
    GLOBAL_INDEXES(seed -> new GlobalIndexRun(seed).run()),
    /// A stream of changes while partitions of its table split and merge.
    STREAMS(seed -> new StreamRun(seed).run()),
    /// Caches of items and pages, with reordered responses, while partitions split and merge.
    CACHES(seed -> new CacheRun(seed).run()),
    /// A multi-active table in four regions that are cut off, join and leave.
    REGIONS(seed -> new RegionRun(seed).run()),
    /// Coordinators and recoveries of transactions, any of which may die.
    TRANSACTIONS(seed -> TransactionRun.of(seed).run()),
    /// Real routers, control planes and nodes, which start empty and in any order.
    CLUSTER(seed -> new ClusterRun(seed).run()),
    /// Restores of random moments, with transactions, dying workers and a failing object store.
    BACKUPS(seed -> new BackupRun(seed).run());

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Function<Seed, RunResult> scenario;

    World(Function<Seed, RunResult> scenario) {
        this.scenario = scenario;
    }

    /// @throws AssertionError if the run does not finish
    RunResult run(Seed seed) {
        return scenario.apply(seed);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
