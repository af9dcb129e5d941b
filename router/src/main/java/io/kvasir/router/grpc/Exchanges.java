package io.kvasir.router.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.MessageLimits;
import io.kvasir.proto.internal.v1.RawExchangeReplies;
import io.kvasir.proto.internal.v1.RawExchangeReply;
import io.kvasir.proto.internal.v1.RawExchangeRequests;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.rpc.BatchScope;
import io.kvasir.routing.wire.DataReplies;
import io.kvasir.routing.wire.DataRequests;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The `kvasir.v1.Data.Exchange` handler, which multiplexes requests over one call. Responses are
/// sent in completion order, batched into messages. It runs on the event loop and never blocks.
final class Exchanges {
    /// The limit of requests in flight per call. Above it, reading from the call pauses.
    private static final int UNANSWERED_MAX = 4096;

    /// The size limit of a message that carries several responses.
    private static final int REPLIES_BYTES_MAX = 1 << 20;

    private final DataPlane data;
    private final CallDispatcher dispatcher;
    private final Duration age;
    private final LongSupplier nanoTime;
    private final Set<Exchange> open = ConcurrentHashMap.newKeySet();

    /// @param age the age at which clients are asked to start a new call; zero disables it
    Exchanges(DataPlane data, CallDispatcher dispatcher, Duration age, LongSupplier nanoTime) {
        this.data = data;
        this.dispatcher = dispatcher;
        this.age = age;
        this.nanoTime = nanoTime;
    }

    /// Accepts a call.
    StreamObserver<RawExchangeRequests> begin(StreamObserver<RawExchangeReplies> replies) {
        Exchange exchange = new Exchange((ServerCallStreamObserver<RawExchangeReplies>) replies);
        open.add(exchange);
        return exchange;
    }

    /// Asks all clients to send further requests elsewhere and to end their calls.
    void close() {
        open.forEach(Exchange::close);
    }

    private record Unsent(RawExchangeReply reply, UnsentResponses.Reservation memory) {}

    private final class Exchange implements StreamObserver<RawExchangeRequests> {
        private final ServerCallStreamObserver<RawExchangeReplies> call;
        private final ResponseAccounting.Client client = ResponseAccounting.CLIENT.get();
        private final ArrayDeque<Unsent> done = new ArrayDeque<>();
        private final long begunNanos = nanoTime.getAsLong();

        /// Requests received whose responses are not written yet.
        private int unanswered;

        /// Whether reading from the client is paused.
        private boolean paused;

        /// Whether a thread is writing or about to. It checks for more responses before it stops.
        private boolean writing;

        /// Whether the client must still be asked to send further requests elsewhere.
        private boolean closing;

        private boolean expired;

        private boolean halfClosed;
        private boolean ended;

        Exchange(ServerCallStreamObserver<RawExchangeReplies> call) {
            this.call = call;
            call.disableAutoRequest();
            call.setOnReadyHandler(this::write);
            call.setOnCancelHandler(this::end);
            call.request(1);
        }

        @Override
        public void onNext(RawExchangeRequests requests) {
            boolean more;
            synchronized (this) {
                unanswered += requests.getRequestsCount();
                paused = unanswered > UNANSWERED_MAX;
                more = !paused;
            }
            if (more) {
                call.request(1);
            }
            BatchScope.run(() -> requests.getRequestsList().forEach(this::start));
        }

        /// The client disconnected or sent an unparsable message.
        @Override
        public void onError(Throwable thrown) {
            end();
        }

        @Override
        public void onCompleted() {
            synchronized (this) {
                halfClosed = true;
            }
            write();
        }

        void close() {
            synchronized (this) {
                closing = true;
            }
            write();
        }

        /// An unparsable request is rejected without affecting the others.
        private void start(ByteString bytes) {
            ExchangeRequest request;
            try {
                request = ExchangeRequest.parseFrom(bytes);
            } catch (InvalidProtocolBufferException e) {
                done(
                        RawExchangeReply.newBuilder()
                                .setId(id(bytes))
                                .setError(Errors.toWire(Incoming.unreadable(e)))
                                .build());
                return;
            }
            start(request);
        }

        private static long id(ByteString bytes) {
            try {
                List<Long> ids =
                        UnknownFieldSet.parseFrom(bytes)
                                .getField(ExchangeRequest.ID_FIELD_NUMBER)
                                .getVarintList();
                return ids.isEmpty() ? 0 : ids.getLast();
            } catch (InvalidProtocolBufferException e) {
                return 0;
            }
        }

