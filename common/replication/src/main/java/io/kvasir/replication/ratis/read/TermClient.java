package io.kvasir.replication.ratis.read;

import io.kvasir.replication.ratis.transport.PeerChannels;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The client of [TermService]. It queries the terms of remote replicas over one stream per server,
/// shared by all local leaders. A late response is reported so that other followers can be queried.
/// Without any response, the caller falls back to Ratis's heartbeats.
///
/// One stream per network thread would save a wake-up and make a single reader a fifth faster, but
/// would at times double the latency of all its reads.
public final class TermClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TermClient.class);
    private static final int IN_FLIGHT_MAX = 4096;
    private static final double LATENCY_WEIGHT = 0.1;

    /// A response normally takes a fraction of a millisecond. After this, the server is busy or
    /// paused.
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /// The interval between checks for late responses.
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long UNUSED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /// A callback for the result of a query. It must not block.
    public interface Callback {
        /// @param term the follower's term; `TermService.UNKNOWN` if it is unavailable
        void onResponse(long term);

        /// The response is late and may never come. Called at most once.
        default void late() {}
    }

    private final PeerChannels channels;
    private final ScheduledExecutorService clock;
    private final long backoffNanos;

    /// Keyed by address.
    private final Map<String, Link> links = new HashMap<>();

    private boolean watching;
    private boolean closed;

    /// @param backoffNanos the response timeout, and the time for which a server is not queried
    ///   after it
    public TermClient(PeerChannels channels, ScheduledExecutorService clock, long backoffNanos) {
        this.channels = channels;
        this.clock = clock;
        this.backoffNanos = backoffNanos;
    }

    /// The peer's average latency, or the age of its oldest pending query if that is greater.
    long delayNanos(RaftPeer peer, long nowNanos) {
        Link link = link(peer.getAddress());
        return link == null ? Long.MAX_VALUE : link.delayNanos(nowNanos);
    }

    /// @return false if the peer cannot be queried now; the callback is then not called
    public boolean query(
            RaftPeer peer,
            RaftGroupId group,
            TermService.@Nullable LeaseRequest lease,
            Callback callback) {
        Link link = link(peer.getAddress());
        if (link == null
                || !link.query(
                        new TermService.TermQuery(group, peer.getId().toByteString(), lease),
                        callback)) {
            return false;
        }
        watch();
        return true;
    }

    private synchronized @Nullable Link link(String address) {
        return closed ? null : links.computeIfAbsent(address, Link::new);
    }

    private synchronized void watch() {
        if (watching || closed) {
            return;
        }
        try {
            watching = true;
            var _ = clock.schedule(this::checkLate, CHECK_NANOS, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closing) {
            watching = false;
        }
    }

    private void checkLate() {
        long now = System.nanoTime();
        List<Link> all;
        synchronized (this) {
            watching = false;
            all = List.copyOf(links.values());
        }
        boolean open = false;
        for (Link link : all) {
            open |= link.reportLate(now);
        }
        if (open) {
            watch();
        }
    }

    /// Closes idle links. Called periodically by the timer thread.
    public synchronized void closeUnused(long nowNanos) {
        links.values()
                .removeIf(link -> {
                    boolean unused = nowNanos - link.usedNanos > UNUSED_NANOS_MAX;
                    if (unused) {
                        link.close();
                    }
                    return unused;
                });
    }

    @Override
    public synchronized void close() {
        closed = true;
        links.values().forEach(Link::close);
        links.clear();
    }

    private static final class Pending {
        private final Callback callback;
        private final long sinceNanos;
        private boolean late;

        Pending(Callback callback, long sinceNanos) {
            this.callback = callback;
            this.sinceNanos = sinceNanos;
        }
    }

    /// The connection to one server.
    private final class Link {
        private final String address;
        private final ManagedChannel channel;
        private volatile long usedNanos = System.nanoTime();

        /// In send order, which is also the order of the responses.
        private final ArrayDeque<Pending> pending = new ArrayDeque<>();

        private @Nullable Stream stream;
        private double latencyNanos;

        /// After a failure, no query is sent until this time; null if there was none.
        private @Nullable Long backoffUntilNanos;

        Link(String address) {
            this.address = address;
            this.channel = channels.open(address);
        }

        synchronized long delayNanos(long nowNanos) {
            if (isBackingOff(nowNanos)) {
                return Long.MAX_VALUE;
            }
            Pending first = pending.peek();
            return Math.max((long) latencyNanos, first == null ? 0 : nowNanos - first.sinceNanos);
        }

        private boolean isBackingOff(long nowNanos) {
            Long until = backoffUntilNanos;
            return until != null && nowNanos - until < 0;
        }

        synchronized boolean query(TermService.TermQuery query, Callback callback) {
            long now = System.nanoTime();
            if (isBackingOff(now) || pending.size() >= IN_FLIGHT_MAX) {
                return false;
            }
            usedNanos = now;
            Stream open = stream();
            if (open == null) {
                return false;
            }
            pending.add(new Pending(callback, now));
            open.query(query);
            return true;
        }

        /// @return null if the stream failed immediately
        private @Nullable Stream stream() {
            if (stream == null) {
                Stream begun = new Stream(this);
                stream = begun;
                begun.begin(channel);
            }
            return stream;
        }

        void onResponse(Stream from, long term) {
            Pending first;
            synchronized (this) {
                first = from == stream ? pending.poll() : null;
                if (first == null) {
                    return;
                }
                backoffUntilNanos = null;
                long took = System.nanoTime() - first.sinceNanos;
                latencyNanos += LATENCY_WEIGHT * (took - latencyNanos);
            }
            first.callback.onResponse(term);
        }

        void ended(Stream ended, String reason) {
            List<Pending> lost;
            synchronized (this) {
                if (ended != stream) {
                    return;
                }
                stream = null;
                backoffUntilNanos = System.nanoTime() + backoffNanos;
                lost = List.copyOf(pending);
                pending.clear();
            }
            LOG.debug("the term query stream to {} ended: {}", address, reason);
            lost.forEach(each -> each.callback.onResponse(TermService.UNKNOWN));
        }

        /// @return whether a query is pending
        boolean reportLate(long nowNanos) {
            List<Pending> late = new ArrayList<>();
            boolean open;
            Stream silent = null;
            synchronized (this) {
                Pending first = pending.peek();
                if (first != null && nowNanos - first.sinceNanos > backoffNanos) {
                    silent = stream;
                }
                for (Pending each : pending) {
                    if (nowNanos - each.sinceNanos < LATE_NANOS) {
                        break;
                    }
                    if (!each.late) {
                        each.late = true;
                        late.add(each);
                    }
                }
                open = !pending.isEmpty();
            }
            late.forEach(each -> each.callback.late());
            if (silent != null) {
                // End it first, so that no query is sent on a cancelled stream.
                ended(silent, "no answer");
                silent.cancel();
            }
            return open;
        }

        void close() {
            channel.shutdownNow();
        }
    }

    private static final class Stream implements StreamObserver<Long> {
        private final Link link;
        private volatile @Nullable ClientCallStreamObserver<TermService.TermQuery> queries;

        Stream(Link link) {
            this.link = link;
        }

        void begin(Channel channel) {
            queries =
                    (ClientCallStreamObserver<TermService.TermQuery>)
                            ClientCalls.asyncBidiStreamingCall(
                                    channel.newCall(TermService.METHOD, CallOptions.DEFAULT), this);
        }

        void cancel() {
            var open = queries;
            if (open != null) {
                open.cancel("no answer", null);
            }
        }

        /// Not thread-safe.
        void query(TermService.TermQuery query) {
            Objects.requireNonNull(queries).onNext(query);
        }

        @Override
        public void onNext(Long term) {
            link.onResponse(this, term);
        }

        @Override
        public void onError(Throwable error) {
            link.ended(this, String.valueOf(error.getMessage()));
        }

        @Override
        public void onCompleted() {
            link.ended(this, "the stream was ended");
        }
    }
}
