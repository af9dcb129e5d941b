package io.kvasir.replication.ratis.transport;

import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SingleThreadEventLoop;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.DelegatingSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.apache.ratis.thirdparty.io.netty.util.internal.ThreadExecutorMap;

/// A protocol negotiator that distinguishes TLS from plain text by a connection's first byte. Both
/// share the Raft port, because its address is stored in the logs. Ratis shades its gRPC and Netty,
/// so the other ports' negotiator cannot be used here.
final class PeerNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    /// The type of a TLS handshake record. HTTP/2 begins with a letter.
    private static final byte HANDSHAKE = 22;

    /// A resumed session skips certificate checks. This is the minimum, since 0 means no limit.
    /// BoringSSL ignores it.
    private static final int SESSION_SECONDS = 1;

    /// BoringSSL's client receives more session tickets than it uses.
    private static final int CLIENT_SESSIONS_MAX = 256;

    private final PeerTls tls;
    private final SslContext ssl;
    private final SslContext client;

    PeerNegotiator(PeerTls tls) {
        this.tls = tls;
        ssl = GrpcUtil.buildSslContextForServer(ratisConfig(tls));
        ssl.sessionContext().setSessionTimeout(SESSION_SECONDS);
        client = GrpcUtil.buildSslContextForClient(ratisConfig(tls));
        client.sessionContext().setSessionCacheSize(CLIENT_SESSIONS_MAX);
    }

    private static GrpcTlsConfig ratisConfig(PeerTls tls) {
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(tls.key())
                .setTrustManager(tls.trust())
                .setMutualTls(true)
                .setSslProvider(
                        tls.prefersBoringSsl() && OpenSsl.isAvailable()
                                ? SslProvider.OPENSSL
                                : SslProvider.JDK)
                .setProtocols("TLSv1.3")
                .build();
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of("https");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new Detector(grpc);
    }

    @Override
    public void close() {}

    /// Closing bypasses the handlers, because gRPC's would wait for the open calls.
    private static void track(
            Channel channel, BiFunction<SSLSession, Runnable, Runnable> sessions) {
        Runnable abort =
                () ->
                        Optional.ofNullable(channel.pipeline().firstContext())
                                .ifPresent(first -> {
                                    var _ = first.close();
                                });
        Runnable forget =
                sessions.apply(
                        channel.pipeline().get(SslHandler.class).engine().getSession(), abort);
        var _ = channel.closeFuture().addListener(_ -> forget.run());
    }

    /// The TLS of the connections to a `host:port`, which reports each once its handshake has
    /// ended.
    SslContext outgoing(String address) {
        var sessions =
                tls.routes().map(book -> book.sessions().apply(address)).orElse(tls.sessions());
        return new DelegatingSslContext(client) {
            @Override
            protected void initEngine(SSLEngine engine) {
                // gRPC hides its sockets, but creates each engine on its socket's thread.
                var thread = (SingleThreadEventLoop) ThreadExecutorMap.currentExecutor();
                thread.execute(() ->
                        thread.registeredChannelsIterator()
                                .forEachRemaining(
                                        channel -> trackIfUses(channel, engine, sessions)));
            }
        };
    }

    private static void trackIfUses(
            Channel channel,
            SSLEngine engine,
            BiFunction<SSLSession, Runnable, Runnable> sessions) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler != null && handler.engine().equals(engine)) {
            var _ =
                    handler.handshakeFuture()
                            .addListener(done -> {
                                if (done.isSuccess()) {
                                    track(channel, sessions);
                                }
                            });
        }
    }

    private final class Detector extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler grpc;

        Detector(GrpcHttp2ConnectionHandler grpc) {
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
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            SocketAddress peer = context.channel().remoteAddress();
            if (in.getByte(in.readerIndex()) == HANDSHAKE) {
                negotiate(context, InternalProtocolNegotiators.serverTls(ssl));
                var _ =
                        context.pipeline()
                                .get(SslHandler.class)
                                .handshakeFuture()
                                .addListener(done -> {
                                    if (!done.isSuccess()) {
                                        tls.rejections().accept(peer, String.valueOf(done.cause()));
                                    } else {
                                        track(context.channel(), tls.sessions());
                                    }
                                });
                context.pipeline().remove(this);
            } else if (tls.required()) {
                in.skipBytes(in.readableBytes());
                tls.rejections().accept(peer, "it uses plain text, and TLS is required");
                var _ = context.close();
            } else {
                tls.plainConnections().accept(1);
                var _ =
                        context.channel()
                                .closeFuture()
                                .addListener(_ -> tls.plainConnections().accept(-1));
                negotiate(context, InternalProtocolNegotiators.serverPlaintext());
                context.pipeline().remove(this);
            }
        }

        private void negotiate(
                ChannelHandlerContext context, InternalProtocolNegotiator.ProtocolNegotiator next) {
            context.pipeline().addAfter(context.name(), null, next.newHandler(grpc));
            context.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
        }
    }
}
