package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.SimulatedIndexPartitions;
import io.kvasir.chaos.simulation.cluster.SimulatedIndexPartitions.Pace;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexKeys;
import io.kvasir.node.feed.IndexBarriers;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;

/// The nodes' feeds into global indexes, and two checkers of how they move through the change log.
///
/// - `feed-positions`: a stored position is never beyond its partition's version. Later writes
///   would land behind it, and never reach the index.
/// - `feed-replays`: a change that an index had when the cluster last rested is not sent again. A
///   new leader repeats only the work since a checkpoint, and a rest is many checkpoints long. A
///   replay leaves the index right, but can take hours and throttles writes meanwhile.
final class Feeds {
    private static final Duration TURN_DELAY_MAX = Duration.ofNanos(500_000);

    private static final int SMALL_BATCH_RECORDS_MAX = 3;

    private final FeatureRun run;
    private final Map<String, Feeding> feeding = new TreeMap<>();

    /// The highest version among the change records of each item.
    private final Map<Bytes, Long> changed = new HashMap<>();

    /// The indexes that were complete at the last rest, by keyspace.
    private final Map<KeyspaceId, Rested> rested = new HashMap<>();

    private Function<Bytes, Pace> paces = _ -> Pace.USUAL;

    private record Feeding(Replicas of, IndexFeeder feeder) {}

    private record Rested(KeyspaceId table, Index index, long sinceMs) {}

    Feeds(FeatureRun run) {
        this.run = run;
    }

    /// Gives new nodes their feeds, and checks the stored positions.
    void tick() {
        for (String name : run.nodes().names) {
            run.nodes().replicas(name).ifPresent(replicas -> feeder(name, replicas).sweep());
        }
        run.controlPlane().serving().forEach(leader -> checkPositions(leader.state()));
    }

    private IndexFeeder feeder(String name, Replicas replicas) {
        Feeding known = feeding.get(name);
        if (known != null && known.of == replicas) {
            return known.feeder;
        }
        SimulatedNodes nodes = run.nodes();
        SimulatedIndexPartitions partitions =
                new SimulatedIndexPartitions(
                        nodes,
                        name,
                        () -> run.isFaulty() && run.mix.has(SimulatedFault.FAULTY_FEEDS),
                        key -> paces.apply(key));
        partitions.observe(this::checkReplay);
        IndexFeeder feeder =
                new IndexFeeder(
                        replicas,
                        partitions,
                        nodes.cluster.server(name).executor("feeds", TURN_DELAY_MAX),
                        nodes.simulation::nanoTime,
                        () -> 0,
                        Duration.ZERO);
        if (run.mix.has(SimulatedFault.SMALL_BATCHES)) {
            feeder.limitBatches(run.random().nextInt(1, SMALL_BATCH_RECORDS_MAX + 1));
        }
        feeding.put(name, new Feeding(replicas, feeder));
        nodes.readIndexBy(name, feeder);
        return feeder;
    }

    /// Sets the pace of the index partition that holds each key.
    void setPaces(Function<Bytes, Pace> newPaces) {
        paces = newPaces;
    }

    /// The barriers of the node that has this replica.
    IndexBarriers barriers(Replica replica) {
        return feeding.values().stream()
                .filter(each -> each.of.all().contains(replica))
                .findFirst()
                .orElseThrow()
                .feeder;
    }

    /// The time of the oldest change that is not in its index yet, if there is one.
    OptionalLong behindSinceMs() {
        return feeding.values().stream()
                .mapToLong(each -> each.feeder.behindSinceMs())
                .filter(since -> since > 0)
                .min();
    }

    private void checkPositions(PartitionState state) {
        Bytes nextWrite = ChangeRecord.position(state.hybridTime() + 1, Bytes.EMPTY);
        for (SimulatedTable table : run.tables) {
            for (FeedProgress feed :
                    state.tables().rules(table.keyspace).map(TableRules::feeds).orElse(List.of())) {
                run.findings.add(
                        "feed-positions",
                        "an index's position is beyond its partition's version",
                        feed.changes().compareTo(nextWrite) > 0
                                ? List.of(
                                        "%s has the version %x, and %s"
                                                .formatted(
                                                        state.partition(),
                                                        state.hybridTime(),
                                                        feed))
                                : List.of());
            }
        }
    }

    /// Receives every write to a store.
    void observe(Mutation mutation) {
        if (mutation instanceof Mutation.Put(Bytes key, _) && Space.CHANGE.holds(key)) {
            changed.merge(ChangeRecord.globalKey(key), ChangeRecord.version(key), Math::max);
        }
    }

    /// Notes that an index has had every change for the length of a rest.
    void rested(SimulatedTable table, Index index) {
        rested.put(index.keyspace(), new Rested(table.keyspace, index, run.nowMs()));
    }

    /// Notes that a table's indexes may be backfilled again before the next rest.
    void expectBackfill(SimulatedTable table) {
        rested.values().removeIf(each -> each.table.equals(table.keyspace));
    }

    /// A merged partition has one position, so it repeats one side's changes that are later than
    /// the other's first undelivered one. With wrong clocks, these can be older than the rest.
    private void checkReplay(FeedStep step) {
        Rested known = rested.get(step.index());
        if (known == null) {
            return;
        }
        long oldMs = known.sinceMs - run.clocks.behindMsMax() - FeatureRun.REST.toMillis();
        List<String> replayed = new ArrayList<>();
        for (Bytes entry : step.keys()) {
            Bytes item = IndexKeys.itemKey(known.index, known.table, entry);
            long changedMs = HybridTime.millis(changed.getOrDefault(item, 0L));
            if (changedMs < oldMs) {
                replayed.add(
                        "%s gets %s, which last changed %d ms ago"
                                .formatted(known.index.name(), item, run.nowMs() - changedMs));
            }
        }
        run.findings.add("feed-replays", "delivered changes are sent again", replayed);
    }
}
