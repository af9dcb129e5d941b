package io.kvasir.replication.ratis.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceBlockingStub;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;

/// Ratis's transport, with votes and leadership transfers sent over [PeerChannels]. Ratis's own
/// channels resolve only by DNS, and keep the first address and connection that a peer ever had.
///
/// A peer's address comes from the members of the group that calls. A channel is replaced when a
/// call on it cannot connect or times out, so that gRPC's backoff does not delay an election. Ratis
/// cancels its votes at the election timeout, before they time out, so votes alone do not replace a
/// connection that has gone silent.
public final class ElectionCalls implements GrpcServices {
    /// All groups share a peer's channel, and would otherwise each replace it.
    private static final long CHANNEL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

    private record Link(ManagedChannel channel, long openedNanos) {}

    private final RaftServer raft;
    private final GrpcServices server;
    private final PeerChannels channels;
    private final TimeDuration timeout;

    /// The last address of each peer in any group, for one that has just left the calling group.
    private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();

    private final Map<String, Link> links = new HashMap<>();
    private boolean isClosed;

    /// @param server Ratis's transport, which only receives
    public ElectionCalls(RaftServer raft, GrpcServices server, PeerChannels channels) {
        this.raft = raft;
        this.server = server;
        this.channels = channels;
        timeout = RaftServerConfigKeys.Rpc.requestTimeout(raft.getProperties());
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        peers.forEach(peer -> addresses.put(peer.getId(), peer.getAddress()));
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return call(request.getServerRequest(), stub -> stub.requestVote(request));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(
            StartLeaderElectionRequestProto request) throws IOException {
        return call(request.getServerRequest(), stub -> stub.startLeaderElection(request));
    }

    private <R> R call(
            RaftRpcRequestProto header, Function<RaftServerProtocolServiceBlockingStub, R> method)
            throws IOException {
        Link link = link(address(header));
        try {
            return method.apply(
                    RaftServerProtocolServiceGrpc.newBlockingStub(link.channel())
                            .withDeadlineAfter(timeout.getDuration(), timeout.getUnit()));
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            if (code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED) {
                drop(link);
            }
            throw e;
        }
    }

    private String address(RaftRpcRequestProto header) throws IOException {
        RaftPeerId id = RaftPeerId.valueOf(header.getReplyId());
        RaftPeer member =
                raft.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId()))
                        .getRaftConf()
                        .getPeer(id);
        String address = member == null ? addresses.get(id) : member.getAddress();
        if (address == null) {
            throw new IOException("the address of " + id + " is unknown");
        }
        return address;
    }

    private synchronized Link link(String address) throws IOException {
        if (isClosed) {
            throw new IOException("the Raft server is closed");
        }
        return links.computeIfAbsent(
                address, _ -> new Link(channels.open(address), System.nanoTime()));
    }

    /// The calls in flight continue.
    private synchronized void drop(Link link) {
        if (System.nanoTime() - link.openedNanos() > CHANNEL_NANOS_MIN
                && links.values().remove(link)) {
            link.channel().shutdown();
        }
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException("the log appender has its own streams");
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        throw new UnsupportedOperationException("the log appender has its own streams");
    }

    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

    @Override
    public RpcType getRpcType() {
        return server.getRpcType();
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return server.getInetSocketAddress();
    }

    @Override
    public void start() throws IOException {
        server.start();
    }

    @Override
    public void close() throws IOException {
        synchronized (this) {
            isClosed = true;
            links.values().forEach(link -> link.channel().shutdownNow());
        }
        server.close();
    }
}
