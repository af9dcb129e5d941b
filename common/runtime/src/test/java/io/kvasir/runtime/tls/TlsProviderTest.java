package io.kvasir.runtime.tls;

import static io.kvasir.runtime.tls.TestKeys.HOST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.proto.tls.Dialer;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.http.AdminServer;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.rpc.RpcServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests of what must hold with BoringSSL as with the JDK's TLS.
class TlsProviderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int BUFFER_BYTES = 1 << 16;

    /// The gRPC message with which the health service reports `SERVING`.
    private static final String SERVING = "\0\0\0\0\2\b\1";

    @TempDir Path directory;
    private final Closing opened = new Closing();

    /// The session of each call that has reached the server.
    private final List<SSLSession> calls = new CopyOnWriteArrayList<>();

    private ServerTls tls;
    private RpcServer server;

    @AfterEach
    void close() {
        opened.close();
    }

    @ParameterizedTest
    @EnumSource
    void presentsEachReloadedKeyWithAProviderThatSupportsIt(TlsProvider preferred)
            throws Exception {
        assumeBuilt(preferred);
        TlsFiles files = TestKeys.write(directory, "own", "EC", 256);
        start(Role.ROUTER, files, Optional.empty(), preferred);
        TlsMaterial material = tls.material().orElseThrow();
        ManagedChannel established = connect(jdk(material));
        call(established);

        for (String type : List.of("EC 384", "RSA 2048", "Ed25519 255", "EC 521", "EC 256")) {
            String[] words = type.split(" ", 2);
            TestKeys.write(directory, "own", words[0], Integer.parseInt(words[1]));
            material.reload();

            assertThat(call(connect(jdk(material))))
                    .as(type)
                    .isEqualTo(words[0].equals("Ed25519") ? TlsProvider.JDK : preferred);
            assertThat(calls.getLast().getLocalCertificates())
                    .containsExactly(material.chain().toArray(Certificate[]::new));
        }
        assertThat(call(established)).isEqualTo(preferred);
    }

    @ParameterizedTest
    @CsvSource({"Ed25519, 255", "EC, 521"})
    void separateServersAcceptPeersWithKeysThatBoringSslCannotVerify(String algorithm, int bits)
            throws Exception {
        TlsFiles unusual = TestKeys.write(directory, "unusual", algorithm, bits);
        TlsFiles usual = TestKeys.write(directory, "usual", "EC", 256);
        start(Role.MEMBER, usual, Optional.empty(), TlsProvider.BORINGSSL);
        ChannelCredentials fromUsual = tls.credentials();
        assertThat(call(connect(jdk(load(unusual))))).isEqualTo(TlsProvider.JDK);

        start(Role.MEMBER, unusual, Optional.empty(), TlsProvider.BORINGSSL);
        assertThat(call(connect(fromUsual))).isEqualTo(TlsProvider.JDK);
    }

    @ParameterizedTest
    @CsvSource({"BORINGSSL, BORINGSSL", "BORINGSSL, JDK", "JDK, BORINGSSL", "JDK, JDK"})
    void membersPresentReloadedCertificatesAndDropARemovedPeer(
            TlsProvider serving, TlsProvider calling) throws Exception {
        MemberTls own = member("own", serving);
        MemberTls peer = member("peer", calling);
        startMember(own, serving);
        for (String name : List.of("own", "peer")) {
            TestKeys.write(directory, name, "EC", 256);
        }
        own.material().reload();
        peer.material().reload();
        own.admit(keys(own, peer));
        peer.admit(keys(own, peer));
        assertThat(peer.provider()).isEqualTo(calling);

        for (MemberTls remover : List.of(own, peer)) {
            ManagedChannel channel = connect(peer.credentials());
            assertThat(call(channel)).isEqualTo(serving);
            assertThat(calls.getLast().getPeerCertificates()[0])
                    .isEqualTo(peer.material().chain().getFirst());

            remover.admit(keys(remover));
            await().atMost(TIMEOUT)
                    .until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
            channel.shutdownNow();
            remover.admit(keys(own, peer));
        }
    }

    /// The JDK resumes a session only within a second, so the steps repeat until it has done that.
    @ParameterizedTest
    @CsvSource({"BORINGSSL, TLSv1.3", "BORINGSSL, TLSv1.2", "JDK, TLSv1.3", "JDK, TLSv1.2"})
    void aRemovedMemberGetsNoCallThroughAResumedSession(TlsProvider provider, String protocol)
            throws Exception {
        MemberTls own = member("own", provider);
        MemberTls peer = member("peer", TlsProvider.JDK);
        startMember(own, provider);
        SSLContext context = SSLContext.getInstance(protocol);
        PinnedKeys trusted = new PinnedKeys();
        context.init(
                new KeyManager[] {peer.material().keyManager()},
                new TrustManager[] {trusted},
                null);

        for (boolean removed : new boolean[] {false, true}) {
            await().atMost(TIMEOUT)
                    .until(() -> {
                        own.admit(keys(own, peer));
                        trusted.set(keys(own));
                        callWithTheHandshake(context);
                        calls.clear();
                        own.admit(removed ? keys(own) : keys(own, peer));
                        // From here on, only a resumed handshake can succeed.
                        trusted.set(List.of());
                        return callWithTheHandshake(context);
                    });
            assertThat(calls).hasSize(removed ? 0 : 1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void negotiatesTheProtocolsOfEachPort(TlsProvider provider) throws Exception {
        assumeBuilt(provider);
        start(Role.ROUTER, TestKeys.write(directory, "own", "EC", 256), Optional.empty(), provider);
        AdminServer http =
                opened.add(AdminServer.start(HOST, 0, _ -> Optional.empty(), tls.dynamoDb()));

        assertThat(open(http.port(), "h2", "http/1.1").getApplicationProtocol())
                .isEqualTo("http/1.1");
        assertThat(open(http.port(), "h2").getApplicationProtocol()).isEqualTo("h2");
        assertThat(open(server.port()).getInputStream().read()).as("gRPC without h2").isEqualTo(-1);
    }

    private SSLSocket open(int port, String... protocols) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {tls.material().orElseThrow().trustManager()}, null);
        SSLSocket socket =
                opened.add((SSLSocket) context.getSocketFactory().createSocket(HOST, port));
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(protocols);
        socket.setSSLParameters(parameters);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.startHandshake();
        return socket;
    }

    /// Sends a call in the same packet as the end of the handshake, and reads until the response
    /// has arrived or the connection is closed.
    ///
    /// @return whether the client accepted the handshake
    private boolean callWithTheHandshake(SSLContext context) throws IOException {
        SSLEngine engine = context.createSSLEngine(HOST, server.port());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        engine.setSSLParameters(parameters);
        ByteBuffer request = ByteBuffer.wrap(healthCheck());
        ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer plain = ByteBuffer.allocate(BUFFER_BYTES);
        try (Socket socket = new Socket(InetAddress.ofLiteral(HOST), server.port())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            engine.beginHandshake();
            while (!new String(plain.array(), 0, plain.position(), StandardCharsets.ISO_8859_1)
                    .contains(SERVING)) {
                HandshakeStatus status = engine.getHandshakeStatus();
                if (status == HandshakeStatus.NEED_TASK) {
                    engine.getDelegatedTask().run();
                } else if (status == HandshakeStatus.NEED_WRAP
                        || (status == HandshakeStatus.NOT_HANDSHAKING && request.hasRemaining())) {
                    engine.wrap(request, out);
                } else {
                    socket.getOutputStream().write(out.array(), 0, out.position());
                    out.clear();
                    byte[] header = socket.getInputStream().readNBytes(5);
                    if (header.length < 5) {
                        break;
                    }
                    byte[] body =
                            socket.getInputStream().readNBytes(ByteBuffer.wrap(header).getChar(3));
                    engine.unwrap(
                            ByteBuffer.allocate(5 + body.length).put(header).put(body).flip(),
                            plain);
                }
            }
        } catch (SSLException | SocketException e) {
            // One of the two sides has rejected the other.
        }
        return !request.hasRemaining();
    }

    /// The HTTP/2 preface, empty settings, and a call with an empty message.
    private static byte[] healthCheck() {
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        for (String header :
                List.of(
                        ":method POST",
                        ":scheme https",
                        ":path /" + HealthGrpc.getCheckMethod().getFullMethodName(),
                        ":authority " + HOST,
                        "content-type application/grpc",
                        "te trailers")) {
            headers.write(0);
            for (String part : header.split(" ", 2)) {
                headers.write(part.length());
                headers.writeBytes(part.getBytes(StandardCharsets.US_ASCII));
            }
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        bytes.writeBytes(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
        bytes.writeBytes(new byte[] {0, 0, (byte) headers.size(), 1, 4, 0, 0, 0, 1});
        bytes.writeBytes(headers.toByteArray());
        bytes.writeBytes(new byte[] {0, 0, 5, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0});
        return bytes.toByteArray();
    }

    /// On Linux, a library that does not load fails the tests.
    static void assumeBuilt(TlsProvider provider) {
        assumeTrue(provider == TlsProvider.JDK || OS.LINUX.isCurrentOs());
    }

    private MemberTls member(String name, TlsProvider provider) throws Exception {
        assumeBuilt(provider);
        return new MemberTls(load(TestKeys.write(directory, name, "EC", 256)), provider);
    }

    private TlsMaterial load(TlsFiles files) {
        return opened.add(TlsMaterial.loadIgnoringDates(files));
    }

    private static List<ByteString> keys(MemberTls... members) {
        return Stream.of(members)
                .map(each -> each.material().chain().getFirst().getPublicKey().getEncoded())
                .map(PinnedKeys::fingerprint)
                .toList();
    }

    private static ChannelCredentials jdk(TlsMaterial material) {
        return TlsProvider.JDK.credentials(material.keyManager(), material.trustManager());
    }

    private void startMember(MemberTls member, TlsProvider provider) {
        Path unread = directory.resolve("unread");
        start(Role.MEMBER, TlsFiles.of(unread, unread, unread), Optional.of(member), provider);
    }

    private void start(
            Role role, TlsFiles files, Optional<MemberTls> member, TlsProvider preferred) {
        TlsConfig config =
                new TlsConfig(
                        TlsMode.REQUIRE, TlsMode.OFF, TlsMode.REQUIRE, files, TlsFiles.NONE, false);
        tls =
                opened.add(
                        ServerTls.start(
                                config, role, HOST, new SimpleMeterRegistry(), member, preferred));
        ServerInterceptor recorder =
                new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                        calls.add(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
                        return next.startCall(call, headers);
                    }
                };
        Set<String> onNetworkThreads = Set.of(HealthGrpc.getCheckMethod().getFullMethodName());
        server =
                opened.add(
                        RpcServer.start(
                                HOST,
                                0,
                                List.of(),
                                List.of(recorder),
                                onNetworkThreads,
                                tls.grpc()));
    }

    private ManagedChannel connect(ChannelCredentials credentials) {
        ManagedChannel channel =
                Dialer.channel(
                                HOST + ":" + server.port(),
                                credentials,
                                NettyChannelBuilder::forTarget)
                        .build();
        opened.add(channel::shutdownNow);
        return channel;
    }

    /// Returns the provider that has served the call.
    private TlsProvider call(ManagedChannel channel) {
        HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(TIMEOUT)
                .check(HealthCheckRequest.getDefaultInstance());
        return calls.getLast().getClass().getName().startsWith("io.netty.")
                ? TlsProvider.BORINGSSL
                : TlsProvider.JDK;
    }
}
