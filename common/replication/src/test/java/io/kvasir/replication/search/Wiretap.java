package io.kvasir.replication.search;

import io.kvasir.replication.ratis.transport.Numbered;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/// An interceptor of all calls to and from one incarnation of a server. It shows each message to
/// [Messages] before the server gets it, or before it leaves. It also delays some that arrive, so
/// that the messages of other calls overtake them. After a crash, no message passes.
final class Wiretap implements ServerInterceptor, ClientInterceptor {
    private final Messages messages;
    private final BooleanSupplier isAlive;
    private final ToIntFunction<String> delayMillis;

    /// @param delayMillis the delay of the next message of a kind
    Wiretap(Messages messages, BooleanSupplier isAlive, ToIntFunction<String> delayMillis) {
        this.messages = messages;
        this.isAlive = isAlive;
        this.delayMillis = delayMillis;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var exchanges = new Exchanges(messages::received);
        var inbox = new Inbox();
        String kind = call.getMethodDescriptor().getFullMethodName() + " request";
        var tapped =
                new SimpleForwardingServerCall<Q, A>(call) {
                    @Override
                    public void sendMessage(A response) {
                        pass(response, exchanges::response, super::sendMessage);
                    }
                };
        return new SimpleForwardingServerCallListener<>(next.startCall(tapped, headers)) {
            @Override
            public void onMessage(Q request) {
                inbox.deliver(
                        delayMillis.applyAsInt(kind),
                        () -> pass(request, exchanges::request, super::onMessage));
            }

            @Override
            public void onHalfClose() {
                inbox.deliver(0, super::onHalfClose);
            }

            @Override
            public void onCancel() {
                inbox.deliver(0, super::onCancel);
            }

            @Override
            public void onComplete() {
                inbox.deliver(0, super::onComplete);
            }
        };
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        var exchanges = new Exchanges(messages::sent);
        String kind = method.getFullMethodName() + " response";
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void sendMessage(Q request) {
                pass(request, exchanges::request, super::sendMessage);
            }

            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(responses(listener, exchanges, kind), headers);
            }
        };
    }

    private <A> ClientCall.Listener<A> responses(
            ClientCall.Listener<A> listener, Exchanges exchanges, String kind) {
        var inbox = new Inbox();
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(A response) {
                inbox.deliver(
                        delayMillis.applyAsInt(kind),
                        () -> pass(response, exchanges::response, super::onMessage));
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                inbox.deliver(0, () -> super.onClose(status, trailers));
            }
        };
    }

    private <M> void pass(M message, Consumer<Object> observer, Consumer<M> receiver) {
        if (isAlive.getAsBoolean()) {
            observer.accept(message);
            receiver.accept(message);
        }
    }

    /// The requests of one call that await their responses. A message may be a batch. Appends have
    /// ids, and all other responses are in the order of their requests.
    private static final class Exchanges {
        private final Function<Object, Consumer<Object>> observer;
        private final Map<Object, Consumer<Object>> open = new HashMap<>();
        private long requests;
        private long responses;

        Exchanges(Function<Object, Consumer<Object>> observer) {
            this.observer = observer;
        }

        synchronized void request(Object message) {
            switch (message) {
                case List<?> batch -> batch.forEach(this::request);
                case Numbered<?> one -> open.put(one.number(), observer.apply(one.message()));
                case AppendEntriesRequestProto append -> {
                    var header = append.getServerRequest();
                    open.put(
                            List.of(header.getRaftGroupId(), header.getCallId()),
                            observer.apply(append));
                }
                default -> open.put(requests++, observer.apply(message));
            }
        }

        synchronized void response(Object message) {
            switch (message) {
                case List<?> batch -> batch.forEach(this::response);
                case Numbered<?> one -> end(one.number(), one.message());
                case AppendEntriesReplyProto reply -> {
                    var header = reply.getServerReply();
                    end(List.of(header.getRaftGroupId(), header.getCallId()), reply);
                }
                default -> end(responses++, message);
            }
        }

        private void end(Object request, Object response) {
            Consumer<Object> waiting = open.remove(request);
            if (waiting != null) {
                waiting.accept(response);
            }
        }
    }
}
