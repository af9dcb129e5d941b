package io.kvasir.node.service;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.runtime.trace.GrpcTracing;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The common end of the storage service's unary calls. It runs a handler, maps a rejection to an
/// error response, records the trace and metrics, and sends the response.
final class Responder {
    private static final Logger LOG = LoggerFactory.getLogger(Responder.class);

    private final RequestMetrics metrics;
    private final ResponseMemory unsent;
    private final LongSupplier nanos;
    private final Supplier<Executor> here;

    /// @param here returns an executor for the calling thread
    Responder(
            RequestMetrics metrics,
            ResponseMemory unsent,
            LongSupplier nanos,
            Supplier<Executor> here) {
        this.nanos = nanos;
        this.metrics = metrics;
        this.unsent = unsent;
        this.here = here;
    }

    /// Charges the response of `work` to the memory budget until it is sent.
    <T extends MessageLite> Function<IncomingCall, CompletableFuture<T>> budgeted(
            StreamObserver<T> observer, Function<IncomingCall, CompletableFuture<T>> work) {
        ResponseMemory.Reservation reservation = unsent.reservation(observer);
        return caller ->
                work.apply(caller)
                        .thenApply(response -> {
                            reservation.take(response.getSerializedSize());
                            return response;
                        });
    }

    /// @param failed builds the response that carries an error
    /// @param error returns a response's error, whose code is 0 on success
    <T> void respond(
            String operation,
            StreamObserver<T> observer,
            Function<IncomingCall, CompletableFuture<T>> work,
            Function<StorageError, T> failed,
            Function<T, StorageError> error) {
        long begun = System.nanoTime();
        var _ =
                GrpcTracing.serve(
                                operation,
                                () ->
                                        begin(work)
                                                .exceptionally(failure ->
                                                        failed.apply(rejection(failure))),
                                response -> StorageErrors.name(error.apply(response)))
                        .thenAccept(response -> {
                            int code = error.apply(response).getCode();
                            metrics.record(operation, code, System.nanoTime() - begun);
                            observer.onNext(response);
                            observer.onCompleted();
                        })
                        .exceptionally(fault -> {
                            fail(operation, observer, Errors.cause(fault));
                            return null;
                        });
    }

    private <T> CompletableFuture<T> begin(Function<IncomingCall, CompletableFuture<T>> work) {
        try {
            return work.apply(IncomingCall.current(here.get(), nanos));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Maps a rejected request to the error for its caller.
    ///
    /// @throws CompletionException if the failure is an internal error of this node
    private static StorageError rejection(Throwable failure) {
        return switch (Errors.cause(failure)) {
            case RejectedException e -> e.error();
            case InvalidArgumentException e ->
                    StorageErrors.of(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
            case Throwable fault -> throw new CompletionException(fault);
        };
    }

    private static void fail(String operation, StreamObserver<?> observer, Throwable fault) {
        LOG.error("a {} failed", operation, fault);
        observer.onError(
                Status.UNKNOWN
                        .withDescription("internal error: " + fault.getClass().getName())
                        .asRuntimeException());
    }
}
