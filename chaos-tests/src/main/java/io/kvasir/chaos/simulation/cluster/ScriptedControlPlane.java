package io.kvasir.chaos.simulation.cluster;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Table;
import io.kvasir.node.partition.Merging.Sealed;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.MergeTask;
import io.kvasir.node.replica.MergeWork;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.SealedSource;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.replication.Member;
import io.kvasir.routing.events.RoutingEvents;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A scenario's means to split and merge partitions and apply table rules at any moment, without
/// the planning and the heartbeats of [SimulatedControlPlanes]. A merged partition stays in place,
/// sealed.
public final class ScriptedControlPlane {
    private static final long FIRST_CHILD = 100;
    private static final String MAPS = "maps";
    private static final String STALE_MAPS = "stale-maps";

    private final SimulatedNodes nodes;
    private final RandomGenerator random;
    private final int splitsMax;

    /// The partitions that are sealed for a merge, or have been merged.
    private final Map<PartitionId, Neighbour> neighbours = new TreeMap<>();

    private final Set<PartitionId> merged = new TreeSet<>();
    private Duration mergeDelayMax = SimulatedSealedSource.USUAL_DELAY_MAX;
    private Optional<List<Partition>> staleMap = Optional.empty();
    private List<io.kvasir.proto.v1.Table> tables = List.of();
    private int splits;
    private int routers;

    private record Neighbour(KeyRange range, Sealed seal) {}

    public ScriptedControlPlane(SimulatedNodes nodes, int splitsMax) {
        this.nodes = nodes;
        this.random = nodes.simulation.random("control plane " + nodes.names);
        this.splitsMax = splitsMax;
        new ScriptedMaps(nodes, STALE_MAPS, () -> staleMap, () -> tables).start();
        new ScriptedMaps(nodes, MAPS, this::map, () -> tables).start();
    }

    /// Starts a router that receives a new map within a second.
    public SimulatedRouter router(RoutingEvents events) {
        return new SimulatedRouter(nodes.network, "router" + ++routers, List.of(MAPS), events);
    }

    /// Starts a router whose map only the nodes' rejections correct, and [#publishStaleMap].
    public SimulatedRouter staleRouter() {
        return new SimulatedRouter(
                nodes.network, "router" + ++routers, List.of(STALE_MAPS), RoutingEvents.NONE);
    }

    /// Sends the stale routers the current map, if it is whole. No rejection leads a router away
    /// from a partition that was merged.
    public void publishStaleMap() {
        staleMap = map();
    }

    /// Sends all routers these tables, within a second.
    public void publish(List<Table> all) {
        tables = all.stream().map(ClusterCodec::toWire).toList();
    }

    private Optional<List<Partition>> map() {
        return isWhole()
                ? Optional.of(serving().stream().map(ScriptedControlPlane::descriptor).toList())
                : Optional.empty();
    }

    /// The leaders of serving partitions, in range order.
    public List<Replica> serving() {
        return nodes.leaders().stream()
                .filter(leader -> !leader.state().isSealed())
                .sorted(Comparator.comparing(leader -> leader.state().range().start()))
                .toList();
    }

    public Optional<Replica> leader(Bytes key) {
        return serving().stream().filter(each -> each.state().range().contains(key)).findFirst();
    }

    private Optional<Replica> leader(PartitionId partition) {
        return nodes.leaders().stream()
                .filter(each -> each.partition().equals(partition))
                .findFirst();
    }

    /// Whether each key has one partition that serves it, and no merge is in progress.
    public boolean isWhole() {
        @Nullable Bytes next = Bytes.EMPTY;
        for (Replica leader : serving()) {
            KeyRange range = leader.state().range();
            if (!range.start().equals(next) || leader.state().merging().isPresent()) {
                return false;
            }
            next = range.end();
        }
        return next == null;
    }

    public static void proposeRules(Replica leader, KeyspaceId table, TableRules rules) {
        var _ =
                leader.proposer()
                        .submit(
                                SystemCommand.exclusive((state, _, _) ->
                                        Maintenance.setRules(state, table, rules)));
    }

    /// Splits the partition at a key, if it has a leader and the run has splits left.
    public void split(Bytes at) {
        recordMerges();
        leader(at).filter(_ -> splits < splitsMax).ifPresent(parent -> split(parent, at));
    }

    /// As on a node, the counts are split too, and a ReadIndex follows.
    private void split(Replica parent, Bytes at) {
        PartitionId child = nextChild();
        splits++;
        Epoch epoch = parent.state().epoch();
        List<Member> peers = parent.status().members();
        double share = random.nextDouble();
        SystemCommand split =
                SystemCommand.exclusive((state, _, view) ->
                        Splits.split(
                                state,
                                epoch,
                                at,
                                child,
                                peers,
                                Counts.split(state, at, share, view)));
        nodes.simulation.when(
                parent.proposer()
                        .submit(split)
                        .thenCompose(done -> parent.log().readBarrier().thenApply(_ -> done)),
                done -> nodes.simulation.trace("split of " + parent.partition() + done));
    }

