package io.kvasir.control.placement.split;

import io.kvasir.control.observed.PartitionLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.placement.plan.Saturation;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.MergeEntry;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The planner for merges. A small partition merges into its left neighbour if both are cold and
/// the result stays well below the split thresholds. The partition count never drops below the
/// initial count. Each node runs one merge at a time, and an overdue merge is abandoned.
public final class MergePlanner {
    /// The merge timeout. It is short because a sealed partition serves no requests.
    static final Duration TIME_MAX = Duration.ofMinutes(1);

    /// The limit per stream and partition, needed because shards are never joined.
    static final int OPEN_SHARDS_MAX = 8;

    private final Overview overview;
    private final ClusterSnapshot snapshot;
    private final ElasticLimits limits;
    private final ElasticLimits configured;
    private final Plan.Draft draft;
    private final Set<NodeId> merging = new TreeSet<>();
    private final int fewest;

    private MergePlanner(Overview overview, PlacementLimits limits, Plan.Draft draft) {
        this.overview = overview;
        this.snapshot = overview.snapshot();
        this.limits = Saturation.mergeLimits(overview, limits.elastic());
        this.configured = limits.elastic();
        this.draft = draft;
        fewest = Math.max(snapshot.state().nodes().size(), limits.initialPartitions());
    }

    /// Abandons overdue merges, including manual ones, and plans new merges only if nothing more
    /// urgent is planned.
    public static void plan(Overview overview, PlacementLimits limits, Plan.Draft draft) {
        MergePlanner planned = new MergePlanner(overview, limits, draft);
        boolean calm = !draft.hasActions();
        planned.abandonOverdue();
        if (limits.elastic().merge().automatic() && calm) {
            planned.mergePairs(ElasticLimits.mergedBytesMax(SplitSize.of(overview, limits)));
        }
    }

    private void abandonOverdue() {
        for (MergeEntry merge : snapshot.state().merges().values()) {
            note(merge.left());
            note(merge.right());
            boolean late = ageOf(merge.orderedAt()).compareTo(TIME_MAX) > 0;
            if (late && !merge.abandoned() && !draft.isFull()) {
                draft.add(
                        new PlannedCommand(
                                new Command.AbandonMerge(merge.left(), merge.leftEpoch()),
                                merge.left()
                                        + " has not merged with "
                                        + merge.right()
                                        + " within "
                                        + TIME_MAX.toSeconds()
                                        + " s"));
            }
        }
    }

    private void note(PartitionId partition) {
        snapshot.group(partition).ifPresent(group -> merging.add(group.leader()));
    }

    /// Sorts only the small, cold partitions by key, which are few in a large cluster.
    ///
    /// @param bytesMax the size limit of a merged partition
    private void mergePairs(long bytesMax) {
        if (snapshot.state().partitions().size() <= fewest) {
            return;
        }
        // Count how many partitions can be merged away before the minimum is reached. Those that
        // were split recently do not count, or merges elsewhere would cancel the split's gain.
        int spare = -fewest - snapshot.state().merges().size();
        SequencedMap<Bytes, PartitionView> small = new TreeMap<>();
        for (PartitionView seen : overview.partitions()) {
            if (hasLasted(seen.entry())) {
                spare++;
                if (seen.storedBytes() <= limits.mergeBytesMax() && mayMerge(seen)) {
                    small.put(seen.entry().range().start(), seen);
                }
            }
        }
        if (!small.isEmpty()) {
            small.keySet().removeIf(new WarmSplits(snapshot, configured)::keeps);
        }
        Map<Bytes, PartitionView> lefts = endingAt(new HashSet<>(small.keySet()));
        for (Map.Entry<Bytes, PartitionView> right : small.sequencedEntrySet()) {
            if (spare <= 0 || draft.isFull()) {
                return;
            }
            PartitionView left = lefts.get(right.getKey());
            if (left != null && merge(left, right.getValue(), bytesMax)) {
                spare--;
                // The right partition is going away and cannot be the left of another merge.
                lefts.remove(right.getValue().entry().range().end());
            }
        }
    }

    /// The mergeable partitions that end at one of the keys, by end key.
    private Map<Bytes, PartitionView> endingAt(Set<Bytes> keys) {
        Map<Bytes, PartitionView> found = new HashMap<>();
        for (PartitionView seen : overview.partitions()) {
            Bytes end = seen.entry().range().end();
            if (end != null && keys.contains(end) && hasLasted(seen.entry()) && mayMerge(seen)) {
                found.put(end, seen);
            }
        }
        return found;
    }

    private boolean hasLasted(PartitionEntry entry) {
        return ageOf(entry.rangeSince()).compareTo(limits.merge().after()) >= 0;
    }

    /// The absolute age, because the leader that recorded the time may have had a fast clock.
    private Duration ageOf(Instant then) {
        return Duration.between(then, snapshot.now()).abs();
    }

    private boolean mayMerge(PartitionView seen) {
        PartitionEntry entry = seen.entry();
        return seen.leader() != null
                && !entry.isForming()
                && seen.leader().seal().isEmpty()
                && isCold(seen.load(), PartitionLoad.NONE)
                && snapshot.state().rangeChange(entry.id()).isEmpty();
    }

    /// @return whether a merge was planned
    private boolean merge(PartitionView before, PartitionView seen, long bytesMax) {
        PartitionEntry left = before.entry();
        PartitionEntry right = seen.entry();
        ReplicaReport first = before.leader();
        ReplicaReport second = seen.leader();
        if (first == null
                || second == null
                || first.diskBytes() + second.diskBytes() > bytesMax
                || !isCold(before.load(), seen.load())) {
            return false;
        }
        int shards = first.openShards() + second.openShards();
        String obstacle =
                shards > OPEN_SHARDS_MAX
                        ? "a stream would have "
                                + shards
                                + " open shards in one partition; the limit is "
                                + OPEN_SHARDS_MAX
                        : obstacle(left, right);
        if (obstacle != null) {
            draft.reject(left.id(), "merge with " + right.id(), obstacle);
            return false;
        }
        note(left.id());
        note(right.id());
        String reason =
                right.id()
                        + " holds "
                        + second.diskBytes()
                        + " bytes, and the load is low on both it and "
                        + left.id();
        draft.add(
                new PlannedCommand(
                        new Command.MergePartitions(
                                left.id(),
                                right.id(),
                                limits.mergeBytesMax(),
                                reason,
                                snapshot.now()),
                        reason));
        return true;
    }

    private boolean isCold(PartitionLoad first, PartitionLoad second) {
        return first.readUnits() + second.readUnits() <= limits.mergedReadUnitsMax()
                && first.writeUnits() + second.writeUnits() <= limits.mergedWriteUnitsMax();
    }

    /// Why the partitions cannot be merged now; null if they can.
    private @Nullable String obstacle(PartitionEntry left, PartitionEntry right) {
        if (!snapshot.isSettled(left) || !snapshot.isSettled(right)) {
            return "replicas are being changed, or have not caught up";
        }
        for (PartitionEntry each : new PartitionEntry[] {left, right}) {
            NodeId leader = snapshot.group(each.id()).orElseThrow().leader();
            if (merging.contains(leader)) {
                return "node " + leader + " is merging other partitions";
            }
        }
        return left.replicas().stream().allMatch(each -> overview.hasDiskFor(each.node(), right))
                ? null
                : "a replica's disk has no space for the neighbour's data";
    }
}
