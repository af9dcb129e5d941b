package io.kvasir.replication.search;

import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ratis.read.TermService;
import io.kvasir.replication.ratis.read.TermService.LeaseRequest;
import io.kvasir.replication.ratis.read.TermService.TermQuery;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.util.ProtoUtils;

/// The translation of one server's messages into events of the [Rules]. Each method takes a
/// request, and returns the observer of its response. A server whose disk has gone back cannot keep
/// the rules. Instead, no other may count its responses.
final class Messages {
    private final String self;
    private final Function<RaftGroupId, Rules> groups;
    private final Predicate<String> isReverted;

    Messages(String self, Function<RaftGroupId, Rules> groups, Predicate<String> isReverted) {
        this.isReverted = isReverted;
        this.self = self;
        this.groups = groups;
    }

    Consumer<Object> sent(Object request) {
        if (isReverted.test(self)) {
            return Messages::ignore;
        }
        return switch (request) {
            case AppendEntriesRequestProto append -> sent(append);
            case RequestVoteRequestProto vote when !vote.getPreVote() -> sent(vote);
            case TermQuery query -> sent(query);
            case InstallSnapshotRequestProto notification -> {
                rules(notification.getServerRequest())
                        .sends(self, notification.getLeaderTerm(), List.of());
                yield Messages::ignore;
            }
            default -> Messages::ignore;
        };
    }

    private Consumer<Object> sent(AppendEntriesRequestProto request) {
        Rules rules = rules(request.getServerRequest());
        String follower = request.getServerRequest().getReplyId().toStringUtf8();
        long number = request.getLeaderTerm();
        long sentNanos = System.nanoTime();
        List<LogPosition> entries = entries(request);
        rules.sends(self, number, entries);
        if (request.hasPreviousLog()) {
            rules.sends(self, number, List.of(position(request.getPreviousLog())));
        }
        rules.announces(self, request.getLeaderCommit());
        boolean counts = !isReverted.test(follower);
        return response -> {
            var reply = (AppendEntriesReplyProto) response;
            if (counts && acceptsLeader(reply)) {
                rules.in(
                        number,
                        term -> {
                            term.confirmedNanos.merge(follower, sentNanos, Math::max);
                            if (reply.getResult() == AppendResult.SUCCESS && !entries.isEmpty()) {
                                term.matched.merge(follower, entries.getLast().index(), Math::max);
                            }
                        });
            }
        };
    }

    private Consumer<Object> sent(RequestVoteRequestProto request) {
        Rules rules = rules(request.getServerRequest());
        String voter = request.getServerRequest().getReplyId().toStringUtf8();
        rules.at(self, own -> own.votes(request.getCandidateTerm(), self, null));
        boolean counts = !isReverted.test(voter);
        return response -> {
            if (counts && ((RequestVoteReplyProto) response).getServerReply().getSuccess()) {
                rules.receivesVote(self, request.getCandidateTerm(), voter);
            }
        };
    }

    private Consumer<Object> sent(TermQuery query) {
        Rules rules = groups.apply(query.group());
        LeaseRequest lease = query.lease();
        if (lease != null && lease.release()) {
            rules.in(
                    lease.term(),
                    term -> term.releasedRound = Math.max(term.releasedRound, lease.round()));
            return Messages::ignore;
        }
        String follower = query.follower().toStringUtf8();
        long number = lease == null ? rules.lastTermOf(self) : lease.term();
        long sentNanos = System.nanoTime();
        boolean counts = !isReverted.test(follower);
        return response -> {
            if (counts && confirms((Long) response, number)) {
                rules.in(
                        number,
                        term -> {
                            term.confirmedNanos.merge(follower, sentNanos, Math::max);
                            if (lease != null) {
                                term.granted(follower, lease.round(), sentNanos);
                            }
                        });
            }
        };
    }

