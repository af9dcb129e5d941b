package io.kvasir.model.table.managed;

/// A region of a strongly consistent global table. All its regions share one table on a stretched
/// cluster.
///
/// @param recovery whether point-in-time recovery was requested in this region
/// @param deletionProtection whether the removal of this replica is rejected
public record StrongReplica(
        String region, Role role, boolean recovery, boolean deletionProtection) {
    public StrongReplica(String region, Role role) {
        this(region, role, false, false);
    }

    public enum Role {
        /// The region in which the table was made global.
        HOME,
        /// A region that was added.
        REPLICA,
        /// A region that is listed as a witness. It stores all items too.
        WITNESS
    }
}
