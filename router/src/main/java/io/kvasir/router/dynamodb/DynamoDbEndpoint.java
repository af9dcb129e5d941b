package io.kvasir.router.dynamodb;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.proto.Errors;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.Origin;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.auth.AuthResult;
import io.kvasir.router.auth.Authenticator;
import io.kvasir.router.dynamodb.error.DynamoDbError;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.RequestReader;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.CacheAge;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.http.BodyDecompressor;
import io.kvasir.router.http.HeaderMap;
import io.kvasir.router.http.HttpHandler;
import io.kvasir.router.http.HttpReply;
import io.kvasir.router.http.HttpRequest;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.router.limit.ResponseBudget;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.router.limit.UnsentResponses.Reservation;
import io.kvasir.routing.Guard;
import io.kvasir.runtime.limit.MemoryLimit;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP handler of the DynamoDB API. It resolves the operation, authenticates the caller, then
/// parses, validates and executes the request, in the same order as DynamoDB.
public final class DynamoDbEndpoint implements HttpHandler {
    /// DynamoDB's request size limit.
    public static final int BODY_BYTES_MAX = 16 * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(DynamoDbEndpoint.class);

    /// Larger bodies are parsed off the event loop.
    private static final int QUICK_BODY_BYTES_MAX = 64 * 1024;

    private static final String TARGET = "x-amz-target";
    private static final String DONE = "done";
    private static final String JSON = "application/json";
    private static final String AMZ_JSON = "application/x-amz-json-1.0";
    private static final String AMZ_JSON_1_1 = "application/x-amz-json-1.1";
    private static final String NO_OPERATION = "<UnknownOperationException/>\n";
    private static final String ORIGIN_FORBIDDEN =
            "Origin not allowed: without authentication, only localhost origins may call this"
                    + " endpoint. Set dynamodb-credentials to allow other origins.\n";

    private static final Duration MEMORY_RETRY_AFTER = Duration.ofMillis(100);

    private final ApiOperations operations;
    private final Authenticator authenticator;
    private final Optional<AccessControl> access;
    private final CorsPolicy cors;
    private final String healthy;
    private final TableArn arn;
    private final DynamoDbError noMemory;
    private final RequestLimit limit;
    private final RequestListener requests;
    private final BodyDecompressor decompressor;
    private final UnsentResponses unsent;
    private final Executor threads;
    private final Supplier<String> requestIds = new RequestIds(ThreadLocalRandom::current);

    /// A listener that is notified when a request completes.
    @FunctionalInterface
    public interface RequestListener {
        /// @param operation the DynamoDB operation, or empty if it is unknown
        /// @param outcome `done`, or the name of the error
        void ended(String operation, String outcome, long nanos);
    }

    /// @param access empty if requests are neither authorized nor audited
    /// @param arn the region that the health check reports, and the ARNs in throttling reasons
    /// @param memory the budget for large bodies, including decompressed ones
    /// @param threads provides one thread for each slow request
    public DynamoDbEndpoint(
            ApiOperations operations,
            Authenticator authenticator,
            Optional<AccessControl> access,
            TableArn arn,
            RequestLimit limit,
            RequestListener requests,
            MemoryLimit memory,
            UnsentResponses unsent,
            Executor threads) {
        this.operations = operations;
        this.authenticator = authenticator;
        this.access = access;
        this.cors = new CorsPolicy(authenticator.isVerifying());
        this.arn = arn;
        this.noMemory = noMemory(memory);
        this.limit = limit;
        this.requests = requests;
        this.decompressor = new BodyDecompressor(BODY_BYTES_MAX, memory);
        this.unsent = unsent;
        this.threads = threads;
        // DynamoDB sends the trailing space too.
        this.healthy = "healthy: dynamodb." + arn.region() + ".amazonaws.com ";
    }

    /// Stays on the event loop unless the request may block or is slow to parse.
    @Override
    public CompletableFuture<HttpReply> handle(HttpRequest request) {
        @Nullable ApiOperation operation = operation(request);
        boolean quick =
                request.body().length() <= QUICK_BODY_BYTES_MAX
                        && !BodyDecompressor.isCompressed(request)
                        && (operation == null || !operation.blocks());
        CompletableFuture<HttpReply> reply =
                quick
                        ? handled(request, operation)
                        : CompletableFuture.completedFuture(request)
                                .thenComposeAsync(taken -> handled(taken, operation), threads);
        return request.header("origin") == null
                ? reply
                : reply.thenApply(done -> cors.allow(request, done));
    }

    private CompletableFuture<HttpReply> handled(
            HttpRequest request, @Nullable ApiOperation operation) {
        if (cors.isPreflight(request)) {
            return done(reply(200, "text/plain", new byte[0]));
        }
        if (request.method().equals("GET") || request.method().equals("HEAD")) {
            return done(reply(200, "text/plain", healthy.getBytes(StandardCharsets.UTF_8)));
        }
        String mediaType = mediaType(request);
        boolean known =
                mediaType.equals(AMZ_JSON)
                        || mediaType.equals(AMZ_JSON_1_1)
                        || mediaType.equals(JSON);
        if (!request.method().equals("POST") || (!request.body().isEmpty() && !known)) {
            return done(reply(404, "text/plain", NO_OPERATION.getBytes(StandardCharsets.UTF_8)));
        }
        if (cors.isForbidden(request)) {
            return done(
                    reply(403, "text/plain", ORIGIN_FORBIDDEN.getBytes(StandardCharsets.UTF_8)));
        }
        return new Exchange(request, operation, known ? mediaType : JSON).run();
    }

