package io.kvasir.node.assignment;

import io.kvasir.node.partition.PartitionState;
import io.kvasir.replication.ReplicaStatus;
import java.util.Optional;

/// The actual state of one replica on this node.
///
/// @param status empty if the replica is on disk but not running
public record ActualReplica(PartitionState state, Optional<ReplicaStatus> status) {}
