package io.kvasir.router.dynamodb;

import io.kvasir.router.http.HttpReply;
import io.kvasir.router.http.HttpRequest;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The CORS policy of the endpoint. If signatures are verified, every origin is allowed, as in
/// DynamoDB, because a page cannot do anything without credentials. Otherwise only loopback origins
/// are allowed, or any web page could read and modify the data.
final class CorsPolicy {
    private static final String SECONDS_VALID = "172800";
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    private final boolean isChecked;

    /// @param isChecked whether signatures are verified
    CorsPolicy(boolean isChecked) {
        this.isChecked = isChecked;
    }

    /// Whether this is a CORS preflight request from an allowed origin.
    boolean isPreflight(HttpRequest request) {
        return request.method().equals("OPTIONS") && isAllowed(request.header("origin"));
    }

    /// Whether the request comes from a disallowed origin. With DNS rebinding, a browser sends such
    /// a request without a preflight.
    boolean isForbidden(HttpRequest request) {
        @Nullable String origin = request.header("origin");
        return origin != null && !isAllowed(origin);
    }

    /// Adds CORS headers to the reply if the request has an allowed origin.
    HttpReply allow(HttpRequest request, HttpReply reply) {
        if (!isAllowed(request.header("origin"))) {
            return reply;
        }
        SequencedMap<String, String> headers = new LinkedHashMap<>(reply.headers());
        headers.put("Access-Control-Allow-Origin", "*");
        if (request.method().equals("OPTIONS")) {
            repeat(
                    request,
                    "access-control-request-headers",
                    headers,
                    "Access-Control-Allow-Headers");
            repeat(
                    request,
                    "access-control-request-method",
                    headers,
                    "Access-Control-Allow-Methods");
            headers.put("Access-Control-Max-Age", SECONDS_VALID);
        } else {
            headers.put(
                    "Access-Control-Expose-Headers",
                    "x-amzn-RequestId,x-amz-crc32,x-amzn-ErrorType,Date,x-kvasir-staleness-ms");
        }
        return new HttpReply(reply.status(), headers, reply.body(), reply.memory());
    }

    private static void repeat(
            HttpRequest request,
            String requested,
            SequencedMap<String, String> headers,
            String name) {
        @Nullable String value = request.header(requested);
        if (value != null) {
            headers.put(name, value);
        }
    }

    private boolean isAllowed(@Nullable String origin) {
        return origin != null && (isChecked || isLoopback(origin));
    }

    private static boolean isLoopback(String origin) {
        try {
            @Nullable String host = URI.create(origin).getHost();
            return host != null && LOOPBACK.contains(host);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
