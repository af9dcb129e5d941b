package io.kvasir.control.state;

/// The life-cycle stage of a partition's Raft group. It only advances.
public enum Formation {
    /// No leader has reported the formed group yet, so it must not be changed.
    PENDING,

    /// The group has formed, and still has its initial members. An initial member that was down,
    /// and so never created its replica, creates it as a voter. That is safe because it has never
    /// voted or acknowledged an entry, so it cannot have forgotten either.
    FOUNDERS,

    /// Its members or range have changed, or it came from a split. A missing replica starts as a
    /// non-member, because it may have been a member before and lost its vote.
    CHANGED;

    /// Whether a missing replica starts with all the partition's replicas as its configuration.
    public boolean startsInitialMembers() {
        return this != CHANGED;
    }
}
