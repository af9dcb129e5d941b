package io.kvasir.routing.rpc;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A single unary call whose result says whether the request may have reached the server.
public final class UnaryCall {
    private UnaryCall() {}

    /// The future always completes normally, at the latest shortly after the deadline.
    public static <Q, R> CompletableFuture<CallResult<R>> send(
            Channel channel, MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        SentProbe probe = new SentProbe();
        CompletableFuture<CallResult<R>> result = new CompletableFuture<>();
        try {
            ClientCalls.asyncUnaryCall(
                    channel.newCall(method, probe.options(deadline)),
                    request,
                    new Reply<>(result, probe));
        } catch (RuntimeException e) {
            result.complete(probe.failed(e));
        }
        return result;
    }

    private static final class Reply<R> implements StreamObserver<R> {
        private final CompletableFuture<CallResult<R>> result;
        private final SentProbe probe;
        private @Nullable R reply;

        Reply(CompletableFuture<CallResult<R>> result, SentProbe probe) {
            this.result = result;
            this.probe = probe;
        }

        @Override
        public void onNext(R value) {
            reply = value;
        }

        @Override
        public void onError(Throwable thrown) {
            result.complete(probe.failed(thrown));
        }

        @Override
        public void onCompleted() {
            R present = reply;
            if (present == null) {
                onError(Status.INTERNAL.withDescription("an empty reply").asRuntimeException());
            } else {
                result.complete(new CallResult.Responded<>(present));
            }
        }
    }
}
