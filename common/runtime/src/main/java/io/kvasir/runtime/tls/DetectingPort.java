package io.kvasir.runtime.tls;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SniHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AsciiString;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// A port that distinguishes TLS from plain text by the first byte of each connection.
///
/// @param byName chooses the context by the name that a client asks for, if the port has a second
///   certificate
/// @param required whether plain text is rejected
/// @param checksRoles whether gRPC calls are subject to `RoleRules`
/// @param members tracks the connections, if only members may keep one
record DetectingPort(
        PortContexts contexts,
        Optional<Function<String, SslContext>> byName,
        HandshakeThreads handshakes,
        boolean required,
        boolean checksRoles,
        PortConnections connections,
        Optional<MemberTls> members)
        implements PortTls {
    /// The type of a TLS handshake record. HTTP/1.1 and HTTP/2 begin with a letter.
    private static final byte HANDSHAKE = 22;

    /// A fatal `protocol_version` alert, by which a client can distinguish a rejection from a
    /// restart.
    private static final byte[] ALERT = {21, 3, 3, 0, 2, 2, 70};

    private static final String TLS_REQUIRED = "this port requires TLS; use https://\n";
    private static final String BAD_REQUEST =
            "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: text/plain\r\n"
                    + ("Content-Length: " + TLS_REQUIRED.length() + "\r\n\r\n")
                    + TLS_REQUIRED;

    /// Netty's default limit for a handshake, which here also limits the wait for its first
    /// message.
    private static final long HELLO_TIMEOUT_MILLIS = 10_000;

    @Override
    public void install(Channel channel) {
        channel.pipeline().addFirst(new HttpDetector());
    }

    /// gRPC has no public API for TLS and plain text on one port.
    @Override
    public void install(NettyServerBuilder server) {
        if (checksRoles) {
            RoleRules rules = new RoleRules();
            server.addTransportFilter(rules).intercept(rules);
        }
        server.protocolNegotiator(
                new InternalProtocolNegotiator.ProtocolNegotiator() {
                    @Override
                    public AsciiString scheme() {
                        return AsciiString.of("https");
                    }

                    @Override
                    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
                        return new GrpcDetector(grpc);
                    }

                    @Override
                    public void close() {}
                });
    }

    /// Adds TLS after the given handler.
    private void startTls(ChannelHandlerContext context, SslContext ssl) {
        SocketAddress peer = context.channel().remoteAddress();
        var _ =
                handshakes
                        .addAfter(context, ssl)
                        .handshakeFuture()
                        .addListener(done -> {
                            if (!done.isSuccess()) {
                                connections.rejected(peer, String.valueOf(done.cause()));
                            } else {
                                members.ifPresent(all -> all.track(context.channel()));
                            }
                        });
    }

    /// Waits for the client's hello, and starts TLS with the certificate for the name in it.
    private final class NameReader extends SniHandler {
        NameReader(Function<String, SslContext> choice) {
            super(
                    (@Nullable String name) ->
                            name == null ? contexts.current() : choice.apply(name),
                    HandshakeThreads.HELLO_BYTES_MAX,
                    HELLO_TIMEOUT_MILLIS);
        }

        @Override
        protected void replaceHandler(
                ChannelHandlerContext context, @Nullable String name, SslContext ssl) {
            startTls(context, ssl);
            context.pipeline().remove(this);
        }
    }

    private abstract class Detector extends ByteToMessageDecoder {
        private boolean rejected;

        /// Adds the handlers that take this one's place, except that of TLS, which will precede
        /// them.
        abstract void accept(ChannelHandlerContext context, boolean secure);

        abstract void reject(ChannelHandlerContext context);

        @Override
        protected final void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            SocketAddress peer = context.channel().remoteAddress();
            if (rejected) {
                in.skipBytes(in.readableBytes());
            } else if (in.getByte(in.readerIndex()) == HANDSHAKE) {
                accept(context, true);
                if (byName.isPresent()) {
                    context.pipeline().addAfter(context.name(), null, new NameReader(byName.get()));
                } else {
                    startTls(context, contexts.current());
                }
                context.pipeline().remove(this);
            } else if (required) {
                rejected = true;
                in.skipBytes(in.readableBytes());
                connections.rejected(peer, "it uses plain text, and TLS is required");
                reject(context);
            } else {
                connections.addPlain(1);
                var _ = context.channel().closeFuture().addListener(_ -> connections.addPlain(-1));
                accept(context, false);
                context.pipeline().remove(this);
            }
        }
    }

    private final class HttpDetector extends Detector {
        @Override
        void accept(ChannelHandlerContext context, boolean secure) {}

        @Override
        void reject(ChannelHandlerContext context) {
            var _ =
                    context.writeAndFlush(ByteBufUtil.writeAscii(context.alloc(), BAD_REQUEST))
                            .addListener(ChannelFutureListener.CLOSE);
        }
    }

    private final class GrpcDetector extends Detector {
        private final GrpcHttp2ConnectionHandler grpc;

        GrpcDetector(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        /// Negotiation starts only once the protocol is known.
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event)
                throws Exception {
            if (!(event instanceof ProtocolNegotiationEvent)) {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        void accept(ChannelHandlerContext context, boolean secure) {
            if (secure) {
                context.pipeline().addAfter(context.name(), null, new GrpcAfterHandshake(grpc));
            } else {
                startGrpc(context, grpc, Attributes.EMPTY);
            }
        }

        @Override
        void reject(ChannelHandlerContext context) {
            var _ =
                    context.writeAndFlush(Unpooled.wrappedBuffer(ALERT))
                            .addListener(ChannelFutureListener.CLOSE);
        }
    }

    /// Replaces gRPC's own TLS negotiator, which runs handshakes only on the network threads.
    private static final class GrpcAfterHandshake extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler grpc;

        GrpcAfterHandshake(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
                context.fireUserEventTriggered(event);
                return;
            }
            SslHandler tls = context.pipeline().get(SslHandler.class);
            if (!handshake.isSuccess()) {
                context.fireExceptionCaught(handshake.cause());
            } else if (ApplicationProtocolNames.HTTP_2.equals(tls.applicationProtocol())) {
                startGrpc(
                        context,
                        grpc,
                        Attributes.newBuilder()
                                .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession())
                                .build());
                context.pipeline().remove(this);
            } else {
                context.fireExceptionCaught(new SSLException("the client does not offer HTTP/2"));
            }
        }
    }

    /// Hands a connection to gRPC, which sees decrypted bytes. Only the session among a call's
    /// attributes shows that it uses TLS: its security level is always `NONE`.
    private static void startGrpc(
            ChannelHandlerContext context, GrpcHttp2ConnectionHandler grpc, Attributes attributes) {
        context.pipeline()
                .addAfter(
                        context.name(),
                        null,
                        InternalProtocolNegotiators.serverPlaintext().newHandler(grpc));
        context.fireUserEventTriggered(
                InternalProtocolNegotiationEvent.withAttributes(
                        InternalProtocolNegotiationEvent.getDefault(), attributes));
    }
}
