package io.kvasir.router.http;

import io.kvasir.model.Bytes;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.runtime.limit.MemoryLimit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The handler of one HTTP/2 connection. It sends responses in completion order and coalesces those
/// that are ready together. All of its code runs on the connection's event loop.
final class Http2Streams extends Http2ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Http2Streams.class);
    private static final int REQUESTS_MAX = 1024;
    private static final int RESETS_MAX = 10 * REQUESTS_MAX;
    private static final int RESETS_SECONDS = 30;
    private static final int WINDOW_BYTES = 1024 * 1024;
    private static final int TURN_BYTES = 16 * 1024;
    private static final long BODY_NANOS_MAX =
            TimeUnit.SECONDS.toNanos(NettyHttpServer.BODY_SECONDS_MAX);
    private static final Http2Headers CONTINUE =
            ReadOnlyHttp2Headers.serverHeaders(false, HttpResponseStatus.CONTINUE.codeAsText());

    private final HttpHandler handler;
    private final int bodyBytesMax;
    private final MemoryLimit memory;
    private final UnsentResponses unsent;

    private final HeaderBlocks headers = new HeaderBlocks();

    /// The flag that tells a stream's request that the stream has closed.
    private final Http2Connection.PropertyKey closed;

    private boolean flushes;

    /// The scheduled check for stalled bodies; null while no body is incomplete.
    private @Nullable Future<?> stallCheck;

    private Http2Streams(
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            Http2Settings settings,
            HttpHandler handler,
            int bodyBytesMax,
            MemoryLimit memory,
            UnsentResponses unsent) {
        super(decoder, encoder, settings);
        this.closed = encoder.connection().newKey();
        this.handler = handler;
        this.bodyBytesMax = bodyBytesMax;
        this.memory = memory;
        this.unsent = unsent;
    }

    static Http2Streams responding(
            HttpHandler handler,
            int bodyBytesMax,
            MemoryLimit memory,
            UnsentResponses unsent,
            long closeGraceMillis) {
        return new Builder(handler, bodyBytesMax, memory, unsent, closeGraceMillis).build();
    }

    private static final class Builder
            extends AbstractHttp2ConnectionHandlerBuilder<Http2Streams, Builder> {
        private final HttpHandler handler;
        private final int bodyBytesMax;
        private final MemoryLimit memory;
        private final UnsentResponses unsent;

        Builder(
                HttpHandler handler,
                int bodyBytesMax,
                MemoryLimit memory,
                UnsentResponses unsent,
                long closeGraceMillis) {
            this.handler = handler;
            this.bodyBytesMax = bodyBytesMax;
            this.memory = memory;
            this.unsent = unsent;
            connection(uniformConnection());
            initialSettings(
                    Http2Settings.defaultSettings()
                            .maxConcurrentStreams(REQUESTS_MAX)
                            .initialWindowSize(WINDOW_BYTES)
                            .maxHeaderListSize(NettyHttpServer.HEADERS_BYTES_MAX));
            validateRequiredPseudoHeaders(true);
            // Responses use a second encoder. Neither may index headers in the client's table,
            // because the other may shrink it.
            headerSensitivityDetector(Http2HeadersEncoder.ALWAYS_SENSITIVE);
            // A client that resets many streams is slow or is served slowly. Keep its connection,
            // because it still awaits other responses.
            decoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS);
            gracefulShutdownTimeoutMillis(closeGraceMillis);
        }

        /// Schedules all streams equally, because honoring client priorities costs more CPU.
        private static Http2Connection uniformConnection() {
            Http2Connection connection = new DefaultHttp2Connection(true);
            UniformStreamByteDistributor turns = new UniformStreamByteDistributor(connection);
            turns.minAllocationChunk(TURN_BYTES);
            connection
                    .remote()
                    .flowController(new DefaultHttp2RemoteFlowController(connection, turns));
            return connection;
        }

        @Override
        protected Http2Streams build() {
            return super.build();
        }

        @Override
        protected Http2Streams build(
                Http2ConnectionDecoder decoder,
                Http2ConnectionEncoder encoder,
                Http2Settings settings) {
            Http2Streams streams =
                    new Http2Streams(
                            decoder, encoder, settings, handler, bodyBytesMax, memory, unsent);
            frameListener(streams.new Frames(encoder.connection()));
            return streams;
        }
    }

    /// Raises the connection's flow-control window to that of one stream.
    @Override
    public void handlerAdded(ChannelHandlerContext on) throws Exception {
        super.handlerAdded(on);
        decoder()
                .flowController()
                .incrementWindowSize(
                        connection().connectionStream(),
                        WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
        flush(on);
    }

    /// Starts the requests of one read in a single batch.
    @Override
    protected void decode(ChannelHandlerContext on, ByteBuf sent, List<Object> out) {
        BatchScope.run(() -> {
            try {
                super.decode(on, sent, out);
            } catch (Exception e) {
                throw new AssertionError("the HTTP/2 decoder handles its own exceptions", e);
            }
        });
        ChannelConfig config = on.channel().config();
        if (config.isAutoRead()) {
            CompletableFuture<Boolean> capacity = handler.capacity(connection().numActiveStreams());
            if (!capacity.isDone()) {
                config.setAutoRead(false);
                var _ = capacity.thenRunAsync(() -> config.setAutoRead(true), on.executor());
            }
        }
    }

    /// The superclass would go on reading while the connection is paused.
    @Override
    public void channelReadComplete(ChannelHandlerContext on) throws Exception {
        if (on.channel().config().isAutoRead()) {
            super.channelReadComplete(on);
        } else {
            flush(on);
        }
    }

    /// A request whose body is incomplete.
    private record PartialRequest(
            Http2Headers headers, ByteArrayOutputStream body, long sinceNanos) {}

    private final class Frames extends Http2FrameAdapter {
        private final Http2Connection.PropertyKey begun;

        /// The bytes reserved from the body memory budget while the request is incomplete.
        private final Http2Connection.PropertyKey taken;

        /// The total size of incomplete small bodies.
        private long unfinishedBytes;

        Frames(Http2Connection connection) {
            this.begun = connection.newKey();
            this.taken = connection.newKey();
            connection.addListener(
                    new Http2ConnectionAdapter() {
                        @Override
                        public void onStreamClosed(Http2Stream stream) {
                            var _ = end(stream);
                            giveBack(stream);
                            @Nullable AtomicBoolean isClosed = stream.getProperty(closed);
                            if (isClosed != null) {
                                isClosed.set(true);
                            }
                        }
                    });
        }

        private void begin(ChannelHandlerContext on, Http2Stream stream, Http2Headers headers) {
            stream.setProperty(
                    begun,
                    new PartialRequest(headers, new ByteArrayOutputStream(0), System.nanoTime()));
            scheduleStallCheck(on);
        }

        /// Stops collecting the stream's body.
        ///
        /// @return null if the request was already complete or rejected
        private @Nullable PartialRequest end(Http2Stream stream) {
            @Nullable PartialRequest request = stream.removeProperty(begun);
            if (request != null && stream.getProperty(taken) == null) {
                unfinishedBytes -= request.body().size();
            }
            return request;
        }

        private void giveBack(Http2Stream stream) {
            @Nullable Long bytes = stream.removeProperty(taken);
            if (bytes != null) {
                memory.giveBack(bytes);
            }
        }

        private void scheduleStallCheck(ChannelHandlerContext on) {
            if (stallCheck == null) {
                stallCheck =
                        on.executor()
                                .schedule(
                                        () -> endLateBodies(on),
                                        NettyHttpServer.BODY_SECONDS_MAX / 2,
                                        TimeUnit.SECONDS);
            }
        }

        /// Resets streams that hold body memory but do not finish sending in time.
        private void endLateBodies(ChannelHandlerContext on) {
            stallCheck = null;
            long now = System.nanoTime();
            List<Integer> late = new ArrayList<>();
            boolean[] more = new boolean[1];
            try {
                var _ =
                        connection()
                                .forEachActiveStream(stream -> {
                                    @Nullable PartialRequest request = stream.getProperty(begun);
                                    more[0] |= request != null;
                                    if (request != null
                                            && now - request.sinceNanos() > BODY_NANOS_MAX) {
                                        late.add(stream.id());
                                    }
                                    return true;
                                });
            } catch (Http2Exception e) {
                throw new AssertionError("the stream visitor does not throw", e);
            }
            for (int id : late) {
                var _ = resetStream(on, id, Http2Error.CANCEL.code(), on.newPromise());
            }
            if (!late.isEmpty()) {
                flushSoon(on);
            }
            if (more[0]) {
                scheduleStallCheck(on);
            }
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext on, Http2Settings settings) {
            if (settings.headerTableSize() != null) {
                headers.tableSizeChanged();
            }
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext on,
                int id,
                Http2Headers headers,
                int dependsOn,
                short weight,
                boolean exclusive,
                int padding,
                boolean ends) {
            onHeadersRead(on, id, headers, padding, ends);
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext on, int id, Http2Headers headers, int padding, boolean ends) {
            Http2Stream stream = connection().stream(id);
            if (headers.method() == null) {
                // Trailers are ignored, but they complete a body that was not rejected.
                @Nullable PartialRequest request = end(stream);
                if (request != null) {
                    respond(on, stream, request, Bytes.ofOwned(request.body().toByteArray()));
                }
            } else if (ends) {
                var _ = Http2Streams.this.respond(on, id, headers, Bytes.EMPTY);
            } else {
                begin(on, stream, headers);
                if (headers.contains(HttpHeaderNames.EXPECT, HttpHeaderValues.CONTINUE, true)) {
                    var _ = encoder().writeHeaders(on, id, CONTINUE, 0, false, on.newPromise());
                    flushSoon(on);
                }
            }
        }

        /// Reserves memory once a body turns out to be large. It never waits, because that would
        /// stall all other streams of the connection.
        private boolean reserveMemory(Http2Stream stream, PartialRequest request) {
            if (stream.getProperty(taken) != null) {
                return true;
            }
            long declared = request.headers().getLong(HttpHeaderNames.CONTENT_LENGTH, bodyBytesMax);
            long bytes = Math.min(declared, bodyBytesMax);
            boolean hasCapacity = memory.take(bytes);
            if (hasCapacity) {
                stream.setProperty(taken, bytes);
                unfinishedBytes -= request.body().size();
            }
            return hasCapacity;
        }

        @Override
        public int onDataRead(
                ChannelHandlerContext on, int id, ByteBuf data, int padding, boolean ends)
                throws Http2Exception {
            int consumed = data.readableBytes() + padding;
            Http2Stream stream = connection().stream(id);
            @Nullable PartialRequest request = stream.getProperty(begun);
            if (request == null) {
                // Discard the data of a rejected request.
                return consumed;
            }
            ByteArrayOutputStream body = request.body();
            if (body.size() + data.readableBytes() > bodyBytesMax) {
                var _ = end(stream);
                giveBack(stream);
                write(on, id, handler.rejectTooLong(bodyBytesMax), true);
            } else if (!canBuffer(data, ends, stream, request)) {
                var _ = end(stream);
                write(on, id, handler.rejectOverloaded(), true);
            } else if (!ends) {
                unfinishedBytes += stream.getProperty(taken) == null ? data.readableBytes() : 0;
                append(data, body);
            } else {
                var _ = end(stream);
                Bytes whole;
                if (body.size() == 0) {
                    whole = Bytes.ofOwned(ByteBufUtil.getBytes(data));
                } else {
                    append(data, body);
                    whole = Bytes.ofOwned(body.toByteArray());
                }
                respond(on, stream, request, whole);
            }
            return consumed;
        }

        /// Incomplete small bodies may together use as much memory as one large body.
        private boolean canBuffer(
                ByteBuf data, boolean ends, Http2Stream stream, PartialRequest request) {
            return MemoryLimit.isLarge(request.body().size() + data.readableBytes())
                    ? reserveMemory(stream, request)
                    : ends || unfinishedBytes + data.readableBytes() <= bodyBytesMax;
        }

        /// The body's memory stays reserved until the request completes, even if the client
        /// cancels.
        private void respond(
                ChannelHandlerContext on, Http2Stream stream, PartialRequest request, Bytes body) {
            CompletableFuture<HttpReply> reply =
                    Http2Streams.this.respond(on, stream.id(), request.headers(), body);
            @Nullable Long bytes = stream.removeProperty(taken);
            if (bytes != null) {
                var _ = reply.whenComplete((_, _) -> memory.giveBack(bytes));
            }
        }

        private static void append(ByteBuf data, ByteArrayOutputStream body) {
            try {
                data.readBytes(body, data.readableBytes());
            } catch (IOException impossible) {
                throw new AssertionError(impossible);
            }
        }
    }

    private CompletableFuture<HttpReply> respond(
            ChannelHandlerContext on, int id, Http2Headers headers, Bytes body) {
        AtomicBoolean isClosed = new AtomicBoolean();
        connection().stream(id).setProperty(closed, isClosed);
        HttpRequest request = request(headers, body, RemoteEnd.of(on.channel()), isClosed::get);
        boolean hasBody = request.wantsBody();
        CompletableFuture<HttpReply> made = Replies.to(request, handler);
        var _ =
                made.whenComplete((reply, fault) -> {
                    if (on.executor().inEventLoop()) {
                        respond(on, id, hasBody, reply, fault);
                    } else {
                        on.executor().execute(() -> respond(on, id, hasBody, reply, fault));
                    }
                });
        return made;
    }

    private static HttpRequest request(
            Http2Headers sent, Bytes body, RemoteEnd peer, BooleanSupplier isGone) {
        String method = "";
        String path = "";
        Map<String, String> headers = HeaderMap.forCount(sent.size());
        for (Map.Entry<CharSequence, CharSequence> header : sent) {
            String name = header.getKey().toString();
            String value = header.getValue().toString();
            switch (name) {
                case ":method" -> method = value;
                case ":path" -> path = value;
                case ":authority" -> {
                    headers.put(name, value);
                    headers.put("host", value);
                }
                case "host" -> headers.putIfAbsent(name, value);
                default -> {
                    if (!name.startsWith(":")) {
                        headers.merge(name, value, (first, more) -> first + "," + more);
                    }
                }
            }
        }
        return HttpRequest.of(method, path, headers, body, peer, isGone);
    }

    private void respond(
            ChannelHandlerContext on,
            int id,
            boolean hasBody,
            @Nullable HttpReply reply,
            @Nullable Throwable fault) {
        if (reply != null) {
            write(on, id, reply, hasBody);
        } else {
            LOG.error("a request failed", fault);
            var _ = resetStream(on, id, Http2Error.INTERNAL_ERROR.code(), on.newPromise());
            flushSoon(on);
        }
    }

    private void write(ChannelHandlerContext on, int id, HttpReply reply, boolean hasBody) {
        @Nullable Http2Stream stream = connection().stream(id);
        if (stream == null) {
            // The client has reset the stream.
            reply.memory().release();
            return;
        }
        encoder()
                .flowController()
                .addFlowControlled(
                        stream,
                        new ReplyFrames(
                                this,
                                stream,
                                headers,
                                reply,
                                hasBody,
                                Replies.reserve(reply, on.channel(), unsent)));
        flushSoon(on);
    }

    /// Flushes after the tasks that are already queued on the event loop.
    private void flushSoon(ChannelHandlerContext on) {
        if (!flushes) {
            flushes = true;
            on.executor()
                    .execute(() -> {
                        flushes = false;
                        flush(on);
                    });
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext on) throws Exception {
        if (stallCheck != null) {
            stallCheck.cancel(false);
        }
        super.channelInactive(on);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext on, Object event) throws Exception {
        if (event instanceof IdleStateEvent || event == HttpConnection.Event.SERVER_CLOSES) {
            // Close through this handler, which sends GOAWAY and briefly awaits requests in flight.
            var _ = on.channel().close();
        } else {
            super.userEventTriggered(on, event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext on, Throwable cause) throws Exception {
        if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
            // Client disconnects are normal.
            LOG.debug("a connection broke", cause);
            var _ = on.close();
        } else {
            super.exceptionCaught(on, cause);
        }
    }
}
