package io.kvasir.control.observed;

import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;

/// A seal that stops a partition from serving so that it can merge into its left neighbour.
///
/// @param intoEpoch the neighbour's epoch before the merge; under a later one, the merge has
///   happened or never will
public record Seal(PartitionId into, Epoch intoEpoch) {}
