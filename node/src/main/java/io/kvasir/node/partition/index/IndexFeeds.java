package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The replicated state of a table partition's feeds into global secondary indexes: their sessions
/// and progress.
public final class IndexFeeds {
    /// Never read. The entry that writes this key assigns a session its hybrid time.
    public static final Bytes OPENED = PartitionState.meta("feed-session");

    private IndexFeeds() {}

    /// Returns a session id above all earlier ones for these items, in this partition or its
    /// ancestors, because each of those was a hybrid time of the log.
    public static long nextSession(PartitionState state) {
        return state.hybridTime() + 1;
    }

    /// Opens a session. No step may be sent until this has taken effect in an entry whose hybrid
    /// time is at least the session's id.
    ///
    /// @param epoch the epoch at which the session's range was read
    public static List<Mutation> open(PartitionState state, Epoch epoch) {
        return state.epoch().equals(epoch)
                ? List.of(new Mutation.Put(OPENED, Checksum.seal(OPENED, new byte[Checksum.BYTES])))
                : List.of();
    }

    /// Returns the progress of a table's indexes, as far as it can be trusted.
    static List<FeedProgress> progress(PartitionState state, KeyspaceId table) {
        return rewound(state, state.tables().rules(table).map(TableRules::feeds).orElse(List.of()));
    }

    private static List<FeedProgress> rewound(PartitionState state, List<FeedProgress> feeds) {
        return feeds.stream().map(feed -> feed.rewoundIfAheadOf(state.hybridTime())).toList();
    }

    /// Moves the stored positions that are ahead of the partition's version to the start of the
    /// change log. Once the version has passed such a position, it looks like any other.
    ///
    /// @param view the store as it will be once all earlier mutations are applied
    public static List<Mutation> rewind(
            PartitionState state, KeyspaceId table, Function<Bytes, @Nullable Bytes> view) {
        TableRules rules = TableRules.of(table, view);
        List<FeedProgress> feeds = rewound(state, rules.feeds());
        return feeds.equals(rules.feeds()) ? List.of() : List.of(rules.with(feeds).mutation(table));
    }

    /// Records the progress of an index, unless it is ahead of the partition's version.
    ///
    /// @param epoch the epoch in which the progress was made
    /// @param view the store as it will be once all earlier mutations are applied; the table's
    ///   other indexes advance concurrently
    public static List<Mutation> advance(
            PartitionState state,
            Epoch epoch,
            KeyspaceId table,
            FeedProgress reached,
            Function<Bytes, @Nullable Bytes> view) {
        TableRules rules = TableRules.of(table, view);
        List<FeedProgress> feeds = new ArrayList<>();
        for (FeedProgress each : rules.feeds()) {
            // A checkpoint from before a refresh began must not end it.
            boolean isReplaced =
                    each.index().equals(reached.index())
                            && each.ttlAttribute().equals(reached.ttlAttribute());
            feeds.add(isReplaced ? reached : each);
        }
        return state.epoch().equals(epoch)
                        && !reached.isAheadOf(state.hybridTime())
                        && !feeds.equals(rules.feeds())
                ? List.of(rules.with(feeds).mutation(table))
                : List.of();
    }

    /// Returns the store key range of a table's change records that no index, stream or log needs
    /// any more, which each replica may delete. Empty during a merge, which brings in the
    /// neighbour's records.
    public static Optional<KeyRange> consumed(PartitionState state, KeyspaceId table) {
        TableRules rules = state.tables().rules(table).orElse(null);
        if (rules == null || state.merging().orElse(null) instanceof Merging.Receiving) {
            return Optional.empty();
        }
        KeyRange all = ChangeRecord.ofTable(table);
        Optional<Bytes> next =
                Stream.concat(
                                rewound(state, rules.feeds()).stream().map(FeedProgress::changes),
                                Stream.concat(
                                        rules.streams().kept().stream(),
                                        rules.bulk().kept().stream()))
                        .min(Comparator.naturalOrder());
        return next.isEmpty()
                ? Optional.of(all)
                : next.filter(position -> !position.isEmpty())
                        .map(position -> new KeyRange(all.start(), all.start().concat(position)));
    }

    /// Returns the store key ranges of change records that some index has not yet applied.
    public static List<KeyRange> unconsumed(PartitionState state) {
        List<KeyRange> unconsumed = new ArrayList<>();
        state.tables()
                .rules()
                .forEach((keyspace, rules) ->
                        rewound(state, rules.feeds()).stream()
                                .map(FeedProgress::changes)
                                .min(Comparator.naturalOrder())
                                .ifPresent(next ->
                                        unconsumed.add(
                                                ChangeRecord.ofTable(
                                                        new KeyspaceId(keyspace), next))));
        return unconsumed;
    }

    /// Returns the progress of each index under new rules; existing indexes keep theirs.
    public static List<FeedProgress> under(
            PartitionState state, TableRules assigned, Optional<TableRules> known) {
        return assigned.globalIndexes().stream()
                .map(Index::keyspace)
                .map(index ->
                        known.flatMap(rules -> rules.feed(index))
                                .orElseGet(
                                        () -> FeedProgress.ofNewIndex(index, state.hybridTime())))
                .map(feed ->
                        Safeguard.TABLE_WALK.isOff()
                                ? new FeedProgress(feed.index(), feed.changes(), Optional.empty())
                                : feed)
                .toList();
    }

    /// Returns the progress of each index after a merge. A side that does not know an index yet has
    /// no changes for it, but must backfill it.
    ///
    /// @param rules the rules of the merged partition
    /// @param resumeAt by index, the result of [UndeliveredChanges#resumePositions]
    public static List<FeedProgress> merged(
            PartitionState left,
            PartitionState right,
            KeyspaceId table,
            TableRules rules,
            Map<KeyspaceId, Bytes> resumeAt) {
        List<FeedProgress> feeds = new ArrayList<>();
        for (Index index : rules.globalIndexes()) {
            FeedProgress unknown = FeedProgress.ofNewIndex(index.keyspace(), left.hybridTime());
            FeedProgress ofLeft = progress(left, table, index).orElse(unknown);
            FeedProgress ofRight = progress(right, table, index).orElse(unknown);
            if (!left.overlaps(table)) {
                feeds.add(ofRight);
            } else if (!right.overlaps(table)) {
                feeds.add(ofLeft);
            } else {
                FeedProgress both = FeedProgress.merged(ofLeft, ofRight, right.range().start());
                feeds.add(both.withChanges(resumeAt.getOrDefault(both.index(), both.changes())));
            }
        }
        return feeds;
    }

    private static Optional<FeedProgress> progress(
            PartitionState state, KeyspaceId table, Index index) {
        return progress(state, table).stream()
                .filter(feed -> feed.index().equals(index.keyspace()))
                .findFirst();
    }
}
