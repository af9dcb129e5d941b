package io.kvasir.router.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.MessageLimits;
import io.kvasir.proto.internal.v1.RawExchangeReplies;
import io.kvasir.proto.internal.v1.RawExchangeReply;
import io.kvasir.proto.internal.v1.RawExchangeRequest;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.routing.Caller;
import io.kvasir.routing.wire.DataBackend;
import io.kvasir.routing.wire.DataMethod;
import io.kvasir.routing.wire.DataMethods;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `kvasir.v1.Data.Exchange` handler, which multiplexes requests over one call. Responses are
/// sent in completion order, batched into messages. It runs on the event loop and never blocks.
/// Large requests are parsed off the event loop.
final class Exchanges {
    private static final Logger LOG = LoggerFactory.getLogger(Exchanges.class);

    /// The limit of requests in flight per call. Above it, reading from the call pauses.
    private static final int IN_FLIGHT_MAX = 4096;

    /// The size limit of a message that carries several responses.
    private static final int REPLIES_BYTES_MAX = 1 << 20;

    private final DataBackend backend;
    private final CallDispatcher dispatcher;
    private final Duration age;
    private final LongSupplier nanoTime;
    private final Set<Exchange> open = ConcurrentHashMap.newKeySet();

    /// @param age the age at which clients are asked to start a new call; zero disables it
    Exchanges(DataBackend backend, CallDispatcher dispatcher, Duration age, LongSupplier nanoTime) {
        this.backend = backend;
        this.dispatcher = dispatcher;
        this.age = age;
        this.nanoTime = nanoTime;
    }

    /// Accepts a call.
    StreamObserver<ExchangeBatch> begin(StreamObserver<RawExchangeReplies> replies) {
        Exchange exchange = new Exchange((ServerCallStreamObserver<RawExchangeReplies>) replies);
        open.add(exchange);
        return exchange;
    }

    /// Asks all clients to send further requests elsewhere and to end their calls.
    void close() {
        open.forEach(Exchange::close);
    }

    private record Unsent(RawExchangeReply reply, UnsentResponses.Reservation memory) {}

    private final class Exchange implements StreamObserver<ExchangeBatch> {
        private final ServerCallStreamObserver<RawExchangeReplies> call;
        private final ResponseAccounting.Client client = ResponseAccounting.CLIENT.get();
        private final ArrayDeque<Unsent> done = new ArrayDeque<>();
        private final long begunNanos = nanoTime.getAsLong();

        /// Requests received whose responses are not written yet.
        private int pending;

        /// Whether reading from the client is paused.
        private boolean paused;

        /// Whether a thread is writing or about to. It checks for more responses before it stops.
        private boolean writing;

        /// Whether the client must still be asked to send further requests elsewhere.
        private boolean closing;

        private boolean expired;

        private boolean halfClosed;
        private boolean aborted;
        private boolean ended;

        Exchange(ServerCallStreamObserver<RawExchangeReplies> call) {
            this.call = call;
            call.disableAutoRequest();
            call.setOnReadyHandler(this::write);
            call.setOnCancelHandler(this::end);
            call.request(1);
        }

        @Override
        public void onNext(ExchangeBatch requests) {
            int count;
            synchronized (this) {
                pending += requests.size();
                paused = pending > IN_FLIGHT_MAX;
                count = pending;
            }
            if (requests.isLarge()) {
                Thread.ofVirtual()
                        .uncaughtExceptionHandler((_, fault) -> abort(fault))
                        .start(Context.current().wrap(() -> startAll(requests, count)));
            } else {
                startAll(requests, count);
            }
        }

        /// Starts a message's requests, and only then reads the next message, so that unparsed
        /// requests cannot pile up.
        private void startAll(ExchangeBatch requests, int inFlight) {
            BatchScope.run(() -> {
                requests.parsed().forEach(this::start);
                requests.unparsed().forEach(this::start);
            });
            if (inFlight <= IN_FLIGHT_MAX) {
                readNext(inFlight);
            }
        }

