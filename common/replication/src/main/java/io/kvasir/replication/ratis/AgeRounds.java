package io.kvasir.replication.ratis;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.age.AgeLedger;
import io.kvasir.replication.ratis.transport.CoalescedHeartbeats;
import io.kvasir.replication.ratis.transport.PeerChannels;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that drives a server's [AgeLedger]. In each round it stores the ages, and pings all
/// other members, whether or not Raft has anything to say to them: the follower that later knows
/// best may never have been called otherwise.
///
/// The first round only pings, and no group opens before it has ended. So a peer's evidence also
/// protects the groups in which that peer has no part.
final class AgeRounds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AgeRounds.class);

    /// A ping's own limit, which allows for a TLS handshake on a cold and busy server.
    private static final long PING_SECONDS_MAX = 10;

    private record Link(ManagedChannel channel, CompletableFuture<Boolean> ping) {}

    private final AgeLedger ages;
    private final PeerChannels channels;
    private final Duration period;
    private final Supplier<Map<ReplicaId, String>> members;
    private final Runnable stopGroups;
    private final Map<String, Link> links = new HashMap<>();
    private final CompletableFuture<Boolean> first = new CompletableFuture<>();
    private final CompletableFuture<Void> halted = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("raft-ages").unstarted(this::run);
    private boolean isFailing;

    /// @param members the members of the running groups, with their addresses
    /// @param stopGroups runs once the disk is known to have gone back
    AgeRounds(
            AgeLedger ages,
            PeerChannels channels,
            Duration period,
            Supplier<Map<ReplicaId, String>> members,
            Runnable stopGroups) {
        this.ages = ages;
        this.channels = channels;
        this.period = period;
        this.members = members;
        this.stopGroups = stopGroups;
    }

    void start() {
        thread.start();
    }

    /// Waits until each member has responded or failed, but for one period at most.
    ///
    /// @return whether all have responded
    boolean awaitFirst() {
        return first.join();
    }

    /// Completes once the verdict is stored, all groups have stopped, and the members were told.
    CompletableFuture<Void> halted() {
        return halted.copy();
    }

    private void run() {
        CompletableFuture<?> end = CompletableFuture.anyOf(closed, ages.verdict());
        try {
            CompletableFuture<Boolean> responses = pingAll();
            awaitPeriod(CompletableFuture.anyOf(responses, end));
            first.complete(responses.getNow(false));
            while (!awaitPeriod(end)) {
                var _ = store(() -> ages.advance(members.get()));
                var _ = pingAll();
            }
            if (ages.isReverted()) {
                halt();
            }
        } finally {
            first.complete(false);
            links.values().forEach(link -> link.channel().shutdownNow());
        }
    }

    private void halt() {
        LOG.warn(
                "This disk has gone back in time, as if restored from a snapshot: {}. Its replicas stop, and are kept until others can replace them",
                ages.verdict().resultNow());
        boolean isStored = store(ages::storeVerdict);
        stopGroups.run();
        awaitPeriod(CompletableFuture.anyOf(pingAll(), closed));
        while (!isStored && !awaitPeriod(closed)) {
            isStored = store(ages::storeVerdict);
        }
        if (isStored) {
            halted.complete(null);
        }
    }

    /// @return whether the event has happened
    private boolean awaitPeriod(CompletableFuture<?> event) {
        try {
            event.get(period.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException _) {
            // Nothing interrupts this thread, and no event fails.
        }
        return event.isDone();
    }

    private interface Write {
        void run() throws IOException;
    }

    /// On a full disk the ages stay as they are, which no peer takes for a revert.
    private boolean store(Write write) {
        try {
            write.run();
            isFailing = false;
        } catch (IOException | RuntimeException e) {
            if (!isFailing) {
                LOG.warn("Cannot store the disk's age: {}", e.toString());
            }
            isFailing = true;
        }
        return !isFailing;
    }

    /// @return completes with whether all have responded
    private CompletableFuture<Boolean> pingAll() {
        List<String> addresses = ages.addresses();
        // A failed channel is replaced, so that gRPC's backoff does not delay the next ping.
        links.entrySet()
                .removeIf(each -> {
                    Link link = each.getValue();
                    boolean ends = !addresses.contains(each.getKey()) || !link.ping().getNow(true);
                    if (ends) {
                        link.channel().shutdownNow();
                    }
                    return ends;
                });
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (String address : addresses) {
            Link link = links.get(address);
            if (link == null || link.ping().isDone()) {
                link = ping(link == null ? channels.open(address) : link.channel());
                links.put(address, link);
            }
            all = all.thenCombine(link.ping(), Boolean::logicalAnd);
        }
        return all;
    }

    /// An empty message of heartbeats involves no group. Its headers carry the ages.
    private static Link ping(ManagedChannel channel) {
        CallOptions options =
                CallOptions.DEFAULT.withDeadlineAfter(PING_SECONDS_MAX, TimeUnit.SECONDS);
        var response =
                ClientCalls.futureUnaryCall(
                        channel.newCall(CoalescedHeartbeats.METHOD, options), List.of());
        CompletableFuture<Boolean> ping = new CompletableFuture<>();
        response.addListener(
                () -> ping.complete(response.state() == Future.State.SUCCESS), Runnable::run);
        return new Link(channel, ping);
    }

    /// Waits for a write in progress, which must not overtake those of the next server.
    @Override
    public void close() {
        closed.complete(null);
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
