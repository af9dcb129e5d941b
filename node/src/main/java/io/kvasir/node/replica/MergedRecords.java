package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.index.UndeliveredChanges;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The diff between snapshots of a neighbour and the records merged so far, emitted in bounded
/// batches for the partition's log. The first snapshot, taken while the neighbour serves, brings
/// the bulk; the sealed snapshot brings later changes and the remaining records.
public final class MergedRecords {
    /// The limit for a batch of several records. The largest record fills nearly a whole entry.
    static final int PIECE_BYTES_MAX = 256 << 10;

    private final Bytes boundary;
    private final Merging.Sealed seal;
    private final Predicate<Bytes> merged;
    private final List<KeyRange> compared;
    private final StoreReader own;
    private final Consumer<List<Mutation>> pieces;

    /// The key of the last change record emitted, by table.
    private final Map<KeyspaceId, Bytes> lastChanges = new HashMap<>();

    /// @param range the neighbour's key range
    /// @param own the store of the leader that has started the merge
    /// @param pieces receives the batches; one snapshot's must be in `own` before the next begins
    public MergedRecords(
            KeyRange range, Merging.Sealed seal, StoreReader own, Consumer<List<Mutation>> pieces) {
        this.boundary = range.start();
        this.seal = seal;
        this.merged = Merges.merged(range);
        this.compared = Merges.copiedAhead(range);
        this.own = own;
        this.pieces = pieces;
    }

    public Copy nextCopy() {
        return new Copy();
    }

    /// One snapshot of the neighbour's store, received record by record in key order.
    public final class Copy implements StagedSnapshot {
        private final RecordCursor existing = new RecordCursor(own, compared);
        private final SequencedMap<Bytes, Bytes> meta = new TreeMap<>();
        private boolean isSealed;
        private List<Mutation> piece = new ArrayList<>();
        private int bytes;
        private @Nullable UndeliveredChanges undelivered;

        private Copy() {}

        @Override
        public void put(Bytes key, Bytes value) {
            Mutation.Put record = new Mutation.Put(key, value);
            if (isSealed && Space.CHANGE.holds(key)) {
                undelivered().add(key, value);
            }
            if (Merges.isOfPartition(key)) {
                meta.put(key, value);
                isSealed |= record.equals(seal.mutation());
            } else if (compared.stream().anyMatch(place -> place.contains(key))) {
                compare(record);
            } else if (merged.test(key) && (Space.CHANGE.holds(key) ? isNew(key) : isSealed)) {
                add(record, key.length() + value.length());
            }
        }

        private void compare(Mutation.Put record) {
            deleteBefore(record.key());
            Mutation.Put known = existing.peek();
            if (known != null && known.key().equals(record.key())) {
                existing.advance();
            }
            if (!record.equals(known)) {
                add(record, record.key().length() + record.value().length());
            }
        }

        /// @param key null deletes all remaining records
        private void deleteBefore(@Nullable Bytes key) {
            for (Mutation.Put gone = existing.peek();
                    gone != null && (key == null || gone.key().compareTo(key) < 0);
                    gone = existing.peek()) {
                existing.advance();
                add(new Mutation.Delete(gone.key()), gone.key().length());
            }
        }

        /// A change log is append-only. Finding a record in the store is not enough: it may be a
        /// split leftover that other replicas have cleared.
        private boolean isNew(Bytes change) {
            KeyspaceId table = GlobalKey.keyspaceOf(Space.inner(change));
            if (change.compareTo(lastChanges.getOrDefault(table, Bytes.EMPTY)) > 0) {
                lastChanges.put(table, change);
                return true;
            }
            return !(own.head(change, Tier.DISK) instanceof Lookup.Found);
        }

        private void add(Mutation mutation, int more) {
            if (bytes + more > PIECE_BYTES_MAX) {
                give();
            }
            piece.add(mutation);
            bytes += more;
        }

        private void give() {
            if (!piece.isEmpty()) {
                pieces.accept(piece);
                piece = new ArrayList<>();
                bytes = 0;
            }
        }

        /// Emits the last batches, once the snapshot is complete.
        @Override
        public void commit() {
            deleteBefore(null);
            give();
        }

        /// The state of the snapshot's partition.
        public PartitionState state() {
            return Merges.state(meta);
        }

        /// The changes in a sealed snapshot that indexes have yet to receive. The feeds' positions
        /// are known before the first change record, because metadata comes first.
        UndeliveredChanges undelivered() {
            if (undelivered == null) {
                undelivered = new UndeliveredChanges(state(), boundary);
            }
            return undelivered;
        }

        /// Whether the snapshot was sealed for this merge, and is therefore merged in full.
        public boolean isSealed() {
            return isSealed;
        }

        @Override
        public void close() {}
    }
}