    private static CompletableFuture<HttpReply> done(HttpReply reply) {
        return CompletableFuture.completedFuture(reply);
    }

    /// One request to the API. It acquires its resources in `start`, and `end` releases those that
    /// it got before it failed.
    private final class Exchange {
        private final HttpRequest request;
        private final @Nullable ApiOperation operation;
        private final String replyType;
        private final long startNanos = System.nanoTime();
        private final CacheAge cacheAge = new CacheAge();
        private final ResponseBudget.Reservation memory = limit.reservation();
        private boolean isAdmitted;
        private BodyDecompressor.@Nullable Plain plain;
        private Guard guard = Guard.NONE;

        Exchange(HttpRequest request, @Nullable ApiOperation operation, String replyType) {
            this.request = request;
            this.operation = operation;
            this.replyType = replyType;
        }

        CompletableFuture<HttpReply> run() {
            CompletableFuture<byte[]> response;
            try {
                response = start();
            } catch (RuntimeException | Error e) {
                response = CompletableFuture.failedFuture(e);
            }
            return response.handle(this::end);
        }

        private CompletableFuture<byte[]> start() {
            try {
                limit.enter();
            } catch (RequestFailedException e) {
                throw ErrorMapping.exception(e.failure());
            }
            isAdmitted = true;
            String principal = operation == null ? "" : principal(request, operation);
            plain = plain(request);
            Bytes body = plain.body();
            if (operation == null) {
                if (!body.isEmpty() && !RequestReader.isJson(body.array())) {
                    throw DynamoDbException.serialization("");
                }
                throw ApiOperations.none(request.header(TARGET));
            }
            Structure input = RequestReader.read(body.array(), operation.input());
            operation.constraints().accept(input);
            if (access.isPresent()) {
                guard = guard(access.get(), request, operation, principal, input);
            } else {
                guard = new Guard.Open(request.peer().address());
            }
            Call call =
                    new Call(
                            request.headers().getOrDefault("host", ""),
                            principal,
                            operation.name(),
                            cacheAge,
                            guard,
                            () -> Authenticator.region(request),
                            request.isGone(),
                            memory);
            return operations.handle(operation, input, body, call);
        }

        private HttpReply end(byte[] body, @Nullable Throwable thrown) {
            if (plain != null) {
                decompressor.giveBack(plain);
            }
            if (isAdmitted) {
                limit.leave();
            }
            try {
                @Nullable DynamoDbError error = thrown == null ? null : error(request, thrown);
                guard.end(error == null ? DONE : error.type().exceptionName());
                return error == null ? success(body) : failure(error);
            } finally {
                memory.close();
            }
        }

        private HttpReply success(byte[] body) {
            Reservation unread = Reservation.NONE;
            if (operation != null && operation.cost() == ApiOperation.Cost.LARGE_READ) {
                Optional<Reservation> counted = unsent.tryAdd(body.length, () -> {});
                if (counted.isEmpty()) {
                    return failure(ErrorMapping.exception(unsent.throttled()).error());
                }
                unread = counted.get();
            }
            Map<String, String> headers = headers(replyType, body);
            OptionalLong age = cacheAge.millis();
            if (age.isPresent()) {
                headers.put(CacheAge.HEADER, Long.toString(age.getAsLong()));
            }
            report(DONE);
            return new HttpReply(200, headers, Bytes.ofOwned(body), unread);
        }

        private HttpReply failure(DynamoDbError error) {
            report(error.type().exceptionName());
            return reply(error, replyType);
        }

        private void report(String outcome) {
            requests.ended(
                    operation == null ? "" : operation.name(),
                    outcome,
                    System.nanoTime() - startNanos);
        }
    }

    /// A value that the data model rejects is the caller's error, wherever an operation builds it.
    private static Throwable cause(Throwable thrown) {
        Throwable cause = Errors.cause(thrown);
        return cause instanceof InvalidArgumentException
                ? ErrorMapping.exception(Errors.of(cause))
                : cause;
    }

    private static DynamoDbError error(HttpRequest request, Throwable thrown) {
        Throwable cause = cause(thrown);
        if (cause instanceof DynamoDbException known) {
            return known.error();
        }
        LOG.error(
                "request failed: target {}",
                ErrorText.value(String.valueOf(request.header(TARGET))),
                cause);
        return DynamoDbError.of(
                DynamoDbErrorType.INTERNAL_SERVER_ERROR,
                "The request processing has failed because of an unknown error, exception or"
                        + " failure.");
    }

    @Override
    public HttpReply rejectTooLong(long bodyBytesMax) {
        return reply(tooLong(bodyBytesMax), JSON);
    }

