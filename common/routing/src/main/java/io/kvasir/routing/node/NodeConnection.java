package io.kvasir.routing.node;

import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.routing.limit.Reserve;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.Timer;
import io.kvasir.routing.rpc.UnaryCall;
import io.kvasir.routing.rpc.UnresponsiveDetector;
import io.kvasir.routing.rpc.WriteManyCall;
import io.kvasir.routing.rpc.WriteManyCall.Ended;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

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

    /// How long to avoid `WriteMany` on a node that lacks it. The node may be upgraded by then.
    private static final long WITHOUT_MANY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final TransactResponse STEP_IGNORED =
            TransactResponse.newBuilder()
                    .setError(
                            StorageError.newBuilder()
                                    .setCode(ErrorCode.REJECTED.number())
                                    .setMessage(
                                            "the node does not support batched transaction steps"))
                    .build();

    private final Node node;
    private final ManagedChannel channel;
    private final LongSupplier nanoTime;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Reserve<Integer> reserve = new Reserve<>(IN_FLIGHT_MAX);
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile double latencyNanos;
    private final UnresponsiveDetector silence;
    private final NodeBatcher writes;
    private volatile boolean avoided;
    private volatile long avoidedUntil;
    private int avoidedInTurn;
    private volatile long takesManyFromNanos;

    /// The node has reported a level at which `WriteMany` carries transaction steps.
    private volatile boolean takesSteps;

    NodeConnection(Node node, ManagedChannel channel, Timer timer, LongSupplier nanoTime) {
        this.node = node;
        this.channel = channel;
        this.nanoTime = nanoTime;
        this.silence = new UnresponsiveDetector(nanoTime.getAsLong());
        this.takesManyFromNanos = nanoTime.getAsLong();
        this.writes = new NodeBatcher(new Writes(), timer);
    }

    public Node node() {
        return node;
    }

    public int inFlight() {
        return inFlight.get();
    }

    public boolean isAvoided() {
        return avoided && avoidedUntil - nanoTime.getAsLong() > 0;
    }

    /// Sends once. Fails without sending if too many requests are in flight.
    public <Q, R> CompletableFuture<CallResult<R>> send(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        return send(method, request, deadline, false);
    }

    /// Like `send`, for a write. Under load it shares a call with other writes to the node.
    public CompletableFuture<CallResult<WriteResponse>> write(
            WriteRequest request, Deadline deadline) {
        return writes.send(request, deadline);
    }

    /// Like `write`, for a transaction step. Near the limit of requests in flight it is sent alone,
    /// so that it counts for its table.
    public CompletableFuture<CallResult<TransactResponse>> transact(
            TransactRequest step, Deadline deadline) {
        WriteRequest request = WriteRequest.newBuilder().setStep(step).build();
        return (takesSteps && !reserve.isTracked(inFlight.get())
                        ? writes.send(request, deadline)
                        : sendAlone(request, deadline))
                .thenApply(result -> result.map(this::stepOf));
    }

    private TransactResponse stepOf(WriteResponse response) {
        TransactResponse step = response.getStep();
        if (!step.hasError()) {
            takesSteps = Level.ofWire(step.getLevel()).has(Level.COMMIT_STEP);
        }
        return response.hasStep() ? step : STEP_IGNORED;
    }

    private CompletableFuture<CallResult<WriteResponse>> sendAlone(
            WriteRequest request, Deadline deadline) {
        return request.hasStep()
                ? send(StorageGrpc.getTransactMethod(), request.getStep(), deadline)
                        .thenApply(result ->
                                result.map(
                                        step -> WriteResponse.newBuilder().setStep(step).build()))
                : send(StorageGrpc.getWriteMethod(), request, deadline);
    }

    /// Like `send`, for a long poll, which does not count toward the node's load or latency.
    public <Q, R> CompletableFuture<CallResult<R>> await(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        return send(method, request, deadline, true);
    }

    private <Q, R> CompletableFuture<CallResult<R>> send(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline, boolean waits) {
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
        return UnaryCall.send(channel, method, request, deadline)
                .thenApply(result -> {
                    count.decrementAndGet();
                    if (tracked) {
                        reserve.release(keyspace);
                    }
                    observe(result, start, nanoTime.getAsLong(), waits);
                    return result;
                });
    }

    private final class Writes implements WriteTarget {
        @Override
        public CompletableFuture<CallResult<WriteResponse>> write(
                WriteRequest request, Deadline deadline) {
            return sendAlone(request, deadline);
        }

        @Override
        public void writeMany(
                List<WriteRequest> requests, Deadline deadline, Consumer<List<Ended>> listener) {
            // Each table has only a few of these per partition, so all may use the reserve.
            if (inFlight.addAndGet(requests.size()) > reserve.total()) {
                inFlight.addAndGet(-requests.size());
                CallResult<WriteResponse> full = full(IN_FLIGHT_MAX);
                listener.accept(
                        IntStream.range(0, requests.size())
                                .mapToObj(i -> new Ended(i, full))
                                .toList());
                return;
            }
            connectSoon();
            long start = nanoTime.getAsLong();
            WriteManyCall.send(
                    channel,
                    requests,
                    deadline,
                    ended -> {
                        for (Ended each : ended) {
                            if (!each.isWaiting()) {
                                inFlight.decrementAndGet();
                            }
                        }
                        CallResult<WriteResponse> result = ended.getFirst().result();
                        long now = nanoTime.getAsLong();
                        if (result.isUnimplemented()) {
                            takesManyFromNanos = now + WITHOUT_MANY_NANOS;
                        }
                        observe(result, start, now, false);
                        listener.accept(ended);
                    });
        }

        @Override
        public boolean takesMany() {
            return nanoTime.getAsLong() - takesManyFromNanos >= 0;
        }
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
        channel.shutdown();
    }

    NodeLoad load(boolean near, boolean lagging) {
        return new NodeLoad(inFlight.get(), latencyNanos, near, lagging || isAvoided());
    }

    private void observe(CallResult<?> result, long startNanos, long nowNanos, boolean waits) {
        switch (result) {
            case CallResult.Responded<?> responded -> {
                if (!waits) {
                    // A lost update among threads costs one sample of many.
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
