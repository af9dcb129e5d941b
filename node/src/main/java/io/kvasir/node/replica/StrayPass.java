package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Compactor;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One pass that deletes a replica's [StrayEntries] and frees their space. It works in slices: the
/// halves of a split share their files, so each needs additional space until the other has
/// rewritten them too. A restart repeats the pass. Blocks on disk I/O.
final class StrayPass {
    static final int KEYS_PER_WRITE_MAX = 4000;
    private static final long BATCH_BYTES_MAX = 4L << 20;
    static final long SLICE_BYTES_MAX = 256L << 20;

    /// Less is not worth a flush.
    private static final long COMPACTED_BYTES_MIN = 64L << 10;

    private final Replica replica;
    private final PartitionState state;
    private final long sliceBytes;
    private final Deque<Place> places = new ArrayDeque<>();

    /// Slices whose compaction was rejected, as for lack of disk space. They are retried only after
    /// all other slices, whose deletions may free that space.
    private final Deque<KeyRange> uncompacted = new ArrayDeque<>();

    /// A range of store keys that remains to be cleaned.
    ///
    /// @param last the last key to examine, so that the pass does not chase writers; empty if the
    ///   range contains only strays
    private record Place(KeyRange range, Optional<Bytes> last) {}

    /// @param state a state in which strays may be deleted
    StrayPass(Replica replica, PartitionState state, long sliceBytes) {
        this.replica = replica;
        this.state = state;
        this.sliceBytes = sliceBytes;
        StrayEntries.ofForeignTables(state.range())
                .forEach(range -> places.add(new Place(range, Optional.empty())));
        StrayEntries.ofForeignCollections(state.range())
                .forEach(range -> places.add(new Place(range, Optional.empty())));
        StrayEntries.BY_TIME.forEach(this::addDroppedTables);
        for (KeyRange range : StrayEntries.ofSharedTables(state.range())) {
            Bytes last = StoreKeys.last(replica.store(), range).orElse(range.start());
            places.add(new Place(range, Optional.of(last)));
        }
    }

    /// Adds the records in a space that belong to dropped tables. They remain after a merge in
    /// which only one side had dropped the table.
    private void addDroppedTables(Space space) {
        KeyRange rest = state.droppedKeyspaces().isEmpty() ? null : space.all();
        while (rest != null) {
            Optional<Bytes> next = StoreKeys.first(replica.store(), rest);
            if (next.isEmpty()) {
                return;
            }
            KeyspaceId table = GlobalKey.keyspaceOf(Space.inner(next.get()));
            KeyRange records = space.range(GlobalKey.keyspaceRange(table));
            if (state.isDropped(table) && state.overlaps(table)) {
                places.add(new Place(records, Optional.empty()));
            }
            rest = rest.intersection(new KeyRange(Objects.requireNonNull(records.end()), null));
        }
    }

    boolean isFor(Replica running, PartitionState now) {
        return replica == running && state.descriptor().equals(now.descriptor());
    }

    /// Cleans the next slice, or marks the store as clean.
    ///
    /// @return whether another step can follow at once
    boolean step(BackgroundPacer.Task task, Compactor compactor) {
        if (uncompacted.isEmpty() && places.isEmpty()) {
            return write(List.of(StrayEntries.cleaned(state.descriptor())));
        }
        KeyRange slice = places.isEmpty() ? uncompacted.removeFirst() : deleteSlice(task);
        if (slice == null) {
            return false;
        }
        // Compact even if this step deleted nothing: an earlier pass may have deleted the records
        // and crashed before it freed their space.
        boolean isCompact =
                replica.store().storedBytes(slice) < COMPACTED_BYTES_MIN
                        || compactor.compact(replica.partition(), slice);
        if (!isCompact) {
            uncompacted.addLast(slice);
        }
        return isCompact || !places.isEmpty();
    }

    /// @return the slice; null if the partition has changed, or the node is stopping
    private @Nullable KeyRange deleteSlice(BackgroundPacer.Task task) {
        Place place = places.getFirst();
        if (place.last.isEmpty()) {
            boolean isDeleted =
                    StoreKeys.first(replica.store(), place.range).isEmpty()
                            || write(List.of(RangeData.deletion(place.range)));
            return isDeleted ? places.removeFirst().range : null;
        }
        KeyRange rest = place.range;
        for (long bytes = 0; bytes < sliceBytes; ) {
            Batch batch = new Batch(place.last.get());
            replica.store().scan(rest, Direction.FORWARD, Tier.BULK, batch);
            if (!write(batch.deletions) || !task.pause()) {
                return null;
            }
            if (batch.next == null) {
                return places.removeFirst().range;
            }
            rest = new KeyRange(batch.next, rest.end());
            bytes += batch.bytes;
        }
        places.removeFirst();
        places.addFirst(new Place(rest, place.last));
        return new KeyRange(place.range.start(), rest.start());
    }

    private boolean write(List<Mutation> mutations) {
        return replica.removeStrays(mutations, state.descriptor());
    }

    private final class Batch implements StoreReader.BorrowingVisitor {
        private final Bytes last;
        private final List<Mutation> deletions = new ArrayList<>();
        private long bytes;

        /// The key at which the next batch starts, if there is one.
        private @Nullable Bytes next;

        Batch(Bytes last) {
            this.last = last;
        }

        @Override
        public boolean visit(Bytes key, Bytes value) {
            if (key.compareTo(last) > 0) {
                return false;
            }
            if (bytes >= BATCH_BYTES_MAX || deletions.size() >= KEYS_PER_WRITE_MAX) {
                next = key;
                return false;
            }
            bytes += key.length() + value.length();
            if (!StrayEntries.isOf(state.range(), key) && !ChangeRecord.isOf(state.range(), key)) {
                deletions.add(new Mutation.Delete(key));
            }
            return true;
        }
    }
}
