package io.kvasir.client.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.proto.internal.v1.SessionToken;
import io.kvasir.proto.v1.ReadOptions;
import io.kvasir.proto.v1.ReplyInfo;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.rpc.CallResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// A transport to the home region that also offers other regions, with a circuit breaker for each.
/// [Retries] decides which requests may use them.
public final class Failover implements Transport {
    private static final long PROBE_PERIOD_NANOS = Duration.ofSeconds(30).toNanos();

    /// Failures that are further apart belong to different outages.
    private static final long OUTAGE_GAP_NANOS = Duration.ofSeconds(10).toNanos();

    /// Log positions mean nothing in another cluster. This token has none, and makes a session read
    /// from leaders, which is correct in every region.
    private static final ByteString ANY_REGION =
            SessionToken.newBuilder().setOverflow(true).build().toByteString();

    private final List<Region> regions;
    private final long afterNanos;
    private final LongSupplier nanoTime;
    private final AtomicInteger turn = new AtomicInteger();

    /// @param transports in order of preference, the home region first; closed with this transport
    /// @param after how long a region must serve nothing to count as down
    public Failover(List<Transport> transports, Duration after, LongSupplier nanoTime) {
        this.afterNanos = after.toNanos();
        this.nanoTime = nanoTime;
        this.regions = transports.stream().map(Region::new).toList();
    }

    /// The first region that is up or due for a probe; each in turn if there is none.
    Region choose() {
        for (Region region : regions) {
            if (region.admits()) {
                return region;
            }
        }
        return regions.get(Math.floorMod(turn.getAndIncrement(), regions.size()));
    }

    /// The index of the first region that is not down; 0 if all are.
    public int activeRegion() {
        return IntStream.range(0, regions.size())
                .filter(i -> !regions.get(i).isDown())
                .findFirst()
                .orElse(0);
    }

    /// Shortens a first attempt, so that a silent region is detected while time remains for
    /// another. The margin covers routers that give up shortly before a deadline.
    Deadline firstAttempt(Deadline deadline) {
        return deadline.minimum(Deadline.after(afterNanos + afterNanos / 4, TimeUnit.NANOSECONDS));
    }

    @Override
    public <Q, R> CompletableFuture<CallResult<R>> send(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        return regions.getFirst().transport.send(method, request, deadline);
    }

    @Override
    public ChangeFeed watch(WatchRequest request) {
        return regions.getFirst().transport.watch(request);
    }

    @Override
    public void close() {
        regions.forEach(region -> region.transport.close());
    }

    /// One region and its circuit breaker.
    final class Region {
        private final Transport transport;
        private boolean isFailing;
        private boolean isDown;
        private long servedNanos = nanoTime.getAsLong();
        private long failingSinceNanos;
        private long failedNanos;
        private long probedNanos;

        private Region(Transport transport) {
            this.transport = transport;
        }

        <Q, R> CompletableFuture<CallResult<R>> send(
                MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
            boolean isHome = equals(regions.getFirst());
            long sent = nanoTime.getAsLong();
            return transport
                    .send(method, isHome ? request : portable(request), deadline)
                    .thenApply(result -> {
                        observe(
                                result instanceof CallResult.Failed<R> failed && isOutage(failed),
                                sent);
                        return !isHome && result instanceof CallResult.Responded<R> responded
                                ? new CallResult.Responded<>(portable(responded.reply()))
                                : result;
                    });
        }

        private synchronized boolean isDown() {
            return isDown;
        }

        private synchronized boolean admits() {
            long now = nanoTime.getAsLong();
            if (isDown && now - probedNanos < PROBE_PERIOD_NANOS) {
                return false;
            }
            probedNanos = now;
            return true;
        }

        private synchronized void observe(boolean failed, long sentNanos) {
            long now = nanoTime.getAsLong();
            if (!failed) {
                isFailing = false;
                isDown = false;
                servedNanos = now;
                return;
            }
            if (!isFailing || sentNanos - failedNanos > OUTAGE_GAP_NANOS) {
                failingSinceNanos = sentNanos - servedNanos > 0 ? sentNanos : servedNanos;
            }
            isFailing = true;
            failedNanos = now;
            probedNanos = now;
            isDown |= now - failingSinceNanos >= afterNanos;
        }
    }

    private static boolean isOutage(CallResult.Failed<?> failed) {
        return switch (RetryRules.failureOf(failed, false).code()) {
            case UNAVAILABLE,
                    DEADLINE_EXCEEDED,
                    OUTCOME_UNKNOWN,
                    REJECTED,
                    NOT_LEADER,
                    NOT_CAUGHT_UP ->
                    true;
            default -> false;
        };
    }

    /// Replaces the session token of a request or response.
    @SuppressWarnings("unchecked") // A builder builds its message's type.
    private static <T> T portable(T message) {
        Message wire = (Message) message;
        for (Map.Entry<FieldDescriptor, Object> field : wire.getAllFields().entrySet()) {
            if (field.getValue() instanceof ReadOptions options
                    && !options.getSessionToken().isEmpty()) {
                return (T)
                        wire.toBuilder()
                                .setField(
                                        field.getKey(),
                                        options.toBuilder().setSessionToken(ANY_REGION).build())
                                .build();
            }
            if (field.getValue() instanceof ReplyInfo info) {
                return (T)
                        wire.toBuilder()
                                .setField(
                                        field.getKey(),
                                        info.toBuilder().setSessionToken(ANY_REGION).build())
                                .build();
            }
        }
        return message;
    }
}
