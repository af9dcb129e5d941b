package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Mutation;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.ItemComparison;
import io.kvasir.proto.StoredForm;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// The TTL attribute in the entries of a global index that does not project it.
///
/// An index partition must hide the entries of expired items, but it does not have the items. So
/// each entry holds a copy of the attribute, which reads never return, filter on or charge for. A
/// read names the table's TTL attribute, and ignores a copy of any other.
///
/// Each feed's [FeedProgress] names the attribute that it copies. When the table gets a TTL
/// attribute that the index lacks, or the cluster reaches the level for copies, the feed switches
/// to that attribute and *refreshes* the index: it repeats the backfill, while reads continue.
///
/// An outdated copy would hide an item that has not expired. These rules prevent that:
///
/// - A write that changes the copied attribute updates the index, also after TTL was disabled.
/// - Until a backfill ends, entries may hold copies of former TTL attributes, and the table may
///   return to one of those. Every write then updates the index.
public final class IndexedTtl {
    private IndexedTtl() {}

    /// Returns the copy for an item's entry: a serialized item with only the TTL attribute. It is
    /// empty if the feed copies none, or the item has no such number.
    static Bytes of(TableRules rules, Index index, StoredItem item) {
        String attribute = rules.feed(index.keyspace()).map(FeedProgress::ttlAttribute).orElse("");
        return attribute.isEmpty()
                        || AttributeFinder.number(item.attributes(), Bytes.utf8(attribute))
                                .isEmpty()
                ? Bytes.EMPTY
                : StoredForm.only(item.attributes(), new LinkedHashSet<>(List.of(attribute)));
    }

    /// Whether an entry's copy stays correct when its item changes.
    public static boolean isSameIn(
            TableRules rules, Index index, StoredItem item, StoredItem other) {
        FeedProgress feed = rules.feed(index.keyspace()).orElse(null);
        if (feed == null || feed.ttlAttribute().isEmpty()) {
            return true;
        }
        Bytes name = Bytes.utf8(feed.ttlAttribute());
        return feed.backfillFrom().isEmpty()
                && ItemComparison.isSameIn(item.attributes(), other.attributes(), name);
    }

    /// Returns the TTL attribute that an index's feed has yet to switch to, if there is one.
    public static Optional<String> missing(TableRules rules, Index index, Level level) {
        return rules.ttl()
                .filter(_ -> level.has(Level.INDEXED_TTL))
                .map(rule -> new String(rule.attribute().array(), StandardCharsets.UTF_8))
                .filter(name -> !IndexEntry.projects(rules, index, name))
                .filter(name ->
                        rules.feed(index.keyspace())
                                .filter(feed -> !feed.ttlAttribute().equals(name))
                                .isPresent());
    }

    /// Returns the rules with a refresh of each index that lacks the TTL attribute.
    public static TableRules refreshing(TableRules rules, Level level) {
        return rules.with(
                rules.feeds().stream().map(feed -> refreshing(rules, feed, level)).toList());
    }

    private static FeedProgress refreshing(TableRules rules, FeedProgress feed, Level level) {
        return rules.globalIndexes().stream()
                .filter(index -> index.keyspace().equals(feed.index()))
                .findFirst()
                .flatMap(index -> missing(rules, index, level))
                .map(feed::copying)
                .orElse(feed);
    }

    /// Starts the refreshes that a table needs. Must be proposed as an exclusive entry, so that all
    /// later writes see them.
    public static List<Mutation> refresh(PartitionState state, KeyspaceId table, Level level) {
        return state.tables()
                .rules(table)
                .flatMap(rules ->
                        Optional.of(refreshing(rules, level)).filter(next -> !next.equals(rules)))
                .map(rules -> List.<Mutation>of(rules.mutation(table)))
                .orElse(List.of());
    }
}
