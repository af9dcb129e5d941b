package io.kvasir.runtime.tls;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.NameResolver;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyChannelCredentials;
import io.grpc.netty.InternalProtocolNegotiator;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.tls.Dialer;
import io.kvasir.proto.tls.TlsMaterial;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS state that the servers of one machine share: its certificate, the keys of the cluster's
/// members, their [AddressBook], and the open connections with them.
public final class MemberTls {
    /// The host by which a machine's servers call its own agent. It is resolved before the address
    /// book, so a member with the same name cannot hide it.
    public static final String OWN_HOST = "this-machine.invalid";

    private static final Logger LOG = LoggerFactory.getLogger(MemberTls.class);

    /// @param isExpected whether it still leads to the member that was dialed
    private record Connection(ByteString key, BooleanSupplier isExpected, Runnable close) {}

    private final TlsMaterial material;
    private final TlsProvider provider;
    private final PinnedKeys members = new PinnedKeys();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final InternalProtocolNegotiator.ClientFactory dialer;
    private final Set<Runnable> resolvers = ConcurrentHashMap.newKeySet();

    /// The addresses whose last connection reached the wrong member, which is logged once.
    private final Set<String> misdirected = ConcurrentHashMap.newKeySet();

    private volatile AddressBook book = AddressBook.EMPTY;
    private volatile List<AddressBook.Entry> own = List.of();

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

    /// Replaces the address book, and closes the connections that it no longer leads to.
    public void setAddresses(MemberList list) {
        AddressBook next = AddressBook.of(list);
        if (!next.equals(book)) {
            book = next;
            resolvers.forEach(Runnable::run);
            connections.forEach(this::check);
        }
    }

    /// The id of the member at the other end of a connection, by its key.
    public Optional<String> member(SSLSession session) {
        return PinnedKeys.peer(session).flatMap(book::member);
    }

    /// Sets the host to which [#OWN_HOST] leads.
    public void setOwnHost(String host) {
        byte[] key = material.chain().getFirst().getPublicKey().getEncoded();
        own = List.of(new AddressBook.Entry(host, PinnedKeys.fingerprint(key)));
    }

    private List<AddressBook.Entry> find(String address) {
        return address.startsWith(OWN_HOST + ":") ? own : book.find(address);
    }

    /// Returns the sockets of the member with this `host:port`, or those of the address itself if
    /// it names no member. It may wait for DNS, and is empty if that fails.
    public List<InetSocketAddress> resolve(String address) {
        List<String> hosts = find(address).stream().map(AddressBook.Entry::host).toList();
        int port = MachineAddresses.port(address);
        return (hosts.isEmpty() ? List.of(MachineAddresses.host(address)) : hosts)
                .stream()
                        .flatMap(MemberTls::lookUp)
                        .distinct()
                        .map(each -> new InetSocketAddress(each, port))
                        .toList();
    }

    private static Stream<InetAddress> lookUp(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            return Stream.empty();
        }
    }

    /// Runs an action after each change of the address book.
    ///
    /// @return the action that ends this
    public Runnable watch(Runnable onChange) {
        resolvers.add(onChange);
        return () -> resolvers.remove(onChange);
    }

    /// Like [#track(SSLSession, Runnable)], for the connections to a `host:port`. They are closed
    /// unless they have reached the member that it names, and when that member moves.
    public BiFunction<SSLSession, Runnable, Runnable> trackDialed(String address) {
        return (session, close) -> {
            ByteString key = PinnedKeys.peer(session).orElse(ByteString.EMPTY);
            List<AddressBook.Entry> named = find(address);
            Optional<AddressBook.Entry> reached =
                    named.stream().filter(each -> each.key().equals(key)).findAny();
            if (named.isEmpty() || reached.isPresent()) {
                misdirected.remove(address);
            } else if (misdirected.add(address)) {
                LOG.warn(
                        "Another member responds at {} than the one that is expected there; check DNS, or wait until that machine has started at its new address",
                        MachineAddresses.withPort(
                                named.getFirst().host(), MachineAddresses.port(address)));
            }
            return track(
                    session,
                    () -> {
                        List<AddressBook.Entry> now = find(address);
                        return reached.map(now::contains).orElse(now.isEmpty());
                    },
                    close);
        };
    }

    /// Registers a connection after its handshake. This checks the key again, because a resumed
    /// session skips the trust manager.
    ///
    /// @return the action to run once it has closed
    Runnable track(SSLSession session, Runnable close) {
        return track(session, () -> true, close);
    }

    private Runnable track(SSLSession session, BooleanSupplier isExpected, Runnable close) {
        Connection connection =
                new Connection(
                        PinnedKeys.peer(session).orElse(ByteString.EMPTY),
                        isExpected,
                        () -> {
                            session.invalidate();
                            close.run();
                        });
        connections.add(connection);
        check(connection);
        return () -> connections.remove(connection);
    }

    void track(Channel channel) {
        track(channel, this::track);
    }

    private static void track(
            Channel channel, BiFunction<SSLSession, Runnable, Runnable> sessions) {
        Runnable forget =
                sessions.apply(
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
        if (!members.contains(connection.key()) || !connection.isExpected().getAsBoolean()) {
            connection.close().run();
        }
    }

    /// The credentials for channels to the addresses that Raft and the partition map store.
    public ChannelCredentials credentials() {
        return new Dialer() {
            @Override
            protected ChannelCredentials credentials(String address) {
                return tracking(trackDialed(address));
            }

            @Override
            protected NameResolver.Factory resolver(String address) {
                return new MemberResolver(MemberTls.this, address);
            }
        };
    }

    /// The credentials for channels that bypass the address book, and accept only some members.
    public ChannelCredentials credentialsFor(Collection<ByteString> keys) {
        return tracking((session, close) ->
                track(
                        session,
                        () -> PinnedKeys.peer(session).filter(keys::contains).isPresent(),
                        close));
    }

    /// gRPC has no public API that exposes a channel's sockets.
    private ChannelCredentials tracking(BiFunction<SSLSession, Runnable, Runnable> sessions) {
        return InternalNettyChannelCredentials.create(
                new InternalProtocolNegotiator.ClientFactory() {
                    @Override
                    public InternalProtocolNegotiator.ProtocolNegotiator newNegotiator() {
                        return new Tracking(dialer.newNegotiator(), sessions);
                    }

                    @Override
                    public int getDefaultPort() {
                        return dialer.getDefaultPort();
                    }
                });
    }

    private record Tracking(
            InternalProtocolNegotiator.ProtocolNegotiator tls,
            BiFunction<SSLSession, Runnable, Runnable> sessions)
            implements InternalProtocolNegotiator.ProtocolNegotiator {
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

                // The first read is early enough to add the listener, because the handshake cannot
                // end before the server has sent something.
                @Override
                public void channelRead(ChannelHandlerContext context, Object message) {
                    Channel channel = context.channel();
                    var _ =
                            context.pipeline()
                                    .get(SslHandler.class)
                                    .handshakeFuture()
                                    .addListener(done -> {
                                        if (done.isSuccess()) {
                                            track(channel, sessions);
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
