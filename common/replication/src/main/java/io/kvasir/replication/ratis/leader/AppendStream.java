package io.kvasir.replication.ratis.leader;

import io.kvasir.replication.ratis.transport.AppendCoalescer;
import io.kvasir.replication.ratis.transport.LogConnections.Connection;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An ordered stream of requests to one follower, which acknowledges those with entries in order.
/// Small requests are coalesced with those of other groups while the follower keeps up; all others
/// use this stream's own gRPC call. The appender lets one thread send at a time. Responses arrive
/// on network threads, which this class never blocks.
final class AppendStream
        implements ClientResponseObserver<AppendEntriesRequestProto, AppendEntriesReplyProto> {
    private static final Logger LOG = LoggerFactory.getLogger(AppendStream.class);

    private record Sent(long callId, long firstIndex, int bytes, long atNanos) {}

    /// The limit on in-flight requests with entries. It is 1 until the first response.
    private static final int IN_FLIGHT_MAX = 128;

    /// The limit on bytes buffered in the transport.
    private static final int QUEUED_BYTES_MAX = 1 << 20;

    private final StreamLogAppender appender;
    private final Connection connection;
    private final LongSupplier windowBytes;

    /// In-flight requests with entries. Guarded by itself.
    private final ArrayDeque<Sent> pending = new ArrayDeque<>();

    /// The size of `unanswered`. Guarded by it.
    private long inFlightBytes;

    private final ClientCallStreamObserver<AppendEntriesRequestProto> requests;
    private volatile boolean responded;

    /// The time since which any response is outstanding; null if none is.
    private volatile @Nullable Long awaitingSinceNanos;

    private long countsFrom;

    /// The id of the last request with entries that used this stream's own call.
    private long ownCall = -1;

    /// Whether the follower has accepted entries since the last `forget`.
    private volatile boolean keepsUp;

    /// @param windowBytes the limit on unacknowledged bytes, which bounds the memory of a follower
    ///   with a slow disk
    AppendStream(StreamLogAppender appender, Connection connection, LongSupplier windowBytes) {
        this.windowBytes = windowBytes;
        this.appender = appender;
        this.connection = connection;
        this.requests =
                (ClientCallStreamObserver<AppendEntriesRequestProto>)
                        ClientCalls.asyncBidiStreamingCall(
                                connection
                                        .channel()
                                        .newCall(
                                                RaftServerProtocolServiceGrpc
                                                        .getAppendEntriesMethod(),
                                                CallOptions.DEFAULT.withOnReadyThreshold(
                                                        QUEUED_BYTES_MAX)),
                                this);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<AppendEntriesRequestProto> starting) {
        starting.setOnReadyHandler(appender::wakeIfPending);
    }

    Connection connection() {
        return connection;
    }

    /// The bytes of entries that may be sent now.
    long freeBytes() {
        synchronized (pending) {
            return pending.size() < (responded ? IN_FLIGHT_MAX : 1) && requests.isReady()
                    ? Math.max(0, windowBytes.getAsLong() - inFlightBytes)
                    : 0;
        }
    }

    boolean keepsUp() {
        return keepsUp;
    }

    boolean hasUnackedEntries() {
        synchronized (pending) {
            return !pending.isEmpty();
        }
    }

    /// The first index of the oldest unacknowledged request with entries.
    OptionalLong firstUnacked() {
        synchronized (pending) {
            Sent first = pending.peekFirst();
            return first == null ? OptionalLong.empty() : OptionalLong.of(first.firstIndex());
        }
    }

    /// Whether the follower accepts entries, and no acknowledgement is long overdue.
    boolean isPrompt(long nowNanos) {
        synchronized (pending) {
            Sent oldest = pending.peekFirst();
            return keepsUp
                    && (oldest == null || nowNanos - oldest.atNanos() < 2 * CatchUp.SILENT_NANOS);
        }
    }

    /// Whether a response has been outstanding for longer than this.
    boolean isSilent(long nowNanos, long timeoutNanos) {
        Long requested = awaitingSinceNanos;
        return requested != null && nowNanos - requested > timeoutNanos;
    }

    /// Whether a response to this call reflects the follower's current log.
    boolean counts(long call) {
        return call >= countsFrom;
    }

    /// Discards all requests sent before this call id.
    void forget(long call) {
        synchronized (pending) {
            pending.clear();
            inFlightBytes = 0;
            countsFrom = call;
            keepsUp = false;
        }
    }

    /// Half-closes the stream. In-flight requests still get their responses.
    void end() {
        requests.onCompleted();
    }

    /// Cancels the stream without waiting for responses.
    void cancel() {
        requests.cancel("there was no answer", null);
    }

    void send(AppendEntriesRequestProto request, long call, long firstIndex) {
        if (awaitingSinceNanos == null) {
            awaitingSinceNanos = System.nanoTime();
        }
        if (request.getEntriesCount() == 0) {
            requests.onNext(request);
            return;
        }
        boolean ownCallInFlight;
        synchronized (pending) {
            ownCallInFlight = !pending.isEmpty() && ownCall >= pending.getFirst().callId();
            pending.addLast(
                    new Sent(call, firstIndex, request.getSerializedSize(), System.nanoTime()));
            inFlightBytes += request.getSerializedSize();
        }
        // The follower rejects a request that overtakes an earlier one. So a request is coalesced
        // only while none is in flight on the stream's own call.
        boolean coalesced =
                keepsUp
                        && !ownCallInFlight
                        && connection.appends().offer(request, new Coalesced(call, firstIndex));
        if (!coalesced) {
            ownCall = call;
            connection.appends().flush();
            requests.onNext(request);
        }
    }

    /// The callback of a coalesced request.
    private final class Coalesced implements AppendCoalescer.Callback {
        private final long call;
        private final long firstIndex;

        Coalesced(long call, long firstIndex) {
            this.call = call;
            this.firstIndex = firstIndex;
        }

        @Override
        public void onResponse(AppendEntriesReplyProto reply) {
            onNext(reply);
        }

        @Override
        public void failPending() {
            appender.defer(() -> appender.sender().sendAgain(AppendStream.this, call, firstIndex));
        }
    }

    @Override
    public void onNext(AppendEntriesReplyProto reply) {
        responded = true;
        awaitingSinceNanos = null;
        connection.liveness().responded();
        FollowerInfo follower = appender.getFollower();
        follower.updateLastRpcResponseTime();
        long call = reply.getServerReply().getCallId();
        long firstIndex = reply.getIsHearbeat() ? RaftLog.INVALID_LOG_INDEX : responded(call);
        switch (reply.getResult()) {
            case SUCCESS -> succeeded(follower, reply);
            case NOT_LEADER -> appender.defer(() -> appender.onFollowerTerm(reply.getTerm()));
            case INCONSISTENCY ->
                    appender.defer(() ->
                            appender.sender()
                                    .rejected(this, call, firstIndex, reply.getNextIndex()));
            default -> LOG.warn("{}: answered {}", appender, reply.getResult());
        }
        appender.getLeaderState().onAppendEntriesReply(appender, reply);
        appender.wakeIfPending();
    }

    /// @return the first index of the request
    private long responded(long call) {
        synchronized (pending) {
            long firstIndex = RaftLog.INVALID_LOG_INDEX;
            while (!pending.isEmpty() && pending.getFirst().callId() <= call) {
                Sent sent = pending.removeFirst();
                inFlightBytes -= sent.bytes();
                firstIndex = sent.firstIndex();
            }
            return firstIndex;
        }
    }

    private void succeeded(FollowerInfo follower, AppendEntriesReplyProto reply) {
        follower.getErrorState().updateErrorCount(false);
        appender.getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
        if (follower.updateMatchIndex(reply.getMatchIndex())) {
            keepsUp = true;
            appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
            appender.notices().sendIfDue();
        }
    }

    @Override
    public void onError(Throwable error) {
        appender.defer(() -> appender.sender().ended(this, Status.fromThrowable(error)));
    }

    @Override
    public void onCompleted() {
        appender.defer(() -> appender.sender().ended(this, Status.OK));
    }
}
