package io.kvasir.router.http;

import io.kvasir.runtime.limit.MemoryLimit;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// An HTTP/1.1 handler that reads a large body only after reserving memory for it. Until then the
/// client sees backpressure, as on a slow network.
final class BodyMemoryHandler extends ChannelDuplexHandler {
    private final MemoryLimit memory;
    private final int bodyBytesMax;

    /// The bytes reserved for each request in flight, in arrival order.
    private final ArrayDeque<Long> taken = new ArrayDeque<>();

    /// The request that waits for memory, followed by the messages read after it.
    private final ArrayDeque<Object> deferred = new ArrayDeque<>();

    private boolean waits;

    /// Closes the connection if the client holds memory but does not finish its body; null while no
    /// large body is being received.
    private @Nullable Future<?> bodyTimeout;

    BodyMemoryHandler(MemoryLimit memory, int bodyBytesMax) {
        this.memory = memory;
        this.bodyBytesMax = bodyBytesMax;
    }

    @Override
    public void channelRead(ChannelHandlerContext on, Object message) {
        if (waits) {
            deferred.add(message);
            on.channel().config().setAutoRead(false);
        } else if (message instanceof HttpRequest request) {
            begin(on, request);
        } else {
            if (message instanceof LastHttpContent) {
                received();
            }
            on.fireChannelRead(message);
        }
    }

    private void received() {
        if (bodyTimeout != null) {
            bodyTimeout.cancel(false);
            bodyTimeout = null;
        }
    }

    private void taken(ChannelHandlerContext on, long bytes) {
        taken.add(bytes);
        if (bytes > 0) {
            bodyTimeout =
                    on.executor()
                            .schedule(
                                    () -> end(on),
                                    NettyHttpServer.BODY_SECONDS_MAX,
                                    TimeUnit.SECONDS);
        }
    }

    private void begin(ChannelHandlerContext on, HttpRequest request) {
        long bytes = bytes(request);
        if (bytes == 0
                || memory.take(bytes, () -> on.executor().execute(() -> resume(on, bytes)))) {
            taken(on, bytes);
            on.fireChannelRead(request);
        } else {
            waits = true;
            deferred.addFirst(request);
            on.channel().config().setAutoRead(false);
        }
    }

    /// Returns the bytes to reserve: none for a small body or one that is rejected unread.
    private long bytes(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return 0;
        }
        long declared = HttpUtil.getContentLength(request, -1L);
        long length =
                declared < 0 && HttpUtil.isTransferEncodingChunked(request)
                        ? bodyBytesMax
                        : declared;
        return MemoryLimit.isLarge(length) && length <= bodyBytesMax ? length : 0;
    }

    private void resume(ChannelHandlerContext on, long bytes) {
        if (!on.channel().isActive()) {
            memory.giveBack(bytes);
            return;
        }
        waits = false;
        taken(on, bytes);
        on.fireChannelRead(deferred.remove());
        while (!waits && !deferred.isEmpty()) {
            channelRead(on, deferred.remove());
        }
        if (!waits) {
            on.channel().config().setAutoRead(true);
        }
    }

    private static void end(ChannelHandlerContext on) {
        var _ = on.close();
    }

    @Override
    public void write(ChannelHandlerContext on, Object message, ChannelPromise promise) {
        if (isResponse(message) && !taken.isEmpty()) {
            memory.giveBack(taken.remove());
        }
        var _ = on.write(message, promise);
    }

    private static boolean isResponse(Object message) {
        return message instanceof Http1Reply
                || (message instanceof HttpResponse response
                        && response.status().codeClass() != HttpStatusClass.INFORMATIONAL);
    }

    @Override
    public void channelInactive(ChannelHandlerContext on) {
        received();
        deferred.forEach(ReferenceCountUtil::release);
        deferred.clear();
        @Nullable Long first = taken.poll();
        @Nullable CompletableFuture<HttpReply> responding =
                on.channel().attr(HttpConnection.RESPONDING).get();
        if (first != null && responding != null) {
            var _ = responding.whenComplete((_, _) -> memory.giveBack(first));
        } else if (first != null) {
            memory.giveBack(first);
        }
        taken.forEach(memory::giveBack);
        taken.clear();
        on.fireChannelInactive();
    }
}
