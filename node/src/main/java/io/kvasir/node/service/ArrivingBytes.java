package io.kvasir.node.service;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.concurrent.atomic.AtomicLong;

/// A count of the bytes that calls have received, which includes messages that are not complete
/// yet. It tells a slow link from a silent source.
final class ArrivingBytes extends ClientStreamTracer.Factory implements ClientInterceptor {
    private final AtomicLong bytes = new AtomicLong();

    long count() {
        return bytes.get();
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withStreamTracerFactory(this));
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
            ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void inboundWireSize(long more) {
                bytes.addAndGet(more);
            }
        };
    }
}
