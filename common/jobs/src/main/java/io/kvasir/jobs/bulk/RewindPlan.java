package io.kvasir.jobs.bulk;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.ItemChange;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.jobs.backup.Rewinds;
import io.kvasir.jobs.transfer.ExportSelection;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.Table;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.ExportFilter;
import io.kvasir.proto.internal.v1.RewindState;
import io.kvasir.proto.v1.StartRewindRequest;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The steps of a rewind or of its undo, in key order. They follow from archived states alone, so
/// every attempt finds the same ones. Only a dry run may read the live table.
final class RewindPlan {

    private final RewindState state;
    private final ExportSelection selection;

    private RewindPlan(RewindState state, Table table) {
        StartRewindRequest request = state.getRequest();
        this.state = state;
        this.selection =
                ExportSelection.of(
                        ExportFilter.newBuilder()
                                .setKeyCondition(request.getKeyConditionExpression())
                                .setFilter(request.getFilterExpression())
                                .putAllNames(request.getExpressionAttributeNamesMap())
                                .putAllValues(request.getExpressionAttributeValuesMap())
                                .build(),
                        table);
    }

    /// Returns the steps after the state's position.
    static Cursor<RewindStep> open(
            Rewinds rewinds, RewindState state, Table table, Supplier<Deadline> deadlines) {
        KeySelection rest = KeySelection.ALL.startingAfter(state.getAfter());
        if (isUndo(state)) {
            Iterator<ArchiveRecord> journal = rewinds.journal(state, rest);
            Cursor<ArchiveRecord> changes = rewinds.changesBeforeUndo(state, rest);
            PeekingIterator<ArchiveRecord> later = Iterators.peekingIterator(changes);
            return Cursor.of(
                    Iterators.transform(journal, write -> undone(write, later)), changes::close);
        }
        RewindPlan plan = new RewindPlan(state, table);
        KeyRange all = GlobalKey.keyspaceRange(table.keyspace());
        KeyRange selected = plan.selection.keys().orElse(all);
        Optional<KeyRange> live =
                Optional.ofNullable(
                        state.getAfter().isEmpty()
                                ? selected
                                : selected.behind(
                                        all.start().concat(ItemCodec.fromWire(state.getAfter())),
                                        false));
        Cursor<ItemChange> changes =
                rewinds.compare(state, plan.selection.narrow(rest), live, deadlines);
        return Cursor.of(Iterators.transform(changes, plan::rewound), changes::close);
    }

    static boolean isUndo(RewindState state) {
        return !state.getReport().getUndoes().isEmpty();
    }

    private RewindStep rewound(ItemChange stored) {
        ItemChange change =
                new ItemChange(
                        stored.key(),
                        stored.version(),
                        stored.oldItem().filter(this::isLive),
                        stored.newItem().filter(this::isLive));
        boolean isSelected =
                !change.isUnchanged()
                        && (state.getRequest().getAllItems()
                                || Stream.concat(
                                                change.oldItem().stream(),
                                                change.newItem().stream())
                                        .anyMatch(item ->
                                                selection.includes(
                                                        change.key(), ItemCodec.fromBytes(item))));
        return isSelected
                ? new RewindStep.Write(
                        change.key(), change.oldItem(), change.newItem(), OptionalLong.empty())
                : new RewindStep.Keep(
                        change.key(), RewindStep.larger(stored.oldItem(), stored.newItem()));
    }

    /// An expired item counts as absent. Otherwise a rewind would put back all that TTL has deleted
    /// since, only for TTL to delete it again.
    private boolean isLive(ByteString item) {
        long now = state.getTtlSeconds();
        return state.getTtlAttribute().isEmpty()
                || AttributeFinder.number(
                                ItemCodec.fromWire(item), Bytes.utf8(state.getTtlAttribute()))
                        .filter(at ->
                                at.compareTo(Decimal.of(now)) <= 0
                                        && at.compareTo(
                                                        Decimal.of(
                                                                now - Limits.TTL_PAST_SECONDS_MAX))
                                                >= 0)
                        .isEmpty();
    }

    /// The partition checks the version of an item. Only the log shows that one which the rewind
    /// deleted has existed again since.
    private static RewindStep undone(ArchiveRecord write, PeekingIterator<ArchiveRecord> changes) {
        while (changes.hasNext()
                && KeySelection.ORDER.compare(changes.peek().getKey(), write.getKey()) < 0) {
            changes.next();
        }
        if (changes.hasNext()
                && changes.peek().getKey().equals(write.getKey())
                && changes.peek().getVersion() > write.getVersion()) {
            return new RewindStep.Skip(write.getKey(), write.getItem().size());
        }
        return new RewindStep.Write(
                write.getKey(),
                write.hasItem() ? Optional.of(write.getItem()) : Optional.empty(),
                Optional.empty(),
                OptionalLong.of(write.getWasDeleted() ? 0 : write.getVersion()));
    }
}