    Consumer<Object> received(Object request) {
        if (isReverted.test(self)) {
            return Messages::ignore;
        }
        return switch (request) {
            case AppendEntriesRequestProto append -> received(append);
            case RequestVoteRequestProto vote when !vote.getPreVote() -> received(vote);
            case TermQuery query -> received(query);
            case InstallSnapshotRequestProto notification -> received(notification);
            default -> Messages::ignore;
        };
    }

    private Consumer<Object> received(AppendEntriesRequestProto request) {
        Rules rules = rules(request.getServerRequest());
        long termBefore = rules.durableTerm(self);
        long term = request.getLeaderTerm();
        List<LogPosition> entries = entries(request);
        LogPosition previous = request.hasPreviousLog() ? position(request.getPreviousLog()) : null;
        LogPosition matching = entries.isEmpty() ? previous : entries.getLast();
        if (matching != null) {
            long allowed = Math.min(request.getLeaderCommit(), matching.index());
            rules.at(self, own -> own.commitIndexMax = Math.max(own.commitIndexMax, allowed));
        }
        return response -> {
            var reply = (AppendEntriesReplyProto) response;
            if (acceptsLeader(reply)) {
                rules.at(self, own -> own.accepts(term, termBefore));
                if (reply.getResult() == AppendResult.SUCCESS && !entries.isEmpty()) {
                    rules.at(self, own -> own.acknowledges(term, previous, entries));
                }
            }
        };
    }

    private Consumer<Object> received(RequestVoteRequestProto request) {
        Rules rules = rules(request.getServerRequest());
        long termBefore = rules.durableTerm(self);
        long term = request.getCandidateTerm();
        String candidate = request.getServerRequest().getRequestorId().toStringUtf8();
        return response -> {
            if (((RequestVoteReplyProto) response).getServerReply().getSuccess()) {
                rules.at(
                        self,
                        own -> {
                            own.accepts(term, termBefore);
                            own.votes(term, candidate, position(request.getCandidateLastEntry()));
                            own.elects(term);
                        });
            }
        };
    }

    private Consumer<Object> received(TermQuery query) {
        Rules rules = groups.apply(query.group());
        long termBefore = rules.durableTerm(self);
        long receivedNanos = System.nanoTime();
        LeaseRequest lease = query.lease();
        var round = lease == null ? null : new Acceptor.Round(lease.term(), lease.round());
        if (lease != null && lease.release()) {
            rules.at(self, own -> own.released(round));
        }
        return response -> {
            long term = (Long) response;
            if (term != TermService.UNKNOWN) {
                rules.at(self, own -> own.reportsTerm(term, termBefore));
            }
            if (lease != null && !lease.release() && confirms(term, lease.term())) {
                rules.at(self, own -> own.grantsLease(round, receivedNanos));
            }
        };
    }

    private Consumer<Object> received(InstallSnapshotRequestProto request) {
        Rules rules = rules(request.getServerRequest());
        long termBefore = rules.durableTerm(self);
        return response -> {
            if (((InstallSnapshotReplyProto) response).getResult()
                    != InstallSnapshotResult.NOT_LEADER) {
                rules.at(self, own -> own.accepts(request.getLeaderTerm(), termBefore));
            }
        };
    }

    private static void ignore(Object response) {}

    private static boolean confirms(long followersTerm, long leadersTerm) {
        return followersTerm != TermService.UNKNOWN && followersTerm <= leadersTerm;
    }

    /// A response without a header declines a coalesced request.
    private static boolean acceptsLeader(AppendEntriesReplyProto reply) {
        return reply.hasServerReply() && reply.getResult() != AppendResult.NOT_LEADER;
    }

    private static List<LogPosition> entries(AppendEntriesRequestProto request) {
        return request.getEntriesList().stream()
                .map(entry -> new LogPosition(entry.getTerm(), entry.getIndex()))
                .toList();
    }

    private static LogPosition position(TermIndexProto entry) {
        return Logs.position(entry.getTerm(), entry.getIndex());
    }

    private Rules rules(RaftRpcRequestProto header) {
        return groups.apply(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    }
}
