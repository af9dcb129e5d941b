package io.kvasir.chaos.cluster;

/// One attempt of a node to copy a partition, as its log reports it.
///
/// @param endedNanos when it was installed, failed or superseded; `begunNanos` while it runs
/// @param removed whether the receiver has removed the replica since
public record SnapshotPull(
        String receiver,
        long partition,
        String source,
        long begunNanos,
        long endedNanos,
        State state,
        boolean removed) {
    public enum State {
        RUNNING,
        INSTALLED,
        FAILED
    }

    SnapshotPull ended(State outcome, long nowNanos) {
        return state == State.RUNNING
                ? new SnapshotPull(
                        receiver, partition, source, begunNanos, nowNanos, outcome, removed)
                : this;
    }

    SnapshotPull withSource(String name) {
        return new SnapshotPull(receiver, partition, name, begunNanos, endedNanos, state, removed);
    }

    SnapshotPull withReplicaRemoved() {
        return new SnapshotPull(
                receiver, partition, source, begunNanos, endedNanos, state, /* removed= */ true);
    }
}