    /// The id of the partition that the next split creates.
    public PartitionId nextChild() {
        return new PartitionId(FIRST_CHILD + splits);
    }

    /// The number of splits that were proposed.
    public int splits() {
        return splits;
    }

    /// Makes merges wait up to this long for each snapshot, as those of large partitions do.
    public void delayMerges(Duration delayMax) {
        mergeDelayMax = delayMax;
    }

    /// Starts merging two random adjacent partitions, if there are any.
    public void merge() {
        List<Replica> serving = serving();
        if (serving.size() < 2) {
            return;
        }
        int at = random.nextInt(serving.size() - 1);
        Replica left = serving.get(at);
        Replica right = serving.get(at + 1);
        if (left.state().merging().isEmpty() && mayMerge(left, right)) {
            MergeWork work = mergeWork(left, MergeSteps.NONE);
            MergeTask task = new MergeTask(left.state().epoch(), descriptor(right), Long.MAX_VALUE);
            nodes.simulation.startThread(() -> {
                nodes.simulation.trace("merge into " + left.partition() + work.run(left, task));
                recordMerges();
            });
        }
    }

    private boolean mayMerge(Replica left, Replica right) {
        return Objects.equals(left.state().range().end(), right.state().range().start())
                && right.state().merging().isEmpty()
                && !neighbours.containsKey(left.partition())
                && !isMergeTarget(right.partition());
    }

    /// A partition into which another is to be merged must not be sealed itself, or it could not
    /// record that it declines.
    private boolean isMergeTarget(PartitionId partition) {
        return neighbours.entrySet().stream()
                .anyMatch(each ->
                        each.getValue().seal().into().equals(partition)
                                && !merged.contains(each.getKey()));
    }

    private static Partition descriptor(Replica leader) {
        return new Partition(
                leader.partition(),
                leader.state().epoch(),
                leader.state().range(),
                leader.status().members().stream().map(Member::replica).toList(),
                leader.leadership().leader().map(ReplicaId::node));
    }

    /// Checks that the merge is still possible, and records a seal that will follow.
    private boolean admit(Replica left, Replica right, SealedSource.Request request) {
        if (!left.state().epoch().equals(request.seal().intoEpoch()) || !mayMerge(left, right)) {
            return false;
        }
        if (!request.ahead()) {
            neighbours.put(right.partition(), new Neighbour(right.state().range(), request.seal()));
        }
        return true;
    }

    /// Records which partitions were merged. Call it before the merged partition may split again.
    private void recordMerges() {
        neighbours.forEach((right, neighbour) -> {
            if (leader(neighbour.seal().into())
                    .filter(left -> left.state().range().contains(neighbour.range()))
                    .isPresent()) {
                merged.add(right);
            }
        });
    }

    /// The number of completed merges.
    public int merges() {
        return merged.size();
    }

    /// Aborts unfinished merges.
    public void abortMerges() {
        recordMerges();
        for (Replica leader : nodes.leaders()) {
            if (merged.contains(leader.partition())) {
                continue;
            }
            if (leader.state().merging().orElse(null) instanceof Sealed seal) {
                leader(seal.into()).ifPresent(left -> abort(left, leader, seal));
            } else if (leader.state().merging().isPresent()) {
                abandon(leader, leader.state().epoch());
            }
        }
    }

    private static void abandon(Replica left, Epoch epoch) {
        var _ =
                left.proposer()
                        .submit(
                                SystemCommand.exclusive(
                                        (state, _, _) -> Merges.abandon(state, epoch)));
    }

    private void abort(Replica left, Replica right, Sealed seal) {
        // A deposed leader may show an earlier epoch.
        if (left.state().epoch().compareTo(seal.intoEpoch()) <= 0) {
            abandon(left, seal.intoEpoch());
        } else if (isBeside(right.state().range())) {
            MergeSteps unsealed =
                    (_, _) -> neighbours.values().removeIf(each -> each.seal().equals(seal));
            mergeWork(right, unsealed).unseal(right, seal);
        }
    }

    private MergeWork mergeWork(Replica leader, MergeSteps steps) {
        SealedSource source =
                new SimulatedSealedSource(
                        nodes,
                        leader.leadership().leader().orElseThrow().node().value(),
                        random,
                        mergeDelayMax,
                        (right, request) -> admit(leader, right, request));
        return new MergeWork(source, steps, new CompositeMeterRegistry(), random);
    }

    /// Whether a serving partition ends where a range begins. Otherwise the range was merged, and
    /// the merged partition may have split since.
    private boolean isBeside(KeyRange range) {
        List<KeyRange> served = serving().stream().map(leader -> leader.state().range()).toList();
        return served.stream().anyMatch(each -> range.start().equals(each.end()))
                && served.stream().noneMatch(range::overlaps);
    }
}
