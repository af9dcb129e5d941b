package io.kvasir.router.grpc;

import com.google.common.base.Strings;
import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.ConsoleCall;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.Origin;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.router.metrics.RouterMetrics;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An interceptor that authenticates, authorizes and audits gRPC calls by [MethodRules].
public final class AccessInterceptor implements ServerInterceptor {
    /// The authenticator of a call on items, by operation. Each request uses it again, so that a
    /// revoked key also fails on an open `Exchange`.
    static final Context.Key<Function<String, RequestGuard>> GUARDS = Context.key("guards");

    /// Marks a call from the console, whose user a control plane has authenticated. No transport
    /// sets it.
    public static final Attributes.Key<ConsoleCall> CONSOLE = Attributes.Key.create("console");

    /// A stream cannot change its credentials. This failure makes its client retry on a new call.
    static final RequestFailure EXPIRED_DURING_CALL =
            RequestFailure.of(
                    ErrorCode.UNAVAILABLE,
                    "the session expired during the call; call again with new credentials");

    private static final String API = "grpc";
    private static final String STANDARD_PACKAGE = "grpc.";
    private static final MethodRules RULES = new MethodRules();
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    private final AccessControl control;
    private final RouterMetrics metrics;

    public AccessInterceptor(AccessControl control, RouterMetrics metrics) {
        this.control = control;
        this.metrics = metrics;
    }

    public BindableService guard(BindableService service) {
        return () -> ServerInterceptors.intercept(service, this);
    }

