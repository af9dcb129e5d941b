package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.node.partition.bulk.Tombstones;
import io.kvasir.node.partition.bulk.TrackedWrite;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.RegionRule;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The evaluator of restored, imported, rewound and replicated writes. They are not checked against
/// indexes: the item exists or existed elsewhere, and an index leaves out what does not fit it.
final class LoadEvaluator {
    private LoadEvaluator() {}

    static Commands.Result evaluate(LoadCommand load, EvaluationContext context) {
        LockRecord lock = TransactionEvaluator.lock(load.key(), context);
        if (lock != null) {
            return new Commands.Result(
                    new WriteOutcome.Conflicted(lock.transaction(), lock.ageMs(context.nowMs())),
                    List.of());
        }
        if (load.rewind().isPresent()) {
            return rewind(load, load.rewind().get(), context);
        }
        LoadOutcome outcome =
                load.isReplicated() ? lastWriterWins(load, context) : LoadOutcome.LOAD_APPLIED;
        return new Commands.Result(
                new LoadCommand.Loaded(outcome),
                outcome == LoadOutcome.LOAD_APPLIED
                        ? List.of(mutation(load, context.version()))
                        : List.of());
    }

    private static Commands.Result rewind(
            LoadCommand load, LoadCommand.Rewind rewind, EvaluationContext context) {
        TrackedWrite last = TrackedWrite.of(load.key(), context.view());
        if (last != null && last.writer() == rewind.fence().getWriter()) {
            return new Commands.Result(
                    new LoadCommand.Loaded(LoadOutcome.LOAD_DUPLICATE, last.version()), List.of());
        }
        if ((last != null && last.version() > rewind.fence().getStart())
                || (rewind.expected().isPresent()
                        && rewind.expected().getAsLong() != itemVersion(load.key(), context))) {
            return new Commands.Result(
                    new LoadCommand.Loaded(LoadOutcome.LOAD_SUPERSEDED), List.of());
        }
        return new Commands.Result(
                new LoadCommand.Loaded(LoadOutcome.LOAD_APPLIED, context.version()),
                List.of(mutation(load, context.version())));
    }

    /// @return 0 if the item does not exist
    private static long itemVersion(Bytes globalKey, EvaluationContext context) {
        Bytes key = Space.ITEM.key(globalKey);
        Bytes item = context.view().apply(key);
        return item == null ? 0 : StoredItem.decode(key, item).version();
    }

    private static LoadOutcome lastWriterWins(LoadCommand load, EvaluationContext context) {
        RegionRule region =
                context.tables().bulk(GlobalKey.keyspaceOf(load.key())).region().orElseThrow();
        Stamp incoming = load.state().stamp();
        Stamp current = stamp(load.key(), context.view());
        if (current == null) {
            // The key has neither an item nor a tombstone. This region has received every write up
            // to `settled`, so such a write is a duplicate, whose item has been deleted since.
            return incoming.version() <= region.getSettled() && !Safeguard.SETTLED_CHECK.isOff()
                    ? LoadOutcome.LOAD_DUPLICATE
                    : LoadOutcome.LOAD_APPLIED;
        }
        int order = Stamp.order(region.getOrigin()).compare(incoming, current);
        if (order == 0) {
            return LoadOutcome.LOAD_DUPLICATE;
        }
        return order > 0 ? LoadOutcome.LOAD_APPLIED : LoadOutcome.LOAD_SUPERSEDED;
    }

    private static @Nullable Stamp stamp(Bytes globalKey, Function<Bytes, @Nullable Bytes> view) {
        Bytes itemKey = Space.ITEM.key(globalKey);
        Bytes item = view.apply(itemKey);
        if (item != null) {
            return StoredItem.decode(itemKey, item).stamp();
        }
        Bytes tombstoneKey = Space.TOMBSTONE.key(globalKey);
        Bytes tombstone = view.apply(tombstoneKey);
        return tombstone == null ? null : Tombstones.decode(tombstoneKey, tombstone).stamp();
    }

    private static Mutation mutation(LoadCommand load, long version) {
        Bytes key = Space.ITEM.key(load.key());
        KeyState state = load.state();
        if (state.attributes().isEmpty()) {
            return new Mutation.Delete(key, version);
        }
        Stamp stamp = load.isReplicated() ? state.stamp() : new Stamp(version, Stamp.LOCAL, false);
        StoredItem item =
                new StoredItem(
                        stamp.version(),
                        state.sizeBytes(),
                        state.attributes().get(),
                        stamp.origin());
        return new Mutation.Put(key, item.encode(key));
    }
}
