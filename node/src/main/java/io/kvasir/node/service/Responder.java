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
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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
        respond(operation, caller(), observer, work, failed, error);
    }

    /// The unary call that this thread has just received.
    IncomingCall caller() {
        return IncomingCall.current(here.get(), nanos);
    }

    <T> void respond(
            String operation,
            IncomingCall caller,
            StreamObserver<T> observer,
            Function<IncomingCall, CompletableFuture<T>> work,
            Function<StorageError, T> failed,
            Function<T, StorageError> error) {
        var _ =
                GrpcTracing.serve(
                                operation,
                                () -> begin(work, caller, failed),
                                response -> StorageErrors.name(error.apply(response)))
                        .whenComplete((response, fault) ->
                                send(operation, caller, observer, response, fault, error));
    }

    private <T> void send(
            String operation,
            IncomingCall caller,
            StreamObserver<T> observer,
            T response,
            @Nullable Throwable fault,
            Function<T, StorageError> error) {
        if (fault != null) {
            fail(operation, observer, Errors.cause(fault));
            return;
        }
        try {
            metrics.record(
                    operation,
                    error.apply(response).getCode(),
                    caller.now() - caller.times().begunNanos);
            observer.onNext(response);
            observer.onCompleted();
        } catch (RuntimeException | Error e) {
            fail(operation, observer, e);
        }
    }

    private static <T> CompletableFuture<T> begin(
            Function<IncomingCall, CompletableFuture<T>> work,
            IncomingCall caller,
            Function<StorageError, T> failed) {
        CompletableFuture<T> response;
        try {
            response = work.apply(caller);
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        return response.state() == Future.State.SUCCESS
                ? response
                : response.exceptionally(failure -> failed.apply(rejection(failure)));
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
