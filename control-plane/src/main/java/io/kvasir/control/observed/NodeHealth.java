package io.kvasir.control.observed;

/// A node's liveness, judged by the leader from heartbeats.
public enum NodeHealth {
    /// A heartbeat arrived within the timeout.
    ALIVE,
    /// No heartbeat yet, but this leader is too new to judge.
    UNKNOWN,
    /// No heartbeat within the timeout.
    DEAD
}
