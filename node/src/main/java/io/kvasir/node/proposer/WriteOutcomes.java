package io.kvasir.node.proposer;

import io.kvasir.node.partition.command.WriteOutcome;
import java.util.List;

/// The outcomes of one request's writes, in request order.
///
/// @param appliedIndex the highest log index among their entries; 0 if none was applied
/// @param replicationNanos the time from the proposal of its last entry to the result
public record WriteOutcomes(List<WriteOutcome> outcomes, long appliedIndex, long replicationNanos) {
    public WriteOutcomes {
        outcomes = List.copyOf(outcomes);
    }
}
