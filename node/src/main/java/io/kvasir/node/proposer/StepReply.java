package io.kvasir.node.proposer;

import io.kvasir.node.partition.command.CommandOutcome;

/// The reply to a transaction or feed step: its outcome, or a `WriteOutcome.Failed`.
///
/// @param appliedIndex the log index of the step's entry; 0 if none was applied
/// @param replicationNanos the time from the proposal of its last entry to the result
public record StepReply(CommandOutcome outcome, long appliedIndex, long replicationNanos) {}
