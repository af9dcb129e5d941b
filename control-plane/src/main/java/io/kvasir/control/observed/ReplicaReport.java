package io.kvasir.control.observed;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.TableSize;
import io.kvasir.replication.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The state of one replica, as reported by its node.
///
/// @param members leader only: the group's committed configuration
/// @param caughtUp leader only: the followers close to the commit index
/// @param range the key range held under this epoch
/// @param seal the merge that the replica is sealed for
/// @param changeBytes size of the change log, in addition to `storedBytes`
/// @param openShards leader only: the most open shards of any stream in the partition
/// @param counted leader only: the partition counts items
public record ReplicaReport(
        PartitionId partition,
        Epoch epoch,
        ReplicaStatus.Role role,
        long term,
        long appliedIndex,
        long commitIndex,
        long storedBytes,
        List<ReplicaId> members,
        List<ReplicaId> caughtUp,
        KeyRange range,
        ReplicaLoad load,
        Optional<Seal> seal,
        ReportedTables tables,
        boolean counted,
        long changeBytes,
        int openShards) {
    private static final long UNAPPLIED_MAX = 256;

    public ReplicaReport {
        members = List.copyOf(members);
        caughtUp = List.copyOf(caughtUp);
    }

    /// The table sizes by keyspace, if it reports them.
    public Optional<Map<Integer, TableSize>> sizes() {
        return counted ? Optional.of(tables.sizes()) : Optional.empty();
    }

    /// The disk space that the replica uses, and that a new replica would need.
    public long diskBytes() {
        return storedBytes + changeBytes;
    }

    /// Whether much of its log is still to be applied, as after a crash.
    public boolean isReplaying() {
        return commitIndex - appliedIndex > UNAPPLIED_MAX;
    }

    public boolean isLeader() {
        return role == ReplicaStatus.Role.LEADER;
    }
}
