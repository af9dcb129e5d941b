package io.kvasir.router.limit;

import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A memory budget for responses that clients have not read yet. Nothing is limited while it has
/// room. When it is full, clients that have left a response unread for seconds are disconnected,
/// and if that frees too little, reads are throttled. The response to a write cannot be replaced by
/// an error, so it may exceed the budget; at twice the budget, the clients with the oldest
/// responses are disconnected.
public final class UnsentResponses {
    private static final Logger LOG = LoggerFactory.getLogger(UnsentResponses.class);

    /// Smaller responses are not counted: the limit on requests per connection bounds them.
    private static final int COUNTED_BYTES = 4 * 1024;

    private static final Duration UNREAD_MAX = Duration.ofSeconds(5);
    private static final Duration RETRY_AFTER = Duration.ofMillis(50);
    private static final Optional<Reservation> UNCOUNTED = Optional.of(Reservation.NONE);

    /// A response's share of the budget.
    public interface Reservation {
        Reservation NONE = () -> {};

        /// Call when the response is sent or dropped. Further calls have no effect.
        void release();
    }

    private final long bytesMax;
    private final LongSupplier nanoTime;

    /// Oldest first.
    private final SequencedSet<Response> responses = new LinkedHashSet<>();

    private long bytes;
    private long dropped;
    private volatile Runnable onRelease = () -> {};

    public UnsentResponses(long bytesMax, LongSupplier nanoTime) {
        this.bytesMax = bytesMax;
        this.nanoTime = nanoTime;
    }

    /// Counts the response to a read if there is room for it. Checking and counting are one step,
    /// so concurrent reads cannot take the same room.
    ///
    /// @param disconnect as for [#add]
    /// @return empty if the caller must send [#throttled] instead
    public Optional<Reservation> tryAdd(long size, Runnable disconnect) {
        if (size <= COUNTED_BYTES) {
            return UNCOUNTED;
        }
        disconnectStalled(size);
        synchronized (this) {
            return fits(size) ? Optional.of(count(size, disconnect)) : Optional.empty();
        }
    }

    /// Disconnects the clients that have left a response unread for seconds, until there is room.
    void disconnectStalled(long size) {
        long stalledSince = nanoTime.getAsLong() - UNREAD_MAX.toNanos();
        disconnectOldestWhile(
                () -> !fits(size) && responses.getFirst().sinceNanos - stalledSince <= 0);
    }

    /// @param listener runs whenever memory becomes free, possibly under this object's lock
    void onRelease(Runnable listener) {
        onRelease = listener;
    }

    long bytesMax() {
        return bytesMax;
    }

    private synchronized boolean fits(long size) {
        return responses.isEmpty() || bytes + size <= bytesMax;
    }

    private synchronized Reservation count(long size, Runnable disconnect) {
        Response response = new Response(size, nanoTime.getAsLong(), disconnect);
        responses.add(response);
        bytes += size;
        return response;
    }

    /// The failure of a read whose response has no room.
    public RequestFailure throttled() {
        return RequestFailure.throttled(
                Throttling.of(
                        Throttling.Cause.ROUTER_MEMORY,
                        Throttling.Kind.READ,
                        bytesMax,
                        RETRY_AFTER,
                        0),
                "the router's memory for responses that clients have not read is full; the limit is "
                        + bytesMax
                        + " bytes; retry with backoff");
    }

    /// Counts a response until it is released.
    ///
    /// @param disconnect closes the client's connection at once; runs on any thread
    public Reservation add(long size, Runnable disconnect) {
        return replace(Reservation.NONE, size, disconnect);
    }

    /// Like [#add], for a response that may have been counted before its connection was known.
    public Reservation replace(Reservation earlier, long size, Runnable disconnect) {
        if (size <= COUNTED_BYTES) {
            earlier.release();
            return Reservation.NONE;
        }
        Reservation response;
        synchronized (this) {
            earlier.release();
            response = count(size, disconnect);
        }
        disconnectOldestWhile(() -> bytes > 2 * bytesMax && responses.size() > 1);
        return response;
    }

    /// @param condition evaluated under the lock
    private void disconnectOldestWhile(BooleanSupplier condition) {
        List<Response> oldest = new ArrayList<>(0);
        synchronized (this) {
            while (condition.getAsBoolean()) {
                oldest.add(responses.getFirst());
                oldest.getLast().release();
                dropped++;
            }
        }
        if (!oldest.isEmpty()) {
            LOG.debug("disconnecting the clients of {} unread responses", oldest.size());
            oldest.forEach(response -> response.disconnect.run());
        }
    }

    public synchronized long bytes() {
        return bytes;
    }

    /// The number of responses whose clients were disconnected to make room.
    public synchronized long dropped() {
        return dropped;
    }

    private final class Response implements Reservation {
        private final long size;
        private final long sinceNanos;
        private final Runnable disconnect;

        Response(long size, long sinceNanos, Runnable disconnect) {
            this.size = size;
            this.sinceNanos = sinceNanos;
            this.disconnect = disconnect;
        }

        @Override
        public void release() {
            synchronized (UnsentResponses.this) {
                if (responses.remove(this)) {
                    bytes -= size;
                }
            }
            onRelease.run();
        }
    }
}
