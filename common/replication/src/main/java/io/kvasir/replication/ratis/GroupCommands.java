package io.kvasir.replication.ratis;

import io.kvasir.model.Safeguard;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.leader.FollowerTap;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.InstalledSnapshots;
import org.apache.ratis.server.impl.Staging;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Administrative commands to Ratis for one group. Ratis may take locks for them, so they never run
/// on the caller's thread.
final class GroupCommands {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCommands.class);

    private record Change(
            RaftServer.Division leader,
            long begunNanos,
            CompletableFuture<MembershipResult> result) {}

    private final RaftGroupId group;
    private final ServerContext context;
    private final RaftPeerId self;
    private final AtomicBoolean steppingDown = new AtomicBoolean();
    private final AtomicBoolean resuming = new AtomicBoolean();
    private final AtomicBoolean aborting = new AtomicBoolean();
    private final AtomicInteger transfers = new AtomicInteger();

    /// The membership change in progress.
    private final AtomicReference<@Nullable Change> change = new AtomicReference<>();

    /// When the last transfer ended.
    private volatile long transferredNanos = System.nanoTime();

    GroupCommands(RaftGroupId group, ServerContext context) {
        this.group = group;
        this.context = context;
        this.self = context.self();
    }

    /// A compare-and-set against the current configuration, so one of two concurrent changes is
    /// rejected.
    CompletableFuture<MembershipResult> changeMembers(
            RaftServer.Division leader, List<Member> members) {
        RaftConfiguration seen = leader.getRaftConf();
        List<RaftPeer> wanted = RatisNames.peers(members);
        Change begun = new Change(leader, System.nanoTime(), new CompletableFuture<>());
        if (!seen.getPreviousPeers().isEmpty() || !change.compareAndSet(null, begun)) {
            return CompletableFuture.completedFuture(
                    new MembershipResult.NotDone("another membership change is in progress"));
        }
        List<RaftPeer> current = List.copyOf(seen.getCurrentPeers());
        SetConfigurationRequest request =
                new SetConfigurationRequest(
                        context.client(),
                        self,
                        group,
                        context.callIds().incrementAndGet(),
                        SetConfigurationRequest.Arguments.newBuilder()
                                .setServersInCurrentConf(current)
                                .setServersInNewConf(wanted)
                                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                                .build());
        var _ =
                membership(() -> reply(() -> context.server().setConfigurationAsync(request)))
                        .thenAccept(result -> {
                            change.compareAndSet(begun, null);
                            begun.result().complete(result);
                        });
        return begun.result();
    }

    /// Aborts a membership change whose new member makes no progress. Ratis itself would wait
    /// forever for one that responds but does not catch up.
    void abortStalledChange(FollowerTaps followers, long nowNanos) {
        Change running = change.get();
        if (running != null
                && nowNanos - running.begunNanos() > context.config().stallTimeout().toNanos()
                && !followers.isJoinProgressing(nowNanos)) {
            abortChange();
        }
    }

    /// Aborts a membership change whose new member is still catching up. A change that is already
    /// in the log cannot be aborted: it ends when it commits, or when the leadership ends.
    void abortChange() {
        if (change.get() != null) {
            once(
                    aborting,
                    "aborting a membership change",
                    () -> {
                        abortStaging();
                        return null;
                    });
        }
    }

    private void abortStaging() {
        Change running = change.get();
        if (running != null) {
            Staging.abort(running.leader());
        }
    }

    void connect(RaftServer.Division replica, ReplicaId member) {
        run(() -> new Campaign(group, context, replica).connect(RatisNames.peer(member)), () -> {});
    }

    /// Writes wait until a transfer ends, so the successor must first answer a heartbeat, and
    /// report that it is fit to lead. That also opens the connection for the transfer.
    CompletableFuture<MembershipResult> transferIfAnswering(
            RaftServer.Division replica, ReplicaId to, FollowerTap successor) {
        CompletableFuture<Optional<String>> obstacle = new CompletableFuture<>();
        run(
                () -> {
                    try {
                        obstacle.complete(
                                new Campaign(group, context, replica).obstacle(successor));
                    } finally {
                        obstacle.complete(Optional.of("could not be asked"));
                    }
                },
                () -> obstacle.complete(Optional.of("could not be asked")));
        return obstacle.thenCompose(found ->
                found.isEmpty()
                        ? transfer(to)
                        : CompletableFuture.completedFuture(
                                new MembershipResult.NotDone(to + " " + found.get())));
    }

    CompletableFuture<MembershipResult> transfer(ReplicaId to) {
        transfers.incrementAndGet();
        CompletableFuture<MembershipResult> transfer =
                membership(() -> {
                    abortStaging();
                    return reply(() -> context.server().transferLeadershipAsync(leader(to)));
                });
        return transfer.whenComplete((_, _) -> {
            transferredNanos = System.nanoTime();
            transfers.decrementAndGet();
        });
    }

    private TransferLeadershipRequest leader(@Nullable ReplicaId to) {
        return new TransferLeadershipRequest(
                context.client(),
                self,
                group,
                context.callIds().incrementAndGet(),
                to == null ? null : RatisNames.peer(to),
                // Ratis rejects writes until the transfer completes or times out.
                context.config().electionTimeoutMin().toMillis());
    }

    /// Whether the reply is a rejection because of a leadership transfer.
    private static boolean isSteppingDown(@Nullable RaftClientReply reply) {
        return reply != null && reply.getException() instanceof LeaderSteppingDownException;
    }

    /// Call when Ratis rejects a request because of a leadership transfer. If a transfer fails
    /// immediately, for example on a refused connection, Ratis keeps rejecting requests until the
    /// leadership ends.
    void rejectedForTransfer(long nowNanos) {
        if (transfers.get() == 0
                && !steppingDown.get()
                && nowNanos - transferredNanos > context.config().electionTimeoutMin().toNanos()) {
            LOG.warn(
                    "{}: still rejects requests after a leadership transfer; stepping down", group);
            stepDown();
        }
    }

    void stepDown() {
        once(
                steppingDown,
                "stepping down",
                () -> reply(() -> context.server().transferLeadershipAsync(leader(null))));
    }

    /// Makes Ratis resume from an installed snapshot. The leader's next notification normally does
    /// that within milliseconds, so this acts only if none has come for an election timeout.
    ///
    /// @param installedNanos 0 if no snapshot is waiting
    void resumeAfterSnapshot(RaftServer.Division replica, long installedNanos, long nowNanos) {
        if (installedNanos != 0
                && nowNanos - installedNanos > context.config().electionTimeoutMin().toNanos()
                && !Safeguard.SNAPSHOT_RESUME.isOff()) {
            once(
                    resuming,
                    "resuming after a snapshot",
                    () -> {
                        InstalledSnapshots.resume(replica);
                        return null;
                    });
        }
    }

    /// A command. It may throw, because Ratis reports some rejections as exceptions.
    @FunctionalInterface
    private interface Command {
        @Nullable RaftClientReply send() throws IOException;
    }

    @FunctionalInterface
    private interface Submission {
        CompletableFuture<RaftClientReply> submit() throws IOException;
    }

    private @Nullable RaftClientReply reply(Submission command) throws IOException {
        try {
            return command.submit().join();
        } catch (CompletionException e) {
            throw new IOException(e.getCause() == null ? e : e.getCause());
        }
    }

    private CompletableFuture<MembershipResult> membership(Command command) {
        CompletableFuture<MembershipResult> done = new CompletableFuture<>();
        run(
                () -> {
                    MembershipResult result;
                    try {
                        RaftClientReply reply = command.send();
                        if (isSteppingDown(reply)) {
                            rejectedForTransfer(System.nanoTime());
                        }
                        result =
                                reply != null && reply.isSuccess()
                                        ? new MembershipResult.Done()
                                        : new MembershipResult.NotDone(
                                                reply == null
                                                        ? "no reply"
                                                        : String.valueOf(reply.getException()));
                    } catch (IOException | RuntimeException e) {
                        result = new MembershipResult.NotDone(e.toString());
                    }
                    done.complete(result);
                },
                () -> done.complete(new MembershipResult.NotDone("the server is closed")));
        return done;
    }

    private void once(AtomicBoolean running, String what, Command command) {
        if (!running.compareAndSet(false, true)) {
            return;
        }
        run(
                () -> {
                    try {
                        RaftClientReply reply = command.send();
                        if (reply != null && !reply.isSuccess()) {
                            LOG.info("{}: {}: {}", group, what, reply.getException());
                        }
                    } catch (IOException | RuntimeException e) {
                        LOG.warn("{}: {} failed", group, what, e);
                    } finally {
                        running.set(false);
                    }
                },
                () -> running.set(false));
    }

    private void run(Runnable command, Runnable rejected) {
        try {
            context.blocking().execute(command);
        } catch (RejectedExecutionException e) {
            rejected.run();
        }
    }
}
