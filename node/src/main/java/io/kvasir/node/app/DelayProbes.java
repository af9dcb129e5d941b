package io.kvasir.node.app;

import io.grpc.Status;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.NodeDelays;
import io.kvasir.proto.internal.v1.PingCounts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The measurements by which the control plane finds slow nodes (decision 50). They are probes of a
/// fixed size, so that nodes compare whatever their load, and also while they lead nothing.
final class DelayProbes {
    static final Duration TICK = Duration.ofMillis(50);
    static final Duration SYNC_PAUSE = Duration.ofMillis(500);
    static final Duration PING_PAUSE = Duration.ofMillis(250);

    /// The pause between pings while there are no clients, and nothing looks slow.
    static final Duration IDLE_PING_PAUSE = Duration.ofSeconds(2);

    /// The pause between additional pings, which measure a suspected loss within seconds.
    static final Duration FAST_PING_PAUSE = Duration.ofMillis(50);

    /// The number of peers that get one ping in each second.
    static final int PEERS_MAX = 4;

    private static final Logger LOG = LoggerFactory.getLogger(DelayProbes.class);
    private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long UNREACHABLE_NANOS = Duration.ofSeconds(10).toNanos();

    /// A peer's best round trip, which stands for its distance, may rise by this much with each
    /// ping. Otherwise a route that has become longer would count as a delay for ever.
    private static final long DRIFT_NANOS = 100_000;

    /// TCP retransmits after at least 200 ms.
    private static final long RETRANSMITTED_NANOS = Duration.ofMillis(180).toNanos();

    /// Well below the delay that can make a node an outlier.
    private static final long UNREMARKABLE_NANOS = Duration.ofMillis(10).toNanos();

    private static final long LOSS_WINDOW_NANOS = Duration.ofSeconds(20).toNanos();
    private static final long SUSPICION_NANOS = Duration.ofSeconds(10).toNanos();

    private final LongSupplier nanos;
    private final Map<NodeId, Peer> peers = new HashMap<>();
    private final Mean pauses = new Mean();
    private final Mean syncs = new Mean();
    private @Nullable Long startedNanos;
    private long tickedNanos;
    private @Nullable Long syncingSinceNanos;
    private int pings;
    private long pingedNanos;
    private @Nullable Long lostNanos;

    /// A connection to each peer.
    interface Connections {
        CompletableFuture<Status> ping(NodeId peer);
    }

    private record Pair(long endedNanos, boolean lost) {}

    /// A weighted mean over the last completed window of about a second.
    private static final class Mean {
        private long sinceNanos;
        private double sum;
        private long weights;
        private long last;

        void add(long value, long weight, long nowNanos) {
            sum += (double) value * weight;
            weights += weight;
            if (nowNanos - sinceNanos >= WINDOW_NANOS * 0.9 || sinceNanos == 0) {
                last = (long) (sum / weights);
                sum = 0;
                weights = 0;
                sinceNanos = nowNanos;
            }
        }
    }

    private static final class Peer {
        final Mean excess = new Mean();
        final Deque<Pair> pairs = new ArrayDeque<>();
        boolean connected;
        boolean waiting;
        long bestNanos = Long.MAX_VALUE - DRIFT_NANOS;
        @Nullable Long unreachableNanos;
    }

