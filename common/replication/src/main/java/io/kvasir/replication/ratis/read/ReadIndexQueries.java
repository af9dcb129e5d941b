package io.kvasir.replication.ratis.read;

import io.kvasir.replication.ratis.leader.FollowerTap;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import io.kvasir.replication.ratis.read.TermService.LeaseRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/// The term queries of a ReadIndex round. The leader queries just enough followers for a quorum,
/// choosing the fastest. If one is late, it also queries the others. If one cannot respond or
/// reports a later term, it falls back to Ratis's heartbeats.
///
/// No follower is queried twice for a round. Otherwise each late query would cause more, and they
/// would multiply for as long as responses are late.
public final class ReadIndexQueries {
    /// The injection point at which tests drop queries, as they drop Ratis's requests. Its argument
    /// is the query's callback.
    public static final String QUERYING = "ReadIndexQueries.ask";

    private final RaftGroupId group;
    private final RaftPeerId self;
    private final FollowerTaps followers;
    private final TermClient terms;
    private final ReadLease lease;

    /// The last round for which a query was sent.
    private final AtomicLong requested = new AtomicLong();

    public ReadIndexQueries(
            RaftGroupId group,
            RaftPeerId self,
            FollowerTaps followers,
            TermClient terms,
            ReadLease lease) {
        this.lease = lease;
        this.group = group;
        this.self = self;
        this.followers = followers;
        this.terms = terms;
    }

    /// Does nothing if it was already called for this round.
    ///
    /// @param term a term in which this replica was the leader after the round began
    public void query(RaftConfiguration configuration, long term, long round) {
        if (requested.getAndAccumulate(round, Math::max) >= round) {
            return;
        }

        boolean plain =
                configuration.getPreviousPeers().isEmpty() && configuration.getPeer(self) != null;
        int enough = plain ? configuration.getCurrentPeers().size() / 2 : Integer.MAX_VALUE;
        if (query(term, round, enough, tap -> !plain || configuration.getPeer(tap.peer()) != null)
                < enough) {
            followers.demand(round, false);
        }
    }

    /// @return the number of followers queried, now or earlier
    private int query(long term, long round, int most, Predicate<FollowerTap> eligible) {
        long now = System.nanoTime();
        List<FollowerTap> fastest = new ArrayList<>(followers.live().values());
        fastest.sort(Comparator.comparingLong(tap -> terms.delayNanos(tap.address(), now)));
        int count = 0;
        for (FollowerTap tap : fastest) {
            if (count < most
                    && eligible.test(tap)
                    && (!tap.beginQuery(round)
                            || query(tap, new Callback(tap, term, round, now)))) {
                count++;
            }
        }
        return count;
    }

    private boolean query(FollowerTap tap, Callback callback) {
        return CodeInjectionForTesting.execute(QUERYING, self, tap.peer(), callback)
                || terms.query(tap.address(), group, callback.request, callback);
    }

    /// Gives up the lease, and tells the followers. One that misses this only delays an election.
    ///
    /// @param round the latest round
    public void releaseLease(long term, long round) {
        if (lease.release(round)) {
            LeaseRequest release = new LeaseRequest(true, term, round);
            for (FollowerTap tap : followers.live().values()) {
                var _ = terms.query(tap.address(), group, release, _ -> {});
            }
        }
    }

    private final class Callback implements TermClient.Callback {
        private final FollowerTap tap;
        private final long term;
        private final long round;
        private final long sentNanos;
        private final @Nullable LeaseRequest request;

        Callback(FollowerTap tap, long term, long round, long sentNanos) {
            this.sentNanos = sentNanos;
            this.request = lease.isWanted() ? new LeaseRequest(false, term, round) : null;
            this.tap = tap;
            this.term = term;
            this.round = round;
        }

        @Override
        public void onResponse(long followers) {
            if (followers != TermService.UNKNOWN && followers <= term) {
                if (request != null) {
                    lease.granted(tap.peer(), round, sentNanos);
                }
                tap.confirmed(round);
            } else {
                ReadIndexQueries.this.followers.demand(round, false);
            }
        }

        @Override
        public void late() {
            query(term, round, Integer.MAX_VALUE, _ -> true);
        }
    }
}
