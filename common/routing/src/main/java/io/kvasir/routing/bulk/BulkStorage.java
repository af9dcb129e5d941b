package io.kvasir.routing.bulk;

import io.grpc.Deadline;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.RewindFence;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Bulk access to a table by ranges of global keys, whatever the table's state and outside its
/// throughput limits. A range must lie within one table.
///
/// Calls block, follow splits, merges and leader changes, retry until their deadline, and then
/// throw a `RequestFailedException`. A failed write may have been applied in part, whatever the
/// error code. All calls are safe to repeat.
public interface BulkStorage {
    /// Cuts the change log, waiting for the transactions that hold locks in the range. Every write
    /// acknowledged before the call has a commit version up to the highest `present`.
    ///
    /// @param closedMin a lower bound for each `closed`, at most a minute ahead; 0 for none
    /// @param rulesVersionMin waits until the partitions have applied this version of the table's
    ///   rules; with 0, only until they have a log
    /// @return cuts that tile the range, in key order
    List<Cut> cut(KeyRange range, long closedMin, long rulesVersionMin, Deadline deadline);

    /// Like [#cut], and stores the closed version in each partition as a [marker][Markers] of the
    /// table. Needs cluster level 12.
    ///
    /// @param confirmed an archived marker that all partitions know; 0 for none
    List<Cut> mark(KeyRange range, long version, long confirmed, Deadline deadline);

    /// Cuts the logs of many tables with one entry in each partition. Never fails.
    ///
    /// @param positions a log position for each table
    /// @param areMarkers whether to leave out a table if a partition does not know its position as
    ///   a marker
    /// @return the tables without a change after their positions, each with the version up to which
    ///   none can commit any more. Tables that are locked, trimmed, not writable or unavailable are
    ///   left out.
    Map<KeyspaceId, Long> cutIdle(
            Map<KeyspaceId, Long> positions, boolean areMarkers, Deadline deadline);

    /// Waits for a change after any of the positions, with one request to each partition. Never
    /// fails.
    ///
    /// @return some of the tables that have changed, or are trimmed, not writable or unavailable
    Set<KeyspaceId> awaitChanges(
            Map<KeyspaceId, Long> positions, Duration waitMax, Deadline deadline);

    /// Reads about 1 MB of the log from the partition that holds the start of the range. Fails with
    /// `TRIMMED` if the log was trimmed, or was off, at any time after the position.
    LogPage readLog(LogRead read, Deadline deadline);

    /// Reads about 1 MB of items from the start of a range, including expired ones. The read is
    /// strongly consistent but ignores locks, so it can miss a transaction that no cut has closed.
    ///
    /// @param above only records with higher versions are returned
    /// @param tombstones whether to include the deleted keys of a global table
    ScanPage scan(KeyRange range, long above, boolean tombstones, Deadline deadline);

    /// Puts items into a table that is being filled; they get new versions. The caller validates
    /// them. The last record of a key wins, and an item that does not fit an index is left out of
    /// it. Fails with `PRECONDITION_FAILED` once the filling has ended. Nodes delay their response
    /// while clients' requests are slow.
    ///
    /// @return 0 if the nodes have no clients. Otherwise their requests would wait behind a large
    ///   call, and this is the factor by which a small one may grow because of the replicas'
    ///   distance
    int fill(List<ItemRecord> records, Deadline deadline);

    /// Puts or deletes items of a live table, each unless somebody else has written or deleted it
    /// since a rewind's start. Waits for locked items, and yields to clients like [#fill]. Fails
    /// with `PRECONDITION_FAILED` unless the table has been held for a rewind since that start.
    ///
    /// @param records of different keys
    Rewound rewind(RewindFence fence, List<ItemRecord> records, Deadline deadline);

    /// Applies writes of other regions, each unless its key has a later one. Waits for locked
    /// items, for versions more than a second ahead, and for the table's rules to have this
    /// generation.
    ///
    /// @return one outcome for each record
    List<LoadOutcome> replicate(long generation, List<ItemRecord> records, Deadline deadline);
}
