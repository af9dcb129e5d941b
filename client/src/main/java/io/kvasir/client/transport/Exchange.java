package io.kvasir.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.kvasir.proto.BufferedMarshaller;
import io.kvasir.proto.internal.v1.RawExchangeReplies;
import io.kvasir.proto.internal.v1.RawExchangeReply;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.ExchangeRequests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One streaming call of `kvasir.v1.Data.Exchange`, which multiplexes requests. Queued requests are
/// batched into one message, and each gets its own response. It cannot be reused after the call
/// ends.
final class Exchange implements ClientResponseObserver<ExchangeRequests, RawExchangeReplies> {
    /// The queues only grow this long if the router stops reading. Above it there is a reserve of
    /// the same size, for tables with few queued requests.
    static final int WAITING_MAX = 4096;

    private static final int FEW_WAITING_MAX = 256;

    /// The size limit of a message with more than one request.
    private static final int REQUESTS_BYTES_MAX = 256 << 10;

    /// The maximum delay between a request's deadline and its failure.
    private static final long SWEEP_MILLIS = 20;

    /// The method with a response type that leaves items encoded.
    private static final MethodDescriptor<ExchangeRequests, RawExchangeReplies> METHOD =
            DataGrpc.getExchangeMethod().toBuilder(
                            new BufferedMarshaller<>(ExchangeRequests.getDefaultInstance()),
                            ProtoUtils.marshaller(RawExchangeReplies.getDefaultInstance()))
                    .build();

    /// The callback for a request's outcome. It is called once and must not block.
    interface Callback {
        void replied(RawExchangeReply reply);

        /// @param sent false only if the request certainly never left this process
        void failed(StatusRuntimeException status, boolean sent);
    }

    private record Request(ExchangeRequest.Builder message, Deadline deadline, Callback callback) {}

    private final Executor threads;
    private final ScheduledExecutorService timer;
    private final Runnable onClosing;

    /// The queue of each table with unsent requests. They take turns, so that a router's
    /// backpressure delays the table that causes it.
    private final SequencedMap<String, ArrayDeque<Request>> waiting = new LinkedHashMap<>();

    private int waitingCount;
    private final Map<Long, Request> inFlight = new HashMap<>();
    private @Nullable ClientCallStreamObserver<ExchangeRequests> call;
    private long lastId;

    /// Whether a thread is writing. It rechecks the queue before it stops.
    private boolean writing;

    /// Whether a deadline sweep is scheduled.
    private boolean sweeping;

    /// Whether new requests are rejected.
    private boolean closing;

    private boolean halfClosed;

    /// The status that ended the call; null while it is open.
    private @Nullable StatusRuntimeException ending;

    private Exchange(Executor threads, ScheduledExecutorService timer, Runnable onClosing) {
        this.threads = threads;
        this.timer = timer;
        this.onClosing = onClosing;
    }

    /// @param threads runs the writer
    /// @param onClosing called when the router announces that it is closing the call
    static Exchange begin(
            Channel channel, Executor threads, ScheduledExecutorService timer, Runnable onClosing) {
        Exchange exchange = new Exchange(threads, timer, onClosing);
        var unused =
                ClientCalls.asyncBidiStreamingCall(
                        channel.newCall(METHOD, CallOptions.DEFAULT), exchange);
        return exchange;
    }

    @Override
    public synchronized void beforeStart(ClientCallStreamObserver<ExchangeRequests> begun) {
        call = begun;
        begun.setOnReadyHandler(this::write);
    }

    /// Whether new requests are rejected.
    synchronized boolean isClosing() {
        return closing;
    }

    /// Returns the reason why new requests are rejected.
    synchronized StatusRuntimeException ending() {
        return ending == null ? status(Status.UNAVAILABLE, "the router stops") : ending;
    }

    /// @return false, without any effect, if the exchange is closing
    boolean send(ExchangeRequest.Builder message, Deadline deadline, Callback callback) {
        synchronized (this) {
            if (closing) {
                return false;
            }
            String table = table(message);
            ArrayDeque<Request> own = waiting.get(table);
            boolean hasFew = own == null || own.size() < FEW_WAITING_MAX;
            if (waitingCount < (hasFew ? 2 * WAITING_MAX : WAITING_MAX)) {
                waiting.computeIfAbsent(table, unused -> new ArrayDeque<>())
                        .add(new Request(message, deadline, callback));
                waitingCount++;
                watch();
                write();
                return true;
            }
        }
        callback.failed(
                status(
                        Status.UNAVAILABLE,
                        WAITING_MAX + " requests are queued, which is the limit"),
                false);
        return true;
    }

