package io.kvasir.node.partition.ttl;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.TtlSweep;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.LocalIndexPointers;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The log entries that implement TTL. Each write adds an expiry index entry for its item, and the
/// leader deletes expired items one time step after another. Index entries may be stale and are
/// checked against the item, but none may be missing, or the item would never be deleted.
public final class TtlEntries {
    /// How long a global table leaves an expired item to the region that wrote it, so that normally
    /// one region deletes it. That region's sweep comes at least one step earlier.
    static final int OTHER_REGION_DELAY_SECONDS = 2 * TtlSweep.STEP_SECONDS;

    private TtlEntries() {}

    /// An item that predates its table's TTL rule, with its expiry time.
    public record Due(Bytes globalKey, long seconds) {}

    /// Returns the mutations plus an expiry index entry for each written item that expires.
    public static List<Mutation> withIndexEntries(
            KnownTables tables, long nowSeconds, List<Mutation> mutations) {
        List<Mutation> result = new ArrayList<>(mutations);
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Put(Bytes key, Bytes value) && Space.ITEM.holds(key)) {
                OptionalLong at = dueAt(tables, key, value, nowSeconds);
                if (at.isPresent()) {
                    result.add(indexEntry(tables, Space.inner(key), at.getAsLong()));
                }
            }
        }
        return result;
    }

    private static KeyspaceId tableOf(Bytes storeKey) {
        return new KeyspaceId(Space.keyspace(storeKey));
    }

    /// The time at which this cluster deletes a stored item; empty if it never does.
    private static OptionalLong dueAt(KnownTables tables, Bytes key, Bytes value, long nowSeconds) {
        KeyspaceId table = tableOf(key);
        Optional<TtlRule> rule = tables.ttlRule(table);
        if (rule.isEmpty()) {
            return OptionalLong.empty();
        }
        StoredItem item = StoredItem.decode(key, value);
        OptionalLong at = rule.get().expiresAt(item.attributes(), nowSeconds);
        if (at.isEmpty() || item.origin() == Stamp.LOCAL || tables.bulk(table).region().isEmpty()) {
            return at;
        }
        long writtenSeconds = HybridTime.millis(item.version()) / 1000;
        return OptionalLong.of(
                Math.max(at.getAsLong(), writtenSeconds) + OTHER_REGION_DELAY_SECONDS);
    }

    /// Returns an item's expiry index entry. It is placed after the steps that are being swept,
    /// even if the item expires earlier, because the running sweep could miss an entry within them.
    private static Mutation.Put indexEntry(KnownTables tables, Bytes globalKey, long seconds) {
        return TtlKey.indexEntry(
                Math.max(TtlKey.step(seconds), tables.sweep().open() + 1), globalKey);
    }

    /// Backfills the expiry index for items that predate the rule.
    ///
    /// @param scanned the partition's epoch when the scan began. A merge since then has added items
    ///   that the scan has not seen, and has restarted the backfill, possibly at the same position.
    /// @param since identifies the rule
    /// @param from the previous backfill position
    /// @param next the next backfill position; empty if the backfill is complete
    public static List<Mutation> walk(
            PartitionState state,
            Epoch scanned,
            KeyspaceId keyspace,
            long since,
            Bytes from,
            List<Due> items,
            Optional<Bytes> next) {
        Optional<TableRules> rules = state.tables().rules(keyspace);
        Optional<TtlRule> rule = rules.flatMap(TableRules::ttl);
        if (rule.isEmpty()
                || !state.epoch().equals(scanned)
                || rule.get().since() != since
                || !rule.get().walk().equals(Optional.of(from))) {
            return List.of();
        }
        List<Mutation> mutations = new ArrayList<>();
        for (Due item : items) {
            if (state.range().contains(item.globalKey())) {
                mutations.add(indexEntry(state.tables(), item.globalKey(), item.seconds()));
            }
        }
        mutations.add(rules.get().with(Optional.of(rule.get().walkedTo(next))).mutation(keyspace));
        return mutations;
    }

    /// Starts a sweep up to a step. Must be proposed as an exclusive entry, after which no index
    /// entry is added at or before that step.
    public static List<Mutation> open(PartitionState state, long step) {
        TtlSweep sweep = state.tables().sweep();
        return step > sweep.open()
                ? List.of(new TtlSweep(sweep.done(), step).mutation())
                : List.of();
    }

    /// Ends the sweep after all index entries up to the step have been processed.
    public static List<Mutation> close(PartitionState state, long step) {
        TtlSweep sweep = state.tables().sweep();
        return step == sweep.open() && sweep.isInProgress()
                ? List.of(new TtlSweep(step, step).mutation())
                : List.of();
    }

    /// Deletes the items that have expired, and reindexes those that expire later or are locked by
    /// a transaction.
    ///
    /// @param indexKeys store keys of expiry index entries
    /// @param view the store as it will be once all earlier mutations are applied
    public static List<Mutation> expire(
            PartitionState state,
            List<Bytes> indexKeys,
            long nowSeconds,
            Function<Bytes, @Nullable Bytes> view) {
        List<Mutation> mutations = new ArrayList<>();
        Set<Bytes> items = new HashSet<>();
        for (Bytes indexKey : indexKeys) {
            Bytes globalKey = TtlKey.globalKey(indexKey);
            // A split's child may still have to be seeded from this store.
            if (!state.range().contains(globalKey)) {
                continue;
            }
            mutations.add(new Mutation.Delete(indexKey));
            // An item whose expiry time was changed has several index entries.
            if (!items.add(globalKey)) {
                continue;
            }
            Bytes key = Space.ITEM.key(globalKey);
            Bytes stored = view.apply(key);
            OptionalLong at =
                    stored == null
                            ? OptionalLong.empty()
                            : dueAt(state.tables(), key, stored, nowSeconds);
            if (at.isEmpty()) {
                continue;
            }
            boolean locked = view.apply(LockRecord.key(globalKey)) != null;
            mutations.add(
                    at.getAsLong() <= nowSeconds && !locked
                            ? new Mutation.Delete(key)
                            : indexEntry(state.tables(), globalKey, at.getAsLong()));
        }
        return LocalIndexPointers.withPointers(state.tables(), mutations, view);
    }

    /// Wraps a view of the store to hide items from the moment they expire.
    public static Function<Bytes, @Nullable Bytes> hidingExpired(
            KnownTables tables, long nowSeconds, Function<Bytes, @Nullable Bytes> view) {
        return key -> {
            Bytes stored = view.apply(key);
            return stored != null
                            && Space.ITEM.holds(key)
                            && tables.ttlRule(tableOf(key)).isPresent()
                            && isHidden(
                                    tables,
                                    Space.inner(key),
                                    () -> StoredItem.decode(key, stored),
                                    nowSeconds)
                    ? null
                    : stored;
        };
    }

    /// Whether the item has expired and its table hides expired items.
    public static boolean isHidden(
            KnownTables tables, Bytes globalKey, Supplier<StoredItem> item, long nowSeconds) {
        Optional<TtlRule> rule = tables.ttlRule(GlobalKey.keyspaceOf(globalKey));
        return rule.isPresent()
                && !rule.get().returnsExpired()
                && rule.get().isExpired(item.get().attributes(), nowSeconds);
    }
}
