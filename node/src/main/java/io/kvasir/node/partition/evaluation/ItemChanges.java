package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.bulk.Tombstones;
import io.kvasir.node.partition.bulk.TrackedWrite;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.IndexEntry;
import io.kvasir.node.partition.index.IndexedTtl;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.LoggedChange;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.partition.stream.StreamedChange;
import io.kvasir.node.partition.stream.StreamedChange.Kind;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.ItemComparison;
import io.kvasir.proto.internal.v1.LogRule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The change capture for items. It records the changes that affect a global secondary index, and
/// all changes to a table with a stream or a change log. A global table's deletions also leave
/// tombstones, and during a rewind every write leaves a [TrackedWrite].
public final class ItemChanges {
    private final KnownTables tables;
    private final long version;
    private final boolean expired;
    private final @Nullable Stamp replicated;
    private final long writer;
    private final Function<Bytes, @Nullable Bytes> view;

    private ItemChanges(
            KnownTables tables,
            long version,
            boolean expired,
            @Nullable Stamp replicated,
            long writer,
            Function<Bytes, @Nullable Bytes> view) {
        this.tables = tables;
        this.version = version;
        this.expired = expired;
        this.replicated = replicated;
        this.writer = writer;
        this.view = view;
    }

    /// Returns the mutations with a change record directly after each change that needs one.
    ///
    /// @param version the version of the changes, higher than all earlier ones
    /// @param expired whether the deletions are due to TTL
    /// @param view the store as it will be once all earlier mutations are applied
    public static List<Mutation> withChangeRecords(
            KnownTables tables,
            long version,
            boolean expired,
            List<Mutation> mutations,
            Function<Bytes, @Nullable Bytes> view) {
        return tables.rules().isEmpty() || Safeguard.CHANGE_LOG.isOff()
                ? mutations
                : new ItemChanges(tables, version, expired, null, TrackedWrite.NO_REWIND, view)
                        .withChangeRecords(mutations);
    }

    /// Like `withChangeRecords`, for a load. The write of another region keeps its stamp.
    static List<Mutation> withLoadRecords(
            KnownTables tables,
            long version,
            LoadCommand load,
            List<Mutation> mutations,
            Function<Bytes, @Nullable Bytes> view) {
        Stamp stamp = load.isReplicated() ? load.state().stamp() : null;
        long writer =
                load.rewind()
                        .map(rewind -> rewind.fence().getWriter())
                        .orElse(TrackedWrite.NO_REWIND);
        return new ItemChanges(
                        tables, version, stamp != null && stamp.expired(), stamp, writer, view)
                .withChangeRecords(mutations);
    }

    private List<Mutation> withChangeRecords(List<Mutation> mutations) {
        List<Mutation> result = new ArrayList<>(mutations.size());
        for (Mutation mutation : mutations) {
            result.add(mutation);
            switch (mutation) {
                case Mutation.Put(Bytes key, Bytes value) when Space.ITEM.holds(key) ->
                        capture(key, value, 0, result);
                case Mutation.Delete(Bytes key, long deletedAt) when Space.ITEM.holds(key) ->
                        capture(key, null, deletedAt, result);
                default -> {}
            }
        }
        return result.size() == mutations.size() ? mutations : result;
    }

    /// @param deletedAt the version of a deletion
    private void capture(Bytes key, @Nullable Bytes after, long deletedAt, List<Mutation> into) {
        KeyspaceId table = new KeyspaceId(Space.keyspace(key));
        if (tables.isPlain(table)) {
            return;
        }
        TableRules rules = tables.rules(table).orElseThrow();
        Bytes globalKey = Space.inner(key);
        Optional<StreamRule> stream = rules.streams().current();
        Optional<LogRule> log = rules.bulk().log();
        boolean compares = stream.isPresent() || !rules.globalIndexes().isEmpty();
        if (!compares && log.isEmpty()) {
            return;
        }
        // Read the old item only if something needs it. With just a change log that has no old
        // images, a blind put still needs no read.
        boolean needsOld = compares || expired || log.orElseThrow().getOldImages();
        StoredItem oldItem = needsOld ? stored(key, view.apply(key)) : null;
        StoredItem newItem = stored(key, after);
        List<ChangeRecord.IndexChange> indexChanges =
                indexChanges(rules, globalKey, oldItem, newItem);
        Optional<StreamedChange> streamed =
                stream.filter(_ -> !isSame(oldItem, newItem))
                        .map(rule -> streamed(rules, rule, oldItem, newItem));
        Optional<LoggedChange> logged = log.map(rule -> logged(rule, oldItem, newItem, deletedAt));
        if (!indexChanges.isEmpty() || streamed.isPresent() || logged.isPresent()) {
            into.add(
                    new ChangeRecord(globalKey, version, indexChanges, streamed, logged)
                            .mutation());
        }
        if (newItem == null && rules.bulk().region().isPresent()) {
            into.add(Tombstones.put(globalKey, deletion(oldItem, deletedAt), version));
        }
        if (!expired && rules.bulk().tracksWrites()) {
            into.add(new TrackedWrite(version, writer).mutation(globalKey));
        }
    }

