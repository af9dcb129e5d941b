package io.kvasir.runtime.http;

import io.kvasir.model.Bytes;
import io.kvasir.runtime.tls.PortTls;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One HTTP/1.1 connection of the admin port. The network thread queues its requests, and a virtual
/// thread serves them in order, because pages may block.
final class AdminConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(AdminConnection.class);

    private static final int PIPELINED_REQUESTS_MAX = 64;
    private static final Pattern SCHEME_AND_HOST = Pattern.compile("^https?://[^/?]*");
    private static final Pattern SLASHES = Pattern.compile("//+");
    private static final Page NOT_FOUND = Page.text(404, "no such page\n");

    /// Fits an item and its previous values as JSON.
    private static final int BODY_BYTES_MAX = 4 << 20;

    /// Shared by all connections, because bodies arrive before authentication.
    private static final Semaphore BODY_MEMORY = new Semaphore(4 * BODY_BYTES_MAX);

    /// @param body null if the request has none, or it was discarded
    private record Received(HttpRequest head, @Nullable ByteBuffer body) {}

    private final Channel channel;
    private final Function<Page.Request, Optional<Page>> pages;
    private final InetAddress peer;
    private final long timeoutMs;

    /// An empty element marks the end of the input.
    private final BlockingQueue<Optional<Received>> requests =
            new ArrayBlockingQueue<>(PIPELINED_REQUESTS_MAX);

    /// The memory of the one body that a connection may hold.
    private final AtomicInteger bodyBytes = new AtomicInteger();

    private @Nullable Received incomplete;

    /// @param timeout for the client to send its next request, and to read a response
    AdminConnection(
            Channel channel, Function<Page.Request, Optional<Page>> pages, Duration timeout) {
        this.channel = channel;
        this.pages = pages;
        this.peer = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        this.timeoutMs = timeout.toMillis();
    }

    /// Blocks until the connection has ended.
    void serve() {
        try {
            boolean isOpen = true;
            while (isOpen) {
                isOpen = serveNext();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            var _ = channel.close();
        }
    }

    /// @return whether the connection stays open
    private boolean serveNext() throws InterruptedException {
        Optional<Received> next = requests.poll(timeoutMs, TimeUnit.MILLISECONDS);
        return next != null && next.isPresent() && respond(next.get());
    }

    private boolean respond(Received received) throws InterruptedException {
        HttpRequest request = received.head;
        Page page = page(request, received.body);
        if (received.body != null) {
            BODY_MEMORY.release(bodyBytes.getAndSet(0));
        }
        boolean keepAlive = request.decoderResult().isSuccess() && HttpUtil.isKeepAlive(request);
        HttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(page.status()),
                        Unpooled.wrappedBuffer(page.body().array()));
        response.headers().set("Content-Type", page.contentType());
        response.headers().setInt("Content-Length", page.body().array().length);
        response.headers().set("Connection", keepAlive ? "keep-alive" : "close");
        page.headers().forEach(response.headers()::set);
        ChannelFuture written = channel.writeAndFlush(response);
        return written.await(timeoutMs) && written.isSuccess() && keepAlive;
    }

    @SuppressWarnings("ByteBufferBackingArray") // The body fills an array of its own.
    private Page page(HttpRequest request, @Nullable ByteBuffer body) {
        if (request.decoderResult().isFailure()) {
            return malformed(request.decoderResult().cause());
        }
        if (body == null && !request.method().equals(HttpMethod.GET)) {
            return jsonBytes(request) == 0
                    ? NOT_FOUND
                    : Page.text(
                            413,
                            "the body has more than "
                                    + BODY_BYTES_MAX
                                    + " bytes, or the server is busy\n");
        }
        String path;
        Map<String, List<String>> query;
        try {
            QueryStringDecoder target =
                    QueryStringDecoder.builder()
                            .semicolonIsNormalChar(true)
                            .build(SCHEME_AND_HOST.matcher(request.uri()).replaceFirst(""));
            path = SLASHES.matcher(target.path()).replaceAll("/");
            query = target.parameters();
        } catch (IllegalArgumentException e) {
            return malformed(e);
        }
        try {
            Map<String, String> headers = new HashMap<>();
            request.headers()
                    .forEach(header ->
                            headers.putIfAbsent(
                                    header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
            Optional<Bytes> content =
                    Optional.ofNullable(body).map(json -> Bytes.ofOwned(json.array()));
            boolean secure = PortTls.isSecure(channel);
            return pages.apply(
                            new Page.Request(
                                    path, query, headers, content, peer, secure, Optional.empty()))
                    .orElse(NOT_FOUND);
        } catch (RuntimeException e) {
            LOG.warn("{} {} failed", request.method(), path, e);
            return Page.text(500, "internal error; see the server's log\n");
        }
    }

    private static Page malformed(Throwable cause) {
        return Page.text(400, "malformed request: " + cause.getMessage() + "\n");
    }

    /// The declared length of a POST request's JSON body; 0 for other requests.
    private static long jsonBytes(HttpRequest request) {
        return request.decoderResult().isSuccess()
                        && request.method().equals(HttpMethod.POST)
                        && request.headers().get("Content-Type", "").startsWith("application/json")
                ? HttpUtil.getContentLength(request, 0L)
                : 0;
    }

    /// Bodies other than JSON are discarded.
    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (message instanceof HttpRequest request) {
            long bytes = jsonBytes(request);
            if (bytes > 0
                    && bytes <= BODY_BYTES_MAX
                    && bodyBytes.get() == 0
                    && BODY_MEMORY.tryAcquire((int) bytes)) {
                bodyBytes.set((int) bytes);
                incomplete = new Received(request, ByteBuffer.allocate((int) bytes));
            } else {
                enqueue(Optional.of(new Received(request, null)));
            }
        } else if (message instanceof HttpContent content
                && incomplete != null
                && incomplete.body != null) {
            if (!incomplete.body.put(content.content().nioBuffer()).hasRemaining()) {
                enqueue(Optional.of(incomplete));
                incomplete = null;
            }
        }
    }

    /// A client that has closed its sending side still gets its responses.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            enqueue(Optional.empty());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        requests.clear();
        BODY_MEMORY.release(bodyBytes.getAndSet(0));
        enqueue(Optional.empty());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("the admin connection from {} failed", channel.remoteAddress(), cause);
        var _ = channel.close();
    }

    private void enqueue(Optional<Received> request) {
        if (!requests.offer(request)) {
            var _ = channel.close();
        }
    }
}
