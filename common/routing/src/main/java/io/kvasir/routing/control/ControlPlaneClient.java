package io.kvasir.routing.control;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.BuildHeader;
import io.kvasir.proto.ClusterHeader;
import io.kvasir.proto.LeaderTrailer;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.retry.Backoff;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.retry.RetryRules.Idempotency;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.Deadlines;
import io.kvasir.routing.rpc.UnaryCall;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client for the control plane's leader. It follows redirects and tries the next address when
/// one does not respond, until the deadline.
public final class ControlPlaneClient implements AutoCloseable {
    private static final int ADDRESSES_MAX = 16;
    private static final int REDIRECTS_WITHOUT_PAUSE_MAX = 2;

    /// A paused process accepts connections but never responds, so a read attempt has its own
    /// timeout.
    private static final long READ_ATTEMPT_MILLIS = 2_000;

    /// The timeout doubles each time that all addresses may have had it, because the description of
    /// a large cluster can need more.
    private static final int READ_DOUBLINGS_MAX = 3;

    private final KnownAddresses addresses;
    private final Function<String, ManagedChannel> connector;
    private final Map<String, ManagedChannel> channels = new LinkedHashMap<>();
    private final Backoff backoff;
    private final ScheduledExecutorService timer;
    private final RandomGenerator random;
    private String target;
    private volatile LongSupplier cluster = () -> 0;

    /// @param addresses `host:port` of the control planes; empty if the core only has its map file
    public ControlPlaneClient(
            List<String> addresses,
            Function<String, ManagedChannel> connector,
            Backoff backoff,
            ScheduledExecutorService timer,
            RandomGenerator random) {
        if (addresses.size() > ADDRESSES_MAX) {
            throw new IllegalArgumentException(
                    addresses.size()
                            + " control-plane addresses are given; the limit is "
                            + ADDRESSES_MAX);
        }
        this.addresses = new KnownAddresses(addresses);
        this.connector = connector;
        this.backoff = backoff;
        this.timer = timer;
        this.random = random;
        this.target = addresses.isEmpty() ? "" : addresses.getFirst();
    }

    /// Names the cluster of a complete map in all calls, so that only its control plane serves
    /// them.
    public void restrictTo(MapCache cache) {
        cluster = () -> cache.map().isComplete() ? cache.map().cluster() : 0;
    }

    /// A channel to each address that may be the leader's.
    public List<Channel> all() {
        return addresses.all().stream().map(this::learning).toList();
    }

    /// One channel to each control plane, for streams that all of them serve.
    public List<Channel> voters() {
        return addresses.voters().stream().<Channel>map(this::channel).toList();
    }

    /// Completes with the leader's response or a `RequestFailedException`.
    public <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, boolean write, Deadline deadline) {
        if (target().isEmpty()) {
            return CompletableFuture.failedFuture(
                    new RequestFailedException(
                            ErrorCode.UNAVAILABLE, "no control plane is configured"));
        }
        Request<Q, R> attempts = new Request<>(method, request, write, deadline);
        attempts.attempt();
        return attempts.reply;
    }

    @Override
    public synchronized void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    private synchronized String target() {
        return target;
    }

    private Channel learning(String address) {
        return ClientInterceptors.intercept(channel(address), addresses, BuildHeader.SENDER);
    }

    private synchronized ManagedChannel channel(String address) {
        ManagedChannel channel = channels.computeIfAbsent(address, connector);
        channel.resetConnectBackoff();
        return channel;
    }

    /// Switches to the leader that a follower named, or to the next address.
    private synchronized void moveFrom(String at, @Nullable String leader) {
        if (!at.equals(target)) {
            return;
        }
        if (leader != null
                && !leader.isEmpty()
                && !leader.equals(at)
                && (channels.containsKey(leader) || channels.size() < ADDRESSES_MAX)) {
            target = leader;
        } else {
            List<String> known = addresses.all();
            target = known.get((known.indexOf(at) + 1) % known.size());
        }
    }

    private static @Nullable String leaderIn(CallResult.Failed<?> failed) {
        Metadata trailers = failed.status().getTrailers();
        return trailers != null
                        && failed.status().getStatus().getCode() == Status.Code.FAILED_PRECONDITION
                ? trailers.get(LeaderTrailer.KEY)
                : null;
    }

    private final class Request<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Q request;
        private final boolean write;
        private final Deadline deadline;
        private final CompletableFuture<R> reply = new CompletableFuture<>();
        private final Set<String> reverted = new TreeSet<>();
        private int failures;
        private int redirects;
        private int timeouts;
        private @Nullable RequestFailure reason;

        Request(MethodDescriptor<Q, R> method, Q request, boolean write, Deadline deadline) {
            this.method = method;
            this.request = request;
            this.write = write;
            this.deadline = deadline;
        }

        void attempt() {
            String at = target();
            int doublings = Math.min(timeouts / addresses.all().size(), READ_DOUBLINGS_MAX);
            Deadline until =
                    write
                            ? deadline
                            : Deadlines.within(
                                    READ_ATTEMPT_MILLIS << doublings,
                                    TimeUnit.MILLISECONDS,
                                    deadline);
            var unused =
                    UnaryCall.send(
                                    ClusterHeader.attach(learning(at), cluster.getAsLong()),
                                    method,
                                    request,
                                    until)
                            .thenAccept(result -> ended(at, result));
        }

        private void giveUp(RequestFailure last) {
            String cause =
                    "no control plane leader could be found, and a disk that went back in time has taken the vote of ";
            RequestFailure failure =
                    reverted.isEmpty()
                            ? last
                            : RequestFailure.of(last.code(), cause + String.join(", ", reverted));
            reply.completeExceptionally(failure.toException());
        }

        private void ended(String at, CallResult<R> result) {
            switch (result) {
                case CallResult.Responded<R> responded -> reply.complete(responded.reply());
                case CallResult.Failed<R> failed -> failed(at, failed);
            }
        }

        private void failed(String at, CallResult.Failed<R> failed) {
            @Nullable String leader = leaderIn(failed);
            Optional.ofNullable(failed.status().getTrailers())
                    .map(each -> each.get(LeaderTrailer.REVERTED))
                    .ifPresent(reverted::add);
            RequestFailure failure =
                    leader == null
                            ? RetryRules.failureOf(failed, write)
                            : RequestFailure.of(
                                    ErrorCode.UNAVAILABLE,
                                    "no control plane leader could be found");
            if (!RetryRules.mayRetry(failure, write ? Idempotency.UNSAFE : Idempotency.SAFE)) {
                reply.completeExceptionally(failure.toException());
                return;
            }
            if (failure.code() == ErrorCode.DEADLINE_EXCEEDED) {
                timeouts++;
            }
            if (reason == null || failure.code() != ErrorCode.DEADLINE_EXCEEDED) {
                reason = failure;
            }
            // REJECTED comes only from the leader, which may accept the command later, so the next
            // attempt stays with it. After any other failure it goes to another control plane.
            if (failure.code() != ErrorCode.REJECTED) {
                moveFrom(at, leader);
            }
            boolean named = leader != null && !leader.isEmpty();
            if (named && redirects < REDIRECTS_WITHOUT_PAUSE_MAX) {
                redirects++;
                attempt();
                return;
            }
            failures++;
            long pause = backoff.pauseNanos(failures, random);
            if (deadline.timeRemaining(TimeUnit.NANOSECONDS) <= pause) {
                // An earlier failure is more informative than an attempt cut short by the deadline.
                giveUp(reason);
                return;
            }
            try {
                var unused = timer.schedule(this::attempt, pause, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException closing) {
                giveUp(reason);
            }
        }
    }
}
