package io.kvasir.runtime.rpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An interceptor that moves a call to a worker thread only once its request is complete. gRPC
/// would dispatch each of a call's four events separately, and those wake-ups cost more than most
/// calls. The server must invoke its listeners on the network threads.
final class CallThreads implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(CallThreads.class);

    private final Executor threads;
    private final Set<String> neverBlocking;

    /// @param threads an executor that starts one thread per task
    /// @param neverBlocking the full names of methods that stay on the network threads
    CallThreads(Executor threads, Set<String> neverBlocking) {
        this.threads = threads;
        this.neverBlocking = neverBlocking;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        if (neverBlocking.contains(method.getFullMethodName())) {
            return listener;
        }
        return method.getType() == MethodDescriptor.MethodType.UNARY
                ? new Unary<>(call, listener)
                : new Streaming<>(call, listener);
    }

    /// Reports an exception from the service to the client, which nothing else would do.
    private static void fail(ServerCall<?, ?> call, Throwable fault) {
        LOG.error("{} failed", call.getMethodDescriptor().getFullMethodName(), fault);
        try {
            call.close(
                    Status.UNKNOWN.withDescription("internal error: " + fault.getClass().getName()),
                    new Metadata());
        } catch (IllegalStateException alreadyClosed) {
            LOG.debug("the call was already closed", alreadyClosed);
        }
    }

    /// The listener of a unary call. It buffers the request, and runs the handler on half-close.
    private final class Unary<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;

        Unary(ServerCall<Q, ?> call, ServerCall.Listener<Q> next) {
            super(next);
            this.call = call;
        }

        @Override
        public void onHalfClose() {
            threads.execute(Context.current().wrap(this::respond));
        }

        private void respond() {
            try {
                super.onHalfClose();
            } catch (RuntimeException | Error fault) {
                fail(call, fault);
            }
        }
    }

    /// The listener of a streaming call. It runs all events in order, on threads that may block.
    private final class Streaming<Q> extends ServerCall.Listener<Q> {
        private final ServerCall.Listener<Q> next;
        private final SynchronizationContext events;

        Streaming(ServerCall<Q, ?> call, ServerCall.Listener<Q> next) {
            this.next = next;
            this.events = new SynchronizationContext((_, fault) -> fail(call, fault));
        }

        private void later(Runnable event) {
            events.executeLater(Context.current().wrap(event));
            threads.execute(events::drain);
        }

        @Override
        public void onMessage(Q message) {
            later(() -> next.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            later(next::onHalfClose);
        }

        @Override
        public void onCancel() {
            later(next::onCancel);
        }

        @Override
        public void onComplete() {
            later(next::onComplete);
        }

        @Override
        public void onReady() {
            later(next::onReady);
        }
    }
}
