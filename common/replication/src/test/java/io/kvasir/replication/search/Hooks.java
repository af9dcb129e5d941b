package io.kvasir.replication.search;

import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ratis.transport.PeerChannels;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SharedLog;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.CodeInjectionForTesting;

/// The injection points through which a trial observes its servers: their connections, and the two
/// steps of a log that no message shows at once.
final class Hooks implements AutoCloseable {
    /// The wiretap for the server that the current thread starts.
    static final ScopedValue<Wiretap> STARTING = ScopedValue.newInstance();

    private final Function<RaftGroupId, Rules> groups;
    private final Predicate<String> isReverted;

    /// By the [PeerChannels] of each incarnation.
    private final Map<Object, Wiretap> taps = new ConcurrentHashMap<>();

    Hooks(Function<RaftGroupId, Rules> groups, Predicate<String> isReverted) {
        this.isReverted = isReverted;
        this.groups = groups;
        CodeInjectionForTesting.put(
                PeerChannels.SERVING,
                (channels, _, arguments) -> {
                    taps.put(channels, STARTING.get());
                    ((NettyServerBuilder) arguments[0]).intercept(taps.get(channels));
                    return true;
                });
        CodeInjectionForTesting.put(
                PeerChannels.CONNECTING,
                (channels, _, arguments) -> {
                    ((NettyChannelBuilder) arguments[0]).intercept(taps.get(channels));
                    return true;
                });
        CodeInjectionForTesting.put(
                SharedLog.CONFIGURING,
                (leader, term, arguments) -> {
                    configuring(
                            (RaftServer.Division) leader,
                            (Long) term,
                            (RaftConfiguration) arguments[0]);
                    return true;
                });
        CodeInjectionForTesting.put(
                SharedLog.COMMITTED,
                (replica, _, _) -> {
                    committed((RaftServer.Division) replica);
                    return true;
                });
    }

    private void configuring(RaftServer.Division leader, long term, RaftConfiguration next) {
        if (isReverted.test(leader.getId().toString())) {
            return;
        }
        RaftLog log = leader.getRaftLog();
        TermIndex last = log.getLastEntryTermIndex();
        TermIndex state = leader.getStateMachine().getLastAppliedTermIndex();
        rules(leader)
                .configures(
                        leader.getId().toString(),
                        term,
                        position(last == null || last.getIndex() < state.getIndex() ? state : last),
                        Voters.of(next));
    }

    private void committed(RaftServer.Division replica) {
        RaftLog log = replica.getRaftLog();
        long index = log.getLastCommittedIndex();
        TermIndex entry;
        try {
            entry = log.getTermIndex(index);
        } catch (IllegalStateException closed) {
            return;
        }
        // A snapshot may have raised the index meanwhile.
        if (entry != null
                && !isReverted.test(replica.getId().toString())
                && index > replica.getStateMachine().getLastAppliedTermIndex().getIndex()) {
            rules(replica).commits(replica.getId().toString(), position(entry));
        }
    }

    private static LogPosition position(TermIndex entry) {
        return Logs.position(entry.getTerm(), entry.getIndex());
    }

    private Rules rules(RaftServer.Division replica) {
        return groups.apply(replica.getMemberId().getGroupId());
    }

    @Override
    public void close() {
        List.of(
                        PeerChannels.SERVING,
                        PeerChannels.CONNECTING,
                        SharedLog.CONFIGURING,
                        SharedLog.COMMITTED)
                .forEach(CodeInjectionForTesting::remove);
    }
}