    DelayProbes(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /// Call after each pause of `TICK`, once the node serves. A late call shows that the process
    /// stood still, and a request that arrived meanwhile waited half of that time on average.
    synchronized void tick() {
        long now = nanos.getAsLong();
        if (startedNanos == null) {
            startedNanos = now;
            tickedNanos = now;
        }
        long elapsed = Math.max(1, now - tickedNanos);
        double late = Math.max(0, elapsed - TICK.toNanos());
        pauses.add((long) (late / 2 * late / elapsed), elapsed, now);
        tickedNanos = now;
    }

    /// Times one sync of the file. A disk that fails is left to the log and the store.
    void sync(Path file) {
        timeSync(() -> {
            try (RandomAccessFile probe = new RandomAccessFile(file.toFile(), "rw")) {
                probe.writeLong(nanos.getAsLong());
                probe.getChannel().force(false);
            } catch (IOException e) {
                LOG.debug("cannot probe the disk", e);
            }
        });
    }

    void timeSync(Runnable sync) {
        long begun = nanos.getAsLong();
        synchronized (this) {
            syncingSinceNanos = begun;
        }
        sync.run();
        synchronized (this) {
            long now = nanos.getAsLong();
            syncingSinceNanos = null;
            syncs.add(now - begun, 1, now);
        }
    }

    /// Pings the next of the peers, without waiting. A peer that is down is not slow, and is left
    /// alone for a while.
    ///
    /// Two pings leave together. Distance, load and pauses delay both, but a lost packet only one.
    void ping(List<NodeId> watched, Connections first, Connections second) {
        long begun = nanos.getAsLong();
        NodeId node;
        Peer peer;
        synchronized (this) {
            pingedNanos = begun;
            peers.keySet().retainAll(watched);
            if (watched.isEmpty()) {
                return;
            }
            node = watched.get(Math.floorMod(pings++, watched.size()));
            peer = peers.computeIfAbsent(node, _ -> new Peer());
            // Skip a peer that was recently unreachable, or whose previous pings are in flight. If
            // one of those was lost, more traffic would make TCP retransmit it early, and the loss
            // would go unnoticed.
            if (peer.waiting
                    || (peer.unreachableNanos != null
                            && begun - peer.unreachableNanos < UNREACHABLE_NANOS)) {
                return;
            }
            peer.waiting = true;
        }
        var one = first.ping(node).thenApply(status -> roundTrip(status, begun));
        var other = second.ping(node).thenApply(status -> roundTrip(status, begun));
        var _ = one.thenAcceptBoth(other, (a, b) -> pinged(peer, Math.min(a, b), Math.max(a, b)));
    }

    /// Whether a node without clients should ping now. It rests only while every peer is known to
    /// be prompt, because the control plane would count one slow ping again in each report.
    synchronized boolean isIdlePingDue(List<NodeId> watched) {
        if (nanos.getAsLong() - pingedNanos >= IDLE_PING_PAUSE.toNanos() || suspectsLoss()) {
            return true;
        }
        for (NodeId node : watched) {
            Peer peer = peers.get(node);
            if (peer == null || !peer.connected || peer.excess.last > UNREMARKABLE_NANOS) {
                return true;
            }
        }
        return false;
    }

    /// @return negative if the peer is down
    private long roundTrip(Status status, long begunNanos) {
        boolean isUp = status.isOk() || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
        return isUp ? nanos.getAsLong() - begunNanos : -1;
    }

    private synchronized void pinged(Peer peer, long fasterNanos, long slowerNanos) {
        long now = nanos.getAsLong();
        boolean lost = peer.connected && slowerNanos - fasterNanos > RETRANSMITTED_NANOS;
        peer.waiting = false;
        peer.connected = fasterNanos >= 0;
        peer.unreachableNanos = peer.connected ? null : now;
        if (peer.connected) {
            peer.bestNanos = Math.min(fasterNanos, peer.bestNanos + DRIFT_NANOS);
            peer.excess.add(fasterNanos - peer.bestNanos, 1, now);
            peer.pairs.addLast(new Pair(now, lost));
            while (now - peer.pairs.getFirst().endedNanos() > LOSS_WINDOW_NANOS) {
                peer.pairs.removeFirst();
            }
            if (lost) {
                lostNanos = now;
            }
        }
    }

    /// The best round trip to the nearest peer that responds; 0 if there is none.
    synchronized long nearestNanos() {
        return peers.values().stream()
                .filter(peer -> peer.connected)
                .mapToLong(peer -> peer.bestNanos)
                .min()
                .orElse(0);
    }

    /// Whether a ping was lost recently.
    synchronized boolean suspectsLoss() {
        return lostNanos != null && nanos.getAsLong() - lostNanos < SUSPICION_NANOS;
    }

    /// The mean time of a sync, or the age of one that hangs.
    synchronized long syncNanos() {
        return Math.max(syncs.last, stalledNanos());
    }

    /// The age of the running sync; 0 if there is none.
    synchronized long stalledNanos() {
        return syncingSinceNanos == null ? 0 : nanos.getAsLong() - syncingSinceNanos;
    }

    synchronized long pauseNanos() {
        return pauses.last;
    }

    synchronized NodeDelays.Builder report() {
        long now = nanos.getAsLong();
        NodeDelays.Builder report =
                NodeDelays.newBuilder()
                        .setSyncMicros(syncNanos() / 1000)
                        .setPauseMicros(pauseNanos() / 1000)
                        .setUptimeMs(
                                (now - Objects.requireNonNullElse(startedNanos, now)) / 1_000_000);
        peers.forEach((node, peer) -> {
            if (peer.unreachableNanos == null) {
                report.putPeerMicros(node.value(), peer.excess.last / 1000);
                report.putPeerPings(
                        node.value(),
                        PingCounts.newBuilder()
                                .setSent(2 * peer.pairs.size())
                                .setLost((int) peer.pairs.stream().filter(Pair::lost).count())
                                .build());
            }
        });
        return report;
    }
}
