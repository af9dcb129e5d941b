package io.kvasir.control.app;

import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.log.ControlStateMachine;
import io.kvasir.model.cluster.Deployment;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicationServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The bootstrap procedure that brings this member into the control plane's Raft group. Settings
/// name the members, but storage ids are discovered from peers, so a member that lost its data
/// directory counts as a new one.
///
/// - This member has a log: it resumes from it.
/// - All members respond and none knows a group: each creates it independently, with the same
///   members.
/// - A peer reports a group that includes this storage id: the others were faster, and this is an
///   initial member too.
/// - A peer reports a group that does not: this member starts empty, and the leader adds it.
final class Bootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);
    private static final long PAUSE_MILLIS = 200;
    private static final int PAUSES_BETWEEN_MESSAGES = 25;

    private final ReplicaId self;
    private final List<Peer> peers;
    private final ReplicationServer server;
    private final ControlStateMachine stateMachine;
    private final PeerClient client;
    private final PeersService service;
    private final Deployment deployment;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /// @param peers all members, this one included
    Bootstrap(
            ReplicaId self,
            List<Peer> peers,
            ReplicationServer server,
            ControlStateMachine stateMachine,
            PeerClient client,
            PeersService service,
            Deployment deployment) {
        this.self = self;
        this.peers = peers;
        this.server = server;
        this.stateMachine = stateMachine;
        this.client = client;
        this.service = service;
        this.deployment = deployment;
    }

    /// Opens the log, first waiting for the other members if there is no log yet.
    ///
    /// @return the member's log; empty if stopped before it had one
    Optional<ReplicatedLog> enter() throws InterruptedException {
        if (server.isStored(GroupId.CONTROL_PLANE)) {
            return Optional.of(server.open(GroupId.CONTROL_PLANE, stateMachine));
        }
        if (!stateMachine.durablePosition().equals(LogPosition.NONE)) {
            throw new IllegalStateException(
                    "the data directory has a snapshot but no Raft log; " + deployment.rebuild());
        }
        for (int pauses = 0; ; pauses++) {
            Map<String, IdentifyResponse> responses = query();
            Optional<List<Member>> members = members(responses);
            if (members.isPresent()) {
                service.formedWith(members.get());
                ReplicatedLog log =
                        server.create(GroupId.CONTROL_PLANE, members.get(), stateMachine);
                if (peers.size() == 1) {
                    log.campaign();
                }
                return Optional.of(log);
            }
            if (pauses % PAUSES_BETWEEN_MESSAGES == 0) {
                LOG.info(
                        "Waiting for all control planes before forming the Raft group: {} of {} are up",
                        responses.size() + 1,
                        peers.size());
            }
            if (stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                return Optional.empty();
            }
        }
    }

    /// Stops waiting for the other members. Does not interrupt the thread: that would close a file
    /// in the middle of a write, which looks like a disk failure.
    void stop() {
        stopped.countDown();
    }

    private Map<String, IdentifyResponse> query() {
        Map<String, IdentifyResponse> responses = new TreeMap<>();
        for (Peer peer : peers) {
            if (!peer.id().equals(self.node().value())) {
                client.identify(peer).ifPresent(response -> responses.put(peer.id(), response));
            }
        }
        return responses;
    }

    /// The initial members, or an empty list if the leader must add this member; absent if not
    /// known yet.
    private Optional<List<Member>> members(Map<String, IdentifyResponse> responses) {
        for (IdentifyResponse response : responses.values()) {
            if (!response.getMembersList().isEmpty()) {
                List<ReplicaId> group =
                        response.getMembersList().stream().map(ReplicaId::parse).toList();
                return Optional.of(group.contains(self) ? withAddresses(group) : List.of());
            }
        }
        if (responses.size() < peers.size() - 1) {
            return Optional.empty();
        }
        List<ReplicaId> all = new ArrayList<>();
        for (Peer peer : peers) {
            IdentifyResponse response = responses.get(peer.id());
            all.add(
                    response == null
                            ? self
                            : new ReplicaId(
                                    new NodeId(peer.id()), new StorageId(response.getStorageId())));
        }
        return Optional.of(withAddresses(all));
    }

    private List<Member> withAddresses(List<ReplicaId> replicas) {
        List<Member> members = new ArrayList<>();
        for (ReplicaId replica : replicas) {
            for (Peer peer : peers) {
                if (peer.id().equals(replica.node().value())) {
                    members.add(new Member(replica, peer.raftAddress()));
                }
            }
        }
        return members;
    }
}
