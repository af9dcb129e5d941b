package io.kvasir.replication.ratis.transport;

import io.kvasir.model.batch.BatchScope;
import io.kvasir.replication.ReplicationMetrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A sender of coalesced appends to one server (decision 38). Small requests of all groups share
/// one stream, and each message carries all requests queued at that moment. It is only an
/// optimization: a request that it declines or fails to deliver goes over its group's own stream.
///
/// A commit notice shares the next append's message if one is likely to follow soon. While appends
/// are less than `LINGER_NANOS` apart, the stream is *busy*, and notices only queue up. They leave
/// with the next append, or when that time has passed without one. Otherwise they leave at once.
@SuppressWarnings("ReferenceEquality") // calls are compared by identity
public final class AppendCoalescer {
    private static final Logger LOG = LoggerFactory.getLogger(AppendCoalescer.class);

    /// A larger request gains nothing from batching, and would delay the others.
    public static final int REQUEST_BYTES_MAX = 16 << 10;

    /// The limit for unsent requests, and separately for bytes buffered in the transport.
    private static final int QUEUED_BYTES_MAX = 1 << 20;

    private static final int IN_FLIGHT_MAX = 16_384;

    /// The longest delay of a commit notice, and so of the reads that wait for it.
    public static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /// The delay after a stream ends. A server of the first release ends every stream immediately.
    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// A callback that receives a request's result once. It must not block.
    public interface Callback {
        void onResponse(AppendEntriesReplyProto reply);

        /// There was no response. The follower may or may not have the entries.
        void failPending();
    }

    private final Channel channel;
    private final ScheduledExecutorService thread;
    private final LongSupplier nanos;
    private final ReplicationMetrics metrics;
    private final Consumer<List<AppendEntriesRequestProto>> flusher;
    private final AtomicBoolean flushing = new AtomicBoolean();
    private final Map<Long, Callback> pending = new HashMap<>();
    private List<Numbered<AppendEntriesRequestProto>> unsent = new ArrayList<>();
    private int unsentBytes;

    /// The unsent requests that are not commit notices.
    private int unsentAppends;

    private long nextNumber;
    private @Nullable Call call;
    private long backoffUntilNanos;

    /// When the last message with an append was sent.
    private long appendedNanos;

    /// While it is set, a timer will call `endBusy`.
    private boolean isBusy;

    /// @param thread the network thread that serves the channel
    public AppendCoalescer(
            Channel channel,
            ScheduledExecutorService thread,
            LongSupplier nanos,
            ReplicationMetrics metrics) {
        this.nanos = nanos;
        this.backoffUntilNanos = nanos.getAsLong();
        this.appendedNanos = backoffUntilNanos - LINGER_NANOS;
        this.channel = channel;
        this.thread = thread;
        this.metrics = metrics;
        this.flusher = _ -> flushSoon();
    }

    /// Never blocks.
    ///
    /// @return false if the request cannot be coalesced; the callback is then not called
    public boolean offer(AppendEntriesRequestProto request, Callback callback) {
        return enqueue(request, callback);
    }

    /// Like [#offer], for a commit notice. That gets no response, except from a server of 0.6.0,
    /// whose response is ignored.
    public boolean offerNotice(AppendEntriesRequestProto notice) {
        return enqueue(notice, null);
    }

    private boolean enqueue(AppendEntriesRequestProto request, @Nullable Callback callback) {
        int bytes = request.getSerializedSize();
        if (bytes > REQUEST_BYTES_MAX) {
            return false;
        }
        synchronized (this) {
            if (!hasCapacity()) {
                return false;
            }
            if (callback != null) {
                pending.put(nextNumber, callback);
                unsentAppends++;
            }
            unsent.add(new Numbered<>(nextNumber++, request));
            unsentBytes += bytes;
            if (callback == null && isBusy) {
                return true;
            }
        }
        BatchScope.gather(flusher, request);
        return true;
    }

