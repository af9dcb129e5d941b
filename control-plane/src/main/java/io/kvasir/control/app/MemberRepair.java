package io.kvasir.control.app;

import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.health.ControlPlanePoll;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A leader loop that polls the other control planes for their identity and supported cluster
/// level. It replaces a member that lost its data directory in two membership changes: remove the
/// old identity, then add the new one.
final class MemberRepair implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRepair.class);
    private static final long PERIOD_MILLIS = 1_000;

    /// The pause until a sole member leads. A new cluster's level waits for the first round.
    private static final long STARTUP_PERIOD_MILLIS = 20;

    private final String self;
    private final boolean holdsLevel;
    private final List<Peer> peers;
    private final ReplicatedLog log;
    private final PeerClient client;
    private final LiveCluster cluster;
    private final BiConsumer<String, Optional<IdentifyResponse>> listener;
    private final Set<String> rejected = new HashSet<>();
    private final Thread thread = Thread.ofVirtual().name("control-members").unstarted(this::run);

    private MemberRepair(
            String self,
            boolean holdsLevel,
            List<Peer> peers,
            ReplicatedLog log,
            PeerClient client,
            LiveCluster cluster,
            BiConsumer<String, Optional<IdentifyResponse>> listener) {
        this.self = self;
        this.holdsLevel = holdsLevel;
        this.peers = peers;
        this.log = log;
        this.client = client;
        this.cluster = cluster;
        this.listener = listener;
    }

    static MemberRepair start(
            String self,
            boolean holdsLevel,
            List<Peer> peers,
            ReplicatedLog log,
            PeerClient client,
            LiveCluster cluster,
            BiConsumer<String, Optional<IdentifyResponse>> listener) {
        MemberRepair repair =
                new MemberRepair(self, holdsLevel, peers, log, client, cluster, listener);
        repair.thread.start();
        return repair;
    }

    private void run() {
        try {
            while (peers.size() == 1 && !log.leadership().ready()) {
                Thread.sleep(STARTUP_PERIOD_MILLIS);
            }
            while (!Thread.currentThread().isInterrupted()) {
                if (log.leadership().ready()) {
                    round();
                }
                Thread.sleep(PERIOD_MILLIS);
            }
        } catch (InterruptedException closing) {
            LOG.debug("Member repair stopped");
        }
    }

    private void round() throws InterruptedException {
        long startNanos = cluster.nowNanos();
        SortedMap<String, Optional<Level>> levels = new TreeMap<>();
        List<String> holders = new ArrayList<>(holdsLevel ? List.of(self) : List.of());
        for (Peer peer : peers) {
            if (peer.id().equals(self)) {
                levels.put(self, Optional.of(Level.OF_BUILD));
                continue;
            }
            Optional<IdentifyResponse> response = client.identify(peer);
            listener.accept(peer.id(), response);
            levels.put(peer.id(), response.map(known -> Level.ofWire(known.getLevel())));
            response.filter(IdentifyResponse::getHoldsLevel).ifPresent(_ -> holders.add(peer.id()));
            if (response.isEmpty() || isIncompatible(peer, response.get())) {
                continue;
            }
            List<Member> members = log.status().members();
            Optional<List<Member>> wanted = wanted(members, peer, response.get());
            if (wanted.isPresent()) {
                LOG.info("Changing control plane members from {} to {}", members, wanted.get());
                change(wanted.get());
            }
        }
        cluster.recordControlPlanes(new ControlPlanePoll(levels, holders, startNanos));
    }

    /// Whether the peer must not join: it belongs to another cluster, or its build does not support
    /// this cluster's level.
    private boolean isIncompatible(Peer peer, IdentifyResponse response) {
        ClusterState state = cluster.snapshot().state();
        Optional<ClusterId> own = state.id();
        boolean isOfOther =
                own.isPresent()
                        && response.getCluster() != 0
                        && response.getCluster() != own.get().value();
        boolean isTooOld = !Level.ofWire(response.getLevel()).has(state.level());
        if ((isOfOther || isTooOld) && rejected.add(peer.id())) {
            LOG.error(
                    "Not adding control plane {} at {} to the group: {}",
                    peer.id(),
                    peer.grpcAddress(),
                    isOfOther
                            ? "it belongs to cluster "
                                    + new ClusterId(response.getCluster())
                                    + ", but this is cluster "
                                    + own.get()
                            : "its build supports only cluster level "
                                    + Level.ofWire(response.getLevel())
                                    + ", but the cluster is at level "
                                    + state.level());
        }
        if (!isOfOther && !isTooOld) {
            rejected.remove(peer.id());
        }
        return isOfOther || isTooOld;
    }

    /// The next configuration on the way to one with the peer's current identity; empty if no
    /// change is needed or too little is known.
    static Optional<List<Member>> wanted(
            List<Member> members, Peer peer, IdentifyResponse response) {
        if (members.isEmpty() || !response.getRunning()) {
            return Optional.empty();
        }
        NodeId node = new NodeId(peer.id());
        ReplicaId present = new ReplicaId(node, new StorageId(response.getStorageId()));
        List<Member> others = new ArrayList<>();
        boolean isMember = false;
        for (Member member : members) {
            isMember |= member.replica().equals(present);
            if (!member.replica().node().equals(node)) {
                others.add(member);
            }
        }
        if (isMember || others.isEmpty()) {
            return Optional.empty();
        }
        if (others.size() == members.size()) {
            others.add(new Member(present, peer.raftAddress()));
        }
        return Optional.of(others);
    }

    private void change(List<Member> members) throws InterruptedException {
        try {
            if (log.changeMembers(members).get()
                    instanceof ReplicatedLog.MembershipResult.NotDone(String reason)) {
                LOG.info("Membership change failed: {}", reason);
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("A membership change future failed unexpectedly", e);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