    private LoggedChange logged(
            LogRule rule,
            @Nullable StoredItem oldItem,
            @Nullable StoredItem newItem,
            long deletedAt) {
        KeyState state =
                newItem == null
                        ? KeyState.deleted(deletion(oldItem, deletedAt))
                        : KeyState.of(newItem);
        // A client's write is stamped with its commit version, also in a transaction.
        long commit = replicated == null && !expired ? state.stamp().version() : version;
        return new LoggedChange(
                state, commit, rule.getOldImages(), image(oldItem, rule.getOldImages()));
    }

    private Stamp deletion(@Nullable StoredItem oldItem, long deletedAt) {
        if (replicated != null) {
            return replicated;
        }
        return expired && oldItem != null
                ? new Stamp(oldItem.version(), oldItem.origin(), true)
                : new Stamp(deletedAt, Stamp.LOCAL, false);
    }

    private static @Nullable StoredItem stored(Bytes key, @Nullable Bytes value) {
        return value == null ? null : StoredItem.decode(key, value);
    }

    private static boolean isSame(@Nullable StoredItem oldItem, @Nullable StoredItem newItem) {
        if (oldItem == null || newItem == null) {
            return oldItem == null && newItem == null;
        }
        return oldItem.sizeBytes() == newItem.sizeBytes()
                && ItemComparison.areEqual(oldItem.attributes(), newItem.attributes());
    }

    /// Returns one element for each global index that the change affects.
    private static List<ChangeRecord.IndexChange> indexChanges(
            TableRules rules,
            Bytes globalKey,
            @Nullable StoredItem oldItem,
            @Nullable StoredItem newItem) {
        List<ChangeRecord.IndexChange> indexChanges = new ArrayList<>();
        for (Index index : rules.globalIndexes()) {
            if (oldItem != null
                    && newItem != null
                    && IndexEntry.isSameIn(rules, index, oldItem, newItem)
                    && IndexedTtl.isSameIn(rules, index, oldItem, newItem)) {
                continue;
            }
            Optional<Bytes> old = entry(index, globalKey, oldItem);
            Optional<Bytes> present = entry(index, globalKey, newItem);
            if (old.isPresent() || present.isPresent()) {
                Bytes gone = old.equals(present) ? Bytes.EMPTY : old.orElse(Bytes.EMPTY);
                indexChanges.add(new ChangeRecord.IndexChange(index.keyspace(), gone));
            }
        }
        return indexChanges;
    }

    private static Optional<Bytes> entry(Index index, Bytes globalKey, @Nullable StoredItem item) {
        return item == null ? Optional.empty() : IndexEntry.key(index, globalKey, item);
    }

    private StreamedChange streamed(
            TableRules rules,
            StreamRule stream,
            @Nullable StoredItem oldItem,
            @Nullable StoredItem newItem) {
        return new StreamedChange(
                stream.number(),
                oldItem == null ? Kind.INSERT : newItem == null ? Kind.REMOVE : Kind.MODIFY,
                expired && newItem == null && replicated == null,
                keyAttributes(rules, oldItem, newItem),
                image(oldItem, stream.view().hasOldImage()),
                image(newItem, stream.view().hasNewImage()));
    }

    private static Optional<Bytes> image(@Nullable StoredItem item, boolean wanted) {
        return item == null || !wanted ? Optional.empty() : Optional.of(item.attributes());
    }

    private static Bytes keyAttributes(
            TableRules rules, @Nullable StoredItem oldItem, @Nullable StoredItem newItem) {
        StoredItem item = newItem == null ? oldItem : newItem;
        SequencedMap<String, AttributeValue> keys = new LinkedHashMap<>();
        for (String name : rules.keyAttributes()) {
            AttributeValue value =
                    item == null ? null : AttributeFinder.find(item.attributes(), name);
            if (value != null) {
                keys.put(name, value);
            }
        }
        return ItemCodec.fromWire(ItemCodec.toBytes(new Item(keys)));
    }
}