    private void flushSoon() {
        if (flushing.compareAndSet(false, true)) {
            thread.execute(() -> {
                flushing.set(false);
                flush();
            });
        }
    }

    private boolean hasCapacity() {
        if (call == null && nanos.getAsLong() - backoffUntilNanos >= 0) {
            Call begun = new Call();
            call = begun;
            begun.begin();
        }
        Call open = call;
        return open != null
                && open.isReady()
                && unsentBytes < QUEUED_BYTES_MAX
                && pending.size() < IN_FLIGHT_MAX;
    }

    /// Writes the queued requests to the connection, ahead of anything that the groups' own streams
    /// send later.
    public synchronized void flush() {
        Call open = call;
        if (open != null && !unsent.isEmpty()) {
            List<Numbered<AppendEntriesRequestProto>> message = unsent;
            unsent = new ArrayList<>(2);
            unsentBytes = 0;
            if (unsentAppends > 0) {
                metrics.appendsSent(unsentAppends);
                unsentAppends = 0;
                noteAppend();
            }
            open.send(message);
        }
    }

    private void noteAppend() {
        long now = nanos.getAsLong();
        if (!isBusy && now - appendedNanos < LINGER_NANOS) {
            isBusy = tryEndBusyAfter(LINGER_NANOS);
        }
        appendedNanos = now;
    }

    private synchronized void endBusy() {
        long leftNanos = appendedNanos + LINGER_NANOS - nanos.getAsLong();
        isBusy = leftNanos > 0 && tryEndBusyAfter(leftNanos);
        if (!isBusy) {
            flush();
        }
    }

    private boolean tryEndBusyAfter(long delayNanos) {
        try {
            var _ = thread.schedule(this::endBusy, delayNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException closing) {
            return false;
        }
    }

    private synchronized @Nullable Callback callback(long number) {
        return pending.remove(number);
    }

    private void ended(Call which, String reason) {
        List<Callback> lost;
        synchronized (this) {
            if (which != call) {
                return;
            }
            call = null;
            backoffUntilNanos = nanos.getAsLong() + BACKOFF_NANOS;
            lost = List.copyOf(pending.values());
            pending.clear();
            unsent.clear();
            unsentAppends = 0;
            unsentBytes = 0;
        }
        LOG.debug("the coalesced append stream to {} ended: {}", channel.authority(), reason);
        lost.forEach(Callback::failPending);
    }

    private final class Call implements StreamObserver<List<Numbered<AppendEntriesReplyProto>>> {
        private @Nullable ClientCallStreamObserver<List<Numbered<AppendEntriesRequestProto>>>
                requests;

        void begin() {
            requests =
                    (ClientCallStreamObserver<List<Numbered<AppendEntriesRequestProto>>>)
                            ClientCalls.asyncBidiStreamingCall(
                                    channel.newCall(
                                            AppendService.METHOD,
                                            CallOptions.DEFAULT.withOnReadyThreshold(
                                                    QUEUED_BYTES_MAX)),
                                    this);
        }

        boolean isReady() {
            return requests != null && requests.isReady();
        }

        void send(List<Numbered<AppendEntriesRequestProto>> message) {
            Objects.requireNonNull(requests).onNext(message);
        }

        @Override
        public void onNext(List<Numbered<AppendEntriesReplyProto>> responses) {
            BatchScope.run(() -> responses.forEach(this::deliver));
        }

        private void deliver(Numbered<AppendEntriesReplyProto> response) {
            Callback callback = callback(response.number());
            if (callback == null) {
                return;
            }
            if (AppendService.isDeclined(response.message())) {
                callback.failPending();
            } else {
                callback.onResponse(response.message());
            }
        }

        @Override
        public void onError(Throwable error) {
            ended(this, String.valueOf(error.getMessage()));
        }

        @Override
        public void onCompleted() {
            ended(this, "the stream was ended");
        }
    }
}
