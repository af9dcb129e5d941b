package org.apache.ratis.server.impl;

import io.kvasir.model.Safeguard;
import io.kvasir.replication.internals.PrivateMember;
import io.kvasir.replication.probe.Probe;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.FollowerState.UpdateType;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.LifeCycle.State;

/// Voting rules that relax three restrictions which Ratis adds to Raft, and which could leave a
/// group unable to elect a leader.
///
/// Ratis lets a new member vote only after a leader tells it that it has caught up, and requires
/// that again if it restarts during a membership change. But other replicas may already count it as
/// a member and need its vote. Here it votes as soon as it has started.
///
/// Ratis rejects a candidate that is not in the voter's configuration. But the voter may have
/// missed the entry that added the candidate, which may have the longest log. Here an unknown
/// candidate gets the vote if its log is ahead of the voter's.
///
/// Ratis discards the vote of a replica with an empty log, in case its disk was wiped. But an
/// initial member that has missed all entries may be needed for a majority, and a wiped disk has
/// another Raft id here. Its vote counts. Other empty replicas know no members, and grant no vote.
///
/// These rules are safe only if a voter never forgets its log: a candidate needs a log at least as
/// up to date as the voter's, and counts votes by its own configuration. A replica that was removed
/// and added again has forgotten its log, so it also rejects every candidate that is behind its
/// tombstone. `Membership.tla` in the tests of `chaos-tests` models these rules.
public final class VotingRules {
    private VotingRules() {}

    /// Called by the timer thread once the replica has started. Never blocks.
    ///
    /// @param threads the executor on which voting is enabled
    public static void tick(RaftServer.Division replica, Executor threads) {
        if (replica.getInfo().getLifeCycleState() == State.STARTING
                && !Safeguard.NEW_MEMBER_VOTE.isOff()) {
            threads.execute(() -> enableVoting((RaftServerImpl) replica));
        }
    }

    private static void enableVoting(RaftServerImpl replica) {
        synchronized (replica) {
            LifeCycle lifeCycle = (LifeCycle) PrivateMember.REPLICA_LIFE.get(replica);
            if (lifeCycle.compareAndTransition(State.STARTING, State.RUNNING)) {
                replica.getRole().startFollowerState(replica, "may vote");
            }
        }
    }

    /// Handles a vote request. Blocks on the disk.
    public static RequestVoteReplyProto vote(
            RaftServer.Division replica, RequestVoteRequestProto request) throws IOException {
        RaftServerImpl voter = (RaftServerImpl) replica;
        if (Tombstones.inherited(voter)
                .isAheadOf(TermIndex.valueOf(request.getCandidateLastEntry()))) {
            Probe.VOTE_DENIED_BY_TOMBSTONE.reached();
            return reply(voter, request, false);
        }
        RequestVoteReplyProto reply = countable(voter.requestVote(request));
        RaftPeerId candidate = candidate(request);
        synchronized (voter) {
            if (request.getPreVote() && isCandidateBehind(voter, request)) {
                // Under load one follower is often behind. Its timeout counts for the other, so
                // that failover takes the shorter of two random times.
                ElectionTimer.hurry(voter);
            }
            if (!isUnknownCandidateAhead(voter, candidate, request)
                    || !canGrantVote(voter, candidate, request)) {
                return reply;
            }
            Probe.VOTE_FOR_UNKNOWN_CANDIDATE.reached();
            ServerState state = voter.getState();
            if (!request.getPreVote()) {
                // No need to wait for its own election to end: that can no longer change state.
                var _ =
                        voter.changeToFollowerAndPersistMetadata(
                                request.getCandidateTerm(), false, "candidate:" + candidate);
                state.grantVote(candidate);
                state.persistMetadata();
            }
            voter.getRole()
                    .getFollowerState()
                    .ifPresent(timer -> timer.updateLastRpcTime(UpdateType.REQUEST_VOTE));
            return reply(voter, request, true);
        }
    }

    /// A candidate discards a vote whose reply shows an empty log, but counts one that shows none.
    private static RequestVoteReplyProto countable(RequestVoteReplyProto reply) {
        return reply.getLastEntry().getTerm() > 0
                ? reply
                : reply.toBuilder().clearLastEntry().build();
    }

    private static RaftPeerId candidate(RequestVoteRequestProto request) {
        return RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    }

    private static RequestVoteReplyProto reply(
            RaftServerImpl voter, RequestVoteRequestProto request, boolean granted) {
        return ServerProtoUtils.toRequestVoteReplyProto(
                candidate(request),
                voter.getMemberId(),
                granted,
                voter.getState().getCurrentTerm(),
                /* shouldShutdown= */ false,
                voter.getState().getLastEntry(),
                request.getServerRequest().getCallId());
    }

    private static boolean isCandidateBehind(
            RaftServerImpl voter, RequestVoteRequestProto request) {
        TermIndex last = voter.getState().getLastEntry();
        return last != null
                && last.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) > 0;
    }

    /// An empty replica has no configuration, and grants no vote.
    private static boolean isUnknownCandidateAhead(
            RaftServerImpl voter, RaftPeerId candidate, RequestVoteRequestProto request) {
        TermIndex last = voter.getState().getLastEntry();
        return !Safeguard.UNKNOWN_CANDIDATE_VOTE.isOff()
                && !voter.getRaftConf().containsInConf(candidate)
                && last != null
                && last.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) < 0;
    }

    /// Whether the voter has no leader, and has not voted for another in the candidate's term.
    private static boolean canGrantVote(
            RaftServerImpl voter, RaftPeerId candidate, RequestVoteRequestProto request) {
        ServerState state = voter.getState();
        boolean hasLeader =
                state.getLeaderId() != null
                        && voter.getRole()
                                .getFollowerState()
                                .map(FollowerState::isCurrentLeaderValid)
                                .orElse(false);
        if (hasLeader || voter.getInfo().isLeader() || !voter.isRunning()) {
            return false;
        }
        RaftPeerId chosen = state.getVotedFor();
        return request.getPreVote()
                || request.getCandidateTerm() > state.getCurrentTerm()
                || (request.getCandidateTerm() == state.getCurrentTerm()
                        && (chosen == null || chosen.equals(candidate)));
    }
}
