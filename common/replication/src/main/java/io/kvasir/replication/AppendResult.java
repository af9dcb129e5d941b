package io.kvasir.replication;

/// The result of an append. Every failure is one of these values, never an exception.
public sealed interface AppendResult {
    /// Committed on a majority and applied to the local state machine.
    record Committed(LogPosition position, Outcome outcome) implements AppendResult {}

    /// The entry had no effect and never will.
    record Rejected(String reason) implements AppendResult {}

    /// Leadership was lost, or the wait timed out, with the entry in the local log. It may still be
    /// committed.
    record Unknown(String reason) implements AppendResult {}
}