        private void start(ExchangeRequest request) {
            RawExchangeReply.Builder reply = RawExchangeReply.newBuilder().setId(request.getId());
            switch (request.getRequestCase()) {
                case GET_ITEM ->
                        answer(
                                request,
                                "GetItem",
                                caller ->
                                        data.get(DataRequests.of(request.getGetItem()), caller)
                                                .thenApply(DataReplies::of)
                                                .thenApply(reply::setItem));
                case PUT_ITEM ->
                        answer(
                                request,
                                "PutItem",
                                caller ->
                                        data.put(DataRequests.of(request.getPutItem()), caller)
                                                .thenApply(DataReplies::of)
                                                .thenApply(reply::setWrite));
                case UPDATE_ITEM ->
                        answer(
                                request,
                                "UpdateItem",
                                caller ->
                                        data.update(
                                                        DataRequests.of(request.getUpdateItem()),
                                                        caller)
                                                .thenApply(DataReplies::of)
                                                .thenApply(reply::setWrite));
                case DELETE_ITEM ->
                        answer(
                                request,
                                "DeleteItem",
                                caller ->
                                        data.delete(
                                                        DataRequests.of(request.getDeleteItem()),
                                                        caller)
                                                .thenApply(DataReplies::of)
                                                .thenApply(reply::setWrite));
                case QUERY ->
                        answer(
                                request,
                                "Query",
                                caller ->
                                        SizeLimitedReplies.query(data, request.getQuery(), caller)
                                                .thenApply(reply::setPage));
                case TRANSACT_WRITE ->
                        answer(
                                request,
                                "TransactWrite",
                                caller ->
                                        DataService.transactWrite(
                                                        data, request.getTransactWrite(), caller)
                                                .thenApply(reply::setTransaction));
                case REQUEST_NOT_SET -> answer(request, "Exchange", caller -> unknown(request));
            }
        }

        private static CompletableFuture<RawExchangeReply.Builder> unknown(
                ExchangeRequest request) {
            return CompletableFuture.failedFuture(
                    new RequestFailedException(
                            RequestFailure.of(
                                    ErrorCode.UNSUPPORTED,
                                    "request "
                                            + request.getId()
                                            + " has a type that this router does not support")));
        }

        private void answer(
                ExchangeRequest request,
                String operation,
                CallDispatcher.Work<RawExchangeReply.Builder> work) {
            long millis = request.getTimeoutMs();
            dispatcher.dispatch(
                    operation,
                    millis == 0 ? dispatcher.deadlineDefault() : Duration.ofMillis(millis),
                    work,
                    new CallDispatcher.Callback<>() {
                        @Override
                        public void done(RawExchangeReply.Builder reply) {
                            RawExchangeReply built = reply.build();
                            client.tryAdd(
                                            built.getSerializedSize(),
                                            request.hasGetItem() || request.hasQuery())
                                    .ifPresentOrElse(
                                            memory -> enqueue(built, memory),
                                            () -> failed(client.unsent().throttled()));
                        }

                        @Override
                        public void failed(RequestFailure failure) {
                            if (failure.code() == ErrorCode.UNAUTHENTICATED) {
                                // A status would also fail the writes in flight, which may succeed.
                                close();
                            }
                            Exchange.this.done(
                                    RawExchangeReply.newBuilder()
                                            .setId(request.getId())
                                            .setError(
                                                    Errors.fitting(
                                                            Errors.toWire(failure),
                                                            MessageLimits.REPLY_BYTES_MAX))
                                            .build());
                        }
                    });
        }

        private void done(RawExchangeReply reply) {
            enqueue(reply, client.add(reply.getSerializedSize()));
        }

        private void enqueue(RawExchangeReply reply, UnsentResponses.Reservation memory) {
            synchronized (this) {
                if (ended) {
                    memory.release();
                } else {
                    done.add(new Unsent(reply, memory));
                }
            }
            write();
        }

        private void write() {
            synchronized (this) {
                if (writing || ended) {
                    return;
                }
                writing = true;
            }
            BatchScope.defer(this::writeAll);
        }

        private void writeAll() {
            for (RawExchangeReplies next = next(); next != null; next = next()) {
                call.onNext(next);
                resumeReading();
            }
        }

        /// Holds no lock while it requests the next message, which may be delivered and started
        /// before the call returns.
        private void resumeReading() {
            synchronized (this) {
                if (!paused || unanswered > UNANSWERED_MAX / 2) {
                    return;
                }
                paused = false;
            }
            call.request(1);
        }

        /// Checked only when writing, so an idle call may stay open.
        private void checkAge() {
            if (!expired && age.isPositive() && nanoTime.getAsLong() - begunNanos > age.toNanos()) {
                expired = true;
                closing = true;
            }
        }

        /// Returns the next message to write, or null if the writing thread can stop.
        private synchronized @Nullable RawExchangeReplies next() {
            boolean some = !done.isEmpty() || closing;
            if (ended || !some || !call.isReady()) {
                writing = false;
                if (!ended && !some && halfClosed && unanswered == 0) {
                    end();
                    call.onCompleted();
                }
                return null;
            }
            RawExchangeReplies.Builder replies = RawExchangeReplies.newBuilder();
            int bytes = 0;
            for (Unsent next = done.peek(); next != null; next = done.peek()) {
                bytes += next.reply().getSerializedSize();
                if (bytes > REPLIES_BYTES_MAX && replies.getRepliesCount() > 0) {
                    break;
                }
                replies.addReplies(done.remove().reply());
                next.memory().release();
            }
            unanswered -= replies.getRepliesCount();
            checkAge();
            replies.setClosing(closing);
            closing = false;
            return replies.build();
        }

        private synchronized void end() {
            ended = true;
            done.forEach(unsent -> unsent.memory().release());
            done.clear();
            open.remove(this);
        }
    }
}
