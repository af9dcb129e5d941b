package io.kvasir.router.http;

import io.kvasir.model.Bytes;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A fully received HTTP request.
///
/// @param rawPath as sent, including percent-encoding
/// @param rawQuery as sent, without the question mark; empty if there is none
/// @param headers by lower-case name; repeated headers are joined with commas
/// @param isGone whether the client has disconnected or canceled; callable from any thread
public record HttpRequest(
        String method,
        String rawPath,
        String rawQuery,
        Map<String, String> headers,
        Bytes body,
        RemoteEnd peer,
        BooleanSupplier isGone) {

    private static final Pattern SERVER =
            Pattern.compile("^https?://[^/?]*", Pattern.CASE_INSENSITIVE);

    public HttpRequest(
            String method,
            String rawPath,
            String rawQuery,
            Map<String, String> headers,
            Bytes body) {
        this(method, rawPath, rawQuery, headers, body, RemoteEnd.UNKNOWN, () -> false);
    }

    /// @param target the path and optional query, preceded by the scheme and host if the client
    ///   treats this server as a proxy
    static HttpRequest of(
            String method,
            String target,
            Map<String, String> headers,
            Bytes body,
            RemoteEnd peer,
            BooleanSupplier isGone) {
        String local = target.startsWith("/") ? target : SERVER.matcher(target).replaceFirst("");
        String uri = local.startsWith("/") || local.equals(target) ? local : "/" + local;
        int query = uri.indexOf('?');
        return new HttpRequest(
                method,
                query < 0 ? uri : uri.substring(0, query),
                query < 0 ? "" : uri.substring(query + 1),
                headers,
                body,
                peer,
                isGone);
    }

    /// Whether the response should include its body. The headers are the same either way.
    boolean wantsBody() {
        return !method.equals("HEAD");
    }

    /// @param name lower-case
    public @Nullable String header(String name) {
        return headers.get(name);
    }
}
