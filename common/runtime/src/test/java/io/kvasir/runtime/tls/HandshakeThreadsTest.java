package io.kvasir.runtime.tls;

import static io.kvasir.runtime.tls.TestKeys.HOST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.lifecycle.Closing;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCounted;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests with an echo server that has one network thread, one handshake thread, and a queue of two.
class HandshakeThreadsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;
    private final Closing opened = new Closing();
    private final HandshakeThreads handshakes =
            new HandshakeThreads(Thread.ofPlatform().daemon().factory(), 1, 2);
    private final List<SslHandler> accepted = new CopyOnWriteArrayList<>();

    /// The first step of each handshake takes a permit.
    private final Semaphore permits = new Semaphore(0);

    private final AtomicInteger firstSteps = new AtomicInteger();

    /// The thread of the latest first step. Only the network thread is one of Netty's.
    private volatile Thread keyThread;

    private TlsMaterial material;
    private int port;
    private String protocol = "TLSv1.3";

    @AfterEach
    void close() {
        permits.release(100);
        opened.close();
    }

    @ParameterizedTest
    @EnumSource
    void servesRequestsWhileHandshakesWaitAndRejectsThoseBeyondTheQueue(TlsProvider provider)
            throws Exception {
        start(provider);
        permits.release();
        Socket established = connect().get();

        Future<Socket> running = connect();
        await().atMost(TIMEOUT).until(permits::hasQueuedThreads);
        List<Future<Socket>> waiting = List.of(connect(), connect());
        await().atMost(TIMEOUT).until(() -> handshakes.waiting() == 2);

        assertThatThrownBy(connect()::get).hasCauseInstanceOf(IOException.class);
        assertThat(accepted.getLast().handshakeFuture().await().cause())
                .hasMessageContaining("too many handshakes");
        echo(established);

        permits.release(3);
        for (Future<Socket> each : List.of(running, waiting.get(0), waiting.get(1))) {
            each.get().close();
        }
        established.close();
        if (provider == TlsProvider.BORINGSSL) {
            await("the release of native memory")
                    .atMost(TIMEOUT)
                    .until(() ->
                            accepted.stream()
                                    .allMatch(each ->
                                            ((ReferenceCounted) each.engine()).refCnt() == 0));
        }
    }

    @Test
    void renegotiatesWithoutTheHandshakeThreads() throws Exception {
        start(TlsProvider.JDK);
        protocol = "TLSv1.2";
        permits.release(2);
        SSLSocket established = (SSLSocket) connect().get();
        assertThat(keyThread).isNotInstanceOf(FastThreadLocalThread.class);

        established.getSession().invalidate();
        established.startHandshake();
        echo(established);

        assertThat(firstSteps).hasValue(2);
        assertThat(keyThread).isInstanceOf(FastThreadLocalThread.class);
    }

    /// Without a client certificate, only the JDK has a second step, and only in TLS 1.2.
    @Test
    void finishesAHandshakeBeforeItBeginsThoseThatWait() throws Exception {
        start(TlsProvider.JDK);
        protocol = "TLSv1.2";
        Future<Socket> first = connect();
        await().atMost(TIMEOUT).until(permits::hasQueuedThreads);
        sendHello();
        sendHello();
        await().atMost(TIMEOUT).until(() -> handshakes.waiting() == 2);

        // The second handshake then holds the thread, and the first one's next step joins the
        // third.
        permits.release();
        await().atMost(TIMEOUT).until(() -> firstSteps.get() == 2 && handshakes.waiting() == 2);
        permits.release();

        echo(first.get());
    }

    @ParameterizedTest
    @EnumSource
    void closesAWaitingConnectionThatKeepsSending(TlsProvider provider) throws Exception {
        start(provider);
        sendHello();
        await().atMost(TIMEOUT).until(permits::hasQueuedThreads);
        Socket flooding = sendHello();
        await().atMost(TIMEOUT).until(() -> handshakes.waiting() == 1);

        flooding.getOutputStream().write(new byte[HandshakeThreads.HELLO_BYTES_MAX + 1]);

        assertThat(flooding.getInputStream().read()).isEqualTo(-1);
    }

    private SSLContext client() throws Exception {
        SSLContext context = SSLContext.getInstance(protocol);
        context.init(null, new TrustManager[] {material.trustManager()}, null);
        return context;
    }

    private Socket sendHello() throws Exception {
        SSLEngine engine = client().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        Socket socket = opened.add(new Socket(InetAddress.ofLiteral(HOST), port));
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.getOutputStream().write(hello.array(), 0, hello.position());
        return socket;
    }

    /// Completes once the server has echoed a byte.
    private Future<Socket> connect() throws Exception {
        Socket socket = opened.add(new Socket(InetAddress.ofLiteral(HOST), port));
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        Socket secure = client().getSocketFactory().createSocket(socket, HOST, port, true);
        FutureTask<Socket> connected = new FutureTask<>(() -> echo(secure));
        Thread.startVirtualThread(connected);
        return connected;
    }

    private static Socket echo(Socket socket) throws IOException {
        socket.getOutputStream().write(7);
        assertThat(socket.getInputStream().read()).isEqualTo(7);
        return socket;
    }

    private void start(TlsProvider provider) throws Exception {
        TlsProviderTest.assumeBuilt(provider);
        material = TlsMaterial.loadIgnoringDates(TestKeys.write(directory, "own", "EC", 256));
        SslContext ssl = provider.server(new GatedKey()).build();
        EventLoopGroup network = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        opened.add(() -> network.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync());
        Channel listener =
                new ServerBootstrap()
                        .group(network)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        SslHandler tls =
                                                handshakes.addAfter(
                                                        channel.pipeline().context(this), ssl);
                                        tls.setHandshakeTimeoutMillis(0);
                                        accepted.add(tls);
                                        channel.pipeline().addLast(new Echo());
                                    }
                                })
                        .bind(HOST, 0)
                        .sync()
                        .channel();
        port = ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var _ = context.writeAndFlush(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {}
    }

    private final class GatedKey extends X509ExtendedKeyManager {
        @Override
        public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
            String alias = material.keyManager().chooseEngineServerAlias(type, issuers, engine);
            if (alias != null) {
                keyThread = Thread.currentThread();
                firstSteps.incrementAndGet();
                permits.acquireUninterruptibly();
            }
            return alias;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return material.keyManager().getCertificateChain(alias);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return material.keyManager().getPrivateKey(alias);
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return null;
        }
    }
}
