package org.apache.ratis.server.impl;

import io.kvasir.replication.internals.PrivateMember;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.LifeCycle.State;
import org.jspecify.annotations.Nullable;

/// A replica's role state, with an [ElectionTimer] for a follower and a [Candidacy] for a
/// candidate. Elections cannot be paused, because the service that requests it is disabled.
public final class Roles extends RoleInfo {
    private final AtomicReference<@Nullable FollowerState> follower = new AtomicReference<>();
    private final AtomicReference<@Nullable Candidate> candidate = new AtomicReference<>();

    private final Runnable awaitLeases;
    private final BooleanSupplier fit;
    private final BooleanSupplier replacing;

    private volatile boolean dismissed;

    private record Candidate(Candidacy candidacy, LeaderElection election) {}

    private Roles(
            RaftPeerId self, Runnable awaitLeases, BooleanSupplier fit, BooleanSupplier replacing) {
        super(self);
        this.replacing = replacing;
        this.awaitLeases = awaitLeases;
        this.fit = fit;
    }

    /// Call before the replica starts.
    ///
    /// @param awaitLeases blocks until the leases that the replica has granted have ended
    /// @param fit whether the replica could serve as leader now; must not block
    /// @param replacing whether a snapshot is replacing the state; must not block
    public static void install(
            RaftServer.Division replica,
            Runnable awaitLeases,
            BooleanSupplier fit,
            BooleanSupplier replacing) {
        PrivateMember.REPLICA_ROLE.set(
                replica, new Roles(replica.getId(), awaitLeases, fit, replacing));
    }

    public static boolean isFit(RaftServer.Division replica) {
        return ((Roles) ((RaftServerImpl) replica).getRole()).fit.getAsBoolean();
    }

    /// Whether the replica is a member, and no change in its log removes it.
    public static boolean isMember(RaftServer.Division replica) {
        return ((RaftServerImpl) replica).getRaftConf().containsInConf(replica.getId());
    }

    /// Records that a candidate is about to stop because it was removed. From now on it rejects
    /// entries and vote requests, so that no leader makes it a member again. Call under the
    /// replica's lock.
    static void dismiss(RaftServerImpl replica) {
        ((Roles) replica.getRole()).dismissed = true;
        var _ =
                ((LifeCycle) PrivateMember.REPLICA_LIFE.get(replica))
                        .compareAndTransition(State.RUNNING, State.PAUSING);
    }

    /// Whether the replica has learned as a candidate that it was removed, and so stops.
    public static boolean isDismissed(RaftServer.Division replica) {
        return ((Roles) ((RaftServerImpl) replica).getRole()).dismissed;
    }

    /// Whether a snapshot is replacing the state. The replica must not lead until its log continues
    /// from that, because it would append at an index that the snapshot already covers.
    static boolean isReplacingState(RaftServerImpl replica) {
        return ((Roles) replica.getRole()).replacing.getAsBoolean();
    }

    /// Makes a leader's own thread step down. That needs neither the disk nor a virtual thread,
    /// whose carriers a hung disk can occupy. Never blocks.
    public static void stepDown(RaftServer.Division replica) {
        ((RaftServerImpl) replica)
                .getRole()
                .getLeaderState()
                .ifPresent(leader -> leader.submitStepDownEvent(StepDownReason.FORCE));
    }

    @Override
    Optional<FollowerState> getFollowerState() {
        return Optional.ofNullable(follower.get());
    }

    @Override
    void startFollowerState(RaftServerImpl replica, Object reason) {
        FollowerState next = new ElectionTimer(replica, reason, System.nanoTime());
        if (!follower.compareAndSet(null, next)) {
            throw new IllegalStateException(replica.getMemberId() + " is already a follower");
        }
    }

    @Override
    CompletableFuture<Void> shutdownFollowerState() {
        follower.set(null);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    void startLeaderElection(RaftServerImpl replica, boolean force) {
        Candidacy candidacy = new Candidacy(replica, awaitLeases);
        Candidate next = new Candidate(candidacy, LeaderElection.newInstance(candidacy, force));
        if (!candidate.compareAndSet(null, next)) {
            throw new IllegalStateException(replica.getMemberId() + " is a candidate already");
        }
        next.election().start();
    }

    @Override
    CompletableFuture<Void> shutdownLeaderElection() {
        Candidate last = candidate.getAndSet(null);
        if (last == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> stopped = last.election().shutdown();
        last.candidacy().end();
        return stopped;
    }
}
