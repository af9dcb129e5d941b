package io.kvasir.replication.ratis.transport;

import io.kvasir.replication.ReplicationMetrics;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;

/// A pool of connections from local leaders to their followers. All logs share one connection per
/// server.
public final class LogConnections implements AutoCloseable {
    private static final long UNUSED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    public static final class Connection {
        private final String address;
        private final ManagedChannel channel;
        private final AppendCoalescer appends;
        private final Liveness liveness;
        private int users;
        private long unusedSinceNanos;

        private Connection(String address, PeerChannels channels, ReplicationMetrics metrics) {
            EventLoop thread = channels.thread();
            this.address = address;
            this.channel = channels.open(address, thread);
            this.appends = new AppendCoalescer(channel, thread, System::nanoTime, metrics);
            this.liveness = new Liveness(channel);
        }

        public Liveness liveness() {
            return liveness;
        }

        public AppendCoalescer appends() {
            return appends;
        }

        public ManagedChannel channel() {
            return channel;
        }
    }

    private final PeerChannels channels;
    private final ReplicationMetrics metrics;

    /// The connections to hand out, by address.
    private final Map<String, Connection> current = new TreeMap<>();

    /// All open connections, including broken ones that are still in use.
    private final Set<Connection> open = new HashSet<>();

    private boolean closed;

    public LogConnections(PeerChannels channels, ReplicationMetrics metrics) {
        this.channels = channels;
        this.metrics = metrics;
    }

    /// Acquires a connection, which the caller must return with [#giveBack].
    ///
    /// @param address `host:port`
    public synchronized Connection take(String address) {
        if (closed) {
            throw new IllegalStateException("the connections of this server are closed");
        }
        Connection connection =
                current.computeIfAbsent(address, _ -> new Connection(address, channels, metrics));
        open.add(connection);
        connection.users++;
        return connection;
    }

    /// Releases a connection. One that failed to connect is not reused. The channel state decides
    /// this, not a call's status, because a busy server responds as if it were unreachable.
    public synchronized void giveBack(Connection connection, long nowNanos) {
        ConnectivityState state = connection.channel.getState(false);
        if (state == ConnectivityState.TRANSIENT_FAILURE || state == ConnectivityState.SHUTDOWN) {
            broken(connection);
        }
        connection.users--;
        connection.unusedSinceNanos = nowNanos;
        if (connection.users == 0 && current.get(connection.address) != connection) {
            close(connection);
        }
    }

    /// Stops reusing the connection. The next caller gets a new one, which resolves the name again.
    public synchronized void broken(Connection connection) {
        current.remove(connection.address, connection);
    }

    /// Called periodically by the timer thread.
    public synchronized void closeUnused(long nowNanos) {
        current.values()
                .removeIf(connection -> {
                    boolean unused =
                            connection.users == 0
                                    && nowNanos - connection.unusedSinceNanos > UNUSED_NANOS_MAX;
                    if (unused) {
                        close(connection);
                    }
                    return unused;
                });
    }

    private void close(Connection connection) {
        open.remove(connection);
        connection.channel.shutdownNow();
    }

    @Override
    public synchronized void close() {
        closed = true;
        open.forEach(connection -> connection.channel.shutdownNow());
        open.clear();
        current.clear();
    }
}
