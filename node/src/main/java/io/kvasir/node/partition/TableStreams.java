package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.ShardSpan;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.store.Mutation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A table's streams and their shards, as replicated in a partition's log. Shards open and close
/// only in exclusive entries, so the partition's version at that entry separates all earlier writes
/// from all later ones.
///
/// @param all the streams, oldest first
/// @param trimmed changes with lower versions may have been deleted; 0 if none have
/// @param lastTrimmedChanges the number of changes that the version just below `trimmed` had, so
///   that a reader that has read them all can go on; 0 if unknown
public record TableStreams(List<StreamRule> all, long trimmed, int lastTrimmedChanges) {
    public static final TableStreams NONE = new TableStreams(List.of(), 0);

    /// The time for which a change outlives its retention, so that a reader that has just learned
    /// of it can still read it.
    static final Duration GRACE = Duration.ofMinutes(15);

    /// The trim horizon advances in steps of this size, because each takes a log entry.
    static final Duration STEP = Duration.ofMinutes(10);

    public TableStreams {
        all = List.copyOf(all);
    }

    public TableStreams(List<StreamRule> all, long trimmed) {
        this(all, trimmed, 0);
    }

    /// Returns the position of the first change record that streams need, or empty if they need
    /// none.
    public Optional<Bytes> kept() {
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(ChangeRecord.position(trimmed, Bytes.EMPTY));
    }

    public Optional<StreamRule> stream(int number) {
        return all.stream().filter(each -> each.number() == number).findFirst();
    }

    /// Counts the open shards in a partition's range.
    public int openShards(KeyRange owned) {
        return current()
                .map(stream ->
                        (int) stream.shardsOf(owned).stream().filter(ShardSpan::isOpen).count())
                .orElse(0);
    }

    /// Returns the stream that is recording changes, if any.
    public Optional<StreamRule> current() {
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(all.getLast()).filter(last -> !last.ended());
    }

    private TableStreams map(Function<StreamRule, StreamRule> change) {
        return new TableStreams(all.stream().map(change).toList(), trimmed, lastTrimmedChanges);
    }

    /// Applies newly assigned streams to a partition: a new stream opens a shard, and an ended
    /// stream closes its shards.
    public static TableStreams under(
            PartitionState state, KeyspaceId table, TableStreams assigned, TableStreams known) {
        if (assigned.all.isEmpty()) {
            return NONE;
        }
        return new TableStreams(assigned.all, known.trimmed, known.lastTrimmedChanges)
                .map(rule ->
                        rule.with(
                                known.stream(rule.number())
                                        .map(StreamRule::shards)
                                        .orElse(List.of())))
                .settled(state.partition(), state.range(), table, state.hybridTime());
    }

    /// Ensures that each key has exactly one open shard in the current stream, and none in the
    /// others.
    ///
    /// @param owned the partition's range
    /// @param version the latest version assigned
    private TableStreams settled(
            PartitionId partition, KeyRange owned, KeyspaceId table, long version) {
        Optional<StreamRule> current = current();
        return map(rule ->
                current.equals(Optional.of(rule))
                        ? opened(rule, partition, owned, table, version)
                        : rule.with(
                                rule.shards().stream()
                                        .map(shard -> shard.closedAt(version))
                                        .toList()));
    }

    private static StreamRule opened(
            StreamRule rule,
            PartitionId partition,
            KeyRange owned,
            KeyspaceId table,
            long version) {
        KeyRange keys = owned.intersection(GlobalKey.keyspaceRange(table));
        List<KeyRange> uncovered = new ArrayList<>();
        if (keys != null) {
            uncovered.add(keys);
        }
        for (ShardSpan shard : rule.shards()) {
            if (shard.isOpen()) {
                uncovered = without(uncovered, shard.range());
            }
        }
        StreamRule opened = rule;
        for (KeyRange range : uncovered) {
            String id = ShardSpan.id(nextName(opened, version), partition);
            opened = with(opened, new ShardSpan(id, Optional.empty(), range, version, 0));
        }
        return opened;
    }

    private static List<KeyRange> without(List<KeyRange> ranges, KeyRange taken) {
        List<KeyRange> left = new ArrayList<>();
        for (KeyRange range : ranges) {
            for (KeyRange beyond : KeyRanges.beyond(taken)) {
                KeyRange rest = beyond.intersection(range);
                if (rest != null) {
                    left.add(rest);
                }
            }
        }
        return left;
    }

    private static StreamRule with(StreamRule rule, ShardSpan shard) {
        List<ShardSpan> more = new ArrayList<>(rule.shards());
        more.add(shard);
        return rule.with(more);
    }

    /// Returns a timestamp later than in all existing shard ids, even if the clock has stalled.
    private static long nextName(StreamRule rule, long version) {
        return Math.max(
                HybridTime.millis(version),
                rule.shards().stream().mapToLong(shard -> shard.namedAtMs() + 1).max().orElse(0));
    }

    /// Applies a split: the open shard that contains the split key is replaced by two children.
    ///
    /// @param at the first key of the child partition
    public TableStreams cut(PartitionState state, Bytes at, PartitionId child) {
        return map(rule ->
                rule.shards().stream()
                        .filter(shard ->
                                shard.isOpen()
                                        && shard.range().contains(at)
                                        && !shard.range().start().equals(at))
                        .findFirst()
                        .map(shard -> cut(rule, shard, state, at, child))
                        .orElse(rule));
    }