    /// An interceptor for the whole server that admits only callers with valid credentials to
    /// gRPC's health and reflection services. They need no permission.
    public ServerInterceptor forStandardServices() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                boolean isAdmitted =
                        !call.getMethodDescriptor().getFullMethodName().startsWith(STANDARD_PACKAGE)
                                || authenticates(call, headers.get(AUTHORIZATION));
                return isAdmitted ? next.startCall(call, headers) : new ServerCall.Listener<>() {};
            }
        };
    }

    private boolean authenticates(ServerCall<?, ?> call, @Nullable String authorization) {
        return new GuardedCall<>(call, guards(peer(call), "", authorization))
                .passes(_ -> {
                    if (authorization == null) {
                        throw new RequestFailedException(
                                ErrorCode.UNAUTHENTICATED,
                                "health and reflection need an access key; probes can use /readyz on the HTTP port");
                    }
                });
    }

    private static RemoteEnd peer(ServerCall<?, ?> call) {
        return RemoteEnd.of(
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        RemoteEnd peer = peer(call);
        @Nullable String authorization = headers.get(AUTHORIZATION);
        @Nullable ConsoleCall console = call.getAttributes().get(CONSOLE);
        Function<String, RequestGuard> guards =
                console != null
                        ? operation -> begin(console, operation)
                        : guards(peer, Strings.nullToEmpty(headers.get(USER_AGENT)), authorization);
        Optional<MethodRules.Rule<Q>> rule = RULES.of(call.getMethodDescriptor());
        if (rule.isPresent() && rule.get().check() == MethodRules.Check.ITEMS) {
            return Contexts.interceptCall(
                    Context.current().withValue(GUARDS, guards), call, headers, next);
        }
        GuardedCall<Q, R> guarded = new GuardedCall<>(call, guards);
        // Deny a method without a rule. Also deny one with streamed requests, because its service
        // would see them before they are authorized.
        if (rule.isEmpty() || !call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            guarded.passes(guard -> {
                throw guard.withoutRule();
            });
            return new ServerCall.Listener<>() {};
        }
        return new Events<>(
                guarded,
                rule.get(),
                rule.get().check() == MethodRules.Check.ONCE_AND_ITEMS
                        ? Contexts.interceptCall(
                                Context.current().withValue(GUARDS, guards), guarded, headers, next)
                        : next.startCall(guarded, headers));
    }

    private Function<String, RequestGuard> guards(
            RemoteEnd peer, String userAgent, @Nullable String authorization) {
        AtomicBoolean wasValid = new AtomicBoolean();
        Function<Origin, RequestGuard> authenticator = control.authenticator(authorization);
        return operation -> {
            try {
                RequestGuard guard =
                        authenticator.apply(new Origin(API, operation, peer, userAgent));
                wasValid.setRelease(true);
                return guard;
            } catch (RequestFailedException e) {
                throw wasValid.get() && e.failure().equals(AccessControl.SESSION_EXPIRED)
                        ? EXPIRED_DURING_CALL.toException()
                        : e;
            }
        };
    }

    private RequestGuard begin(ConsoleCall call, String operation) {
        RemoteEnd browser = new RemoteEnd(call.getPeer(), call.getSecure());
        return control.begin(
                new Origin("console", operation, browser, AccessRequest.CONSOLE_AGENT),
                call.getAccessKeyId(),
                call.getSessionToken(),
                "TOTAL");
    }

    /// A call with one request.
    private final class GuardedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final Function<String, RequestGuard> guards;
        private final AtomicBoolean closed = new AtomicBoolean();
        private volatile @Nullable RequestGuard granted;
        private volatile List<Permission> rechecked = List.of();
        private volatile boolean rejected;

        GuardedCall(ServerCall<Q, R> call, Function<String, RequestGuard> guards) {
            super(call);
            this.guards = guards;
        }

        boolean authorize(MethodRules.Rule<Q> rule, Q request) {
            return passes(guard -> {
                guard.auditParameters(() -> AuditedParameters.of((Message) request));
                List<Permission> needed = rule.permissions().apply(request);
                needed.forEach(
                        rule.check() == MethodRules.Check.NEW_TABLE
                                ? guard::requireOnNewTable
                                : guard::require);
                rule.more().accept(request, guard);
                granted = guard;
                if (rule.check() == MethodRules.Check.EACH_RESPONSE) {
                    rechecked = needed;
                }
            });
        }

        /// Runs a check against the current users, and closes the call if it fails.
        boolean passes(Consumer<RequestGuard> check) {
            String operation = Objects.requireNonNull(getMethodDescriptor().getBareMethodName());
            try {
                check.accept(guards.apply(operation));
                return true;
            } catch (RequestFailedException | InvalidArgumentException e) {
                RequestFailure failure = Errors.of(e);
                metrics.requested(API, operation, failure.code().name(), 0);
                StatusRuntimeException error = Errors.toStatus(failure);
                rejected = true;
                close(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
                return false;
            }
        }

        @Override
        @SuppressWarnings("unchecked") // Redaction keeps the type.
        public void sendMessage(R message) {
            if (!rejected
                    && (rechecked.isEmpty()
                            || passes(guard -> rechecked.forEach(guard::recheck)))) {
                RequestGuard guard = Objects.requireNonNull(granted);
                // A stream is audited with its first response, because it may never close.
                guard.end(RouterMetrics.DONE);
                super.sendMessage((R) Redaction.of(message, guard));
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (closed.getAndSet(true)) {
                return;
            }
            @Nullable RequestGuard guard = granted;
            if (guard != null) {
                guard.end(
                        status.isOk()
                                ? RouterMetrics.DONE
                                : Errors.fromStatus(status.asRuntimeException(trailers))
                                        .map(failure -> failure.code().name())
                                        .orElse(status.getCode().name()));
            }
            super.close(status, trailers);
        }
    }

    /// A listener that keeps a denied call from reaching the service. gRPC starts the service's
    /// method on the half-close, so that event is passed on only if the call is authorized. It
    /// arrives on a thread that may block.
    private static final class Events<Q> extends SimpleForwardingServerCallListener<Q> {
        private final GuardedCall<Q, ?> call;
        private final MethodRules.Rule<Q> rule;
        private @Nullable Q request;

        Events(GuardedCall<Q, ?> call, MethodRules.Rule<Q> rule, ServerCall.Listener<Q> next) {
            super(next);
            this.call = call;
            this.rule = rule;
        }

        @Override
        public void onMessage(Q message) {
            if (request == null) {
                request = message;
            }
            super.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            // gRPC itself rejects a call with no request, or with several.
            if (request == null || call.authorize(rule, request)) {
                super.onHalfClose();
            }
        }

        /// The service sees a revocation as a cancellation, and releases its stream.
        @Override
        public void onComplete() {
            if (call.rejected) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }
}
