package io.kvasir.chaos.simulation.feature;

/// An optional fault of a run. Partitions split and merge in every run.
enum SimulatedFault {
    CRASHES,
    /// A node is cut off from the others.
    ISOLATION,
    ELECTIONS,
    /// Routers' messages are lost, or delayed by seconds.
    LOST_MESSAGES,
    DYING_ROUTERS,
    /// Requests are throttled, and locks linger after a commit.
    THROTTLING,
    /// The updates of global indexes are lost, late and duplicated.
    FAULTY_FEEDS,
    /// A machine's clock is off by a day, which the cluster time must mask.
    WRONG_MACHINE_CLOCK,
    /// The cluster time of one node or of all steps ahead or back, and versions follow it.
    WRONG_CLUSTER_TIME,
    /// No stored data is in memory, and reads wait for the disk.
    COLD_DISKS,
    /// A merge takes long enough for writes, checkpoints and other faults to fall into it.
    SLOW_MERGES,
    /// The leftovers of a split are usually still there when partitions merge.
    RARE_SWEEPS,
    /// Hours pass between rounds, so that streams and change logs are trimmed.
    IDLE_HOURS,
    /// A node applies its entries late. As a leader, it then has many in flight. As a follower, it
    /// serves reads from before a split.
    SLOW_APPLIES,
    /// The feeds of global indexes end their batches after a few records, also within a
    /// transaction.
    SMALL_BATCHES
}
