package io.kvasir.model.table;

/// The names of the tables in which Kvasir keeps its own state.
public final class SystemTableNames {
    /// Wildcards in access policies allow no table whose name has this prefix.
    public static final String PREFIX = "kvasir.";

    /// Backups, restores, transfers and replication links.
    public static final TableName JOBS = new TableName(PREFIX + "jobs");

    /// The leases, checkpoints and dead letters of consumer groups.
    public static final TableName GROUPS = new TableName(PREFIX + "groups");

    private SystemTableNames() {}

    public static boolean contains(String name) {
        return name.equals(JOBS.value()) || name.equals(GROUPS.value());
    }
}
