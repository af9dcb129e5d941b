package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.key.GlobalKey;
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

    /// Records the progress of an index.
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
            feeds.add(each.index().equals(reached.index()) ? reached : each);
        }
        return state.epoch().equals(epoch) && !feeds.equals(rules.feeds())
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
                                rules.feeds().stream().map(FeedProgress::changes),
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
                        rules.feeds().stream()
                                .map(FeedProgress::changes)
                                .min(Comparator.naturalOrder())
                                .ifPresent(next ->
                                        unconsumed.add(
                                                ChangeRecord.ofTable(
                                                        new KeyspaceId(keyspace), next))));
        return unconsumed;
    }

    /// Returns the progress of each index under new rules; existing indexes keep theirs. A new
    /// index starts at the present: older change records do not concern it, and some replicas may
    /// have deleted them already.
    public static List<FeedProgress> under(
            PartitionState state, TableRules assigned, Optional<TableRules> known) {
        Bytes present = ChangeRecord.position(state.hybridTime(), Bytes.EMPTY);
        return assigned.globalIndexes().stream()
                .map(Index::keyspace)
                .map(index ->
                        known.flatMap(rules -> rules.feed(index))
                                .orElseGet(() ->
                                        new FeedProgress(index, present, Optional.of(Bytes.EMPTY))))
                .map(feed ->
                        Safeguard.TABLE_WALK.isOff()
                                ? new FeedProgress(feed.index(), feed.changes(), Optional.empty())
                                : feed)
                .toList();
    }

    /// Returns the progress of each index after a merge. An index that one side does not know yet
    /// starts from the beginning.
    ///
    /// @param rules the rules of the merged partition
    public static List<FeedProgress> merged(
            PartitionState left, PartitionState right, KeyspaceId table, TableRules rules) {
        List<FeedProgress> feeds = new ArrayList<>();
        for (Index index : rules.globalIndexes()) {
            FeedProgress none = FeedProgress.none(index.keyspace());
            Optional<FeedProgress> ofLeft = feed(left, table, index);
            Optional<FeedProgress> ofRight = feed(right, table, index);
            if (!left.range().overlaps(GlobalKey.keyspaceRange(table))) {
                feeds.add(ofRight.orElse(none));
            } else if (!right.range().overlaps(GlobalKey.keyspaceRange(table))) {
                feeds.add(ofLeft.orElse(none));
            } else if (ofLeft.isPresent() && ofRight.isPresent()) {
                Bytes from = right.range().start();
                feeds.add(FeedProgress.merged(ofLeft.get(), ofRight.get(), from));
            } else {
                feeds.add(none);
            }
        }
        return feeds;
    }

    private static Optional<FeedProgress> feed(
            PartitionState state, KeyspaceId table, Index index) {
        return state.tables().rules(table).flatMap(rules -> rules.feed(index.keyspace()));
    }
}
