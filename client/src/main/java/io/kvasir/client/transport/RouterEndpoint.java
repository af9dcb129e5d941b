package io.kvasir.client.transport;

import com.google.protobuf.MessageLite;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.MessageLimits;
import io.kvasir.proto.internal.v1.RawExchangeReply;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ErrorDetail;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.ExecuteStatementResponse;
import io.kvasir.proto.v1.ExecuteTransactionResponse;
import io.kvasir.proto.v1.TransactWriteResponse;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.UnaryCall;
import io.kvasir.routing.rpc.UnresponsiveDetector;
import io.kvasir.routing.wire.DataMethod;
import io.kvasir.routing.wire.DataMethods;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The connection to one router. Item requests and write transactions share one streaming call;
/// others use unary calls.
final class RouterEndpoint {
    /// Larger requests use a unary call, so that they do not delay others.
    private static final int SHARED_BYTES_MAX = 1 << 20;

    private final ManagedChannel channel;
    private final LongSupplier nanoTime;
    private final Executor threads;
    private final ScheduledExecutorService timer;
    private @Nullable Exchange exchange;

    /// Set if the router is unreachable or shutting down.
    private final ExpiringFlag avoided = new ExpiringFlag(Duration.ofSeconds(1));

    /// Set if the router accepted requests without responding. It lasts longer, because each probe
    /// may cost a full timeout.
    private final ExpiringFlag silent = new ExpiringFlag(Duration.ofSeconds(10));

    private final UnresponsiveDetector silence;

    RouterEndpoint(
            ManagedChannel channel,
            LongSupplier nanoTime,
            Executor threads,
            ScheduledExecutorService timer) {
        this.channel = channel;
        this.nanoTime = nanoTime;
        this.threads = threads;
        this.timer = timer;
        this.silence = new UnresponsiveDetector(nanoTime.getAsLong());
    }

    /// Whether the router recently failed to respond, or announced its shutdown.
    boolean isAvoided() {
        long now = nanoTime.getAsLong();
        return avoided.isSet(now) || silent.isSet(now);
    }

    <Q, R> CompletableFuture<CallResult<R>> send(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        int bytes = request instanceof MessageLite sized ? sized.getSerializedSize() : 0;
        if (bytes > MessageLimits.REQUEST_BYTES_MAX) {
            return CompletableFuture.completedFuture(tooLong(bytes));
        }
        ExchangeRequest.Builder message =
                bytes > SHARED_BYTES_MAX ? null : message(method, request);
        CompletableFuture<CallResult<R>> result =
                message == null ? unary(method, request, deadline) : exchanged(message, deadline);
        long sent = nanoTime.getAsLong();
        return result.thenApply(ended -> observed(ended, sent));
    }

    ChangeFeed watch(WatchRequest request) {
        return RouterFeed.begin(channel(), request);
    }

    void close() {
        channel.shutdownNow();
    }

    private <Q, R> CompletableFuture<CallResult<R>> unary(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        return UnaryCall.send(channel(), method, request, deadline)
                .thenApply(RouterEndpoint::unwrapFailure);
    }

    /// Fails locally: a router would reject the request unread, with a status that leaves the
    /// outcome unknown.
    private static <R> CallResult<R> tooLong(int bytes) {
        return new CallResult.Failed<>(
                Errors.toStatus(
                        RequestFailure.of(
                                ErrorCode.INVALID_ARGUMENT,
                                "the request has "
                                        + bytes
                                        + " bytes; the limit is "
                                        + MessageLimits.REQUEST_BYTES_MAX)),
                false);
    }

    /// Converts a failure embedded in a response into a failed result.
    private static <R> CallResult<R> unwrapFailure(CallResult<R> result) {
        if (!(result instanceof CallResult.Responded<R> responded)) {
            return result;
        }
        return switch (responded.reply()) {
            case TransactWriteResponse reply when reply.hasFailure() -> failed(reply.getFailure());
            case ExecuteStatementResponse reply when reply.hasFailure() ->
                    failed(reply.getFailure());
            case ExecuteTransactionResponse reply when reply.hasFailure() ->
                    failed(reply.getFailure());
            default -> result;
        };
    }

