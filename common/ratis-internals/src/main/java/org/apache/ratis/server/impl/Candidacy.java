package org.apache.ratis.server.impl;

import io.kvasir.replication.probe.Probe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.impl.LeaderElection.ConfAndTerm;
import org.apache.ratis.server.impl.LeaderElection.Phase;
import org.apache.ratis.server.impl.LeaderElection.ResultAndTerm;
import org.apache.ratis.server.impl.LeaderElection.ServerInterface;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.TimeDuration;

/// One election's view of its replica. Term, vote and role change only under the replica's lock,
/// and only until the election ends. Ratis locks its view object instead, which no other code
/// locks, so a candidate could vote for itself and for another at once, with both writing one file.
final class Candidacy implements ServerInterface {
    private final RaftServerImpl replica;
    private final ServerInterface plain;
    private final Runnable awaitLeases;
    private volatile boolean ended;

    Candidacy(RaftServerImpl replica, Runnable awaitLeases) {
        this.awaitLeases = awaitLeases;
        this.replica = replica;
        this.plain = ServerInterface.get(replica);
    }

    /// Call after the election is shut down, so that it does not treat a rejection as an error.
    void end() {
        ended = true;
    }

    @Override
    public ConfAndTerm initElection(Phase phase) throws IOException {
        synchronized (replica) {
            if (ended) {
                throw new IOException(replica.getMemberId() + " is no longer a candidate");
            }
            ConfAndTerm election = plain.initElection(phase);
            return new ConfAndTerm(withCandidate(election.getConf()), election.getTerm());
        }
    }

    /// Whether a replica that is being removed may have to lead once more. Until the removal has
    /// committed, the others may need its vote, which it must deny if it has the longest log. It
    /// then leads until the removal has committed, and stops.
    static boolean mayBeNeeded(RaftServerImpl replica) {
        RaftConfigurationImpl configuration = replica.getRaftConf();
        return configuration.isTransitional()
                ? configuration.containsInOldConf(replica.getId())
                : configuration.getLogEntryIndex() > replica.getRaftLog().getLastCommittedIndex();
    }

    /// Ratis shuts down a candidate that is not among the new members. Such a candidate therefore
    /// gets a joint configuration with the same quorums, in which the new members take the place of
    /// the old ones.
    private RaftConfigurationImpl withCandidate(RaftConfigurationImpl configuration) {
        if (configuration.containsInConf(replica.getId()) || !mayBeNeeded(replica)) {
            return configuration;
        }
        return RaftConfigurationImpl.newBuilder()
                .setConf(
                        configuration.isTransitional()
                                ? configuration.getOldConf()
                                : new PeerConfiguration(List.of(replica.getPeer())))
                .setOldConf(configuration.getConf())
                .build();
    }

    @Override
    public void changeToLeader() {
        // Its vote for itself waits like any other.
        awaitLeases.run();
        synchronized (replica) {
            if (ended) {
                return;
            }
            if (Roles.isReplacingState(replica)) {
                giveUp();
            } else {
                plain.changeToLeader();
            }
        }
    }

    /// An installation has begun during the election.
    private void giveUp() {
        try {
            var _ =
                    replica.changeToFollowerAndPersistMetadata(
                            getCurrentTerm(), false, "a snapshot");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void rejected(long term, ResultAndTerm result) throws IOException {
        synchronized (replica) {
            if (!ended) {
                plain.rejected(term, result);
            }
        }
    }

    /// Stops a candidate that has learned of its removal. If a leader has reached it since, that
    /// leader is adding it again, and it keeps running.
    @Override
    public void shutdown() {
        Probe.CANDIDATE_DISMISSED.reached();
        synchronized (replica) {
            if (ended) {
                return;
            }
            Roles.dismiss(replica);
        }
        // Without the lock, because this waits for threads that may need it.
        plain.shutdown();
    }

    // --- delegated to Ratis

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return plain.requestVote(request);
    }

    @Override
    public RaftGroupMemberId getMemberId() {
        return plain.getMemberId();
    }

    @Override
    public boolean isAlive() {
        return plain.isAlive();
    }

    @Override
    public boolean isCandidate() {
        return plain.isCandidate();
    }

    @Override
    public long getCurrentTerm() {
        return plain.getCurrentTerm();
    }

    @Override
    public long getLastCommittedIndex() {
        return plain.getLastCommittedIndex();
    }

    @Override
    public TermIndex getLastEntry() {
        return plain.getLastEntry();
    }

    @Override
    public boolean isPreVoteEnabled() {
        return plain.isPreVoteEnabled();
    }

    @Override
    public Timekeeper getLeaderElectionTimer() {
        return plain.getLeaderElectionTimer();
    }

    @Override
    public void onNewLeaderElectionCompletion() {
        plain.onNewLeaderElectionCompletion();
    }

    @Override
    public TimeDuration getRandomElectionTimeout() {
        return plain.getRandomElectionTimeout();
    }

    @Override
    public ThreadGroup getThreadGroup() {
        return plain.getThreadGroup();
    }
}
