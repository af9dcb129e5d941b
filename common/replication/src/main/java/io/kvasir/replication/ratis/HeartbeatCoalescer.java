package io.kvasir.replication.ratis;

import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.ratis.leader.StreamLogAppender;
import io.kvasir.replication.ratis.transport.CoalescedHeartbeats;
import io.kvasir.replication.ratis.transport.PeerChannels;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A sender of coalesced heartbeats. It combines the heartbeats from local leaders to followers on
/// one server into one message, shortly before they are due. It is only an optimization: if a
/// heartbeat is not acknowledged in time, the appender sends a regular one.
final class HeartbeatCoalescer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatCoalescer.class);
    private static final long UNUSED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private record Due(StreamLogAppender appender, AppendEntriesRequestProto heartbeat) {}

    private final PeerChannels channels;
    private final ReplicationMetrics metrics;
    private final long aheadMillis;
    private final long responseTimeoutNanos;
    private final long backoffNanos;

    /// Keyed by address. Each heartbeat names its target replica.
    private final Map<String, Peer> peers = new HashMap<>();

    private boolean closed;

    /// @param aheadMillis a heartbeat that is due within this time causes a message to its server;
    ///   a small multiple of the interval between calls. That message also takes the heartbeats
    ///   that are due within twice this time.
    HeartbeatCoalescer(
            RatisConfig config,
            PeerChannels channels,
            long aheadMillis,
            ReplicationMetrics metrics) {
        this.metrics = metrics;
        this.channels = channels;
        this.aheadMillis = aheadMillis;
        this.responseTimeoutNanos = config.electionTimeoutMin().toNanos();
        this.backoffNanos = config.electionTimeoutMax().toNanos();
    }

    /// @param appenders all running appenders
    synchronized void send(Collection<StreamLogAppender> appenders, long nowNanos) {
        if (closed) {
            return;
        }
        Map<Peer, Map<RaftGroupId, Due>> messages = new LinkedHashMap<>();
        forEach(
                appenders,
                appender -> {
                    if (!take(appender, aheadMillis, messages, nowNanos)) {
                        appender.wakeIfDue();
                    }
                });
        if (!messages.isEmpty()) {
            // Add the heartbeats that are almost due. Those that are sent together are next due
            // together, so most ticks need no message at all.
            forEach(
                    appenders,
                    appender -> {
                        Map<RaftGroupId, Due> message = messages.get(peer(appender));
                        if (message != null && !message.containsKey(appender.group())) {
                            take(appender, 2 * aheadMillis, messages, nowNanos);
                        }
                    });
        }
        messages.forEach(Peer::send);
        closeUnused(nowNanos);
    }

    private static void forEach(
            Collection<StreamLogAppender> appenders, Consumer<StreamLogAppender> action) {
        for (StreamLogAppender appender : appenders) {
            try {
                action.accept(appender);
            } catch (RuntimeException bug) {
                // One group's failure must not cost other groups their leader.
                LOG.error("{}: cannot build a heartbeat", appender, bug);
            }
        }
    }

    private Peer peer(StreamLogAppender appender) {
        return peers.computeIfAbsent(appender.getFollower().getPeer().getAddress(), Peer::new);
    }

    /// @return whether the appender's heartbeat was added to its peer's message
    private boolean take(
            StreamLogAppender appender,
            long withinMillis,
            Map<Peer, Map<RaftGroupId, Due>> messages,
            long nowNanos) {
        Peer peer = peer(appender);
        peer.usedNanos = nowNanos;
        int size = messages.getOrDefault(peer, Map.of()).size();
        AppendEntriesRequestProto heartbeat =
                peer.isReady(nowNanos) && size < CoalescedHeartbeats.HEARTBEATS_MAX
                        ? appender.takeHeartbeat(withinMillis)
                        : null;
        if (heartbeat != null) {
            messages.computeIfAbsent(peer, _ -> new LinkedHashMap<>())
                    .put(appender.group(), new Due(appender, heartbeat));
        }
        return heartbeat != null;
    }

    private void closeUnused(long nowNanos) {
        peers.values()
                .removeIf(peer -> {
                    boolean unused = nowNanos - peer.usedNanos > UNUSED_NANOS_MAX;
                    if (unused) {
                        peer.channel.shutdownNow();
                    }
                    return unused;
                });
    }

    @Override
    public synchronized void close() {
        closed = true;
        peers.values().forEach(peer -> peer.channel.shutdownNow());
    }

    /// A server with followers. At most one message to it is in flight.
    private final class Peer {
        private final String address;
        private final ManagedChannel channel;
        private long usedNanos;
        private volatile boolean waiting;

        /// After a failure, regular heartbeats are used until this time; null if there was none.
        private volatile @Nullable Long backoffUntilNanos;

        Peer(String address) {
            this.address = address;
            this.channel = channels.open(address);
        }

        boolean isReady(long nowNanos) {
            Long until = backoffUntilNanos;
            return !waiting && (until == null || nowNanos - until >= 0);
        }

        void send(Map<RaftGroupId, Due> message) {
            waiting = true;
            metrics.heartbeatsSent(message.size());
            var call =
                    channel.newCall(
                            CoalescedHeartbeats.METHOD,
                            CallOptions.DEFAULT.withDeadlineAfter(
                                    responseTimeoutNanos, TimeUnit.NANOSECONDS));
            ClientCalls.asyncUnaryCall(
                    call,
                    message.values().stream().map(Due::heartbeat).toList(),
                    new Callback(this, message));
        }
    }

    private final class Callback implements StreamObserver<List<AppendEntriesReplyProto>> {
        private final Peer peer;
        private final Map<RaftGroupId, Due> requested;

        Callback(Peer peer, Map<RaftGroupId, Due> requested) {
            this.peer = peer;
            this.requested = requested;
        }

        @Override
        public void onNext(List<AppendEntriesReplyProto> replies) {
            for (AppendEntriesReplyProto reply : replies) {
                Due due =
                        requested.get(
                                ProtoUtils.toRaftGroupId(reply.getServerReply().getRaftGroupId()));
                if (due != null) {
                    due.appender().onHeartbeatResponse(reply);
                }
            }
        }

        @Override
        public void onError(Throwable error) {
            LOG.debug("{} did not answer heartbeats", peer.address, error);
            peer.backoffUntilNanos = System.nanoTime() + backoffNanos;
            peer.waiting = false;
        }

        @Override
        public void onCompleted() {
            peer.backoffUntilNanos = null;
            peer.waiting = false;
        }
    }
}
