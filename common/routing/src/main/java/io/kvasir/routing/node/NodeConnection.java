package io.kvasir.routing.node;

import com.google.protobuf.MessageLite;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.kvasir.model.cluster.Node;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.routing.limit.Reserve;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.Pipeline;
import io.kvasir.routing.rpc.UnaryCall;
import io.kvasir.routing.rpc.UnresponsiveDetector;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A connection to one storage node. It bounds the requests in flight, tracks a smoothed latency,
/// and remembers when the node was unresponsive.
public final class NodeConnection {
    /// Tables with few requests in flight may exceed this by the [Reserve].
    static final int IN_FLIGHT_MAX = 4096;

    /// The limit of long polls.
    static final int WAITING_MAX = 65_536;

    private static final double LATENCY_WEIGHT = 0.1;

    /// A node that refuses connections is back as soon as it has started. A silent node costs each
    /// request a timeout, so it is avoided for longer. Both times double while failures continue.
    private static final long AVOID_UNREACHABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long AVOID_SILENT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int AVOID_DOUBLINGS_MAX = 2;

    private final Node node;
    private final boolean local;
    private final ManagedChannel channel;
    private final LongSupplier nanoTime;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Reserve<Integer> reserve = new Reserve<>(IN_FLIGHT_MAX);
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile double latencyNanos;
    private final UnresponsiveDetector silence;
    private final Network network;
    private final List<Pipeline> pipelines;
    private volatile boolean avoided;
    private volatile long avoidedUntil;
    private int avoidedInTurn;

    NodeConnection(Node node, Network network, LongSupplier nanoTime) {
        this.node = node;
        this.network = network;
        this.local = network.isLocal(node.storageAddress());
        this.channel = network.connect(node.storageAddress());
        this.nanoTime = nanoTime;
        this.silence = new UnresponsiveDetector(nanoTime.getAsLong());
        this.pipelines =
                Stream.generate(() ->
                                new Pipeline(channel, network::soon, network::after, nanoTime))
                        .limit(network.connections())
                        .toList();
    }

    public Node node() {
        return node;
    }

    /// Whether the node runs in this process.
    public boolean isLocal() {
        return local;
    }

    public int inFlight() {
        return inFlight.get();
    }

    /// Starts to connect, if no request has done so yet.
    ///
    /// @return whether the attempt has ended, with either result
    public boolean connect() {
        ConnectivityState state = channel.getState(true);
        return state != ConnectivityState.IDLE && state != ConnectivityState.CONNECTING;
    }

    public boolean isAvoided() {
        return avoided && avoidedUntil - nanoTime.getAsLong() > 0;
    }

    /// Sends once. Fails without sending if too many requests are in flight.
    public <Q, R> CompletableFuture<CallResult<R>> send(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        return send(request, false, () -> UnaryCall.send(channel, method, request, deadline));
    }

    /// Like `send`, but shares a call with other requests to the node where that helps.
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<CallResult<R>> pipeline(
            Pipeline.Method<Q, R> method, Q request, Deadline deadline) {
        Pipeline own = pipelines.get(network.connection());
        return send(request, false, () -> own.send(method, request, deadline));
    }

    /// Like `send`, for a check of the connection, which is never limited and does not affect the
    /// choice of replicas.
    public <Q, R> CompletableFuture<CallResult<R>> probe(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        connectSoon();
        return UnaryCall.send(channel, method, request, deadline);
    }

    /// Like `send`, for a long poll, which does not count toward the node's load or latency.
    public <Q, R> CompletableFuture<CallResult<R>> await(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        return send(request, true, () -> UnaryCall.send(channel, method, request, deadline));
    }

    private <R> CompletableFuture<CallResult<R>> send(
            Object request, boolean waits, Supplier<CompletableFuture<CallResult<R>>> call) {
        AtomicInteger count = waits ? waiting : inFlight;
        int counted = count.incrementAndGet();
        boolean tracked = !waits && reserve.isTracked(counted);
        int keyspace = tracked ? RequestKeyspaces.of(request) : RequestKeyspaces.NONE;
        if (waits ? counted > WAITING_MAX : tracked && !reserve.tryAcquire(keyspace, counted)) {
            count.decrementAndGet();
            return CompletableFuture.completedFuture(full(waits ? WAITING_MAX : IN_FLIGHT_MAX));
        }
        connectSoon();
        long start = nanoTime.getAsLong();
        return call.get()
                .thenApply(result -> {
                    count.decrementAndGet();
                    if (tracked) {
                        reserve.release(keyspace);
                    }
                    observe(result, start, nanoTime.getAsLong(), waits);
                    return result;
                });
    }

    /// Records that a request which was sent at this time has missed its deadline, although the
    /// call that it shares with others continues.
    public <R> CallResult<R> timedOut(long startNanos) {
        CallResult<R> result =
                new CallResult.Failed<>(Status.DEADLINE_EXCEEDED.asRuntimeException(), true);
        observe(result, startNanos, nanoTime.getAsLong(), false);
        return result;
    }

    /// Resets gRPC's connection backoff, which could keep a recovered node unreachable for up to
    /// two minutes. The routing core has its own backoff.
    private void connectSoon() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
    }

    private <R> CallResult<R> full(int limit) {
        return new CallResult.Failed<>(
                Status.UNAVAILABLE
                        .withDescription(
                                "node "
                                        + node.id()
                                        + " has "
                                        + limit
                                        + " requests in flight, which is the limit")
                        .asRuntimeException(),
                false);
    }

    void close() {
        pipelines.forEach(Pipeline::close);
        channel.shutdown();
    }

    NodeLoad load(boolean near, boolean lagging, boolean slow) {
        return new NodeLoad(
                inFlight.get(), latencyNanos, local, near || local, lagging || isAvoided(), slow);
    }

    private void observe(CallResult<?> result, long startNanos, long nowNanos, boolean waits) {
        switch (result) {
            case CallResult.Responded<?> responded -> {
                if (!waits) {
                    // This update is not atomic. If two threads race, the average only misses one
                    // sample.
                    double before = latencyNanos;
                    latencyNanos = before + LATENCY_WEIGHT * (nowNanos - startNanos - before);
                }
                silence.onResponse(nowNanos);
                avoided = false;
            }
            case CallResult.Failed<?> failed -> {
                switch (failed.status().getStatus().getCode()) {
                    case UNAVAILABLE -> avoid(AVOID_UNREACHABLE_NANOS);
                    case DEADLINE_EXCEEDED -> {
                        if (silence.missed(startNanos, nowNanos)) {
                            avoid(AVOID_SILENT_NANOS);
                        }
                    }
                    default -> {}
                }
            }
        }
    }

    /// Concurrent failures count once.
    private synchronized void avoid(long nanos) {
        if (isAvoided()) {
            return;
        }
        avoidedInTurn = avoided ? Math.min(avoidedInTurn + 1, AVOID_DOUBLINGS_MAX) : 0;
        avoidedUntil = nanoTime.getAsLong() + (nanos << avoidedInTurn);
        avoided = true;
    }
}
