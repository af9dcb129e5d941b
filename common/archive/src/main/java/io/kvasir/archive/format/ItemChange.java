package io.kvasir.archive.format;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.protobuf.ByteString;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.ItemComparison;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The net change of an item between two versions. Items are encoded `kvasir.v1.Item`s.
///
/// @param key the global key without the keyspace
/// @param version the version of the last write
public record ItemChange(
        ByteString key, long version, Optional<ByteString> oldItem, Optional<ByteString> newItem) {

    /// Pairs the items of two states, which are in key order. Unchanged items are included, and no
    /// version is known.
    public static Iterator<ItemChange> between(
            Iterator<ArchiveRecord> oldState, Iterator<ArchiveRecord> newState) {
        PeekingIterator<ArchiveRecord> before = Iterators.peekingIterator(oldState);
        PeekingIterator<ArchiveRecord> after = Iterators.peekingIterator(newState);
        return new AbstractIterator<>() {
            @Override
            protected @Nullable ItemChange computeNext() {
                boolean hasNew = after.hasNext();
                if (!before.hasNext() && !hasNew) {
                    return endOfData();
                }
                int order =
                        !hasNew
                                ? -1
                                : !before.hasNext()
                                        ? 1
                                        : RecordSorter.BY_KEY.compare(before.peek(), after.peek());
                return new ItemChange(
                        (order <= 0 ? before : after).peek().getKey(),
                        0,
                        order <= 0 ? Optional.of(before.next().getItem()) : Optional.empty(),
                        order >= 0 ? Optional.of(after.next().getItem()) : Optional.empty());
            }
        };
    }

    /// Whether the item is the same in both states, whatever the order of its attributes.
    public boolean isUnchanged() {
        return oldItem.equals(newItem)
                || (oldItem.isPresent()
                        && newItem.isPresent()
                        && ItemComparison.areEqual(
                                ItemCodec.fromWire(oldItem.get()),
                                ItemCodec.fromWire(newItem.get())));
    }
}
