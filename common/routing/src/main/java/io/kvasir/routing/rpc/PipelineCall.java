package io.kvasir.routing.rpc;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.proto.Marshalling;
import io.kvasir.proto.internal.v1.PipelineRequest;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.PipelineResponse;
import io.kvasir.proto.internal.v1.PipelineResponses;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One call of `Storage.Pipeline`. Requests never wait for earlier responses: those that a thread
/// has at hand are sent in one message. The caller bounds their number.
final class PipelineCall extends ClientCall.Listener<PipelineResponses> {
    /// No request is added to a message of this size.
    private static final int MESSAGE_BYTES = 256 << 10;

    /// The longest delay between a request's deadline and its failure.
    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final Status EXPIRED =
            Status.DEADLINE_EXCEEDED.withDescription("no response before the deadline");

    private record Request<Q extends MessageLite, R extends MessageLite>(
            Pipeline.Method<Q, R> method,
            Q message,
            Deadline deadline,
            CompletableFuture<CallResult<R>> result) {

        PipelineRequest toWire(long id) {
            PipelineRequest.Builder wire =
                    PipelineRequest.newBuilder()
                            .setId(id)
                            .setTimeoutMicros(deadline.timeRemaining(TimeUnit.MICROSECONDS));
            method.setRequest().accept(wire, message);
            return wire.build();
        }

        void complete(PipelineResponse response) {
            if (response.hasFailure()) {
                fail(
                        Status.fromCodeValue(response.getFailure().getCode())
                                .withDescription(response.getFailure().getDescription()),
                        true);
            } else {
                result.complete(new CallResult.Responded<>(method.getResponse().apply(response)));
            }
        }

        void fail(Status status, boolean sent) {
            result.complete(new CallResult.Failed<>(status.asRuntimeException(), sent));
        }
    }

    private final ClientCall<PipelineRequests, PipelineResponses> call;
    private final Executor flusher;
    private final Timer timer;
    private final Consumer<ReadResponse> onRead;
    private final ArrayDeque<Request<?, ?>> unsent = new ArrayDeque<>();
    private final Map<Long, Request<?, ?>> sent = new HashMap<>();
    private final Runnable flush = this::flush;
    private long lastId;

    /// The node has responded, so it implements the method.
    private boolean accepted;

    private boolean closing;
    private boolean halfClosed;

    /// The deadline after which requests are next checked for expiry; null if no check is
    /// scheduled.
    private @Nullable Deadline nextSweep;

    private PipelineCall(
            Channel channel, Executor flusher, Timer timer, Consumer<ReadResponse> onRead) {
        this.onRead = onRead;
        this.call = channel.newCall(Marshalling.PIPELINE, CallOptions.DEFAULT);
        this.flusher = flusher;
        this.timer = timer;
    }

    /// Opens the call outside the caller's gRPC context, whose end would cancel it.
    ///
    /// @param onRead sees the response to each read before its caller does
    static PipelineCall open(
            Channel channel, Executor flusher, Timer timer, Consumer<ReadResponse> onRead) {
        Context caller = Context.ROOT.attach();
        try {
            PipelineCall opened = new PipelineCall(channel, flusher, timer, onRead);
            opened.call.start(opened, new Metadata());
            opened.call.request(Integer.MAX_VALUE);
            return opened;
        } finally {
            Context.ROOT.detach(caller);
        }
    }

    /// Whether the call will accept no more requests.
    synchronized boolean isClosing() {
        return closing;
    }

    /// @return null, without any effect, unless the call is open
    <Q extends MessageLite, R extends MessageLite> @Nullable CompletableFuture<CallResult<R>> send(
            Pipeline.Method<Q, R> method, Q message, Deadline deadline) {
        var request = new Request<>(method, message, deadline, new CompletableFuture<>());
        boolean isFirst;
        synchronized (this) {
            if (!accepted || closing || deadline.isExpired()) {
                return null;
            }
            isFirst = unsent.isEmpty();
            unsent.add(request);
            sweepAfter(deadline);
        }
        if (isFirst) {
            flusher.execute(flush);
        }
        return request.result();
    }

    /// Requests stay queued while the node does not read, and certainly have no effect then.
    private synchronized void flush() {
        while (!unsent.isEmpty() && call.isReady()) {
            PipelineRequests.Builder message = PipelineRequests.newBuilder();
            for (int bytes = 0; bytes < MESSAGE_BYTES && !unsent.isEmpty(); ) {
                Request<?, ?> next = unsent.remove();
                sent.put(++lastId, next);
                message.addRequests(next.toWire(lastId));
                bytes += next.message().getSerializedSize();
            }
            call.sendMessage(message.build());
        }
        if (closing && unsent.isEmpty() && !halfClosed) {
            halfClosed = true;
            call.halfClose();
        }
    }

    /// Accepts no more requests. The node ends the call when it has responded to all.
    void close() {
        synchronized (this) {
            closing = true;
        }
        flush();
    }

    @Override
    public void onReady() {
        flush();
    }

    @Override
    public void onMessage(PipelineResponses message) {
        // Requests another message from gRPC for each one received. The initial demand is large,
        // but a busy call would use it up within days.
        call.request(1);
        synchronized (this) {
            accepted = true;
        }
        if (message.getClosing()) {
            close();
        }
        BatchScope.run(() -> {
            for (int i = 0; i < message.getResponsesCount(); i++) {
                complete(message.getResponses(i));
            }
        });
    }

    private void complete(PipelineResponse response) {
        if (response.hasRead()) {
            onRead.accept(response.getRead());
        }
        Request<?, ?> request;
        synchronized (this) {
            request = sent.remove(response.getId());
        }
        // The request is no longer there if its deadline has passed.
        if (request != null) {
            request.complete(response);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        synchronized (this) {
            closing = true;
            halfClosed = true;
        }
        // The requests fail with UNAVAILABLE, whatever status ended the call. Some statuses would
        // tell a caller that its request was rejected, although the node may have applied it.
        fail(
                request -> true,
                Status.UNAVAILABLE
                        .withDescription("the pipeline ended with " + status.getCode())
                        .withCause(status.getCause()));
    }

    private void fail(Predicate<Request<?, ?>> which, Status status) {
        List<Request<?, ?>> unseen = new ArrayList<>();
        List<Request<?, ?>> unknown = new ArrayList<>();
        synchronized (this) {
            unsent.removeIf(request -> which.test(request) && unseen.add(request));
            sent.values().removeIf(request -> which.test(request) && unknown.add(request));
        }
        unseen.forEach(request -> request.fail(status, false));
        unknown.forEach(request -> request.fail(status, true));
    }

    /// One timer serves all requests, and rarely fires while the node responds in time.
    private void sweepAfter(Deadline deadline) {
        if (nextSweep == null || deadline.isBefore(nextSweep)) {
            try {
                timer.after(
                        deadline.timeRemaining(TimeUnit.NANOSECONDS) + SWEEP_NANOS,
                        () -> sweep(deadline));
                nextSweep = deadline;
            } catch (RejectedExecutionException stopping) {
                closing = true;
                halfClosed = true;
                call.cancel("the network is closing", stopping);
            }
        }
    }

    private void sweep(Deadline due) {
        synchronized (this) {
            if (!due.equals(nextSweep)) {
                return;
            }
        }
        fail(request -> request.deadline().isExpired(), EXPIRED);
        synchronized (this) {
            nextSweep = null;
            Stream.concat(unsent.stream(), sent.values().stream())
                    .map(Request::deadline)
                    .min(Deadline::compareTo)
                    .ifPresent(this::sweepAfter);
        }
        flush();
    }
}
