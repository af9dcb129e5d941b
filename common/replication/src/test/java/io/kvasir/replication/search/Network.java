package io.kvasir.replication.search;

import io.kvasir.replication.ratis.read.ReadIndexQueries;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.util.CodeInjectionForTesting;

/// The network of a trial: a TCP proxy in front of each server, with a state for each direction of
/// each link. The servers use their real transport.
///
/// All connections come from the loopback address, so a proxy learns the caller from the header of
/// the first request. Term queries name no caller. They are dropped where they are sent instead.
final class Network implements AutoCloseable {
    /// The state of one direction of a link.
    ///
    /// @param quota the bytes that still pass. After that, data waits as it does in TCP's buffers,
    ///   and arrives late when the link heals
    /// @param delayMillisMax the longest delay of a packet
    /// @param resetChance the probability that a packet resets its connection
    record Link(AtomicLong quota, int delayMillisMax, double resetChance) {
        static Link stallingAfter(long bytes) {
            return new Link(new AtomicLong(bytes), 0, 0);
        }

        static Link slow(int delayMillisMax) {
            return new Link(new AtomicLong(Long.MAX_VALUE), delayMillisMax, 0);
        }

        static Link resetting() {
            return new Link(new AtomicLong(), 0, 1);
        }

        /// Connections break, but new ones succeed at once, so leaders repeat recent entries.
        static Link flapping() {
            return new Link(new AtomicLong(Long.MAX_VALUE), 0, 0.03);
        }
    }

    private record Direction(int from, int to) {}

    private static final int UNKNOWN = -1;
    private static final int PACKET_BYTES = 8 << 10;

    /// The protobuf fields with the sender and the addressee of a request.
    private static final Pattern HEADER = Pattern.compile("\\x0a\\x04s(\\d)\\.[ab]\\x12\\x04s");

    private static final int HEADER_BYTES = 9;

    private final Map<Direction, Link> faulty = new ConcurrentHashMap<>();
    private final Map<Integer, ServerSocket> proxies = new ConcurrentHashMap<>();

    /// The ports of the running servers.
    private final Map<Integer, Integer> ports = new ConcurrentHashMap<>();

    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    /// Term queries have their own connections, which may survive when the others stall. A deposed
    /// leader then still reaches followers that have elected its successor.
    volatile boolean cutsQueries;

    Network() {
        CodeInjectionForTesting.put(
                ReadIndexQueries.QUERYING,
                (from, to, _) ->
                        cutsQueries
                                && (isCut(number(from), number(to))
                                        || isCut(number(to), number(from))));
    }

    private static int number(Object peer) {
        return peer.toString().charAt(1) - '0';
    }

    private boolean isCut(int from, int to) {
        Link link = faulty.get(new Direction(from, to));
        return !ports.containsKey(from) || (link != null && link.quota().get() <= 0);
    }

    /// Returns the address at which the others reach a server.
    String add(int server) throws IOException {
        ServerSocket proxy = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        proxies.put(server, proxy);
        Thread.ofPlatform().daemon().start(() -> accept(server, proxy));
        return "127.0.0.1:" + proxy.getLocalPort();
    }

    void up(int server, int port) {
        ports.put(server, port);
    }

    /// Nothing that the server sends from now on arrives.
    void down(int server) {
        ports.remove(server);
        connections.stream()
                .filter(each -> each.caller == server || each.callee == server)
                .forEach(Connection::close);
    }

    void set(int from, int to, Link link) {
        faulty.put(new Direction(from, to), link);
    }

    void heal() {
        faulty.clear();
    }

    private void accept(int server, ServerSocket proxy) {
        while (!proxy.isClosed()) {
            try {
                Connection connection = new Connection(server, proxy.accept());
                connections.add(connection);
                connection.connect();
            } catch (IOException closed) {
                // The trial has ended.
            }
        }
    }

    private final class Connection {
        final int callee;
        volatile int caller = UNKNOWN;
        private final Socket front;
        private final Socket back = new Socket();
        private String unsearched = "";

        Connection(int callee, Socket front) {
            this.callee = callee;
            this.front = front;
        }

        void connect() {
            try {
                Integer port = ports.get(callee);
                if (port == null) {
                    throw new IOException("down");
                }
                back.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                front.setTcpNoDelay(true);
                back.setTcpNoDelay(true);
                Thread.ofPlatform().daemon().start(() -> forward(front, back, true));
                Thread.ofPlatform().daemon().start(() -> forward(back, front, false));
            } catch (IOException e) {
                close();
            }
        }

        private void forward(Socket from, Socket to, boolean requests) {
            byte[] packet = new byte[PACKET_BYTES];
            try {
                InputStream in = from.getInputStream();
                for (int length = in.read(packet); length > 0; length = in.read(packet)) {
                    if (requests && caller == UNKNOWN) {
                        identifyCaller(packet, length);
                    }
                    pass(
                            new Direction(requests ? caller : callee, requests ? callee : caller),
                            length);
                    to.getOutputStream().write(packet, 0, length);
                }
            } catch (IOException | InterruptedException broken) {
                // Either end notices.
            } finally {
                close();
            }
        }

        private void identifyCaller(byte[] packet, int length) {
            String text = unsearched + new String(packet, 0, length, StandardCharsets.ISO_8859_1);
            Matcher header = HEADER.matcher(text);
            if (header.find()) {
                caller = Integer.parseInt(header.group(1));
            }
            unsearched = text.substring(Math.max(0, text.length() - HEADER_BYTES));
        }

        /// Blocks until the link lets a packet through.
        private void pass(Direction direction, int bytes) throws IOException, InterruptedException {
            while (true) {
                Link link = faulty.get(direction);
                if (front.isClosed()
                        || (direction.from() != UNKNOWN && !ports.containsKey(direction.from()))
                        || (link != null
                                && ThreadLocalRandom.current().nextDouble() < link.resetChance())) {
                    throw new IOException("reset");
                }
                if (link == null) {
                    return;
                }
                if (link.quota().get() > 0) {
                    link.quota().addAndGet(-bytes);
                    Thread.sleep(ThreadLocalRandom.current().nextInt(link.delayMillisMax() + 1));
                    return;
                }
                Thread.sleep(10);
            }
        }

        void close() {
            connections.remove(this);
            try (Socket _ = front;
                    Socket _ = back) {
                // Both are closed.
            } catch (IOException e) {
                // They are of no further use.
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket proxy : proxies.values()) {
            proxy.close();
        }
        connections.forEach(Connection::close);
        CodeInjectionForTesting.remove(ReadIndexQueries.QUERYING);
    }
}