    /// Transactions share one queue.
    private static String table(ExchangeRequest.Builder message) {
        return switch (message.getRequestCase()) {
            case GET_ITEM -> message.getGetItem().getTable();
            case PUT_ITEM -> message.getPutItem().getTable();
            case UPDATE_ITEM -> message.getUpdateItem().getTable();
            case DELETE_ITEM -> message.getDeleteItem().getTable();
            case QUERY -> message.getQuery().getTable();
            default -> "";
        };
    }

    private synchronized void write() {
        if (writing || ending != null) {
            return;
        }
        try {
            writing = true;
            threads.execute(this::writeAll);
        } catch (RejectedExecutionException e) {
            // The transport is closing, which ends the call and fails the queued requests.
            writing = false;
        }
    }

    private void writeAll() {
        ClientCallStreamObserver<ExchangeRequests> begun = Objects.requireNonNull(call);
        for (ExchangeRequests next = next(begun); next != null; next = next(begun)) {
            begun.onNext(next);
        }
    }

    /// Returns the next message to write, or null if the writer can stop.
    private synchronized @Nullable ExchangeRequests next(
            ClientCallStreamObserver<ExchangeRequests> begun) {
        if (ending != null || waiting.isEmpty() || !begun.isReady()) {
            writing = false;
            if (closing && waiting.isEmpty() && !halfClosed && ending == null) {
                halfClosed = true;
                begun.onCompleted();
            }
            return null;
        }
        ExchangeRequests.Builder requests = ExchangeRequests.newBuilder();
        int bytes = 0;
        while (!waiting.isEmpty()) {
            Map.Entry<String, ArrayDeque<Request>> turn = waiting.firstEntry();
            Request request = turn.getValue().element();
            long left = request.deadline().timeRemaining(TimeUnit.MILLISECONDS);
            ExchangeRequest message =
                    request.message().setId(lastId + 1).setTimeoutMs(Math.max(1, left)).build();
            bytes += message.getSerializedSize();
            if (bytes > REQUESTS_BYTES_MAX && requests.getRequestsCount() > 0) {
                break;
            }
            inFlight.put(++lastId, turn.getValue().remove());
            waitingCount--;
            if (turn.getValue().isEmpty()) {
                waiting.remove(turn.getKey());
            } else {
                waiting.putLast(turn.getKey(), turn.getValue());
            }
            requests.addRequests(message);
        }
        return requests.build();
    }

    @Override
    public void onNext(RawExchangeReplies replies) {
        List<Request> responded = new ArrayList<>(replies.getRepliesCount());
        synchronized (this) {
            for (RawExchangeReply reply : replies.getRepliesList()) {
                responded.add(inFlight.remove(reply.getId()));
            }
            closing |= replies.getClosing();
        }
        for (int i = 0; i < responded.size(); i++) {
            Request request = responded.get(i);
            // A request whose deadline has passed was already removed.
            if (request != null) {
                request.callback().replied(replies.getReplies(i));
            }
        }
        if (replies.getClosing()) {
            onClosing.run();
            write();
        }
    }

    @Override
    public void onError(Throwable thrown) {
        end(
                thrown instanceof StatusRuntimeException status
                        ? status
                        : Status.fromThrowable(thrown).asRuntimeException());
    }

    @Override
    public void onCompleted() {
        end(status(Status.UNAVAILABLE, "the router has ended the call"));
    }

    private void end(StatusRuntimeException status) {
        List<Request> unsent;
        List<Request> pending;
        synchronized (this) {
            ending = status;
            closing = true;
            unsent = waiting.values().stream().flatMap(Collection::stream).toList();
            pending = List.copyOf(inFlight.values());
            waiting.clear();
            waitingCount = 0;
            inFlight.clear();
        }
        unsent.forEach(request -> request.callback().failed(status, false));
        pending.forEach(request -> request.callback().failed(status, true));
    }

    private synchronized void watch() {
        if (sweeping) {
            return;
        }
        try {
            sweeping = true;
            var unused = timer.schedule(this::sweep, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            sweeping = false;
        }
    }

    private void sweep() {
        List<Request> unsent = new ArrayList<>();
        List<Request> pending = new ArrayList<>();
        synchronized (this) {
            sweeping = false;
            waiting.values().forEach(queue -> takeExpired(queue, unsent));
            waiting.values().removeIf(Collection::isEmpty);
            waitingCount -= unsent.size();
            takeExpired(inFlight.values(), pending);
            if (!waiting.isEmpty() || !inFlight.isEmpty()) {
                watch();
            }
        }
        StatusRuntimeException status =
                status(Status.DEADLINE_EXCEEDED, "no response before the deadline");
        unsent.forEach(request -> request.callback().failed(status, false));
        pending.forEach(request -> request.callback().failed(status, true));
    }

    private static void takeExpired(Collection<Request> from, List<Request> expired) {
        from.removeIf(request -> request.deadline().isExpired() && expired.add(request));
    }

    private static StatusRuntimeException status(Status status, String description) {
        return status.withDescription(description).asRuntimeException();
    }
}
