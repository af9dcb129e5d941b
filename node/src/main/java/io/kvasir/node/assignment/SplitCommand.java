package io.kvasir.node.assignment;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import java.util.Optional;

/// A command to move the keys from a split key onwards into a new partition.
///
/// @param epoch the partition's epoch before the split; in a later epoch the split has happened
/// @param at the child's first key; empty lets the leader choose
/// @param byLoad whether the leader halves the load rather than the stored bytes
public record SplitCommand(PartitionId child, Epoch epoch, Optional<Bytes> at, boolean byLoad) {}
