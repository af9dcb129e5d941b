package io.kvasir.replication.ratis.read;

import io.kvasir.model.Safeguard;
import io.kvasir.replication.ratis.leader.Quorum;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/// The leader's side of a lease (decision 51). While a quorum's [Promises] hold, no other leader
/// can be elected, so a read needs no ReadIndex round.
public final class ReadLease {
    /// Short enough for its promises to end before the default election timeout does.
    public static final long NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final RaftPeerId self;
    private final BooleanSupplier enabled;

    /// When each follower's grant ends, on this server's clock.
    private final Map<RaftPeerId, Long> grants = new HashMap<>();

    /// Grants of this round and earlier ones are void.
    private long releasedRound;

    private int transfers;

    public ReadLease(RaftPeerId self, BooleanSupplier enabled) {
        this.self = self;
        this.enabled = enabled;
    }

    /// Whether a term query should request a lease.
    synchronized boolean isWanted() {
        return transfers == 0 && enabled.getAsBoolean();
    }

    /// @param sentNanos a time before the request was sent, and so before the promise began
    synchronized void granted(RaftPeerId follower, long round, long sentNanos) {
        if (round > releasedRound) {
            grants.merge(
                    follower, sentNanos + NANOS, (one, other) -> one - other > 0 ? one : other);
        }
    }

    /// The time for which a quorum of the current members has promised; at most 0 without a lease.
    public synchronized long remainingNanos(RaftConfiguration configuration, long nowNanos) {
        if (grants.isEmpty()) {
            return 0;
        }
        long left =
                Quorum.reached(
                        configuration,
                        self,
                        peer -> grants.getOrDefault(peer, nowNanos) - nowNanos);
        return Safeguard.LEASE_EXPIRY.isOff() ? Math.max(1, left) : left;
    }

    /// Gives up the grants of all rounds up to this one.
    ///
    /// @return whether followers may have made promises
    public synchronized boolean release(long round) {
        releasedRound = Math.max(releasedRound, round);
        grants.clear();
        return enabled.getAsBoolean();
    }

    /// No lease is requested during a leadership transfer, whose election it would delay.
    public synchronized void transferBegun() {
        transfers++;
    }

    public synchronized void transferEnded() {
        transfers--;
    }
}
