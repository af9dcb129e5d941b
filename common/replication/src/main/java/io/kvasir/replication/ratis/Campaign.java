package io.kvasir.replication.ratis;

import io.kvasir.replication.ratis.leader.FollowerTap;
import io.kvasir.replication.ratis.transport.VoteService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An election that starts without waiting for the election timeout. For a new group, it requests
/// pre-votes, which change no state, from peers that may not be running yet, and starts the
/// election once a majority would vote. It backs off exponentially, because many groups may be
/// waiting for the same node. If it fails, the group holds a normal election.
final class Campaign {
    private static final Logger LOG = LoggerFactory.getLogger(Campaign.class);
    private static final long PAUSE_MILLIS_MIN = 15;
    private static final long PAUSE_MILLIS_MAX = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RaftGroupId group;
    private final ServerContext context;
    private final RaftServer.Division division;

    Campaign(RaftGroupId group, ServerContext context, RaftServer.Division division) {
        this.group = group;
        this.context = context;
        this.division = division;
    }

    void run() {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        long pauseMillis = PAUSE_MILLIS_MIN;
        try {
            while (System.nanoTime() - deadline < 0 && isOpen()) {
                if (wouldWin()) {
                    elect();
                    return;
                }
                Thread.sleep(pauseMillis);
                pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
            }
        } catch (IOException e) {
            LOG.info("{}: the first election was not started early: {}", group, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Whether there is no leader yet, and the term has not advanced beyond the seed's.
    private boolean isOpen() {
        return division.getInfo().isAlive()
                && division.getInfo().getLeaderId() == null
                && division.getInfo().getCurrentTerm() <= last().getTerm();
    }

    private boolean wouldWin() {
        int votes = 1;
        var members = division.getRaftConf().getCurrentPeers();
        for (RaftPeer peer : members) {
            if (!peer.getId().equals(context.self())
                    && preVote(peer.getId(), last())
                            .filter(reply -> reply.getServerReply().getSuccess())
                            .isPresent()) {
                votes++;
            }
        }
        return votes > members.size() / 2;
    }

    /// Blocks for a request on the connection that carries votes and transfers.
    void connect(RaftPeerId peer) {
        // Ratis publishes a configuration before its transport knows the members.
        context.server().getServerRpc().addRaftPeers(division.getRaftConf().getAllPeers());
        var _ = isFit(peer);
    }

    /// The reason not to transfer the leadership to a follower, if there is one.
    Optional<String> obstacle(FollowerTap successor) {
        Duration within = context.config().electionTimeoutMin();
        if (successor.answers(within)) {
            boolean fit = isFit(successor.peer());
            if (successor.answers(within)) {
                return fit ? Optional.empty() : Optional.of("replays its log, or its disk stalls");
            }
        }
        return Optional.of("does not answer");
    }

    /// Asks a peer whether it is [fit][Fitness] to lead, by sending it a pre-vote request. The
    /// request claims the longest possible log, because a peer that sees a candidate with a shorter
    /// log than its own starts its own election sooner.
    private boolean isFit(RaftPeerId peer) {
        TermIndex longest = TermIndex.valueOf(Long.MAX_VALUE, Long.MAX_VALUE);
        // The first call can fail on a connection from before the peer's restart.
        return preVote(peer, longest)
                .or(() -> preVote(peer, longest))
                .filter(VoteService::isFit)
                .isPresent();
    }

    /// Makes the first fit follower stand for election, on behalf of a leader that is not ready.
    /// Ratis transfers only a ready leadership.
    void yieldToAny(List<RaftPeerId> followers) {
        for (RaftPeerId peer : followers) {
            try {
                if (isFit(peer)
                        && division.getInfo().isLeader()
                        && !division.getInfo().isLeaderReady()) {
                    LOG.info("{}: still replaying its log; yielding to {}", group, peer);
                    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
                    context.server().getServerRpc().startLeaderElection(election(peer, last));
                    return;
                }
            } catch (IOException | StatusRuntimeException e) {
                LOG.info("{}: {} did not take over: {}", group, peer, e.toString());
            }
        }
    }

    /// @return empty if the peer does not respond
    private Optional<RequestVoteReplyProto> preVote(RaftPeerId peer, TermIndex last) {
        try {
            return Optional.of(
                    context.server()
                            .getServerRpc()
                            .requestVote(
                                    RequestVoteRequestProto.newBuilder()
                                            .setServerRequest(header(peer))
                                            .setCandidateTerm(division.getInfo().getCurrentTerm())
                                            .setPreVote(true)
                                            .setCandidateLastEntry(last.toProto())
                                            .build()));
        } catch (IOException | StatusRuntimeException e) {
            LOG.debug("{}: {} does not vote yet: {}", group, peer, e.toString());
            return Optional.empty();
        }
    }

    private StartLeaderElectionRequestProto election(RaftPeerId candidate, TermIndex last) {
        return StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header(candidate))
                .setLeaderLastEntry(last.toProto())
                .build();
    }

    private void elect() throws IOException {
        StartLeaderElectionRequestProto request = election(context.self(), last());
        try {
            context.gate()
                    .runExclusively(
                            group,
                            () -> {
                                try {
                                    ((RaftServerProtocol) division).startLeaderElection(request);
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private TermIndex last() {
        return division.getStateMachine().getLastAppliedTermIndex();
    }

    private RaftRpcRequestProto header(RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(context.self().toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group))
                .setCallId(context.callIds().incrementAndGet())
                .build();
    }
}