    private static StreamRule cut(
            StreamRule rule, ShardSpan shard, PartitionState state, Bytes at, PartitionId child) {
        long version = Math.max(1, state.hybridTime());
        long name = nextName(rule, version);
        Optional<String> parent = Optional.of(shard.id());
        List<ShardSpan> changed = new ArrayList<>();
        rule.shards()
                .forEach(each -> changed.add(each.equals(shard) ? each.closedAt(version) : each));
        changed.add(
                new ShardSpan(
                        ShardSpan.id(name, state.partition()),
                        parent,
                        new KeyRange(shard.range().start(), at),
                        version,
                        0));
        changed.add(
                new ShardSpan(
                        ShardSpan.id(name, child),
                        parent,
                        new KeyRange(at, shard.range().end()),
                        version,
                        0));
        return rule.with(changed);
    }

    /// Returns the streams of a merged partition.
    ///
    /// @param rules the rules of the merged partition
    public static TableStreams merged(
            PartitionState left, PartitionState right, KeyspaceId table, TableRules rules) {
        if (rules.streams().all.isEmpty()) {
            return NONE;
        }
        TableStreams ofLeft = known(left, table);
        TableStreams ofRight = known(right, table);
        KeyRange whole = new KeyRange(left.range().start(), right.range().end());
        // One side's count says nothing about the other's changes of the same version.
        int lastChanges =
                ofLeft.all.isEmpty() || ofRight.all.isEmpty()
                        ? ofLeft.lastTrimmedChanges + ofRight.lastTrimmedChanges
                        : 0;
        return new TableStreams(
                        rules.streams().all, Math.max(ofLeft.trimmed, ofRight.trimmed), lastChanges)
                .map(rule ->
                        rule.with(
                                joined(
                                        shards(ofLeft, rule, left.range()),
                                        shards(ofRight, rule, right.range()))))
                .settled(
                        left.partition(),
                        whole,
                        table,
                        Math.max(left.hybridTime(), right.hybridTime()));
    }

    /// Ignores rules that a split left behind, whose trim point says nothing about the table.
    private static TableStreams known(PartitionState state, KeyspaceId table) {
        return state.tables()
                .rules(table)
                .filter(_ -> state.overlaps(table))
                .map(TableRules::streams)
                .orElse(NONE);
    }

    /// Returns only the shards of the partition's own range, because it may be stale about the
    /// others.
    private static List<ShardSpan> shards(TableStreams known, StreamRule rule, KeyRange owned) {
        return known.stream(rule.number()).map(each -> each.shardsOf(owned)).orElse(List.of());
    }

    private static List<ShardSpan> joined(List<ShardSpan> left, List<ShardSpan> right) {
        List<ShardSpan> all = new ArrayList<>();
        for (ShardSpan shard : left) {
            all.add(
                    right.stream()
                            .filter(other -> other.id().equals(shard.id()) && !other.isOpen())
                            .findFirst()
                            .orElse(shard));
        }
        right.stream()
                .filter(shard -> left.stream().noneMatch(other -> other.id().equals(shard.id())))
                .forEach(all::add);
        // A child's id sorts after its parent's.
        all.sort(Comparator.comparing(ShardSpan::id));
        return all;
    }

    /// Returns the version before which changes need not be kept, rounded down to a `STEP`.
    ///
    /// @param nowMs the cluster time
    public long horizon(long nowMs) {
        long keptMs = nowMs - lifetimeMs();
        return HybridTime.ofMillis(keptMs - Math.floorMod(keptMs, STEP.toMillis()));
    }

    /// Returns the first cluster time at which the horizon is above a version.
    public long expiryMs(long version) {
        return (HybridTime.millis(version) / STEP.toMillis() + 1) * STEP.toMillis() + lifetimeMs();
    }

    private long lifetimeMs() {
        long hours = all.stream().mapToLong(StreamRule::retentionHours).max().orElse(0);
        return Duration.ofHours(hours).plus(GRACE).toMillis();
    }

    /// Returns the versions at which shards were closed.
    public LongStream closings() {
        return all.stream()
                .flatMap(rule -> rule.shards().stream())
                .filter(shard -> !shard.isOpen())
                .mapToLong(ShardSpan::closed);
    }

    /// Returns the mutations that advance the trim point.
    ///
    /// @param horizon changes before this version may be deleted
    /// @param bound changes with lower versions are deleted; 0 for none
    /// @param lastChanges the number of changes of the version just below `bound`; 0 if unknown
    /// @param view the store as it will be once all earlier mutations are applied
    /// @return empty if nothing changes
    public static List<Mutation> trim(
            PartitionState state,
            KeyspaceId table,
            long horizon,
            long bound,
            int lastChanges,
            Function<Bytes, @Nullable Bytes> view) {
        TableRules rules = TableRules.of(table, view);
        TableStreams trimmed = rules.streams().trimmed(horizon, bound, lastChanges);
        return trimmed.equals(rules.streams()) || state.isDropped(table)
                ? List.of()
                : List.of(rules.with(trimmed).mutation(table));
    }

    /// Advances the trim point, but keeps all shards, whose readers must learn what they lost.
    public TableStreams withoutChangesBelow(long version) {
        return all.isEmpty() || version <= trimmed ? this : new TableStreams(all, version);
    }

    private TableStreams trimmed(long horizon, long bound, int lastChanges) {
        return (bound <= trimmed ? this : new TableStreams(all, bound, lastChanges))
                .map(rule ->
                        rule.with(
                                rule.shards().stream()
                                        .filter(shard ->
                                                shard.isOpen() || shard.closed() >= horizon)
                                        .toList()));
    }
}
