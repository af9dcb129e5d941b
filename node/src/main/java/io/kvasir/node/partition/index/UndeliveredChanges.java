package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.stream.ChangeLogReader;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A search of one side of a merge for the first change that each global index has not received.
///
/// A merge interleaves two change logs of the table that its boundary cuts, and each index keeps
/// one position in the result. The later of the two stored positions would skip changes. The
/// earlier one is safe, but an idle partition's position is as old as its last write. The index
/// would then receive again all that the other side's stream retains, and the table's writes would
/// be throttled meanwhile. So the merged position is that of the first change that either side
/// really has yet to deliver. Delivered changes after it are sent twice, which changes no entry.
///
/// Example: the left side has delivered up to 12:00:00 and has one more change, at 12:00:01. The
/// right side's position is yesterday, and no change follows it. The index resumes at 12:00:01.
public final class UndeliveredChanges {
    private final PartitionState side;
    private final Optional<KeyspaceId> table;

    /// The stored position of each index whose first undelivered change has not been found.
    private final SequencedMap<KeyspaceId, Bytes> searched = new LinkedHashMap<>();

    private final SequencedMap<KeyspaceId, Bytes> found = new LinkedHashMap<>();

    /// @param boundary the first key of the right partition
    public UndeliveredChanges(PartitionState side, Bytes boundary) {
        this.side = side;
        this.table = KeyRanges.sharedTables(new KeyRange(boundary, null)).stream().findFirst();
        table.stream()
                .flatMap(cut -> IndexFeeds.progress(side, cut).stream())
                .forEach(feed -> searched.put(feed.index(), feed.changes()));
    }

    /// Whether this side feeds an index of a table that the boundary cuts.
    public boolean hasIndexes() {
        return !searched.isEmpty() || !found.isEmpty();
    }

    /// Examines a change record of any table. Records must be added in key order.
    public void add(Bytes key, Bytes value) {
        add(key, value, _ -> true);
    }

    private void add(Bytes key, Bytes value, Predicate<KeyspaceId> indexes) {
        Bytes item = ChangeRecord.globalKey(key);
        if (searched.isEmpty()
                || !table.equals(Optional.of(GlobalKey.keyspaceOf(item)))
                || !side.range().contains(item)) {
            return;
        }
        Bytes position = ChangeRecord.position(key);
        for (ChangeRecord.IndexChange change : ChangeRecord.decode(key, value).indexChanges()) {
            Bytes stored = searched.get(change.index());
            if (stored != null && stored.compareTo(position) <= 0 && indexes.test(change.index())) {
                searched.remove(change.index());
                found.put(change.index(), position);
            }
        }
    }

    /// Examines the records in this side's own store. Blocks on disk I/O.
    ///
    /// Each index has its own scan, because gigabytes of records can lie between the position of
    /// one that lags and one that does not, and the neighbour is sealed meanwhile.
    public void addAll(StoreReader store) {
        new LinkedHashMap<>(searched).forEach((index, from) -> search(store, index, from));
    }

    private void search(StoreReader store, KeyspaceId index, Bytes from) {
        new ChangeLogReader(store, table.orElseThrow(), side.hybridTime())
                .scan(
                        from,
                        Tier.ONCE,
                        (key, value) -> {
                            // Examine the record only for this index. For another index it need not
                            // be the first undelivered change, because that may lie before `from`.
                            add(key, value, index::equals);
                            return searched.containsKey(index);
                        });
    }

    /// Returns the position at which each index resumes after the merge. It is at most the version
    /// up to which the left side was searched, because that side is still being written.
    public static Map<KeyspaceId, Bytes> resumePositions(
            UndeliveredChanges left, UndeliveredChanges right) {
        Bytes present = ChangeRecord.position(left.side.hybridTime());
        SequencedMap<KeyspaceId, Bytes> positions = new LinkedHashMap<>();
        for (UndeliveredChanges each : List.of(left, right)) {
            Stream.concat(each.searched.keySet().stream(), each.found.keySet().stream())
                    .forEach(index -> positions.putIfAbsent(index, present));
            each.found.forEach((index, first) ->
                    positions.merge(index, first, (a, b) -> a.compareTo(b) < 0 ? a : b));
        }
        return positions;
    }
}
