package io.kvasir.launcher;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A TCP proxy that can delay its traffic and cut its connections. It needs no privileges.
public final class TcpProxy implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final int CHUNK_BYTES_MAX = 64 * 1024;

    /// The most bytes that may be delayed in one direction of a connection. At this limit the proxy
    /// stops reading, which blocks the sender.
    private static final int DELAYED_BYTES_MAX = 8 << 20;

    /// The delay after a failed accept, such as when file descriptors run out.
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final ThreadFactory THREADS = Thread.ofVirtual().name("tcp-proxy").factory();

    private final ServerSocket listener;
    private final Thread accepting = THREADS.newThread(this::accept);
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile InetSocketAddress target;
    private volatile Duration delay = Duration.ZERO;
    private volatile boolean isCut;

    private TcpProxy(ServerSocket listener, InetSocketAddress target) {
        this.listener = listener;
        this.target = target;
    }

    /// @throws IOException if the address is in use
    public static TcpProxy open(InetSocketAddress address, InetSocketAddress target)
            throws IOException {
        TcpProxy proxy =
                new TcpProxy(
                        new ServerSocket(address.getPort(), BACKLOG, address.getAddress()), target);
        proxy.accepting.start();
        return proxy;
    }

    public int port() {
        return listener.getLocalPort();
    }

    /// Sets the target of new connections.
    void target(InetSocketAddress address) {
        target = address;
    }

    /// Sets the delay of each direction.
    public void delay(Duration oneWay) {
        delay = oneWay;
    }

    /// While the proxy is cut, it closes every connection and drops the bytes in flight.
    public void cut(boolean cut) {
        isCut = cut;
        if (cut) {
            open.forEach(TcpProxy::discard);
        }
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                THREADS.newThread(() -> connect(client)).start();
            } catch (IOException e) {
                LockSupport.parkNanos(listener.isClosed() ? 0 : PAUSE.toNanos());
            }
        }
    }

    private void connect(Socket client) {
        Socket server = new Socket();
        open.add(client);
        open.add(server);
        try (client;
                server;
                ExecutorService requests = Executors.newThreadPerTaskExecutor(THREADS)) {
            if (!isCut) {
                server.connect(target);
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                requests.execute(() -> copy(client, server));
                copy(server, client);
            }
        } catch (IOException e) {
            // Both peers see their connection close.
        } finally {
            open.remove(client);
            open.remove(server);
        }
    }

    /// Copies until the end of the input, then half-closes the output.
    private void copy(Socket from, Socket to) {
        try {
            forward(from, to);
            to.shutdownOutput();
        } catch (IOException e) {
            discard(from);
            discard(to);
        }
    }

    /// Reads ahead of the delayed writes, so that the delay does not limit the throughput.
    private void forward(Socket from, Socket to) throws IOException {
        Semaphore free = new Semaphore(DELAYED_BYTES_MAX);
        byte[] buffer = new byte[CHUNK_BYTES_MAX];
        InputStream input = from.getInputStream();
        try (ExecutorService writer = Executors.newSingleThreadExecutor(THREADS)) {
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                if (delay.isZero() && free.availablePermits() == DELAYED_BYTES_MAX) {
                    to.getOutputStream().write(buffer, 0, count);
                    continue;
                }
                byte[] chunk = Arrays.copyOf(buffer, count);
                long dueNanos = System.nanoTime() + delay.toNanos();
                free.acquireUninterruptibly(count);
                writer.execute(() -> {
                    try {
                        TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
                        to.getOutputStream().write(chunk);
                    } catch (IOException | InterruptedException e) {
                        discard(from);
                        discard(to);
                    } finally {
                        free.release(chunk.length);
                    }
                });
            }
        }
    }

    private static void discard(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is unusable either way.
        }
    }

    /// Waits for the accept thread to end, because the port is not free until that thread has
    /// returned from `accept`.
    @Override
    public void close() {
        discard(listener);
        cut(true);
        try {
            accepting.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
