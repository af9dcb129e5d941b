package io.kvasir.model.cluster;

import io.kvasir.model.error.InvalidArgumentException;

/// A cluster feature version: an increasing number for the formats and RPCs that a build supports.
/// A cluster's level is the highest that all its nodes and control planes support. Nothing newer is
/// stored or sent, so builds can be mixed during a rolling upgrade. It never decreases.
public record Level(int value) implements Comparable<Level> {
    /// The level of the first release, which reports no level.
    public static final Level FIRST = new Level(1);

    /// Clusters have an identity.
    public static final Level CLUSTER_IDENTITY = new Level(2);

    /// Partitions apply table rules, which enables TTL.
    public static final Level TABLE_RULES = new Level(3);

    /// Partitions count the items of their tables.
    public static final Level TABLE_COUNTS = new Level(4);

    /// Logs record the versions of deletions.
    public static final Level DATED_DELETES = TABLE_COUNTS;

    /// Tables have secondary indexes.
    public static final Level INDEXES = new Level(5);

    /// Tables have change streams, and logs accept larger entries.
    public static final Level STREAMS = INDEXES;

    /// Removed replicas leave their Raft term and log position, so they can be added again safely.
    public static final Level TOMBSTONES = new Level(6);

    /// Tables have warm throughput, auto scaling, Contributor Insights and a history of settings.
    public static final Level THROUGHPUT_SETTINGS = TOMBSTONES;

    /// Streams have tags.
    public static final Level STREAM_TAGS = TOMBSTONES;

    /// Tables and streams have resource policies.
    public static final Level RESOURCE_POLICIES = TOMBSTONES;

    /// Tables have a change log, which backups and point-in-time recovery read.
    public static final Level CHANGE_LOG = new Level(7);

    /// Tables have replicas in other regions.
    public static final Level GLOBAL_TABLES = CHANGE_LOG;

    /// Transactions commit together with the actions in their record's partition, and their steps
    /// share calls.
    public static final Level COMMIT_STEP = CHANGE_LOG;

    /// Control planes record when the shared settings of global tables were changed.
    public static final Level SETTING_TIMES = new Level(8);

    /// Tables record their highest warm throughput.
    public static final Level WARM_PEAKS = SETTING_TIMES;

    /// The tombstones of global tables record when TTL deleted their items.
    public static final Level DATED_TTL_TOMBSTONES = SETTING_TIMES;

    /// Tables have vector indexes.
    public static final Level VECTOR_INDEXES = SETTING_TIMES;

    /// Partitions backfill local indexes, so a table whose rules never reached them is repaired.
    public static final Level RULES_REPAIR = new Level(9);

    /// Partitions record their scrubs.
    public static final Level SCRUBS = RULES_REPAIR;

    /// Control planes follow voters that their settings lack. Only their builds need this level.
    public static final Level VOTER_CHANGES = RULES_REPAIR;

    /// The control plane stores nodes' maintenance and a raised replication factor.
    public static final Level MAINTENANCE = RULES_REPAIR;

    /// Replicas grant leases to their leaders.
    public static final Level LEADER_LEASES = RULES_REPAIR;

    /// Routers run jobs that put or delete items in bulk.
    public static final Level BULK_JOBS = new Level(10);

    /// Idle tables share the leases and cuts of point-in-time recovery and of replication.
    public static final Level IDLE_TABLES = BULK_JOBS;

    /// Heartbeats report only the tables that have changed.
    public static final Level HEARTBEAT_DELTAS = BULK_JOBS;

    /// Partitions delete the rules and drop markers of tables outside their range.
    public static final Level PRUNED_TABLES = BULK_JOBS;

    /// The control plane stores users and shared settings.
    public static final Level CLUSTER_CONFIG = BULK_JOBS;

    /// The machines of `kvasir start` can change their addresses.
    public static final Level MOVING_MACHINES = new Level(11);

    /// The control plane stores named secrets for routers, such as the key of the archive.
    public static final Level CLUSTER_SECRETS = MOVING_MACHINES;

    /// The member list holds a join secret, which the removal of a machine revokes.
    public static final Level JOIN_SECRET = MOVING_MACHINES;

    /// The cluster holds a backup schedule, and routers run its jobs.
    public static final Level BACKUP_SCHEDULES = MOVING_MACHINES;

    /// A join token has a creator, and ends with it.
    public static final Level TOKEN_CREATORS = MOVING_MACHINES;

    /// Policies can name the actions that set up backups and link regions.
    public static final Level SETUP_ACTIONS = MOVING_MACHINES;

    /// The cluster stores what it needs to notice that its disks went back in time.
    public static final Level REVERTED_DISKS = new Level(12);

    /// The entries of global indexes hold their items' TTL attribute, even if it is not projected.
    public static final Level INDEXED_TTL = REVERTED_DISKS;

    /// Token records hold the capacity that their writes have consumed in indexes.
    public static final Level TOKEN_COSTS = REVERTED_DISKS;

    /// The backup setup can hold certificate authorities for its store.
    public static final Level STORE_AUTHORITIES = REVERTED_DISKS;

    /// The level of the previous release. Below it, a cluster opens its data and repairs its
    /// replicas, but evaluates no request. So only replays need to check for a level up to this
    /// one.
    public static final Level MINIMUM = new Level(11);

    /// The release that has introduced [#MINIMUM].
    public static final String MINIMUM_RELEASE = "0.6.0";

    /// The level that this build supports.
    public static final Level OF_BUILD = REVERTED_DISKS;

    public Level {
        if (value < 1) {
            throw new InvalidArgumentException("cluster level " + value + " must be at least 1");
        }
    }

    /// Decodes a wire value, where 0 denotes a build that predates levels.
    public static Level ofWire(int value) {
        return value == 0 ? FIRST : new Level(value);
    }

    /// Whether the features introduced with `needed` may be used.
    public boolean has(Level needed) {
        return value >= needed.value;
    }

    /// The reason why a cluster at this level rejects a request.
    public String belowMinimum() {
        return "the cluster is at level %s, and serves no requests until all its servers run this release and it has reached level %s; see `kvasir cluster health`"
                .formatted(this, MINIMUM);
    }

    @Override
    public int compareTo(Level other) {
        return Integer.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Integer.toString(value);
    }
}
