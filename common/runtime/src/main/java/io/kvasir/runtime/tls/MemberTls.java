package io.kvasir.runtime.tls;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyChannelCredentials;
import io.grpc.netty.InternalProtocolNegotiator;
import io.kvasir.proto.tls.TlsMaterial;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

/// The TLS state that the servers of one machine share: its certificate, the keys of the cluster's
/// members, and the open connections with them.
public final class MemberTls {
    private record Connection(ByteString key, Runnable close) {}

    private final TlsMaterial material;
    private final TlsProvider provider;
    private final PinnedKeys members = new PinnedKeys();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final InternalProtocolNegotiator.ClientFactory dialer;

    public MemberTls(TlsMaterial material) {
        this(material, TlsProvider.BORINGSSL);
    }

    MemberTls(TlsMaterial material, TlsProvider preferred) {
        this.material = material;
        provider = preferred.orFallback(material.chain().getFirst().getPublicKey());
        dialer =
                InternalNettyChannelCredentials.toNegotiator(
                        provider.credentials(material.keyManager(), members));
    }

    /// A machine's key never changes, and all members' keys are of the same type.
    TlsProvider provider() {
        return provider;
    }

    public TlsMaterial material() {
        return material;
    }

    X509ExtendedTrustManager trustManager() {
        return members;
    }

    /// Replaces the members' keys, and closes the connections of all others.
    public void admit(Collection<ByteString> fingerprints) {
        members.set(fingerprints);
        connections.forEach(this::check);
    }

    /// Registers a connection after its handshake. This checks the key again, because a resumed
    /// session skips the trust manager.
    ///
    /// @return the action to run once it has closed
    Runnable track(SSLSession session, Runnable close) {
        Connection connection =
                new Connection(
                        PinnedKeys.peer(session).orElse(ByteString.EMPTY),
                        () -> {
                            session.invalidate();
                            close.run();
                        });
        connections.add(connection);
        check(connection);
        return () -> connections.remove(connection);
    }

    void track(Channel channel) {
        Runnable forget =
                track(
                        channel.pipeline().get(SslHandler.class).engine().getSession(),
                        () -> abort(channel));
        var _ = channel.closeFuture().addListener(_ -> forget.run());
    }

    /// Bypasses the handlers, because gRPC's would wait for the open calls.
    private static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    private void check(Connection connection) {
        if (!members.contains(connection.key())) {
            connection.close().run();
        }
    }

    /// The credentials for channels to members. gRPC has no public API that exposes their sockets.
    public ChannelCredentials credentials() {
        return InternalNettyChannelCredentials.create(
                new InternalProtocolNegotiator.ClientFactory() {
                    @Override
                    public InternalProtocolNegotiator.ProtocolNegotiator newNegotiator() {
                        return new Tracking(dialer.newNegotiator());
                    }

                    @Override
                    public int getDefaultPort() {
                        return dialer.getDefaultPort();
                    }
                });
    }

    private final class Tracking implements InternalProtocolNegotiator.ProtocolNegotiator {
        private final InternalProtocolNegotiator.ProtocolNegotiator tls;

        Tracking(InternalProtocolNegotiator.ProtocolNegotiator tls) {
            this.tls = tls;
        }

        @Override
        public AsciiString scheme() {
            return tls.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new ChannelInboundHandlerAdapter() {
                @Override
                public void handlerAdded(ChannelHandlerContext context) {
                    context.pipeline().addAfter(context.name(), null, tls.newHandler(grpc));
                }

                // The first bytes from the server arrive before the handshake can end.
                @Override
                public void channelRead(ChannelHandlerContext context, Object message) {
                    Channel channel = context.channel();
                    var _ =
                            context.pipeline()
                                    .get(SslHandler.class)
                                    .handshakeFuture()
                                    .addListener(done -> {
                                        if (done.isSuccess()) {
                                            track(channel);
                                        }
                                    });
                    context.pipeline().remove(this);
                    context.fireChannelRead(message);
                }
            };
        }

        @Override
        public void close() {
            tls.close();
        }
    }
}
