package io.kvasir.node.assignment;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.TableRules;
import java.util.List;

/// An idempotent step towards the desired state.
public sealed interface Action {
    /// Starts a replica of a group that still has its initial members, configured with all of them.
    ///
    /// @param leads whether it should be the first leader
    record StartInitial(Partition partition, boolean leads) implements Action {}

    /// Starts a replica that waits for its leader to add it.
    record Join(Partition partition) implements Action {}

    /// Stops a replica and deletes its data.
    record Remove(PartitionId partition) implements Action {}

    /// Adds or removes one member.
    record ChangeMembers(PartitionId partition, List<ReplicaId> members) implements Action {
        public ChangeMembers {
            members = List.copyOf(members);
        }
    }

    record TransferLeadership(PartitionId partition, ReplicaId to) implements Action {}

    /// Splits a partition that this node leads.
    record Split(PartitionId partition, SplitCommand command) implements Action {}

    /// Merges the right neighbour into a partition that this node leads.
    record Merge(PartitionId partition, MergeCommand command) implements Action {}

    /// Aborts a merge permanently.
    record AbandonMerge(PartitionId partition, MergeCommand command) implements Action {}

    /// Unseals a partition whose merge was aborted.
    record Unseal(PartitionId partition, Merging.Sealed seal) implements Action {}

    record DropKeyspaces(PartitionId partition, List<KeyspaceId> keyspaces) implements Action {
        public DropKeyspaces {
            keyspaces = List.copyOf(keyspaces);
        }
    }

    /// Applies a table's rules.
    record SetRules(PartitionId partition, KeyspaceId keyspace, TableRules rules)
            implements Action {}
}
