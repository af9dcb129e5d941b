package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.chaos.simulation.feature.Feature;
import io.kvasir.chaos.simulation.feature.FeatureRun;
import io.kvasir.chaos.simulation.transaction.BackupRun;
import io.kvasir.chaos.simulation.transaction.TransactionRun;
import io.kvasir.testkit.Seed;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/// A simulated scenario. Worlds are independent: drawing random numbers in one does not affect
/// another.
public enum World {
    /// Single-item clients of one partition whose replicas suffer faults.
    PARTITION(seed -> new PartitionRun(seed).run()),
    /// Routers that switch between lagging control planes.
    MAP(seed -> new MapRun(seed).run()),
    /// Tables with a random combination of features, under a random combination of faults.
    FEATURES(seed -> FeatureRun.of(seed).run()),
    /// `FEATURES`, with mostly queries and scans as reads.
    PAGES(Feature.PAGES),
    /// `FEATURES`, with a TTL on every table.
    EXPIRY(Feature.TTL),
    /// Nodes that get the cluster time from delayed heartbeats.
    CLOCKS(seed -> new ClockRun(seed).run()),
    /// Another name of `FEATURES`, which checks the counts of every table.
    COUNTS(),
    /// `FEATURES`, with a local index on every table.
    LOCAL_INDEXES(Feature.LOCAL_INDEX),
    /// `FEATURES`, with global indexes on every table.
    GLOBAL_INDEXES(Feature.GLOBAL_INDEXES),
    /// `FEATURES`, with a stream on every table.
    STREAMS(Feature.STREAM),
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

    private final boolean isVariant;

    World(Function<Seed, RunResult> scenario) {
        this.scenario = scenario;
        this.isVariant = false;
    }

    World(Feature... required) {
        this.scenario = seed -> FeatureRun.of(seed, required).run();
        this.isVariant = true;
    }

    /// The worlds that run unless some are selected: all but the variants of `FEATURES`.
    public static Set<World> distinct() {
        Set<World> worlds = EnumSet.allOf(World.class);
        worlds.removeIf(world -> world.isVariant);
        return worlds;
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
