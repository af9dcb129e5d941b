package io.kvasir.model;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The safety checks that correctness depends on. Each can be disabled, solely to prove that the
/// tests detect the resulting bug. A system property such as `-Dkvasir.unsafe.read-fence=true`,
/// read once, disables a check, and servers then log a prominent warning.
public enum Safeguard {
    /// A strong read waits until a quorum has confirmed the leader (ReadIndex).
    READ_FENCE,
    /// A leader serves strong reads under its lease only until that ends.
    LEASE_EXPIRY,
    /// The vote that comes with a strong read is enough only if it completes a quorum.
    READ_VOTE_QUORUM,
    /// A log entry takes effect only in the term in which it was evaluated.
    TERM_CHECK,
    /// A log entry takes effect only after the entry that it was evaluated against.
    ORDER_CHECK,
    /// Requests and log entries are valid only under the partition's current epoch.
    EPOCH_CHECK,
    /// A write with a known client request token is not applied again.
    TOKEN_CHECK,
    /// A log entry is synced to disk before it counts as replicated.
    LOG_SYNC,
    /// A follower acknowledges an entry that its leader repeats only once the entry is on disk.
    REPEATED_APPEND_SYNC,
    /// A follower grants no vote between its check of a leader's term and its append.
    APPEND_GATE,
    /// A replica that is added again keeps the term and the log position of the removed one.
    REPLICA_TOMBSTONE,
    /// A new member votes before its leader has told it that it has caught up.
    NEW_MEMBER_VOTE,
    /// A replica votes for a candidate that it does not know, if that has a longer log.
    UNKNOWN_CANDIDATE_VOTE,
    /// A replica resumes from an installed snapshot even if its leader sends no more notifications.
    SNAPSHOT_RESUME,
    /// A partition map older than the current one is ignored.
    MAP_VERSION,
    /// The child of a split starts with its parent's data.
    CHILD_SEED,
    /// A global index rejects updates from a leader once a later leader has sent any.
    FEED_FENCE,
    /// A change that affects a global index is recorded atomically with the item.
    CHANGE_LOG,
    /// A new global index is backfilled with the existing items.
    TABLE_WALK,
    /// A cache drops the replies that a reported change affects.
    CACHE_INVALIDATION,
    /// A cache stores a reply under the token that it took before the read.
    CACHE_TOKEN,
    /// A cut of the change log stays below the transactions that hold locks.
    CUT_LOCKS,
    /// A repeated strong read ignores locks only on the keys that it was served before.
    REREAD_LOCKS,
    /// A node's time is not set back by the delay of the heartbeats behind the cluster time.
    CLOCK_LAG,
    /// A global table keeps a tombstone until every region has all writes up to its version.
    TOMBSTONE_RETENTION,
    /// A late replicated write is dropped if its key's tombstone may have been removed.
    SETTLED_CHECK,
    /// A replicated write takes effect only in the generation in which it was sent.
    REGION_FENCE,
    /// The tombstone of a TTL deletion is kept and copied by the time of the deletion.
    TTL_TOMBSTONE,
    /// A new replica copies nothing until all regions keep their tombstones for it.
    JOIN_ADMISSION,
    /// A new replica becomes active only if one of its sources had all items.
    JOIN_SOURCE,
    /// A replica leaves only after its writes have reached every region that may keep the table.
    LEAVE_DRAIN,
    /// A table's rules are settled only once partitions exist, and rules that none has are
    /// repaired.
    RULES_DELIVERY;

    private static final String PROPERTY = "kvasir.unsafe.";

    private final boolean off = Boolean.getBoolean(property());

    /// Returns the system property that disables this check.
    public String property() {
        return PROPERTY + word();
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean isOff() {
        return off;
    }

    /// Returns the checks disabled in this process. It must be empty wherever data matters.
    public static List<Safeguard> switchedOff() {
        return Arrays.stream(values()).filter(Safeguard::isOff).toList();
    }
}