    @Override
    public HttpReply rejectOverloaded() {
        return reply(noMemory, JSON);
    }

    @Override
    public CompletableFuture<Boolean> capacity(int requests) {
        return limit.capacity(requests);
    }

    private static DynamoDbError noMemory(MemoryLimit memory) {
        return ErrorMapping.error(
                RequestFailure.throttled(
                        Throttling.of(
                                Throttling.Cause.ROUTER_MEMORY,
                                Throttling.Kind.ANY,
                                memory.bytesMax(),
                                MEMORY_RETRY_AFTER,
                                0),
                        "The router's memory for large requests is full. The request was not"
                                + " applied; retry with backoff"));
    }

    private static DynamoDbError tooLong(long bodyBytesMax) {
        return DynamoDbError.of(
                DynamoDbErrorType.REQUEST_ENTITY_TOO_LARGE,
                "The request's body is longer than the limit of " + bodyBytesMax + " bytes");
    }

    /// Returns the access key id that signed the request.
    private String principal(HttpRequest request, ApiOperation operation) {
        return switch (authenticator.authenticate(request)) {
            case AuthResult.Authenticated(String accessKeyId) -> accessKeyId;
            case AuthResult.Rejected(AuthResult.Reason reason, String message) -> {
                access.ifPresent(control ->
                        control.auditRejection(
                                origin(request, operation),
                                Authenticator.accessKeyId(request),
                                type(reason).exceptionName()));
                throw DynamoDbException.of(type(reason), message);
            }
        };
    }

    private BodyDecompressor.Plain plain(HttpRequest request) {
        return switch (decompressor.plain(request)) {
            case BodyDecompressor.Plain plain -> plain;
            case BodyDecompressor.TooLong(int bodyBytesMax) ->
                    throw new DynamoDbException(tooLong(bodyBytesMax));
            case BodyDecompressor.NoMemory _ -> throw new DynamoDbException(noMemory);
            case BodyDecompressor.Unreadable(String reason) ->
                    throw DynamoDbException.serialization(reason);
        };
    }

    private static RequestGuard guard(
            AccessControl control,
            HttpRequest request,
            ApiOperation operation,
            String principal,
            Structure input) {
        try {
            RequestGuard guard =
                    control.begin(
                            origin(request, operation),
                            principal,
                            Authenticator.sessionToken(request),
                            ConsumedCapacity.wanted(input).name());
            guard.auditParameters(input::withoutItems);
            return guard;
        } catch (RequestFailedException e) {
            throw e.failure().equals(AccessControl.SESSION_EXPIRED)
                    ? DynamoDbException.of(DynamoDbErrorType.EXPIRED_TOKEN, e.failure().message())
                    : ErrorMapping.exception(e.failure());
        }
    }

    private static Origin origin(HttpRequest request, ApiOperation operation) {
        return Origin.of("dynamodb", operation.name(), request);
    }

    private @Nullable ApiOperation operation(HttpRequest request) {
        return operations.atTarget(request.header(TARGET));
    }

    private static DynamoDbErrorType type(AuthResult.Reason reason) {
        return switch (reason) {
            case MISSING_TOKEN -> DynamoDbErrorType.MISSING_AUTHENTICATION_TOKEN;
            case INCOMPLETE_SIGNATURE -> DynamoDbErrorType.INCOMPLETE_SIGNATURE;
            case INVALID_SIGNATURE -> DynamoDbErrorType.INVALID_SIGNATURE;
            case UNKNOWN_CLIENT -> DynamoDbErrorType.UNRECOGNIZED_CLIENT;
        };
    }

    private static String mediaType(HttpRequest request) {
        @Nullable String contentType = request.header("content-type");
        if (contentType == null) {
            return "";
        }
        if (contentType.equals(AMZ_JSON)) {
            return AMZ_JSON;
        }
        int parameters = contentType.indexOf(';');
        return (parameters < 0 ? contentType : contentType.substring(0, parameters))
                .strip()
                .toLowerCase(Locale.ROOT);
    }

    private HttpReply reply(DynamoDbError error, String contentType) {
        byte[] body = JsonReply.error(error, arn::of);
        Map<String, String> headers = headers(contentType, body);
        error.throttling()
                .map(throttling -> Long.toString(throttling.retryAfter().toMillis()))
                .ifPresent(millis -> headers.put("x-amz-retry-after", millis));
        return new HttpReply(error.type().status(), headers, Bytes.ofOwned(body));
    }

    private HttpReply reply(int status, String contentType, byte[] body) {
        return new HttpReply(status, headers(contentType, body), Bytes.ofOwned(body));
    }

    private Map<String, String> headers(String contentType, byte[] body) {
        CRC32 crc = new CRC32();
        crc.update(body);
        Map<String, String> headers = HeaderMap.forCount(3);
        headers.put("x-amzn-RequestId", requestIds.get());
        headers.put("x-amz-crc32", Long.toString(crc.getValue()));
        headers.put("Content-Type", contentType);
        return headers;
    }
}
