package io.kvasir.router.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.router.limit.UnsentResponses.Reservation;
import io.kvasir.routing.wire.DataMethod;
import io.kvasir.routing.wire.DataMethods;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An interceptor that counts gRPC responses in [UnsentResponses] until the transport has sent
/// them.
public final class ResponseAccounting implements ServerInterceptor {
    /// The client of a streaming call, for services that queue responses themselves.
    static final Context.Key<Client> CLIENT = Context.key("client");

    /// @param disconnect closes the client's connection
    record Client(UnsentResponses unsent, Runnable disconnect) {
        Reservation add(long bytes) {
            return unsent.add(bytes, disconnect);
        }

        /// Counts a response, unless it is that of a read and has no room.
        Optional<Reservation> tryAdd(long bytes, boolean isRead) {
            return isRead ? unsent.tryAdd(bytes, disconnect) : Optional.of(add(bytes));
        }
    }

    private final UnsentResponses unsent;
    private final Consumer<SocketAddress> disconnect;

    /// @param disconnect closes the connection from an address. Cancelling a call would not free
    ///   its memory while the connection is blocked
    public ResponseAccounting(UnsentResponses unsent, Consumer<SocketAddress> disconnect) {
        this.unsent = unsent;
        this.disconnect = disconnect;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        SocketAddress address =
                Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        Client client = new Client(unsent, () -> disconnect.accept(address));
        Call<Q, R> counted = new Call<>(call, client);
        return new Events<>(
                counted,
                counted.isStreaming()
                        ? Contexts.interceptCall(
                                Context.current().withValue(CLIENT, client), counted, headers, next)
                        : next.startCall(counted, headers));
    }

    /// A call that counts its last message. Streaming services send only while the call is ready,
    /// so earlier messages have nearly been sent.
    private static final class Call<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final Client client;
        private final AtomicReference<Reservation> last = new AtomicReference<>(Reservation.NONE);
        private volatile boolean ended;
        private @Nullable RequestFailure throttled;

        Call(ServerCall<Q, R> call, Client client) {
            super(call);
            this.client = client;
        }

        boolean isStreaming() {
            return !getMethodDescriptor().getType().serverSendsOneMessage();
        }

        @Override
        public void sendMessage(R message) {
            int bytes = message instanceof MessageLite proto ? proto.getSerializedSize() : 0;
            DataMethod<?, ?, ?> method = DataMethods.of(getMethodDescriptor());
            Optional<Reservation> memory =
                    client.tryAdd(bytes, method != null && !method.isWrite());
            if (memory.isEmpty()) {
                throttled = client.unsent().throttled();
                return;
            }
            try {
                super.sendMessage(message);
            } finally {
                last.getAndSet(memory.get()).release();
            }
            // The call may have ended, or the message may have been sent, before the reservation
            // was stored. No later event would release it then.
            if (ended) {
                release();
            } else {
                releaseIfSent();
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (throttled == null) {
                super.close(status, trailers);
            } else {
                StatusRuntimeException error = Errors.toStatus(throttled);
                super.close(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
            }
        }

        void releaseIfSent() {
            if (isStreaming() && isReady()) {
                release();
            }
        }

        void end() {
            ended = true;
            release();
        }

        private void release() {
            last.getAndSet(Reservation.NONE).release();
        }
    }

    private static final class Events<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Call<Q, ?> call;

        Events(Call<Q, ?> call, ServerCall.Listener<Q> next) {
            super(next);
            this.call = call;
        }

        @Override
        public void onReady() {
            call.releaseIfSent();
            super.onReady();
        }

        @Override
        public void onCancel() {
            call.end();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            call.end();
            super.onComplete();
        }
    }
}
