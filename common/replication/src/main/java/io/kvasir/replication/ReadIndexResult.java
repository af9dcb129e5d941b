package io.kvasir.replication;

/// The result of a read barrier (ReadIndex).
public sealed interface ReadIndexResult {
    /// This replica was the leader at some moment after the call, and has applied everything
    /// committed by then.
    record Passed(long appliedIndex) implements ReadIndexResult {}

    /// Leadership could not be confirmed: read elsewhere.
    record Failed(String reason) implements ReadIndexResult {}
}