        /// Fails the call, as gRPC does after a fault on its own thread.
        private void abort(Throwable fault) {
            LOG.error("an exchange failed", fault);
            synchronized (this) {
                aborted = true;
            }
            write();
        }

        private void readNext(int requests) {
            CompletableFuture<Boolean> capacity = dispatcher.limit().capacity(requests);
            if (capacity.isDone()) {
                call.request(1);
            } else {
                var _ = capacity.thenRun(() -> call.request(1));
            }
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
            RawExchangeRequest request;
            try {
                request = RawExchangeRequest.parseFrom(bytes);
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
                                .getField(RawExchangeRequest.ID_FIELD_NUMBER)
                                .getVarintList();
                return ids.isEmpty() ? 0 : ids.getLast();
            } catch (InvalidProtocolBufferException e) {
                return 0;
            }
        }

        private void start(RawExchangeRequest request) {
            DataMethod<?, ?, ?> method = DataMethods.of(request);
            long millis = request.getTimeoutMs();
            long nanos =
                    millis == 0
                            ? dispatcher.timeoutNanosDefault()
                            : TimeUnit.MILLISECONDS.toNanos(millis);
            Request<?, ?> started = new Request<>(method, request);
            started.dispatch(nanos);
        }

        private final class Request<Q, W extends Message>
                implements CallDispatcher.Work<W>, CallDispatcher.Callback<W> {
            /// Null if this router does not know it.
            private final @Nullable DataMethod<Q, ?, W> method;

            private final RawExchangeRequest request;

            Request(@Nullable DataMethod<Q, ?, W> method, RawExchangeRequest request) {
                this.method = method;
                this.request = request;
            }

            void dispatch(long timeoutNanos) {
                dispatcher.dispatch(
                        method == null ? "Exchange" : method.name(), timeoutNanos, this, this);
            }

            @Override
            public CompletableFuture<W> start(Caller caller) {
                if (method == null) {
                    throw new RequestFailedException(
                            ErrorCode.UNSUPPORTED,
                            "request "
                                    + request.getId()
                                    + " has a type that this router does not support");
                }
                return method.exchange().orElseThrow().handler().handle(backend, request, caller);
            }

            @Override
            public void done(W response) {
                DataMethod<Q, ?, W> known = Objects.requireNonNull(method);
                RawExchangeReply reply =
                        known.exchange()
                                .orElseThrow()
                                .setResponse()
                                .apply(reply(), response)
                                .build();
                Optional<UnsentResponses.Reservation> memory =
                        client.tryAdd(reply.getSerializedSize(), !known.isWrite());
                if (memory.isPresent()) {
                    enqueue(reply, memory.get());
                } else {
                    failed(client.unsent().throttled());
                }
            }

            @Override
            public void failed(RequestFailure failure) {
                if (failure.code() == ErrorCode.UNAUTHENTICATED
                        || failure.equals(AccessInterceptor.EXPIRED_DURING_CALL)) {
                    // Ask the client to start a new call, which can carry new credentials. Ending
                    // this one with a status would also fail its writes in flight, which may yet
                    // succeed.
                    close();
                }
                var error = Errors.fitting(Errors.toWire(failure), MessageLimits.REPLY_BYTES_MAX);
                Exchange.this.done(reply().setError(error).build());
            }

            private RawExchangeReply.Builder reply() {
                return RawExchangeReply.newBuilder().setId(request.getId());
            }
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
                if (!paused || pending > IN_FLIGHT_MAX / 2) {
                    return;
                }
                paused = false;
            }
            readNext(IN_FLIGHT_MAX / 2);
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
            if (aborted && !ended) {
                end();
                call.onError(Status.UNKNOWN.withDescription("internal error").asRuntimeException());
            }
            boolean some = !done.isEmpty() || closing;
            if (ended || !some || !call.isReady()) {
                writing = false;
                if (!ended && !some && halfClosed && pending == 0) {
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
            pending -= replies.getRepliesCount();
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
