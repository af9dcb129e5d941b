package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvasir.proto.Errors;
import io.kvasir.proto.Marshalling;
import io.kvasir.runtime.rpc.RpcServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A service wrapper that ensures that clients in every language receive a meaningful error. It
/// rejects unparsable requests as invalid and trims error trailers to the client's size limit.
public final class ErrorStatusAdapter {
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    /// The user agent of the gRPC core library, which C++, Python, Ruby and PHP clients share.
    private static final String CORE_LIBRARY = "grpc-c/";

    private ErrorStatusAdapter() {}

    public static BindableService of(BindableService service) {
        return () -> of(service.bindService());
    }

    private static ServerServiceDefinition of(ServerServiceDefinition service) {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        service.getMethods().forEach(method -> methods.add(of(method)));
        return Marshalling.service(service.getServiceDescriptor(), methods);
    }

    private static <Q, R> ServerMethodDefinition<Incoming<Q>, R> of(
            ServerMethodDefinition<Q, R> definition) {
        MethodDescriptor<Q, R> method = definition.getMethodDescriptor();
        ServerCallHandler<Q, R> next = definition.getServerCallHandler();
        return ServerMethodDefinition.create(
                method.toBuilder(
                                new Incoming.Reading<>(
                                        method.getRequestMarshaller(), RpcServer.MESSAGE_BYTES_MAX),
                                method.getResponseMarshaller())
                        .build(),
                (call, headers) -> {
                    Call<Q, R> ending = new Call<>(call, method, headers);
                    return new Requests<>(ending, next.startCall(ending, headers));
                });
    }

    private static final class Call<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Metadata headers;

        @SuppressWarnings("unchecked") // Only the method descriptor uses the request type.
        Call(ServerCall<Incoming<Q>, R> call, MethodDescriptor<Q, R> method, Metadata headers) {
            super((ServerCall<Q, R>) (ServerCall<?, R>) call);
            this.method = method;
            this.headers = headers;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!status.isOk()) {
                String client = headers.get(USER_AGENT);
                boolean core = client != null && client.contains(CORE_LIBRARY);
                Errors.fit(
                        trailers,
                        core ? Errors.CORE_TRAILERS_BYTES_MAX : Errors.TRAILERS_BYTES_MAX);
            }
            super.close(status, trailers);
        }
    }

    /// A listener that forwards requests until one cannot be parsed.
    private static final class Requests<Q> extends ServerCall.Listener<Incoming<Q>> {
        private final ServerCall<Q, ?> call;
        private final ServerCall.Listener<Q> next;
        private boolean rejected;

        Requests(ServerCall<Q, ?> call, ServerCall.Listener<Q> next) {
            this.call = call;
            this.next = next;
        }

        @Override
        public void onMessage(Incoming<Q> message) {
            if (rejected) {
                return;
            }
            switch (message) {
                case Incoming.Read<Q>(Q request) -> next.onMessage(request);
                case Incoming.Unreadable<Q> unreadable -> {
                    rejected = true;
                    StatusRuntimeException status = Errors.toStatus(unreadable.failure());
                    call.close(status.getStatus(), Objects.requireNonNull(status.getTrailers()));
                    // The service sees this as a cancellation by the client.
                    next.onCancel();
                }
            }
        }

        @Override
        public void onHalfClose() {
            if (!rejected) {
                next.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            if (!rejected) {
                next.onCancel();
            }
        }

        @Override
        public void onComplete() {
            if (!rejected) {
                next.onComplete();
            }
        }

        @Override
        public void onReady() {
            if (!rejected) {
                next.onReady();
            }
        }
    }
}
