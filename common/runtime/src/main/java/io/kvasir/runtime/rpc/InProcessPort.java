package io.kvasir.runtime.rpc;

import com.google.protobuf.MessageLite;
import io.grpc.BindableService;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.ForwardedVote;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A port on which the router of a process calls the storage service of the same process. Messages
/// are passed as objects, without sockets, TLS or serialization.
///
/// Callers present no certificate, and no role is checked. The port therefore has exactly one
/// service, without health or reflection. It has no name or socket either: only code that was given
/// this object can connect.
///
/// As with [NetworkThreads#connect], each network thread has its own connection. Both ends of a
/// connection run on that thread, so a request wakes no other. Their events are queued and never
/// run inline, because callers send while they hold locks.
///
/// A channel outlives the service, as it does on a network. While nothing is served, calls fail
/// with `UNAVAILABLE` and are not sent. The channel reconnects when the service is back.
public final class InProcessPort {
    private static final long CLOSE_SECONDS_MAX = 5;

    /// The source of the votes that this process's replicas add to strong reads.
    public interface Voter {
        /// @return null if there is no replica here that follows this leader
        @Nullable ForwardedVote vote(PartitionId partition, NodeId leader);
    }

    private record Connection(EventLoop thread, SocketAddress socket) {}

    private final NetworkThreads threads;
    private final List<Connection> connections;
    private volatile String address = "";
    private volatile Voter voter = (_, _) -> null;

    /// @param threads must outlive the service and its callers
    public InProcessPort(NetworkThreads threads) {
        this.threads = threads;
        this.connections =
                threads.connectionThreads().stream()
                        .map(thread ->
                                new Connection(thread, new AnonymousInProcessSocketAddress()))
                        .toList();
    }

    /// The event loops, which the service and its callers also use for their other connections.
    public NetworkThreads threads() {
        return threads;
    }

    /// Whether the service has, or last had, this `host:port` on the network.
    public boolean isAt(String address) {
        return this.address.equals(address);
    }

    public Voter voter() {
        return voter;
    }

    public void setVoter(Voter voter) {
        this.voter = voter;
    }

    /// Serves until the result is closed, which cancels the calls in flight.
    ///
    /// @param address the `host:port` at which other processes reach the same service
    /// @param neverBlocking the full names of methods that run on the network threads
    public AutoCloseable serve(
            String address,
            BindableService service,
            List<ServerInterceptor> interceptors,
            Set<String> neverBlocking) {
        ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
        List<Server> servers = new ArrayList<>();
        for (Connection connection : connections) {
            InProcessServerBuilder builder =
                    InProcessServerBuilder.forAddress(connection.socket)
                            .executor(connection.thread)
                            .scheduledExecutorService(connection.thread)
                            .addService(service);
            interceptors.forEach(builder::intercept);
            builder.intercept(new CallThreads(calls, neverBlocking)).intercept(new SizeLimit());
            try {
                servers.add(builder.build().start());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        this.address = address;
        return () -> {
            servers.forEach(Server::shutdownNow);
            for (Server server : servers) {
                server.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
            }
            calls.shutdownNow();
        };
    }

    /// Returns a channel to the service, which the caller must close. Call it only after [#isAt].
    public ManagedChannel connect(List<ClientInterceptor> interceptors) {
        List<ManagedChannel> channels = new ArrayList<>();
        for (Connection connection : connections) {
            channels.add(
                    InProcessChannelBuilder.forAddress(connection.socket)
                            .overrideAuthority(address)
                            .executor(connection.thread)
                            .scheduledExecutorService(connection.thread)
                            .disableRetry()
                            .intercept(interceptors)
                            .build());
        }
        return new ChannelPerThread(channels, () -> channels.get(threads.connection()));
    }

    /// The limit of a network port on the size of requests, which the in-process transport lacks.
    private static final class SizeLimit implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                private boolean rejected;

                @Override
                public void onMessage(Q message) {
                    if (rejected) {
                        return;
                    }
                    int bytes = ((MessageLite) message).getSerializedSize();
                    rejected = bytes > RpcServer.RECEIVED_BYTES_MAX;
                    if (rejected) {
                        call.close(tooLarge(bytes), new Metadata());
                    } else {
                        super.onMessage(message);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!rejected) {
                        super.onHalfClose();
                    }
                }

                // As on a network port, the service sees a rejected call as cancelled.
                @Override
                public void onComplete() {
                    if (rejected) {
                        super.onCancel();
                    } else {
                        super.onComplete();
                    }
                }
            };
        }

        private static Status tooLarge(int bytes) {
            return Status.RESOURCE_EXHAUSTED.withDescription(
                    "the message has %d bytes; the limit is %d"
                            .formatted(bytes, RpcServer.RECEIVED_BYTES_MAX));
        }
    }
}
