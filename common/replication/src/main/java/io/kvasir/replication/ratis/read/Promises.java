package io.kvasir.replication.ratis.read;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroupId;

/// The voters' side of leader leases (decision 51). A replica that grants a [ReadLease] promises
/// not to help elect another leader before the lease has ended: its vote is delayed until then,
/// even its vote for itself. Promises are kept after their replica is removed, because it can be
/// added again.
public final class Promises {
    /// A fifth longer than a lease, which covers clock rates that differ by a tenth.
    public static final long NANOS = ReadLease.NANOS + ReadLease.NANOS / 5;

    /// A wait polls, because the leader may give up its lease meanwhile.
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /// @param term,round of the latest request that was granted
    private record Promise(long term, long round, long untilNanos) {
        boolean isAfter(long otherTerm, long otherRound) {
            return term > otherTerm || (term == otherTerm && round > otherRound);
        }
    }

    private final LongSupplier nanos;
    private final Map<RaftGroupId, Promise> promises = new HashMap<>();

    /// Promises are not stored. A restarted server therefore assumes that it made one to every
    /// group just before it started, and this is when those end.
    private final long forgottenUntilNanos;

    /// @param restarted whether this server's replicas may have granted leases in another process
    public Promises(boolean restarted, LongSupplier nanos) {
        this.nanos = nanos;
        this.forgottenUntilNanos = nanos.getAsLong() + (restarted ? NANOS : 0);
    }

    /// Makes a promise, unless the replica is in a later term than the leader. A voter enters the
    /// candidate's term before it calls [#await], so it misses no promise.
    ///
    /// @return the replica's term
    synchronized long grant(RaftGroupId group, long term, long round, LongSupplier ownTerm) {
        long own = ownTerm.getAsLong();
        if (own <= term) {
            long until = nanos.getAsLong() + NANOS;
            Promise last = promises.get(group);
            promises.put(
                    group,
                    last != null && last.isAfter(term, round)
                            ? new Promise(last.term(), last.round(), until)
                            : new Promise(term, round, until));
        }
        return own;
    }

    /// Ends the promise, unless a later request has renewed it.
    synchronized void release(RaftGroupId group, long term, long round) {
        promises.computeIfPresent(group, (_, last) -> last.isAfter(term, round) ? last : null);
    }

    /// Whether a leader may hold a lease from this server's replica.
    public synchronized boolean holds(RaftGroupId group) {
        long now = nanos.getAsLong();
        Promise last = promises.get(group);
        return forgottenUntilNanos - now > 0 || (last != null && last.untilNanos() - now > 0);
    }

    /// Blocks until the promises made so far have ended. It does not wait for later ones, which a
    /// new leader may renew for as long as it leads.
    public void await(RaftGroupId group) {
        long endNanos = nanos.getAsLong() + NANOS;
        while (holds(group) && endNanos - nanos.getAsLong() > 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    public synchronized void removeExpired() {
        long now = nanos.getAsLong();
        promises.values().removeIf(promise -> promise.untilNanos() - now <= 0);
    }
}
