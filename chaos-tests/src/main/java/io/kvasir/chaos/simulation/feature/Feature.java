package io.kvasir.chaos.simulation.feature;

/// An optional feature of a simulated table, or of its workload.
public enum Feature {
    /// Two global secondary indexes and a vector index, each of which may be added later.
    GLOBAL_INDEXES,
    LOCAL_INDEX,
    STREAM,
    TTL,
    TRANSACTIONS,
    /// Point-in-time recovery.
    RECOVERY,
    /// Most reads are queries and scans.
    PAGES,
    /// In each round, only a narrow range of keys is written, so that most partitions are idle.
    SKEWED_KEYS
}
