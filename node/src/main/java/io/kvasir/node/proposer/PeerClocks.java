package io.kvasir.node.proposer;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.node.proposer.ClusterClock.Interval;
import io.kvasir.proto.internal.v1.ReadClockResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The source of a starting node's [ClusterClock] while the control plane reports no time: it has
/// no leader, or a new one that has not heard from every node yet.
///
/// Such a node must serve, but a version in the future is permanent, so it must not trust its own
/// clock. It polls the nodes that share a partition with it, in rounds. A peer that has the cluster
/// time passes it on. If none has, as after a restart of the whole cluster, the node takes the
/// median of their machines' clocks and its own.
///
/// A leader assigns no version before one of those has happened. That costs no availability,
/// because the peers that have elected it are running. If none responds all the same, such as those
/// of an earlier release, it uses its own clock after [#WAIT_MAX].
///
/// Example: node C boots with a clock that is a day ahead, while the control planes are down. It
/// wins an election, polls A and B, and continues from the cluster time that they have kept.
public final class PeerClocks {
    /// The pause between rounds.
    public static final Duration PAUSE = Duration.ofMillis(200);

    public static final int PEERS_MAX = 8;
    static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private final ClusterClock clock;
    private final LongSupplier nanos;
    private final Supplier<List<NodeId>> peers;
    private final Function<NodeId, CompletableFuture<ReadClockResponse>> read;

    /// The last reading of each peer's machine clock. A peer that has become silent still counts.
    private final Map<NodeId, Interval> machineClocks = new TreeMap<>();

    private int inFlight;
    private volatile @Nullable Long waitingSinceNanos;

    /// @param read calls a peer, with a deadline
    public PeerClocks(
            ClusterClock clock,
            LongSupplier nanos,
            Supplier<List<NodeId>> peers,
            Function<NodeId, CompletableFuture<ReadClockResponse>> read) {
        this.clock = clock;
        this.nanos = nanos;
        this.peers = peers;
        this.read = read;
    }

    /// Whether the control plane has reported the time, after which no round is needed again.
    public boolean isDone() {
        return clock.hasControlPlaneTime();
    }

    /// Starts a round, unless one is in flight or the control plane has reported. Does not block.
    public void poll() {
        if (isDone()) {
            return;
        }
        List<NodeId> polled = peers.get();
        synchronized (this) {
            if (inFlight > 0) {
                return;
            }
            inFlight = polled.size();
        }
        for (NodeId peer : polled) {
            long requestedNanos = nanos.getAsLong();
            var _ =
                    read.apply(peer)
                            .whenComplete((reading, _) -> ended(peer, reading, requestedNanos));
        }
    }

    /// @param reading null if the call failed
    private synchronized void ended(
            NodeId peer, @Nullable ReadClockResponse reading, long requestedNanos) {
        if (reading != null) {
            Interval time =
                    Interval.of(
                            reading.getNowMs(),
                            reading.getLagMsMax(),
                            requestedNanos,
                            nanos.getAsLong());
            if (reading.getIsClusterTime()) {
                clock.borrow(time);
            } else {
                machineClocks.put(peer, time);
            }
        }
        // Wait for the whole round, because the first clock to arrive may be the wrong one.
        if (--inFlight == 0 && !machineClocks.isEmpty()) {
            clock.guess(machineClocks.values());
        }
    }

    /// Whether a leader may assign versions. The wait for peers begins with the first call.
    public boolean mayAssignVersions() {
        if (clock.isChecked() || peers.get().isEmpty()) {
            return true;
        }
        long now = nanos.getAsLong();
        Long since = waitingSinceNanos;
        if (since == null) {
            waitingSinceNanos = now;
            return false;
        }
        return now - since >= WAIT_MAX.toNanos();
    }
}
