package io.kvasir.routing.wire;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.BufferedMarshaller;
import io.kvasir.proto.Errors;
import io.kvasir.proto.MessageLimits;
import io.kvasir.proto.internal.v1.RawExchangeReply;
import io.kvasir.proto.internal.v1.RawExchangeRequest;
import io.kvasir.proto.v1.ErrorDetail;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.WriteRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// The declaration of one unary method of `kvasir.v1.Data`.
///
/// @param <Q> the request
/// @param <R> the response, with parsed items for readers in this process
/// @param <W> the raw response: the same bytes on the wire, but stored items pass through unparsed
/// @param name the name in metrics, traces and audit records, such as `GetItem`
/// @param isWrite whether a call may change items
/// @param failureResponse converts the failures that a request wants in a response, not in a status
/// @param exchange empty unless the `Exchange` call can carry this method
public record DataMethod<Q, R, W extends Message>(
        String name,
        MethodDescriptor<Q, R> descriptor,
        MethodDescriptor<Q, W> rawDescriptor,
        boolean isWrite,
        Handler<Q, R> handler,
        Handler<Q, W> rawHandler,
        BiFunction<Q, RequestFailure, Optional<W>> failureResponse,
        Optional<ExchangeFields<Q, W>> exchange) {

    /// Decodes a request, runs it without blocking, and encodes its response.
    public interface Handler<Q, R> {
        /// @throws io.kvasir.model.error.InvalidArgumentException if a field is invalid
        CompletableFuture<R> handle(DataBackend backend, Q request, Caller caller);
    }

    /// The fields that hold a method's request and response in the messages of `Exchange`.
    public record ExchangeFields<Q, W>(
            RawExchangeRequest.RequestCase requestCase,
            Handler<RawExchangeRequest, W> handler,
            BiFunction<ExchangeRequest.Builder, Q, ExchangeRequest.Builder> setRequest,
            BiFunction<RawExchangeReply.Builder, W, RawExchangeReply.Builder> setResponse) {}

    /// An encoder that also needs the request, decoded or as it was received.
    interface Encoder<A, D, Q, R> {
        R encode(A reply, D request, Q received);
    }

    /// Declares a method that runs a data request and has a raw response type.
    ///
    /// @param raw the default instance of that type
    static <Q, D extends DataRequest<A>, A, R, W extends Message> DataMethod<Q, R, W> of(
            MethodDescriptor<Q, R> descriptor,
            Class<D> type,
            Function<Q, D> decoder,
            Function<A, R> encoder,
            W raw,
            Function<A, W> rawEncoder) {
        return new DataMethod<>(
                Objects.requireNonNull(descriptor.getBareMethodName()),
                descriptor,
                descriptor.toBuilder(
                                descriptor.getRequestMarshaller(), new BufferedMarshaller<>(raw))
                        .build(),
                WriteRequest.class.isAssignableFrom(type),
                handler(decoder, encoder),
                handler(decoder, rawEncoder),
                (request, failure) -> Optional.empty(),
                Optional.empty());
    }

    /// Declares a method that runs a data request and has no raw response type.
    static <Q, D extends DataRequest<A>, A, R extends Message> DataMethod<Q, R, R> of(
            MethodDescriptor<Q, R> descriptor,
            Class<D> type,
            Function<Q, D> decoder,
            Encoder<A, D, Q, R> encoder) {
        return of(
                descriptor,
                WriteRequest.class.isAssignableFrom(type),
                (backend, received, caller) -> {
                    D request = decoder.apply(received);
                    return backend.data()
                            .execute(request, caller)
                            .thenApply(reply -> encoder.encode(reply, request, received));
                });
    }

    /// Declares a PartiQL method. It counts as a write, because its statements may be writes.
    static <Q, R extends Message> DataMethod<Q, R, R> statements(
            MethodDescriptor<Q, R> descriptor, Handler<Q, R> handler) {
        return of(descriptor, true, handler);
    }

    private static <Q, R extends Message> DataMethod<Q, R, R> of(
            MethodDescriptor<Q, R> descriptor, boolean isWrite, Handler<Q, R> handler) {
        return new DataMethod<>(
                Objects.requireNonNull(descriptor.getBareMethodName()),
                descriptor,
                descriptor,
                isWrite,
                handler,
                handler,
                (request, failure) -> Optional.empty(),
                Optional.empty());
    }

    static <Q, A, R> Handler<Q, R> handler(
            Function<Q, ? extends DataRequest<A>> decoder, Function<A, R> encoder) {
        return (backend, request, caller) ->
                backend.data().execute(decoder.apply(request), caller).thenApply(encoder);
    }

    /// Keeps raw responses within the message size limit.
    DataMethod<Q, R, W> paged(ToIntFunction<W> items, BiFunction<Q, Integer, Q> withLimit) {
        Handler<Q, W> limited = new SizeLimitedPages<>(rawHandler, items, withLimit);
        return new DataMethod<>(
                name,
                descriptor,
                rawDescriptor,
                isWrite,
                handler,
                limited,
                failureResponse,
                exchange);
    }

    /// Returns failures that can carry items in a response, if the request opts in.
    DataMethod<Q, R, W> failureInResponse(Predicate<Q> wanted, Function<ErrorDetail, W> response) {
        BiFunction<Q, RequestFailure, Optional<W>> converter =
                (request, failure) ->
                        wanted.test(request) ? withItems(failure).map(response) : Optional.empty();
        return new DataMethod<>(
                name, descriptor, rawDescriptor, isWrite, handler, rawHandler, converter, exchange);
    }

    private static Optional<ErrorDetail> withItems(RequestFailure failure) {
        return failure.code() == ErrorCode.CONDITION_FAILED
                        || failure.code() == ErrorCode.TRANSACTION_CANCELED
                ? Optional.of(Errors.fitting(Errors.toWire(failure), MessageLimits.REPLY_BYTES_MAX))
                : Optional.empty();
    }

    /// Lets the `Exchange` call carry this method.
    DataMethod<Q, R, W> inExchange(
            RawExchangeRequest.RequestCase requestCase,
            Function<RawExchangeRequest, Q> getRequest,
            BiFunction<ExchangeRequest.Builder, Q, ExchangeRequest.Builder> setRequest,
            BiFunction<RawExchangeReply.Builder, W, RawExchangeReply.Builder> setResponse) {
        return rawInExchange(
                requestCase,
                (backend, request, caller) ->
                        rawHandler.handle(backend, getRequest.apply(request), caller),
                setRequest,
                setResponse);
    }

    /// Like [#inExchange], for a method whose request has a raw type there.
    DataMethod<Q, R, W> rawInExchange(
            RawExchangeRequest.RequestCase requestCase,
            Handler<RawExchangeRequest, W> exchanged,
            BiFunction<ExchangeRequest.Builder, Q, ExchangeRequest.Builder> setRequest,
            BiFunction<RawExchangeReply.Builder, W, RawExchangeReply.Builder> setResponse) {
        var fields = new ExchangeFields<>(requestCase, exchanged, setRequest, setResponse);
        return new DataMethod<>(
                name,
                descriptor,
                rawDescriptor,
                isWrite,
                handler,
                rawHandler,
                failureResponse,
                Optional.of(fields));
    }
}
