package io.kvasir.node.assignment;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.TableRules;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// The desired state of one replica on this node, as assigned by the control plane.
///
/// @param bootstrap whether the group has only ever had its initial members; if so, a missing
///   replica starts with the partition's replicas as its members, otherwise with none
/// @param preferredLeader the node that should lead once it has caught up
/// @param members the desired membership; empty if unspecified
/// @param droppedKeyspaces the keyspaces whose items must be removed
/// @param split the split to perform
/// @param origin the split that created the partition
/// @param merge the merge with the right neighbour to perform
/// @param unseal the seal of an aborted merge, to be lifted if present
/// @param released whether the group's leader confirms that this node is no longer a member
/// @param rules the table rules to apply
public record Desired(
        Partition partition,
        boolean bootstrap,
        Optional<NodeId> preferredLeader,
        List<ReplicaId> members,
        List<KeyspaceId> droppedKeyspaces,
        Optional<SplitCommand> split,
        Optional<Origin> origin,
        Optional<MergeCommand> merge,
        Optional<Merging.Sealed> unseal,
        boolean released,
        SequencedMap<KeyspaceId, TableRules> rules) {
    public Desired {
        rules = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(rules));
        members = List.copyOf(members);
        droppedKeyspaces = List.copyOf(droppedKeyspaces);
    }
}
