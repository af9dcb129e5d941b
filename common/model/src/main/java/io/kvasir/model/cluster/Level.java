package io.kvasir.model.cluster;

import io.kvasir.model.error.InvalidArgumentException;

/// A cluster feature version: an increasing number for the formats and RPCs that a build supports.
/// A cluster's level is the highest that all its nodes and control planes support. Nothing newer is
/// stored or sent, so builds can be mixed during a rolling upgrade. It never decreases.
public record Level(int value) implements Comparable<Level> {
    /// The level of the first release, which reports no level.
    public static final Level FIRST = new Level(1);

    /// The control plane stores users and shared settings. The replay of a recovery depends on it.
    public static final Level CLUSTER_CONFIG = new Level(10);

    /// The cluster stores what it needs to notice that its disks went back in time.
    public static final Level REVERTED_DISKS = new Level(12);

    /// The entries of global indexes hold their items' TTL attribute, even if it is not projected.
    public static final Level INDEXED_TTL = REVERTED_DISKS;

    /// A stream's trim point records how many changes the last trimmed version had.
    public static final Level COUNTED_TRIMS = REVERTED_DISKS;

    /// Token records hold the capacity that their writes have consumed in indexes.
    public static final Level TOKEN_COSTS = REVERTED_DISKS;

    /// The backup setup can hold certificate authorities for its store.
    public static final Level STORE_AUTHORITIES = REVERTED_DISKS;

    /// Routers seal the unencrypted objects of encrypted archives.
    public static final Level SEALED_ARCHIVES = REVERTED_DISKS;

    /// The registry stores the creator of the join secret, and the context of creators' requests.
    public static final Level CREATOR_CONTEXTS = REVERTED_DISKS;

    /// An import can check each object against its caller's policies.
    public static final Level IMPORT_OWNERS = REVERTED_DISKS;

    /// The links to other regions store the names of those that were unlinked by force.
    public static final Level LOCKED_OUT_REGIONS = REVERTED_DISKS;

    /// A copy only reads its original's archive, and its setup can name tables and a time.
    public static final Level READ_ONLY_COPIES = REVERTED_DISKS;

    /// The operations of a write request can have deadlines of their own.
    public static final Level WRITE_DEADLINES = REVERTED_DISKS;

    /// Table rules list the running bulk updates, which mark their items. Bulk jobs can use
    /// indexes.
    public static final Level BULK_UPDATES = REVERTED_DISKS;

    /// A strong read can carry the vote of the machine that forwards it.
    public static final Level READ_VOTES = REVERTED_DISKS;

    /// Partitions track the last write of each key while a rewind runs.
    public static final Level REWINDS = REVERTED_DISKS;

    /// The level of the previous release. Below it, a cluster opens its data and repairs its
    /// replicas, but evaluates no request. So only replays need to check for a level up to this
    /// one. After a release, raise it to that release's level, and delete the checks up to there.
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
