package io.kvasir.routing.wire;

import com.google.protobuf.Message;
import io.kvasir.proto.MessageLimits;
import io.kvasir.routing.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;

/// A handler whose pages fit the client's message size limit. Pages are limited by item size, but
/// the wire encoding can be several times larger, so an oversized page is read again with fewer
/// items.
///
/// @param items the number of items of a page that count against the request's limit
/// @param withLimit copies a request with another limit
record SizeLimitedPages<Q, R extends Message>(
        DataMethod.Handler<Q, R> pages, ToIntFunction<R> items, BiFunction<Q, Integer, Q> withLimit)
        implements DataMethod.Handler<Q, R> {
    @Override
    public CompletableFuture<R> handle(DataBackend backend, Q request, Caller caller) {
        return pages.handle(backend, request, caller)
                .thenCompose(page -> {
                    long bytes = page.getSerializedSize();
                    long count = items.applyAsInt(page);
                    if (bytes <= MessageLimits.REPLY_BYTES_MAX || count <= 1) {
                        return CompletableFuture.completedFuture(page);
                    }
                    long fitting = count * MessageLimits.REPLY_BYTES_MAX / bytes;
                    // Leave a margin, because item sizes vary.
                    int limit = (int) Math.max(1, fitting * 9 / 10);
                    return handle(backend, withLimit.apply(request, limit), caller);
                });
    }
}
