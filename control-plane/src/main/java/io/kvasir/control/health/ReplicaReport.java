package io.kvasir.control.health;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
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
/// @param droppedKeyspaces keyspaces whose items are gone from the applied state
/// @param range the key range held under this epoch
/// @param seal the merge that the replica is sealed for
/// @param rules leader only: for all tables that have rules
/// @param changeBytes size of the change log, in addition to `storedBytes`
/// @param openShards leader only: the most open shards of any stream in the partition
/// @param sizes leader only, if the partition counts items: table sizes by keyspace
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
        List<KeyspaceId> droppedKeyspaces,
        KeyRange range,
        ReplicaLoad load,
        Optional<Seal> seal,
        List<RulesReport> rules,
        Optional<Map<Integer, TableSize>> sizes,
        long changeBytes,
        int openShards) {
    private static final long UNAPPLIED_MAX = 256;

    public ReplicaReport {
        rules = List.copyOf(rules);
        members = List.copyOf(members);
        caughtUp = List.copyOf(caughtUp);
        droppedKeyspaces = List.copyOf(droppedKeyspaces);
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
