package io.kvasir.runtime.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The threads that compute the key exchanges and signatures of one port's handshakes.
///
/// A handshake takes as much CPU time as many requests. On a network thread, a thousand clients
/// that reconnect at once would hold up the requests of all other connections for seconds.
///
/// A handshake computes in one or more *steps*, with a round trip to the client between them. The
/// steps of all connections share one queue:
///
/// - A first step waits at the end of the queue. If the queue is full, its connection is closed
///   before it has cost anything.
/// - A later step goes to the front, and is never rejected. Otherwise every handshake would wait
///   twice under overload, and could time out after most of its work was done.
/// - The steps of a TLS 1.2 renegotiation, a further handshake on an open connection, run on the
///   network thread instead. No timeout limits them, so as later steps they could occupy the front
///   of the queue and keep all new connections out.
///
/// One kind of handshake escapes these threads. If the server makes the client propose another key
/// exchange (a HelloRetryRequest), BoringSSL computes the rest on the network thread.
///
/// Each port has its own threads, so a storm of clients delays neither members nor health checks.
/// Idle threads end, so there is nothing to close.
final class HandshakeThreads {
    private static final int WAITING_MAX = 4096;
    private static final long IDLE_SECONDS = 10;

    /// The most input that a connection may send before its first handshake step runs. Netty
    /// buffers all input while a step waits for a thread, and a proper client has sent only its
    /// hello by then.
    static final int HELLO_BYTES_MAX = 64 << 10;

    private record LaterStep(Runnable step) implements Runnable {
        @Override
        public void run() {
            step.run();
        }
    }

    private static final class Steps extends LinkedBlockingDeque<Runnable> {
        private static final long serialVersionUID = 1;

        private final int waitingMax;

        Steps(int waitingMax) {
            this.waitingMax = waitingMax;
        }

        @Override
        public synchronized boolean offer(Runnable step) {
            return step instanceof LaterStep
                    ? offerFirst(step)
                    : size() < waitingMax && offerLast(step);
        }
    }

    private final ThreadPoolExecutor threads;

    /// One thread per two processors, which leaves the others to requests.
    HandshakeThreads(String port) {
        this(
                new DefaultThreadFactory("tls-" + port, true),
                Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
                WAITING_MAX);
    }

    HandshakeThreads(ThreadFactory factory, int count, int waitingMax) {
        threads =
                new ThreadPoolExecutor(
                        count,
                        count,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new Steps(waitingMax),
                        factory,
                        (_, _) -> {
                            throw new RejectedExecutionException("too many handshakes are waiting");
                        });
        threads.allowCoreThreadTimeOut(true);
    }

    /// Adds TLS to a new connection, after the given handler.
    SslHandler addAfter(ChannelHandlerContext context, SslContext ssl) {
        Handshake handshake = new Handshake();
        SslHandler handler = ssl.newHandler(context.alloc(), handshake);
        var _ =
                handler.handshakeFuture()
                        .addListener(done -> handshake.established = done.isSuccess());
        context.pipeline()
                .addAfter(context.name(), null, handler)
                .addAfter(context.name(), null, handshake);
        return handler;
    }

    int waiting() {
        return threads.getQueue().size();
    }

    /// The executor of one connection's steps, and the limit on its input until the first runs.
    private final class Handshake extends ChannelInboundHandlerAdapter implements Executor {
        private volatile boolean started;
        private boolean established;
        private boolean queued;
        private long bufferedBytes;

        @Override
        public void execute(Runnable step) {
            if (established) {
                step.run();
                return;
            }
            queued = true;
            threads.execute(
                    started
                            ? new LaterStep(step)
                            : () -> {
                                started = true;
                                step.run();
                            });
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            bufferedBytes += queued ? bytes.readableBytes() : 0;
            if (started) {
                context.pipeline().remove(this);
                context.fireChannelRead(bytes);
            } else if (bufferedBytes <= HELLO_BYTES_MAX) {
                context.fireChannelRead(bytes);
            } else {
                bytes.release();
                var _ = context.close();
            }
        }
    }
}
