package io.kvasir.node.partition.stream;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.StoreReader.Visitor;
import java.util.Optional;

/// The reader of a table's [ChangeRecord]s in one partition, for index feeds, streams, backups,
/// global tables and retention.
///
/// Each of these consumers keeps a position, and assumes that no change of the partition will ever
/// be written before it. That holds only up to the partition's version. The store can hold later
/// records: a merge copies those of its neighbour, whose clock may be ahead, and they stay for a
/// while if the merge is abandoned. A consumer that moved its position over them would skip the
/// partition's next writes. This reader therefore never visits a record above `version`.
///
/// Records up to that version can still belong to other partitions, after a split or during a
/// merge. A consumer may move over those, but must check the item's key before it uses one.
///
/// Example: a partition is at version 100 and has copied a record with version 190 from its
/// neighbour. A read ends at 100, so the next read finds the partition's write at 101.
///
/// @param version the partition's version in a state that the store has reached, or a lower one
public record ChangeLogReader(StoreReader store, KeyspaceId table, long version) {
    /// Returns a reader that also ends at `last`, inclusive.
    public ChangeLogReader upTo(long last) {
        return new ChangeLogReader(store, table, Math.min(version, last));
    }

    /// Visits the records at and after a position, oldest first.
    public ScanEnd scan(Bytes from, Tier tier, Visitor visitor) {
        return scan(from, Direction.FORWARD, tier, visitor);
    }

    /// Visits the records at and after a position.
    public ScanEnd scan(Bytes from, Direction direction, Tier tier, Visitor visitor) {
        Bytes end = ChangeRecord.position(version + 1);
        if (version < 0 || from.compareTo(end) >= 0) {
            return ScanEnd.COMPLETE;
        }
        Bytes prefix = ChangeRecord.ofTable(table).start();
        KeyRange range = new KeyRange(prefix.concat(from), prefix.concat(end));
        return store.scan(range, direction, tier, visitor);
    }

    /// Returns the version of the oldest record at or after a position. Blocks on disk I/O.
    public Optional<Long> firstVersion(Bytes from) {
        return outermostVersion(from, Direction.FORWARD, Tier.DISK);
    }

    /// Returns the version of the newest record at or after a position. Blocks on disk I/O.
    public Optional<Long> lastVersion(Bytes from) {
        return outermostVersion(from, Direction.BACKWARD, Tier.ONCE);
    }

    private Optional<Long> outermostVersion(Bytes from, Direction direction, Tier tier) {
        long[] found = {-1};
        scan(
                from,
                direction,
                tier,
                (key, _) -> {
                    found[0] = ChangeRecord.version(key);
                    return false;
                });
        return found[0] < 0 ? Optional.empty() : Optional.of(found[0]);
    }
}
