package io.kvasir.replication.ratis.transport;

import io.kvasir.model.batch.BatchScope;
import io.kvasir.replication.ReplicationMetrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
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
@SuppressWarnings("ReferenceEquality") // calls are compared by identity
public final class AppendCoalescer {
    private static final Logger LOG = LoggerFactory.getLogger(AppendCoalescer.class);

    /// A larger request gains nothing from batching, and would delay the others.
    public static final int REQUEST_BYTES_MAX = 16 << 10;

    /// The limit for unsent requests, and separately for bytes buffered in the transport.
    private static final int QUEUED_BYTES_MAX = 1 << 20;

    private static final int IN_FLIGHT_MAX = 16_384;

    /// The delay after a stream ends. A server of the first release ends every stream immediately.
    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// A callback that receives a request's result once. It must not block.
    public interface Callback {
        void onResponse(AppendEntriesReplyProto reply);

        /// There was no response. The follower may or may not have the entries.
        void failPending();
    }

    private final Channel channel;
    private final Executor thread;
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
    private long backoffUntilNanos = System.nanoTime();

    /// @param thread the network thread that serves the channel
    public AppendCoalescer(Channel channel, Executor thread, ReplicationMetrics metrics) {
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
        if (call == null && System.nanoTime() - backoffUntilNanos >= 0) {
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
            unsent = new ArrayList<>();
            unsentBytes = 0;
            if (unsentAppends > 0) {
                metrics.appendsSent(unsentAppends);
                unsentAppends = 0;
            }
            open.send(message);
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
            backoffUntilNanos = System.nanoTime() + BACKOFF_NANOS;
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
