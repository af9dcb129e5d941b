package io.kvasir.control.state;

/// The life-cycle stage of a partition's Raft group. It only advances.
public enum Formation {
    /// No leader has reported the formed group yet, so it must not be changed.
    PENDING,

    /// Formed, and still has its initial members. One that never created its replica, because it
    /// was down, creates it as a voting initial member: it has made no promise that it could have
    /// forgotten.
    FOUNDERS,

    /// Its members or range have changed, or it came from a split. A missing replica starts as a
    /// non-member, because it may have been a member before and lost its vote.
    CHANGED;

    /// Whether a missing replica starts with all the partition's replicas as its configuration.
    public boolean startsInitialMembers() {
        return this != CHANGED;
    }
}
