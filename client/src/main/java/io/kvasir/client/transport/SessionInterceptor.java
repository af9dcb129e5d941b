package io.kvasir.client.transport;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.SessionResponse;
import io.kvasir.proto.v1.SessionsGrpc;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// An interceptor that authenticates a channel's calls with a session of a role. A call renews the
/// session in the background once half of it has passed, and waits for a new one after 75%.
final class SessionInterceptor implements ClientInterceptor {
    /// Longer than a router waits for an issuer.
    private static final long TIMEOUT_SECONDS = 15;

    /// @param start by this process's clock, which need not agree with the router's
    private record Session(Credentials credentials, Instant start, Duration duration) {
        boolean isWithin(int percent, Instant now) {
            return !now.isBefore(start)
                    && now.isBefore(start.plus(duration.multipliedBy(percent).dividedBy(100)));
        }
    }

    private final WebIdentity identity;
    private final InstantSource clock;
    private @Nullable Session session;
    private @Nullable CompletableFuture<Session> renewal;

    SessionInterceptor(WebIdentity identity, InstantSource clock) {
        this.identity = identity;
        this.clock = clock;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        CallCredentials credentials =
                new CallCredentials() {
                    @Override
                    public void applyRequestMetadata(
                            RequestInfo info, Executor executor, MetadataApplier applier) {
                        authenticate(next, applier);
                    }
                };
        return next.newCall(method, options.withCallCredentials(credentials));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles failures.
    private void authenticate(Channel channel, CallCredentials.MetadataApplier call) {
        current(channel)
                .whenComplete((found, thrown) -> {
                    if (thrown == null) {
                        Metadata headers = new Metadata();
                        headers.put(Connector.AUTHORIZATION, found.credentials.authorization());
                        call.apply(headers);
                    } else {
                        call.fail(status(thrown));
                    }
                });
    }

    private synchronized CompletableFuture<Session> current(Channel channel) {
        Instant now = clock.instant();
        Session known = session;
        if (known != null && known.isWithin(50, now)) {
            return CompletableFuture.completedFuture(known);
        }
        if (renewal == null || renewal.isDone()) {
            renewal =
                    CompletableFuture.supplyAsync(
                            () -> assume(channel), Thread::startVirtualThread);
        }
        return known != null && known.isWithin(75, now)
                ? CompletableFuture.completedFuture(known)
                : renewal;
    }

    private Session assume(Channel channel) {
        Instant start = clock.instant();
        SessionResponse response =
                SessionsGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .assumeRoleWithWebIdentity(identity.request());
        Session started =
                new Session(
                        Credentials.ofSession(
                                response.getAccessKeyId(),
                                response.getSecretAccessKey(),
                                response.getSessionToken()),
                        start,
                        Duration.ofSeconds(response.getDurationSeconds()));
        synchronized (this) {
            session = started;
        }
        return started;
    }

    /// The call was not sent, so its status must not suggest that the router rejected its content.
    private static Status status(Throwable thrown) {
        Status status =
                thrown.getCause() instanceof InvalidArgumentException invalid
                        ? Status.INVALID_ARGUMENT.withDescription(invalid.getMessage())
                        : Status.fromThrowable(thrown);
        Status kind =
                switch (status.getCode()) {
                    case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT ->
                            Status.UNAUTHENTICATED;
                    default -> Status.UNAVAILABLE;
                };
        return kind.withDescription("cannot assume the role: " + status.getDescription())
                .withCause(status.getCause());
    }
}
