package io.kvasir.bench.load;

import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.client.transport.Connector;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ExchangeReplies;
import io.kvasir.proto.v1.ExchangeReply;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.ExchangeRequests;
import io.kvasir.proto.v1.PutItemRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A flood that writes to multiplexed gRPC calls directly.
public final class GrpcFlood extends Flood {
    private final List<PutItemRequest> puts;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Call> calls = new ArrayList<>();
    private final long originNanos = System.nanoTime();
    private long lastId;
    private int nextPut;
    private int nextCall;

    /// @param puts sent in rotation
    public GrpcFlood(
            List<String> routers, Connector connector, int connections, List<PutItemRequest> puts) {
        this.puts = List.copyOf(puts);
        for (int i = 0; i < connections; i++) {
            channels.add(connector.builder(routers.get(i % routers.size())).build());
            calls.add(new Call(channels.getLast()));
        }
    }

    @Override
    int inFlight() {
        return calls.stream().mapToInt(call -> call.inFlight.get()).sum();
    }

    /// Sends one message on the next connection that is ready, if any.
    @Override
    boolean send() {
        for (int tried = 0; tried < calls.size(); tried++) {
            nextCall = (nextCall + 1) % calls.size();
            Call call = calls.get(nextCall);
            if (call.isClosing) {
                call.requests.onCompleted();
                calls.set(nextCall, new Call(channels.get(nextCall)));
            } else if (call.requests.isReady()) {
                call.inFlight.addAndGet(BURST);
                call.requests.onNext(message());
                return true;
            }
        }
        return false;
    }

    /// A request's id is its send time, so that a reply needs no lookup.
    private ExchangeRequests message() {
        lastId = Math.max(lastId, System.nanoTime() - originNanos);
        ExchangeRequests.Builder message = ExchangeRequests.newBuilder();
        for (int i = 0; i < BURST; i++) {
            nextPut = (nextPut + 1) % puts.size();
            message.addRequests(
                    ExchangeRequest.newBuilder()
                            .setId(++lastId)
                            .setTimeoutMs(TIMEOUT.toMillis())
                            .setPutItem(puts.get(nextPut)));
        }
        return message.build();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private final class Call implements StreamObserver<ExchangeReplies> {
        private final AtomicInteger inFlight = new AtomicInteger();
        private final ClientCallStreamObserver<ExchangeRequests> requests;
        private volatile boolean isClosing;

        Call(ManagedChannel channel) {
            requests =
                    (ClientCallStreamObserver<ExchangeRequests>)
                            DataGrpc.newStub(channel).withWaitForReady().exchange(this);
        }

        @Override
        public void onNext(ExchangeReplies replies) {
            long now = System.nanoTime() - originNanos;
            for (ExchangeReply reply : replies.getRepliesList()) {
                if (reply.getError().getCode() == ErrorCode.THROTTLED.number()) {
                    throttled();
                } else if (reply.hasError()) {
                    failed(reply.getError().getMessage());
                } else {
                    succeeded(Math.max(0, now - reply.getId()));
                }
            }
            inFlight.addAndGet(-replies.getRepliesCount());
            if (replies.getClosing()) {
                isClosing = true;
            }
        }

        @Override
        public void onError(Throwable thrown) {
            end(String.valueOf(thrown.getMessage()));
        }

        @Override
        public void onCompleted() {
            end("the router has ended the call");
        }

        private void end(String reason) {
            for (int lost = inFlight.getAndSet(0); lost > 0; lost--) {
                failed(reason);
            }
            isClosing = true;
        }
    }
}