    private static <R> CallResult<R> failed(ErrorDetail failure) {
        return new CallResult.Failed<>(Errors.toStatus(Errors.fromWire(failure)), true);
    }

    private <R> CompletableFuture<CallResult<R>> exchanged(
            ExchangeRequest.Builder message, Deadline deadline) {
        CompletableFuture<CallResult<R>> result = new CompletableFuture<>();
        Exchange.Callback callback =
                new Exchange.Callback() {
                    @Override
                    public void replied(RawExchangeReply reply) {
                        result.complete(readable(reply));
                    }

                    @Override
                    public void failed(StatusRuntimeException status, boolean sent) {
                        result.complete(new CallResult.Failed<>(status, sent));
                    }
                };
        if (!exchange().send(message, deadline, callback)) {
            // The call has just ended. Try one new call.
            Exchange next = exchange();
            if (!next.send(message, deadline, callback)) {
                callback.failed(next.ending(), false);
            }
        }
        return result;
    }

    private synchronized Exchange exchange() {
        Exchange present = exchange;
        if (present == null || present.isClosing()) {
            present = Exchange.begin(channel(), threads, timer, this::avoid);
            exchange = present;
        }
        return present;
    }

    private ManagedChannel channel() {
        // The client has its own backoff. That of gRPC would leave a recovered router unused for up
        // to two minutes.
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return channel;
    }

    private <R> CallResult<R> observed(CallResult<R> result, long sentNanos) {
        long now = nanoTime.getAsLong();
        if (!(result instanceof CallResult.Failed<R> failed)) {
            silence.onResponse(now);
            return result;
        }
        Status.Code code = failed.status().getStatus().getCode();
        if (code == Status.Code.UNAVAILABLE) {
            avoid();
        } else if (code != Status.Code.DEADLINE_EXCEEDED
                || Errors.fromStatus(failed.status()).isPresent()) {
            silence.onResponse(now);
        } else if (silence.missed(sentNanos, now)) {
            silent.set(now);
        }
        return result;
    }

    private void avoid() {
        avoided.set(nanoTime.getAsLong());
    }

    /// Returns null if the request needs a unary call.
    private static <Q> ExchangeRequest.@Nullable Builder message(
            MethodDescriptor<Q, ?> descriptor, Q request) {
        // Loading the list takes tens of milliseconds, which an administrative command can save.
        boolean isData = DataGrpc.SERVICE_NAME.equals(descriptor.getServiceName());
        DataMethod<Q, ?, ?> method = isData ? DataMethods.of(descriptor) : null;
        if (method == null || method.exchange().isEmpty()) {
            return null;
        }
        return method.exchange().get().setRequest().apply(ExchangeRequest.newBuilder(), request);
    }

    private static <R> CallResult<R> readable(RawExchangeReply reply) {
        try {
            return result(reply);
        } catch (InvalidArgumentException malformed) {
            return new CallResult.Failed<>(
                    Status.INTERNAL.withDescription(malformed.getMessage()).asRuntimeException(),
                    true);
        }
    }

    @SuppressWarnings("unchecked") // The protocol pairs each method with its response type.
    private static <R> CallResult<R> result(RawExchangeReply reply) {
        return switch (reply.getReplyCase()) {
            case ITEM -> new CallResult.Responded<>((R) RawReplies.opaque(reply.getItem()));
            case WRITE -> new CallResult.Responded<>((R) RawReplies.opaque(reply.getWrite()));
            case PAGE -> new CallResult.Responded<>((R) RawReplies.opaque(reply.getPage()));
            case TRANSACTION -> new CallResult.Responded<>((R) reply.getTransaction());
            case ERROR -> failed(reply.getError());
            case REPLY_NOT_SET ->
                    new CallResult.Failed<>(
                            Status.INTERNAL.withDescription("an empty reply").asRuntimeException(),
                            true);
        };
    }
}
