package io.kvasir.replication.ratis.transport;

import io.kvasir.replication.age.AgeLedger;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/// The interceptors that exchange the reports of an [AgeLedger] in the headers of every call
/// between Raft ports. Each side compares them before it sees the call's first message, so a disk
/// that the other side knows to be old neither gives nor gets a vote, and sends no entry. A machine
/// that resumes with its memory has lost its connections, and so begins new calls too.
///
/// Servers of 0.6.0 send no report, and ignore it. They count until the upgrade is finalized.
final class AgeHeaders implements ServerInterceptor {
    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("kvasir-ages", Metadata.ASCII_STRING_MARSHALLER);

    private static final Status REVERTED =
            Status.UNAVAILABLE.withDescription("the disk of one side may have gone back in time");

    private final AgeLedger ages;

    AgeHeaders(AgeLedger ages) {
        this.ages = ages;
    }

    private boolean accepts(Metadata received) {
        String report = received.get(KEY);
        return report == null ? ages.admitsWithoutReport() : ages.receive(report);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata request, ServerCallHandler<Q, A> next) {
        if (!accepts(request)) {
            call.close(REVERTED, withResponse(new Metadata(), request));
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata response) {
                        super.sendHeaders(withResponse(response, request));
                    }
                },
                request);
    }

    private Metadata withResponse(Metadata response, Metadata request) {
        String received = request.get(KEY);
        if (received != null) {
            response.put(KEY, ages.responseTo(received));
        }
        return response;
    }

    /// The interceptor of a channel to this address.
    ClientInterceptor to(String address) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<A> responses, Metadata request) {
                        request.put(KEY, ages.reportTo(address));
                        super.start(new Compared<>(responses, this), request);
                    }
                };
            }
        };
    }

    private final class Compared<A> extends SimpleForwardingClientCallListener<A> {
        private final ClientCall<?, A> call;
        private boolean isRejected;

        Compared(ClientCall.Listener<A> responses, ClientCall<?, A> call) {
            super(responses);
            this.call = call;
        }

        @Override
        public void onHeaders(Metadata headers) {
            isRejected = !accepts(headers);
            super.onHeaders(headers);
        }

        @Override
        public void onMessage(A message) {
            isRejected |= ages.isReverted();
            if (isRejected) {
                call.cancel(REVERTED.getDescription(), null);
            } else {
                super.onMessage(message);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            // Only a rejection has its report in the trailers.
            isRejected |= trailers.containsKey(KEY) ? !accepts(trailers) : ages.isReverted();
            super.onClose(isRejected ? REVERTED : status, trailers);
        }
    }
}
