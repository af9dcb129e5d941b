package io.kvasir.control.observed;

/// The load on all replicas of a partition, in capacity units per second.
///
/// @param busiestFollower the follower that serves the most reads
/// @param readUnits the sum over all replicas
public record PartitionLoad(ReplicaLoad leader, ReplicaLoad busiestFollower, double readUnits) {
    public static final PartitionLoad NONE = of(ReplicaLoad.NONE);

    public static PartitionLoad of(ReplicaLoad leader) {
        return new PartitionLoad(leader, ReplicaLoad.NONE, leader.readUnits());
    }

    public PartitionLoad withFollower(ReplicaLoad follower) {
        return new PartitionLoad(
                leader,
                follower.readUnits() > busiestFollower.readUnits() ? follower : busiestFollower,
                readUnits + follower.readUnits());
    }

    public double writeUnits() {
        return leader.writeUnits();
    }

    /// Whether the leader serves enough reads for its sample of keys to represent the reads of all
    /// replicas.
    public boolean isSampledByLeader() {
        return leader.readUnits() >= Math.max(writeUnits(), busiestFollower.readUnits() / 4);
    }

    /// The read load that a transfer of the leadership would take off the leader. That is not all
    /// of its reads, because afterwards it serves as many as a follower does.
    public double leadershipReadUnits() {
        return Math.max(0, leader.readUnits() - busiestFollower.readUnits());
    }
}
