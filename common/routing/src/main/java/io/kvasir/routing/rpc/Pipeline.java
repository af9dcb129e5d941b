package io.kvasir.routing.rpc;

import com.google.protobuf.MessageLite;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.proto.internal.v1.PipelineRequest;
import io.kvasir.proto.internal.v1.PipelineResponse;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The path of reads, writes and transaction steps over one connection to a node (decision 38).
/// They share a [PipelineCall] while one is open. Otherwise, and if they are large, each is a unary
/// call, which nodes of every release serve.
public final class Pipeline {
    public static final Method<ReadRequest, ReadResponse> READ =
            new Method<>(
                    StorageGrpc.getReadMethod(),
                    PipelineRequest.Builder::setRead,
                    PipelineResponse::getRead);
    public static final Method<WriteRequest, WriteResponse> WRITE =
            new Method<>(
                    StorageGrpc.getWriteMethod(),
                    PipelineRequest.Builder::setWrite,
                    PipelineResponse::getWrite);
    public static final Method<TransactRequest, TransactResponse> TRANSACT =
            new Method<>(
                    StorageGrpc.getTransactMethod(),
                    PipelineRequest.Builder::setStep,
                    PipelineResponse::getStep);

    /// A larger request or response delays those behind it, and gains nothing from sharing a call.
    static final int LARGE_BYTES = 256 << 10;

    /// The size of a read's response is not always known beforehand. After a large one, reads are
    /// unary calls for this long.
    static final long AFTER_LARGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// The minimum time between attempts to open a call.
    static final long REOPEN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// A unary method, and its fields in the messages of the shared call.
    public record Method<Q extends MessageLite, R extends MessageLite>(
            MethodDescriptor<Q, R> unary,
            BiConsumer<PipelineRequest.Builder, Q> setRequest,
            Function<PipelineResponse, R> getResponse) {}

    private final Channel channel;
    private final Executor flusher;
    private final Timer timer;
    private final LongSupplier nanoTime;
    private volatile long sharesReadsFromNanos;
    private volatile @Nullable PipelineCall call;
    private long openedNanos;
    private boolean closed;

    /// @param flusher runs a task when the calling thread has no more requests at hand
    public Pipeline(Channel channel, Executor flusher, Timer timer, LongSupplier nanoTime) {
        this.channel = channel;
        this.flusher = flusher;
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.sharesReadsFromNanos = nanoTime.getAsLong();
    }

    /// Sends once. The future always completes normally, at the latest shortly after the deadline.
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<CallResult<R>> send(
            Method<Q, R> method, Q request, Deadline deadline) {
        var result = isSmall(request) ? sendShared(method, request, deadline) : null;
        if (result != null) {
            return result;
        }
        result = UnaryCall.send(channel, method.unary(), request, deadline);
        return request instanceof ReadRequest read && isProbablySmall(read)
                ? result.thenApply(this::noteSize)
                : result;
    }

    private boolean isSmall(MessageLite request) {
        return request.getSerializedSize() < LARGE_BYTES
                && (!(request instanceof ReadRequest read)
                        || (isProbablySmall(read)
                                && nanoTime.getAsLong() - sharesReadsFromNanos >= 0));
    }

    /// A page counts only with a limit, which a node of 0.6.0 ignores.
    private static boolean isProbablySmall(ReadRequest read) {
        int pageBytesMax = read.getRange().getResponseBytesMax();
        return read.hasKeys() || (pageBytesMax > 0 && pageBytesMax < LARGE_BYTES);
    }

    private <R extends MessageLite> CallResult<R> noteSize(CallResult<R> result) {
        if (result instanceof CallResult.Responded<R>(ReadResponse reply)) {
            onRead(reply);
        }
        return result;
    }

    private void onRead(ReadResponse reply) {
        if (reply.getSerializedSize() >= LARGE_BYTES) {
            sharesReadsFromNanos = nanoTime.getAsLong() + AFTER_LARGE_NANOS;
        }
    }

    /// @return null if no call is open
    private <Q extends MessageLite, R extends MessageLite>
            @Nullable CompletableFuture<CallResult<R>> sendShared(
                    Method<Q, R> method, Q request, Deadline deadline) {
        PipelineCall present = call;
        var result = present == null ? null : present.send(method, request, deadline);
        if (result == null) {
            reopen();
        }
        return result;
    }

    private synchronized void reopen() {
        PipelineCall present = call;
        long now = nanoTime.getAsLong();
        if (!closed
                && (present == null
                        || (present.isClosing() && now - openedNanos >= REOPEN_NANOS))) {
            openedNanos = now;
            call = PipelineCall.open(channel, flusher, timer, this::onRead);
        }
    }

    /// Ends the shared call once its requests are complete.
    public void close() {
        PipelineCall last;
        synchronized (this) {
            closed = true;
            last = call;
        }
        if (last != null) {
            last.close();
        }
    }
}
