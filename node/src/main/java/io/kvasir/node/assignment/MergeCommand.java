package io.kvasir.node.assignment;

import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;

/// A command to merge a partition's right neighbour into it.
///
/// @param epoch the partition's epoch before the merge; in a later epoch the merge has either
///   happened or never will
/// @param right the neighbour when the merge was ordered, with its last known leader
/// @param bytesMax the size above which the neighbour is not merged
/// @param abandon whether the merge must be aborted
public record MergeCommand(Epoch epoch, Partition right, long bytesMax, boolean abandon) {}
